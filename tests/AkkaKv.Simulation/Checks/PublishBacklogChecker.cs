using AkkaKv.Cluster;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Checks;

/// <summary>Checks that further published messages to a node are dropped once 64 MB are in flight to it.</summary>
internal sealed class PublishBacklogChecker(ClusterSimulation world)
{
    /// <summary>
    /// The most bytes that may be in flight to a node: the documented 64 MB limit plus the longest relayed pub/sub message. The margin also covers the other
    /// messages between nodes.
    /// </summary>
    private const long BytesMax = (64 + 7) << 20;

    /// <summary>
    /// For each node that publishes messages, the hosts that it has seen removed from the cluster. The backlog to those hosts is not checked, because Akka
    /// drops the messages queued for a removed host but the simulated transport may keep them.
    /// </summary>
    private readonly Dictionary<SimulatedMember, HashSet<string>> _removed = [];

    public static void Watch(ClusterSimulation world) => world.Membership.Sent += new PublishBacklogChecker(world).OnSent;

    private void OnSent(SimulatedMember sender, object message)
    {
        if (message is not MessagePublished)
        {
            return;
        }

        if (!_removed.TryGetValue(sender, out var removed))
        {
            _removed[sender] = removed = [];
            sender.Removing += other => _removed[sender].Add(other.Host);
        }

        foreach (var (host, bytes) in sender.Remoting.Backlogs.Where(backlog => backlog.Bytes > BytesMax && !removed.Contains(backlog.Host)))
        {
            world.Fail("bounds", $"{sender.Host} has {bytes} bytes on their way to {host}");
        }
    }
}
