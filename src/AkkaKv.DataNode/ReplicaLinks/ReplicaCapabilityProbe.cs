using AkkaKv.Client;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Determines which commands and data types a replica understands.</summary>
/// <remarks>
/// AkkaKv and Valkey replicas state their capabilities in the handshake. Redis does not: 7.0 and 7.4 send the same handshake, and so do 8.0 and 8.8. A Redis
/// replica is therefore probed on its own port with commands that lack their arguments; it rejects each as unknown or as incomplete before it asks for a
/// password. The probe goes only to the host that connected, never to an address that the replica announced. If probing fails, the oldest version with that
/// handshake is assumed. That is the safer error: a refused replica appears in both servers' logs, whereas a command that a replica skips appears in neither.
/// </remarks>
internal static class ReplicaCapabilityProbe
{
    private const int FirstValkeyWithFieldExpiry = 9;
    private const int ReplyLengthMax = 1024;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    private static readonly BuiltInModule[] LoadedModules =
        [.. BuiltInModule.All.Except([BuiltInModule.VectorSets, BuiltInModule.Search, BuiltInModule.TimeSeries])];

    private static readonly string[][] ProbeCommands =
    [
        ["HPERSIST"], ["XNACK"], ["DELIFEQ"], ["WAIT", "0", "1"], [BuiltInModule.VectorSets.NewestCommand], [BuiltInModule.TimeSeries.NewestCommand],
        .. LoadedModules.Select(module => new[] { module.NewestCommand }),
    ];

    /// <summary>Determines a replica's supported commands and data types from its handshake alone; null for a Redis server, which has to be probed.</summary>
    public static ReceiverFormatSupport? Of(ReplicaHandshake handshake) => handshake switch
    {
        { IsObserver: true } => ReceiverFormatSupport.Current,
        { UnderstandsTimeSeries: true } => ReceiverFormatSupport.Current,
        { UnderstandsSearchIndexes: true } => ReceiverFormatSupport.CurrentWithoutTimeSeries,
        { UnderstandsModuleTypes: true } => ReceiverFormatSupport.CurrentWithoutSearch,
        { UnderstandsStreamState: true } => ReceiverFormatSupport.CurrentWithoutModules,
        { HashSeedMark.Length: > 0 } => ReceiverFormatSupport.Redis74,
        { ValkeyMajorVersion: >= FirstValkeyWithFieldExpiry } => ReceiverFormatSupport.Valkey9,
        { ValkeyMajorVersion: > 0 } => ReceiverFormatSupport.Redis70,

        // A tool such as redis-cli --rdb is assumed to support every data type, because a backup must contain every key.
        { ListeningPort: 0 } or { WantsRdbOnly: true } => ReceiverFormatSupport.Current,
        _ => null,
    };

    /// <summary>
    /// The commands and data types assumed for a Redis replica that could not be probed. Modules are never assumed, because no Redis version guarantees them.
    /// Vector sets are assumed only if the replica is taken to be Redis 8.8.
    /// </summary>
    public static ReceiverFormatSupport Guess(ReplicaHandshake handshake, bool assumeNewest)
    {
        if (assumeNewest)
        {
            return handshake.OffersRdbChannel ? ReceiverFormatSupport.Redis88 : ReceiverFormatSupport.Redis74;
        }

        return handshake.OffersRdbChannel ? ReceiverFormatSupport.Redis74 : ReceiverFormatSupport.Redis70;
    }

    /// <summary>The form of listpacks that a replica reads; none for a Redis 8 whose exact version is not known.</summary>
    public static BackLengthForms BackLengthsOf(ReplicaHandshake handshake, ReceiverFormatSupport dialect) => dialect switch
    {
        ReceiverFormatSupport.Valkey9 when handshake is { ValkeyMajorVersion: > 9 } or { ValkeyMinorVersion: > 0 } => BackLengthForms.Compact,
        ReceiverFormatSupport.Redis88 or ReceiverFormatSupport.Redis88WithModules or ReceiverFormatSupport.Redis88WithTimeSeries => BackLengthForms.Compact,
        ReceiverFormatSupport.Redis74 or ReceiverFormatSupport.Redis74WithModules when handshake.OffersRdbChannel => BackLengthForms.None,
        _ => BackLengthForms.Wide,
    };

