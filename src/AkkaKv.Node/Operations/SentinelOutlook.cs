using System.Text.Json.Serialization;
using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Node.Health;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>A sentinel's view of the cluster, for the status page of any node. It contains no secrets.</summary>
/// <remarks>
/// These C# record types are serialised by Hyperion, which sends type names followed by unnamed fields, so sender and receiver must have identical definitions.
/// A sentinel therefore sends them only to a node that has asked with the same <see cref="Version"/>; any other node gets JSON in a
/// <see cref="SentinelViewResponse"/>.
/// </remarks>
/// <param name="Masters">The masters that the sentinel watches.</param>
/// <param name="Events">The sentinel's latest events.</param>
public sealed record SentinelOutlook(MasterOutlook[] Masters, EventOutlook[] Events)
{
    /// <summary>
    /// The version of the types in which a sentinel sends its view of the cluster. Increment it whenever a name, a field or the namespace in this file changes.
    /// </summary>
    public const int Version = 9;

    private static readonly ProcessOutlook Nobody = new("", "", "", "");

    /// <summary>
    /// The sentinel that this view of the cluster comes from. Its id is empty if that sentinel runs an earlier release, which does not send this property.
    /// </summary>
    public ProcessOutlook Self { get; init => field = value ?? Nobody; } = Nobody;

    /// <summary>The sentinel's current time.</summary>
    public long NowUnixMs { get; init; }

    /// <summary>The sentinels that are declared as voters.</summary>
    public ProcessOutlook[] Voters { get; init => field = value ?? []; } = [];

    /// <summary>The data nodes that wait for a shard assignment.</summary>
    public ProcessOutlook[] Spares { get; init => field = value ?? []; } = [];

    /// <summary>Sentences about the free memory, the last and the next split, and a further machine; null without <c>split-on-need</c>.</summary>
    public string? Room { get; init; }

    /// <summary>The shards for which the sentinel can make room, with spaces between them; null if there are none.</summary>
    public string? ShardsGettingRoom { get; init; }

    /// <summary>The slots that are moving.</summary>
    public MoveOutlook[] Moves { get; init => field = value ?? []; } = [];

    /// <summary>The state of the sentinel's own certificates and secret files.</summary>
    public CredentialOutlook Credentials { get; init => field = value ?? CredentialOutlook.Fine; } = CredentialOutlook.Fine;

    /// <summary>Whether the cluster is sharded.</summary>
    public bool HasShards { get; init; }

    /// <summary>The version of the sentinel's slot map; 0 if it has none.</summary>
    public long MapVersion { get; init; }

    /// <summary>The number of data nodes per shard; 0 unless the sentinels assign the shards.</summary>
    public int NodesPerShard { get; init; }

    /// <summary>Whether automatic rebalancing is paused.</summary>
    public bool IsBalancePaused { get; init; }

    /// <summary>Whether the sentinel is in TILT mode.</summary>
    public bool IsInTilt { get; init; }

    /// <summary>Whether the sentinel's last write of a file has failed, or that of the catalog has taken some seconds so far.</summary>
    public bool CannotWrite { get; init; }

    /// <summary>The cluster's feature level; 0 from a sentinel without a cluster port, or of an earlier release.</summary>
    public int FeatureLevel { get; init; }

    /// <summary>Why the sentinel keeps the feature level from rising; null if it does not.</summary>
    public string? FeatureLevelObstacle { get; init; }

    /// <summary>The version of the catalog that the sentinel knows to be chosen; 0 for none.</summary>
    public long CatalogVersion { get; init; }

    /// <summary>The data nodes that the sentinel reaches, and that have lacked that version for some seconds.</summary>
    public ProcessOutlook[] CatalogLaggards { get; init => field = value ?? []; } = [];

    /// <summary>The number of machines in the roster; 0 if the cluster has none.</summary>
    public int Machines { get; init; }

    /// <summary>The machines in the roster; empty if the cluster has none, or the sentinel runs an earlier release.</summary>
    public MachineOutlook[] Roster { get; init => field = value ?? []; } = [];

