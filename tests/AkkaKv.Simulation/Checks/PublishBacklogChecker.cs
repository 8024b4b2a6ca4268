using AkkaKv.Node.Cluster;
using AkkaKv.Simulation.Actors;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Checks;

/// <summary>With 64 MB on their way to a node, further published messages to it are dropped.</summary>
internal sealed class PublishBacklogChecker(ClusterWorld world)
{
    /// <summary>The manual's bound, and the longest message that is relayed. That also leaves room for the nodes' other messages.</summary>
    private const long BytesMax = (64 + 7) << 20;

    /// <summary>For each publisher, the hosts that it has seen removed. Akka gives up what waits for those, but the simulated transport may keep it.</summary>
    private readonly Dictionary<SimulatedMember, HashSet<string>> _removed = [];

    public static void Watch(ClusterWorld world) => world.Membership.Sent += new PublishBacklogChecker(world).OnSent;

    private void OnSent(SimulatedMember sender, object message)
    {
        if (message is not MessagePublished)
            return;
        if (!_removed.TryGetValue(sender, out var removed))
        {
            _removed[sender] = removed = [];
            sender.Removing += other => _removed[sender].Add(other.Host);
        }

        foreach (var (host, bytes) in sender.Remoting.Backlogs.Where(backlog => backlog.Bytes > BytesMax && !removed.Contains(backlog.Host)))
            world.Fail("bounds", $"{sender.Host} has {bytes} bytes on their way to {host}");
    }
}
