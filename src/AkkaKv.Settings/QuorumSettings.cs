using System.Globalization;
using AkkaKv.Commands.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>Replies that wait for a majority of the data nodes: <c>akkakv.replication.quorum</c>.</summary>
public sealed record QuorumSettings
{
    private const string At = "akkakv.replication.quorum";

    /// <summary>No majority is asked for.</summary>
    public static readonly QuorumSettings None = new();

    /// <summary>The data nodes that count, as the others reach them. Empty: replies do not wait.</summary>
    public IReadOnlyList<HostPort> Nodes { get; init; } = [];

    /// <summary>With fewer the node does not start.</summary>
    public int NodesMin { get; init; } = 3;

    /// <summary>How long a reply waits.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <inheritdoc/>
    public bool Equals(QuorumSettings? other) =>
        other is not null && Nodes.SequenceEqual(other.Nodes) && (NodesMin, ReplyTimeout) == (other.NodesMin, other.ReplyTimeout);

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Nodes.Count, NodesMin, ReplyTimeout);

    /// <summary>Whether there is one.</summary>
    public bool IsOn => Nodes.Count > 0;

    /// <summary>All declared nodes of the shard count.</summary>
    internal bool IsWholeShard { get; init; }

    internal static QuorumSettings Read(SettingsReader reader) => new()
    {
        IsWholeShard = reader.ListText($"{At}.nodes") == "*",
        Nodes = reader.ListText($"{At}.nodes") == "*" ? [] : reader.Endpoints($"{At}.nodes"),
        NodesMin = reader.Whole($"{At}.min-nodes", 1, 99),
        ReplyTimeout = reader.Get(Setting.QuorumReplyTimeout),
    };

    /// <summary>What must be true of a data node that is one of them. A node that was taken out of the list while it ran may start again, so that it can be put back.</summary>
    internal void Check(NodeSettings settings, SettingsReader reader)
    {
        if (!IsOn || !settings.Has(RoleSet.Data))
            return;
        var self = new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort);
        if (!settings.Cluster.Enabled || !settings.Replication.Fencing)
            reader.Report($"{At}.nodes", "expected nothing, because without akkakv.cluster.port and akkakv.replication.fencing nobody knows whether another node is the master");
        else if (!Nodes.Contains(self) && !reader.IsRewritten($"{At}.nodes"))
            reader.Report($"{At}.nodes", $"expected a list that has this data node in it, {self}");
        else if (Nodes.Distinct().Count() < Nodes.Count)
            reader.Report($"{At}.nodes", "expected each data node once");
        else if (Nodes.Count < NodesMin)
            reader.Report($"{At}.nodes", string.Create(CultureInfo.InvariantCulture, $"expected at least {NodesMin} data nodes, found {Nodes.Count}: with two, everything stops while one is away. {At}.min-nodes = {Nodes.Count} allows that"));
    }
}