    /// <summary>Whether the sentinel belongs to a machine that does not vote, and so knows nothing about the shards.</summary>
    public bool IsStandingBy { get; init; }

    /// <summary>An example of a sentinel's cluster view that uses all the nested types, for warming up the serialiser.</summary>
    internal static SentinelOutlook Example => new(
        [
            new MasterOutlook(
                "shard1", "0-16383", "ok", "10.0.0.1:6379", 3, 2, "", 3, [new InstanceOutlook("10.0.0.1:6379", true, "ok", 42)],
                [new PeerOutlook("10.0.0.2:26379", false, true)],
                [new FailoverOutlook(3, "10.0.0.3:6379", null, true, "aborted", 1_000, [new StepOutlook("elected", 5)])]),
        ],
        [new EventOutlook(2_000, "+sdown", "master shard1 10.0.0.3 6379")])
    {
        Voters = [new ProcessOutlook("id", "sentinel-1", "10.0.0.2:26379", "a")],
        Moves = [new MoveOutlook("shard1", "shard2", "0-9")],
        Roster = [new MachineOutlook("kv1", "10.0.0.1", "10.0.0.1:6380", "a", true, false, true)],
    };

    /// <summary>Builds the view for the status page from a sentinel's report.</summary>
    /// <param name="sentinel">The sentinel's report.</param>
    /// <param name="now">The current time, used to turn the failovers' ages into timestamps.</param>
    internal static SentinelOutlook Of(SentinelReport sentinel, DateTimeOffset now) => sentinel.Process with
    {
        NowUnixMs = now.ToUnixTimeMilliseconds(),
        MapVersion = sentinel.Slots?.Version ?? 0,
        IsInTilt = new ParsedInfoReply(sentinel.Info)["sentinel_tilt"] == "1",
        Moves = [.. (sentinel.Slots?.Moves ?? []).Select(move => new MoveOutlook(move.From, move.To, string.Join(' ', move.Slots)))],
        Masters = [.. sentinel.Masters.Select(master => Of(master, sentinel.Slots, now))],
        Events = [.. sentinel.Events.Select(happened => new EventOutlook(happened.At.ToUnixTimeMilliseconds(), happened.Channel, happened.Message))],
    };

    private static MasterOutlook Of(MasterReport master, SlotMap? slots, DateTimeOffset now) => new(
        master.Name, slots is null ? null : string.Join(' ', slots.RangesOf(master.Name)), master.Status, master.Address.ToString(), master.ConfigEpoch,
        master.Quorum, master.QuorumProblem,
        master.DataNodesCounting,
        [.. master.Instances.Select(node => Of(node, node.Address == master.Address))],
        [.. master.Sentinels.Select(
            peer => new PeerOutlook(peer.Address.ToString(), peer.IsDown, peer.SeesMasterDown) { Id = peer.Id, SilentMs = peer.SilentMs })],
        [.. master.Failovers.Select(failover => Of(failover, now))])
    {
        HasPast = master.HasPast,
    };

    private static InstanceOutlook Of(InstanceReport node, bool isMaster) =>
        new(node.Address.ToString(), isMaster, node.IsDown ? "down" : node.IsInStep ? "ok" : "behind", node.Offset)
        {
            Info = ObservedNode.Excerpt(node.Contact.Info, withTime: node.Contact.InfoRoundTripMs <= ClockHealthCheck.RoundTripMaxMs),
            InfoAgeMs = node.Contact.InfoAgeMs,
            IsConnected = node.Contact.IsConnected,
            RefusesLogin = node.Contact.RefusesLogin,
            IsPromotable = node.IsPromotable,
        };

    private static FailoverOutlook Of(FailoverReport failover, DateTimeOffset now) => new(
        failover.Epoch, failover.From.ToString(), failover.To?.ToString(), failover.Manual, failover.Outcome,
        now.ToUnixTimeMilliseconds() - failover.BeganMsAgo,
        [.. failover.Steps.Select(step => new StepOutlook(step.Name, step.Ms))]);
}