    /// <summary>
    /// Probes a Redis for the commands and data types that it supports. <paramref name="answered"/> is called on any thread, with null if there is no usable
    /// answer.
    /// </summary>
    public static void Ask(MachineServices machine, string host, int port, TlsContext? tls, Action<ReceiverFormatSupport?> answered)
    {
        var request = RespRequest.Of(new ConnectRequest(host, port, tls) { Timeout = Timeout }, Timeout, ProbeCommands) with
        {
            TimeoutKind = RequestTimeoutScope.WholeCall,
            LineLengthMax = ReplyLengthMax,
        };
        RespCall.Start(machine.Network, machine.Workers, request, outcome => answered(OfReplies(outcome.Replies)));
    }

    /// <summary>The commands and data types that a Redis supports, judged by its replies to <see cref="Ask"/>; null if the replies are not usable.</summary>
    public static ReceiverFormatSupport? OfReplies(IReadOnlyList<byte[]> replies) =>
        replies.Count == ProbeCommands.Length && replies is [var fields, var streams, var foreign, var wait, var vectors, var series, ..]
            && MayBeRedisReplica(foreign, wait)
            ? Of(
                Knows(fields), Knows(streams), KnowsModuleCommand(vectors), replies.TakeLast(LoadedModules.Length).All(reply => KnowsModuleCommand(reply)),
                KnowsModuleCommand(series))
            : null;

    /// <summary>
    /// Whether the server that answered the capability probe could be a Redis replica: it must not know DELIFEQ, which Redis lacks, and must refuse WAIT, which
    /// only masters execute. The check is needed because, behind a tunnel, the replica's port may lead to a different server, even to this node.
    /// </summary>
    private static bool MayBeRedisReplica(ReadOnlySpan<byte> foreign, ReadOnlySpan<byte> wait) => Knows(foreign) == false && wait.StartsWith("-"u8);

    private static ReceiverFormatSupport? Of(bool? knowsFieldExpiry, bool? knowsStreamState, bool hasVectorSets, bool hasModules, bool hasTimeSeries) =>
        (knowsFieldExpiry, knowsStreamState) switch
        {
            (false, _) => hasModules ? ReceiverFormatSupport.Redis70WithModules : ReceiverFormatSupport.Redis70,

            // Redis 8 can be built without vector sets. Such a replica is treated as Redis 7.4.
            (true, not null) when !hasVectorSets => hasModules ? ReceiverFormatSupport.Redis74WithModules : ReceiverFormatSupport.Redis74,
            (true, false) => hasModules ? ReceiverFormatSupport.Redis80WithModules : ReceiverFormatSupport.Redis80,
            (true, true) when hasModules && hasTimeSeries => ReceiverFormatSupport.Redis88WithTimeSeries,
            (true, true) => hasModules ? ReceiverFormatSupport.Redis88WithModules : ReceiverFormatSupport.Redis88,
            _ => null,
        };

    /// <summary>
    /// Whether the reply to a probe shows that the replica supports a module's command. A module may check the argument count itself, so the probe may get an
    /// authentication or role error instead; Redis returns those errors only for commands that exist.
    /// </summary>
    private static bool KnowsModuleCommand(ReadOnlySpan<byte> reply) => Knows(reply) ?? reply.StartsWith("-"u8);

    private static bool? Knows(ReadOnlySpan<byte> reply)
    {
        if (reply.StartsWith("-ERR unknown command"u8))
        {
            return false;
        }

        return reply.StartsWith("-ERR wrong number of arguments"u8) ? true : null;
    }
}
