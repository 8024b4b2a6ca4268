using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;

namespace AkkaKv.Tests.LifeCycle;

/// <summary>Tests what a node does when its Akka cluster actor system terminates.</summary>
public sealed class RejoinLoopTests
{
    private readonly ManualBackgroundWorkRunner _workers = new();
    private readonly ScriptedNodeActors _parts = new();
    private readonly RejoinLoop _rejoining;

    public RejoinLoopTests()
    {
        _rejoining = new RejoinLoop(_parts, new SerialQueue(_workers, error => throw error), _parts);
        _rejoining.Start();
    }

    [Fact]
    public void A_node_rejoins_at_once_each_time()
    {
        _parts.Answer("watch");
        _parts.Answer("watch");
        Assert.Equal(["watch", "recreate", "watch", "recreate", "watch"], _parts.Calls);
    }

    [Fact]
    public void A_failed_attempt_is_ended_and_repeated_once_after_a_second()
    {
        FailAttempt();
        _workers.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Empty(_parts.Calls);
        _workers.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(["recreate", "watch"], _parts.Calls);
        Assert.Contains("This node cannot join the cluster, and tries again: the port is in use", _parts.Lines);
    }

    [Fact]
    public void A_stop_is_not_taken_for_a_removal()
    {
        _rejoining.Stop(() => { });
        _parts.Answer("watch");
        Assert.Equal(["watch", "terminate"], _parts.Calls);
    }

    [Fact]
    public void A_stop_during_the_pause_ends_the_attempts()
    {
        FailAttempt();
        _rejoining.Stop(() => { });
        _workers.Advance(TimeSpan.FromMinutes(1));
        Assert.Equal(["terminate"], _parts.Calls);
    }

    private void FailAttempt()
    {
        _parts.Answer("watch");
        _parts.Answer("recreate", new IOException("the port is in use"));
        _parts.Answer("watch");
        _parts.Answer("terminate");
        _parts.Calls.Clear();
    }
}