/// <summary>
/// A master that a sentinel watches, as shown on the status page; see <see cref="MasterReport"/>. <c>Slots</c> is null in a cluster without shards.
/// </summary>
public sealed record MasterOutlook(
    string Name, string? Slots, string Status, string Address, long Epoch, int Quorum, string QuorumProblem, int DataNodesCounting, InstanceOutlook[] Nodes,
    PeerOutlook[] Sentinels,
    FailoverOutlook[] Failovers)
{
    /// <inheritdoc cref="MasterReport.HasPast"/>
    public bool HasPast { get; init; }
}

/// <summary>A data node, whose state is <c>ok</c>, <c>behind</c> or <c>down</c>.</summary>
public sealed record InstanceOutlook(string Address, bool IsMaster, string State, long Offset)
{
    /// <summary>
    /// An excerpt of the data node's last INFO reply to the sentinel; empty if the node has never answered, null if the sentinel's report does not include INFO
    /// excerpts.
    /// </summary>
    public string? Info { get; init; }

    /// <summary>The age of the data node's last INFO, in milliseconds.</summary>
    public long InfoAgeMs { get; init; }

    /// <summary>Whether the sentinel has a connection to the node.</summary>
    public bool IsConnected { get; init; }

    /// <summary>Whether the node refuses the sentinel's password.</summary>
    public bool RefusesLogin { get; init; }

    /// <inheritdoc cref="InstanceReport.IsPromotable"/>
    public bool IsPromotable { get; init; }
}

/// <summary>Another sentinel of the same master.</summary>
public sealed record PeerOutlook(string Address, bool IsDown, bool SeesMasterDown)
{
    /// <summary>The sentinel's id.</summary>
    public string? Id { get; init; }

    /// <inheritdoc cref="PeerSentinelReport.SilentMs"/>
    public long SilentMs { get; init; }
}

/// <summary>Describes a sentinel or a spare data node for the status page. Values that are unknown or not configured are empty strings.</summary>
public sealed record ProcessOutlook(string Id, string Name, string Address, string Zone);

/// <summary>A machine of <c>akkakv start</c>, and whether the sentinel has heard it in the last seconds. Only a voter listens.</summary>
public sealed record MachineOutlook(string Name, string Host, string DataAddress, string Zone, bool IsVoter, bool IsLeaving, bool IsHeard);

/// <summary>A running slot move between two shards.</summary>
public sealed record MoveOutlook(string From, string To, string Slots);

/// <summary>
/// Whether one of a process's TLS certificates expires soon and how long the first such certificate has left, and whether reloading changed certificate or
/// secret files has failed.
/// </summary>
public sealed record CredentialOutlook(bool ExpiresSoon, long SecondsLeft, bool HasReloadFailed)
{
    internal static CredentialOutlook Fine => new(false, 0, false);

    internal static CredentialOutlook Of(TlsReport? tls, bool hasSecretReloadFailed, long nowUnixMs)
    {
        var first = tls?.Certificates.Where(certificate => certificate.ExpiresSoon).MinBy(certificate => certificate.ExpiresAt);
        return new(
            first is not null, (first?.ExpiresAt.ToUnixTimeMilliseconds() - nowUnixMs) / 1000 ?? 0, hasSecretReloadFailed || tls?.ReloadProblem is not null);
    }
}

/// <summary>A failover; see <see cref="FailoverReport"/>.</summary>
public sealed record FailoverOutlook(
    long Epoch, string From, string? To, bool IsManual, string Outcome, [property: JsonPropertyName("at")] long AtUnixMs, StepOutlook[] Steps);

/// <summary>A phase of a failover, and how long after its beginning it was reached.</summary>
public sealed record StepOutlook(string Name, long Ms);

/// <summary>An event that the sentinel has published.</summary>
public sealed record EventOutlook([property: JsonPropertyName("at")] long AtUnixMs, string Name, string Text);
