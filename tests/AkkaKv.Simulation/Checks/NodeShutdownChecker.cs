using AkkaKv.Cluster;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks node shutdown with <c>shards = ["*"]</c>. A node that gets SIGTERM must wait as long as it can reach a sentinel or a node of another shard. Nodes
/// that get SIGTERM together must not leave a shard with slots without a majority. The simulated operator restarts such nodes, so no other check would notice
/// an early exit.
/// </summary>
internal sealed class NodeShutdownChecker
{
    /// <summary>Nodes that get SIGTERM within this time of each other count as stopping together. The documentation allows up to a second.</summary>
    private const long TogetherMs = 500;

    /// <summary>How long after a node's exit the sentinels may still treat the node as shutting down, even if it has restarted.</summary>
    private const long RememberedMs = 6_000;

    private readonly ClusterSimulation _world;
    private readonly Dictionary<SimulatedHost, NodeShutdownRecord> _departures = [];
    private readonly Dictionary<string, NodeAnnouncement> _announcements = [];
    private readonly Dictionary<string, string> _quorums = [];
    private readonly HashSet<SimulatedMember> _toldMap = [];
    private readonly HashSet<(SimulatedMember Sentinel, string Shard)> _toldShard = [];
    private SlotMap? _map;

    private NodeShutdownChecker(ClusterSimulation world) => _world = world;

    public static void Watch(ClusterSimulation world)
    {
        if (world.Options.Layout != DataNodeLayout.FoundShards)
        {
            return;
        }

        var checker = new NodeShutdownChecker(world);
        world.Membership.Sent += checker.OnSent;
        world.Signalled += checker.OnSignalled;
        world.Logged += checker.OnLogged;
    }

    private string ShardOf(SimulatedHost node) => _announcements.GetValueOrDefault(node.Address)?.MasterName ?? "";

    private void OnSent(SimulatedMember sender, object message)
    {
        switch (message)
        {
            case NodeAnnouncement announcement:
                _announcements[sender.Host] = announcement;
                break;
            case DataNodeStatus { IsMaster: true } status when _announcements.TryGetValue(sender.Host, out var master):
                _quorums[master.MasterName] = status.Quorum;
                break;
            case ShardLayoutUpdate told:
                _toldShard.UnionWith(told.Shards.Select(shard => (sender, shard.Name)));
                if (told.Map is not null)
                {
                    _toldMap.Add(sender);
                }

                if (told.Map?.Version > (_map?.Version ?? 0))
                {
                    _map = told.Map;
                }

                break;
        }
    }

    private void OnSignalled(SimulatedHost node)
    {
        if (node is { HasData: true, Process: { IsServing: true } process } && ShardOf(node) != ""
            && _departures.GetValueOrDefault(node) is not { IsWaiting: true })
        {
            _departures[node] = new NodeShutdownRecord(_world, node, process, (host, member) => IsWitness(node, host, member));
        }
    }

    /// <summary>
    /// Whether the given process is expected to answer a node that asks for permission to shut down. False for a sentinel that does not know the node's shard.
    /// </summary>
    private bool IsWitness(SimulatedHost node, SimulatedHost other, SimulatedMember member) =>
        _announcements.GetValueOrDefault(other.Address)?.ClusterId == _announcements[node.Address].ClusterId
        && !(_world.Queue.NowMs - _departures.GetValueOrDefault(other)?.SeenAtMs < RememberedMs)
        && (other.HasSentinel ? _toldMap.Contains(member) && _toldShard.Contains((member, ShardOf(node))) : IsOfAnotherShard(other, node));

    private bool IsOfAnotherShard(SimulatedHost other, SimulatedHost node) => other.HasData && ShardOf(other) != "" && ShardOf(other) != ShardOf(node);

    private void OnLogged(SimulatedHost node, string line)
    {
        if (_departures.GetValueOrDefault(node) is not { IsWaiting: true } departure)
        {
            return;
        }

        if (line.StartsWith("No sentinel answers", StringComparison.Ordinal))
        {
            // The stopping node has logged that no sentinel answers it. That is a violation if it could reach a sentinel the whole time.
            if (departure.IsUndisturbed && departure.Witnesses.FirstOrDefault(witness => !witness.HasData) is { } sentinel)
            {
                _world.Fail("departure", $"{node.Name} gets no answer from {sentinel.Name}, though it has reached it all the time");
            }
        }
        else if (line.StartsWith("This node stops", StringComparison.Ordinal) || line == "refuses to stop")
        {
            _departures.Remove(node);
            if (line.Contains("no sentinel answers", StringComparison.Ordinal) && departure.IsUndisturbed
                && departure.Witnesses.FirstOrDefault() is { } witness)
            {
                _world.Fail("departure", $"{node.Name} stops without the sentinels' consent, though it has reached {witness.Name} all the time");
            }
        }
        else if (line == $"{node.Name} has stopped")
        {
            departure.HasStopped = true;
            CheckConsent(departure);
        }
    }

    private void CheckConsent(NodeShutdownRecord departure)
    {
        var (node, shard) = (departure.Node, ShardOf(departure.Node));
        if (_map?.RangesOf(shard) is not { Count: > 0 } || QuorumReport.TryRead(_quorums.GetValueOrDefault(shard)) is not { } quorum
            || !departure.Witnesses.Any(witness => IsOfAnotherShard(witness, node)))
        {
            return;
        }

        var leaving = _departures.Values
            .Where(other => other.IsUndisturbed && (other.IsWaiting || other.HasStopped) && Math.Abs(other.BegunAtMs - departure.BegunAtMs) <= TogetherMs)
            .Select(other => other.Node)
            .Where(other => quorum.Members.Contains(other.Plan.DataAddress))
            .ToList();
        if (leaving.Contains(node) && quorum.Members.Count - leaving.Count < quorum.Majority)
        {
            _world.Fail("departure", $"{node.Name} was let go while {shard} has slots, though {string.Join(", ", leaving)} were told to stop together");
        }
    }
}
