using System.Globalization;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Settings;

/// <summary>The settings that make replies wait for a majority of the data nodes: <c>akkakv.replication.quorum</c>.</summary>
public sealed record QuorumSettings
{
    private const string At = "akkakv.replication.quorum";

    /// <summary>The settings without a quorum.</summary>
    public static readonly QuorumSettings None = new();

    /// <summary>The announced addresses of the quorum's members. If empty, there is no quorum and replies do not wait for replicas.</summary>
    public IReadOnlyList<HostPort> Nodes { get; init; } = [];

    /// <summary>The minimum number of quorum members. A node that is configured with fewer does not start.</summary>
    public int NodesMin { get; init; } = 3;

    /// <summary>How long the reply to a client waits for a majority of the shard's data nodes to confirm.</summary>
    public TimeSpan ReplyTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether the shard may go on without an operator, although a loss of power may have cut off the end of this node's log.</summary>
    public bool ResumesAfterPowerLoss { get; init; }

    /// <inheritdoc/>
    public bool Equals(QuorumSettings? other) =>
        other is not null && Nodes.SequenceEqual(other.Nodes) && (NodesMin, ReplyTimeout) == (other.NodesMin, other.ReplyTimeout)
        && ResumesAfterPowerLoss == other.ResumesAfterPowerLoss;

    /// <inheritdoc/>
    public override int GetHashCode() => HashCode.Combine(Nodes.Count, NodesMin, ReplyTimeout);

    /// <summary>Whether a quorum is configured.</summary>
    public bool IsOn => Nodes.Count > 0;

    /// <summary>Whether the quorum consists of all nodes configured for the shard (<c>nodes = "*"</c>).</summary>
    internal bool IsWholeShard { get; init; }

    internal static QuorumSettings Read(SettingsReader reader) => new()
    {
        IsWholeShard = reader.ListText($"{At}.nodes") == "*",
        Nodes = reader.ListText($"{At}.nodes") == "*" ? [] : reader.Endpoints($"{At}.nodes"),
        NodesMin = reader.Whole($"{At}.min-nodes", 1, 99),
        ReplyTimeout = reader.Get(Setting.QuorumReplyTimeout),
        ResumesAfterPowerLoss = reader.Get(Setting.QuorumResumeAfterPowerLoss),
    };

    /// <summary>
    /// Validates a data node's quorum settings. A node that was removed from the member list at run time is allowed to start, so that it can be added back.
    /// </summary>
    internal void Check(NodeSettings settings, SettingsReader reader)
    {
        if (!IsOn || !settings.Has(RoleSet.Data))
        {
            return;
        }

        var self = new HostPort(settings.Gateway.ReachableHost, settings.Gateway.ReachablePort);
        if (!settings.Cluster.Enabled || !settings.Replication.Fencing)
        {
            reader.Report($"{At}.nodes",
                "needs akkakv.cluster.port and akkakv.replication.fencing, without which a master cannot know whether it was replaced");
        }
        else if (!Nodes.Contains(self) && !reader.IsRewritten($"{At}.nodes"))
        {
            reader.Report($"{At}.nodes", $"expected a list that has this data node in it, {self}");
        }
        else if (Nodes.Distinct().Count() < Nodes.Count)
        {
            reader.Report($"{At}.nodes", "expected each data node once");
        }
        else if (Nodes.Count < NodesMin)
        {
            reader.Report(
                $"{At}.nodes",
                string.Create(CultureInfo.InvariantCulture, $"expected at least {NodesMin} data nodes, found {Nodes.Count}: "
                    + $"with two, the shard stops while either is down. {At}.min-nodes = {Nodes.Count} allows that"));
        }
    }
}
