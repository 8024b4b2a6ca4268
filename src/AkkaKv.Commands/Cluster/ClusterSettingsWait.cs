using AkkaKv.Commands.Host;
using AkkaKv.Commands.Parameters;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Cluster;

/// <summary>
/// Makes a newly started data node wait for the users and settings that were set through a router; its own files may lack them. Until then it serves no data or
/// messages, and clients cannot grant themselves permissions. Any master that owns slots can supply them.
/// </summary>
/// <remarks>
/// A master that owns hash slots does not wait for the cluster's settings, because it may be the only such master. Times in this class are monotonic
/// milliseconds, except those named <c>nowMs</c>.
/// </remarks>
public sealed class ClusterSettingsWait : ISessionHost
{
    /// <summary>
    /// How long to wait for the cluster's settings from a master of an earlier release, which does not answer a request for them. Such a master sends them at
    /// the start of the replication stream or of a slot import, which takes far less time.
    /// </summary>
    private const long StreamMs = 3_000;

    /// <summary>
    /// How long a master that started without waiting keeps requesting the cluster's settings. It may have replaced a lost shard, or lost the settings in a
    /// restart.
    /// </summary>
    private const long AskOnMs = 5_000;

    /// <summary>
    /// How long a master keeps requesting the cluster's settings if other shards own slots. A killed node reaches those shards only after it rejoins the
    /// cluster, which can be slow.
    /// </summary>
    private const long AskOthersMs = 300_000;

    private bool _isReceived;
    private bool? _wasOpen;
    private long? _streamsSince;
    private long? _overSince;

    /// <summary>Whether the node still refuses clients because it lacks the cluster's users and settings.</summary>
    public bool IsOn { get; private set; } = true;

    /// <inheritdoc/>
    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>The error for clients while the node waits for the cluster's settings. Clients treat it like LOADING at any start.</summary>
    internal static ReadOnlySpan<byte> Error => "LOADING This node does not have the users and settings of its cluster yet"u8;

    /// <summary>Whether this node's users and settings are authoritative, because routers send changes of users and settings to this node.</summary>
    public static bool IsSource(CommandEngine engine) =>
        !engine.Replication.IsReplica && engine.Server.Loading is null && engine.Cluster is { View.Map: { } map } cluster
            && map.RangesOf(cluster.ShardName).Count > 0;

    /// <summary>Updates the wait for the cluster's settings; call it several times a second. Returns whether the settings should still be requested.</summary>
    public bool Poll(CommandEngine engine, long now)
    {
        _wasOpen ??= engine.Access.Default.IsOpen;
        bool streams = engine.Replication.IsReplica ? engine.Replication.IsMasterLinkUp : engine.Cluster?.Import is not null;
        _streamsSince = streams ? _streamsSince ?? now : null;
        if (IsOn && (IsSource(engine) || now - _streamsSince >= StreamMs))
        {
            End(engine);
        }

        _overSince ??= IsOn ? null : now;
        bool hasOthers = IsSource(engine) && engine.Cluster is { View.Map: { } map } cluster
            && map.Shards.Any(shard => shard != cluster.ShardName && map.RangesOf(shard).Count > 0);
        return !_isReceived && !(now - _overSince >= (hasOthers ? AskOthersMs : AskOnMs));
    }

    /// <summary>
    /// Applies the requests with which a master describes its users and settings. Values already set by this node's own replication stream are at least as new,
    /// and are kept.
    /// </summary>
    public void Receive(CommandEngine engine, IReadOnlyList<byte[][]> requests, long nowMs)
    {
        if (_isReceived)
        {
            return;
        }

        _isReceived = true;
        _wasOpen ??= engine.Access.Default.IsOpen;
        List<byte[][]> missing = engine.ShardSettings.FindMissing(requests);
        if (missing.Count > 0)
        {
            ClientSession session = engine.Connect(this, "cluster", "", nowMs);
            session.Kind = SessionKind.Master;
            session.IsAuthenticated = true;
            foreach (byte[][] request in missing)
            {
                engine.Execute(session, new OwnedArguments(request).View, nowMs);
            }

            session.Output.Clear();
            engine.Disconnect(session);
        }

        End(engine);
    }

    /// <summary>
    /// Whether a command must be refused while the node waits for the cluster's settings. Commands that nodes, sentinels and redis-cli need to set up a cluster
    /// are served.
    /// </summary>
    internal bool Refuses(CommandEngine engine, ClientSession session, CommandRow row, CommandFlags flags)
    {
        // A replica refuses a router with READONLY, which makes the router ask the master instead.
        if (IsSource(engine) || (session.IsRouted && engine.Replication.IsReplica && !row.Has(CommandFlags.SubscribedContext)))
        {
            return false;
        }

        // A node that does not know its cluster has only the users and settings from its own files, so an operator may read the data loaded from those files.
        return (flags & (CommandFlags.Write | CommandFlags.MayReplicate | CommandFlags.PubSub | CommandFlags.RunsScript)) != 0
            || ((flags & CommandFlags.ReadOnly) != 0 && (engine.Cluster!.IsKnown || (engine.Replication.IsReplica && engine.Replication.IsMasterLinkUp)))
            || (row.FullName is "acl|setuser" or "acl|deluser" or "config|set" or "monitor"
                && (session.IsRouted || !ProtectedFeatureAccess.Local.Allows(session)));
    }

    void ISessionHost.OutputReady()
    {
        // Does nothing: the internal session's replies are dropped when all its requests have run.
    }

    void ISessionHost.Close(string reason)
    {
        // Does nothing, because the internal session has no connection.
    }

    /// <summary>Ends the wait. If the cluster turns out to require a password, closes the connections that were admitted without one.</summary>
    private void End(CommandEngine engine)
    {
        IsOn = false;
        if (_wasOpen != true || engine.Access.Default.IsOpen)
        {
            return;
        }

        _wasOpen = false;
        foreach (ClientSession session in engine.Sessions.All.Where(one => one is { Kind: SessionKind.Normal, Import: null, IsAuthenticated: true }
            && one.Account == engine.Access.Default).ToList())
        {
            engine.Closing.Dismiss(session, "it connected before this node knew the cluster's users");
        }
    }
}
