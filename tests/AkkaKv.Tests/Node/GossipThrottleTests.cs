using AkkaKv.Actors.Cluster;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

public sealed class GossipThrottleTests
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(10);

    [Fact]
    public async Task Members_are_checked_for_reachability_as_soon_as_the_failure_detector_misses_one()
    {
        using var node = new TestNodeActorSystem(settings: """
            akka.cluster.failure-detector { heartbeat-interval = 20ms, acceptable-heartbeat-pause = 0ms, min-std-deviation = 1ms }
            """);
        var cluster = Akka.Cluster.Cluster.Get(node.Sys);
        var pace = new GossipThrottle(cluster);
        var interval = cluster.Settings.UnreachableNodesReaperInterval;
        cluster.Join(cluster.SelfAddress);
        await node.AwaitConditionAsync(() => Task.FromResult(cluster.State.Members.Count == 1), Deadline, Poll);
        var daemon = await node.Sys.ActorSelection("/system/cluster/core/daemon").ResolveOne(Deadline);
        await node.AwaitConditionAsync(() => Task.FromResult(pace.IsIdle(daemon, interval)), Deadline, Poll);

        // Send a single heartbeat, which makes Akka's failure detector start monitoring the address. No further heartbeat follows.
        cluster.FailureDetector.Heartbeat(cluster.SelfAddress);

        await node.AwaitConditionAsync(() => Task.FromResult(!pace.IsIdle(daemon, interval)), Deadline, Poll);
        Assert.True(pace.IsIdle(daemon, cluster.Settings.GossipInterval));
    }
}
