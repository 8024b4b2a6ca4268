using System.Text.Json.Serialization;
using AkkaKv.Node.Cluster;
using AkkaKv.Node.Health;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Node.Operations;

/// <summary>What a sentinel sees, for the page that any node of the cluster shows. Nothing secret is in it.</summary>
/// <remarks>
/// These records travel by Hyperion, which sends their names and then their fields without names. Both sides must therefore have the same records: a sentinel sends them only to a node that has asked
/// with the same <see cref="Version"/>, and a <see cref="SentinelView"/> to any other.
/// </remarks>
/// <param name="Masters">The masters that it watches.</param>
/// <param name="Events">Its latest events.</param>
public sealed record SentinelOutlook(MasterOutlook[] Masters, EventOutlook[] Events)
{
    /// <summary>Goes up with each change of a name, a field or the namespace in this file.</summary>
    public const int Version = 2;

    private static readonly ProcessOutlook Nobody = new("", "", "", "");

    /// <summary>The sentinel itself. Earlier releases leave out all properties in this file that are not positional, so their id is empty.</summary>
    public ProcessOutlook Self { get; init => field = value ?? Nobody; } = Nobody;

    /// <summary>Its time.</summary>
    public long NowUnixMs { get; init; }

    /// <summary>The declared voters.</summary>
    public ProcessOutlook[] Voters { get; init => field = value ?? []; } = [];

    /// <summary>The data nodes that wait for a place.</summary>
    public ProcessOutlook[] Spares { get; init => field = value ?? []; } = [];

    /// <summary>The slots that are moving.</summary>
    public MoveOutlook[] Moves { get; init => field = value ?? []; } = [];

    /// <summary>Its own certificates and secret files.</summary>
    public CredentialOutlook Credentials { get; init => field = value ?? CredentialOutlook.Fine; } = CredentialOutlook.Fine;

    /// <summary>Whether keys belong to slots.</summary>
    public bool HasShards { get; init; }

    /// <summary>The version of its slot map; 0: it has none.</summary>
    public long MapVersion { get; init; }

    /// <summary>0 unless the sentinels place the data nodes.</summary>
    public int NodesPerShard { get; init; }

    /// <summary>Whether it lets no slots move by themselves.</summary>
    public bool IsBalancePaused { get; init; }

    /// <summary>Whether it is in TILT.</summary>
    public bool IsInTilt { get; init; }

    /// <summary>One of each record.</summary>
    internal static SentinelOutlook Example => new(
        [
            new MasterOutlook(
                "shard1", "0-16383", "ok", "10.0.0.1:6379", 3, 2, "", 3, [new InstanceOutlook("10.0.0.1:6379", true, "ok", 42)], [new PeerOutlook("10.0.0.2:26379", false, true)],
                [new FailoverOutlook(3, "10.0.0.3:6379", null, true, "aborted", 1_000, [new StepOutlook("elected", 5)])]),
        ],
        [new EventOutlook(2_000, "+sdown", "master shard1 10.0.0.3 6379")])
    {
        Voters = [new ProcessOutlook("id", "sentinel-1", "10.0.0.2:26379", "a")],
        Moves = [new MoveOutlook("shard1", "shard2", "0-9")],
    };

    /// <summary>Takes what the page shows from a sentinel's report.</summary>
    /// <param name="sentinel">What it says.</param>
    /// <param name="now">The time, from which those of failovers are counted back.</param>
    internal static SentinelOutlook Of(SentinelReport sentinel, DateTimeOffset now) => sentinel.Process with
    {
        NowUnixMs = now.ToUnixTimeMilliseconds(),
        MapVersion = sentinel.Slots?.Version ?? 0,
        IsInTilt = new InfoLines(sentinel.Info)["sentinel_tilt"] == "1",
        Moves = [.. (sentinel.Slots?.Moves ?? []).Select(move => new MoveOutlook(move.From, move.To, string.Join(' ', move.Slots)))],
        Masters = [.. sentinel.Masters.Select(master => Of(master, sentinel.Slots, now))],
        Events = [.. sentinel.Events.Select(happened => new EventOutlook(happened.At.ToUnixTimeMilliseconds(), happened.Channel, happened.Message))],
    };

    private static MasterOutlook Of(MasterReport master, SlotMap? slots, DateTimeOffset now) => new(
        master.Name, slots is null ? null : string.Join(' ', slots.RangesOf(master.Name)), master.Status, master.Address.ToString(), master.ConfigEpoch, master.Quorum, master.QuorumProblem,
        master.DataNodesCounting,
        [.. master.Instances.Select(node => Of(node, node.Address == master.Address))],
        [.. master.Sentinels.Select(peer => new PeerOutlook(peer.Address.ToString(), peer.IsDown, peer.SeesMasterDown) { Id = peer.Id, SilentMs = peer.SilentMs })],
        [.. master.Failovers.Select(failover => Of(failover, now))])
    {
        HasPast = master.HasPast,
    };

    private static InstanceOutlook Of(InstanceReport node, bool isMaster) => new(node.Address.ToString(), isMaster, node.IsDown ? "down" : node.IsInStep ? "ok" : "behind", node.Offset)
    {
        Info = SeenNode.Excerpt(node.Contact.Info),
        InfoAgeMs = node.Contact.InfoAgeMs,
        IsConnected = node.Contact.IsConnected,
        RefusesLogin = node.Contact.RefusesLogin,
        IsPromotable = node.IsPromotable,
    };

    private static FailoverOutlook Of(FailoverReport failover, DateTimeOffset now) => new(
        failover.Epoch, failover.From.ToString(), failover.To?.ToString(), failover.Manual, failover.Outcome, now.ToUnixTimeMilliseconds() - failover.BeganMsAgo,
        [.. failover.Steps.Select(step => new StepOutlook(step.Name, step.Ms))]);
}

/// <summary>A watched master; see <see cref="MasterReport"/>. Its slots are null in a cluster without shards.</summary>
public sealed record MasterOutlook(
    string Name, string? Slots, string Status, string Address, long Epoch, int Quorum, string QuorumProblem, int DataNodesCounting, InstanceOutlook[] Nodes, PeerOutlook[] Sentinels,
    FailoverOutlook[] Failovers)
{
    /// <inheritdoc cref="MasterReport.HasPast"/>
    public bool HasPast { get; init; }
}

/// <summary>A data node, whose state is <c>ok</c>, <c>behind</c> or <c>down</c>.</summary>
public sealed record InstanceOutlook(string Address, bool IsMaster, string State, long Offset)
{
    /// <summary>Some lines of its last INFO; empty if it has never answered, and null if the view has no such details.</summary>
    public string? Info { get; init; }

    /// <summary>Since they arrived.</summary>
    public long InfoAgeMs { get; init; }

    /// <summary>Whether the sentinel has a connection to it.</summary>
    public bool IsConnected { get; init; }

    /// <summary>Whether it refuses the sentinel's password.</summary>
    public bool RefusesLogin { get; init; }

    /// <inheritdoc cref="InstanceReport.IsPromotable"/>
    public bool IsPromotable { get; init; }
}

/// <summary>Another sentinel of the same master.</summary>
public sealed record PeerOutlook(string Address, bool IsDown, bool SeesMasterDown)
{
    /// <summary>Its id.</summary>
    public string? Id { get; init; }

    /// <inheritdoc cref="PeerReport.SilentMs"/>
    public long SilentMs { get; init; }
}

/// <summary>A sentinel or a spare data node. What is unknown or not configured is empty.</summary>
public sealed record ProcessOutlook(string Id, string Name, string Address, string Zone);

/// <summary>Slots on their way between two shards.</summary>
public sealed record MoveOutlook(string From, string To, string Slots);

/// <summary>The most urgent certificate of a process, and whether it could not use changed files.</summary>
public sealed record CredentialOutlook(bool ExpiresSoon, long SecondsLeft, bool HasReloadFailed)
{
    internal static CredentialOutlook Fine => new(false, 0, false);

    internal static CredentialOutlook Of(TlsReport? tls, bool hasSecretReloadFailed, long nowUnixMs)
    {
        var first = tls?.Certificates.Where(certificate => certificate.ExpiresSoon).MinBy(certificate => certificate.ExpiresAt);
        return new(first is not null, (first?.ExpiresAt.ToUnixTimeMilliseconds() - nowUnixMs) / 1000 ?? 0, hasSecretReloadFailed || tls?.ReloadProblem is not null);
    }
}

/// <summary>A failover; see <see cref="FailoverReport"/>.</summary>
public sealed record FailoverOutlook(long Epoch, string From, string? To, bool IsManual, string Outcome, [property: JsonPropertyName("at")] long AtUnixMs, StepOutlook[] Steps);

/// <summary>A phase of a failover, and how long after its beginning it was reached.</summary>
public sealed record StepOutlook(string Name, long Ms);

/// <summary>An event that the sentinel has published.</summary>
public sealed record EventOutlook([property: JsonPropertyName("at")] long AtUnixMs, string Name, string Text);
