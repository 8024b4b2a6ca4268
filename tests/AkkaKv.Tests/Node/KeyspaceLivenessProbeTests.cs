using AkkaKv.DataNode;
using AkkaKv.DataNode.Saving;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.LifeCycle;
using AkkaKv.Tests.Persistence.Aof;

namespace AkkaKv.Tests.Node;

/// <summary>
/// Tests the liveness probe of the keyspace actor. An idle keyspace is probed every 100 ms instead of every 50 ms, and a stall is still detected after 150 ms.
/// </summary>
public sealed class KeyspaceLivenessProbeTests : IMailbox, IDisposable
{
    private readonly TestNode _node = new();
    private readonly KeyspaceWorkContext _turn;
    private readonly KeyspaceQueueDelayMeter _probe;

    public KeyspaceLivenessProbeTests()
    {
        _turn = new KeyspaceWorkContext(_node.Engine, new ReplyDurabilityGate(MachineServices.Real.Clock, quorum: null), fence: null, MachineServices.Real);
        _probe = new KeyspaceQueueDelayMeter(this, new ManualBackgroundWorkRunner());
        _turn.Begin();
        ((IKeyspaceWorkItem)_probe).Execute(_turn);
        _turn.End();
        _probe.Check(1_000, lateMs: 0);
    }

    public void Dispose() => _node.Dispose();

    void IMailbox.Post(object message)
    {
        // Discard the posted liveness probe, so that the keyspace never processes it.
    }

    [Fact]
    public void Only_the_keyspaces_own_wait_for_the_disk_counts_as_hanging()
    {
        var clock = new ManualClockAndWorkers();
        var disk = new KeyspaceDisk(clock.Machine.Disk, clock);
        var turn = new KeyspaceWorkContext(_node.Engine, _turn.Commits, fence: null, clock.Machine with { Disk = disk });
        ((IKeyspaceWorkItem)_probe).Execute(turn);
        Assert.False(HangsAfter(1_000));

        turn.Begin();
        Assert.False(HangsAfter(100));
        Assert.True(HangsAfter(1_000));
        Assert.False(_probe.HangsOnDisk);

        bool HangsAfter(long waitMs)
        {
            using var wait = KeyspaceDisk.BeginWait(disk);
            clock.MonotonicMs += waitMs;
            return _probe.HangsOnDisk;
        }
    }

    [Fact]
    public void A_keyspace_whose_turns_end_is_idle()
    {
        _turn.Begin();
        _turn.End();
        Assert.Equal(0, _probe.Check(1_100, lateMs: 50));
        Assert.True(_probe.IsIdle);
    }

    [Fact]
    public void A_long_turn_counts_from_the_skipped_probe()
    {
        _turn.Begin();
        _probe.Check(1_100, lateMs: 50);
        Assert.False(_probe.IsIdle);
        Assert.Equal(100, _probe.Check(1_150, lateMs: 0));
    }

    [Fact]
    public void A_keyspace_that_is_not_scheduled_counts_as_waiting_since_its_last_turn()
    {
        _probe.Check(1_100, lateMs: 50);
        Assert.False(_probe.IsIdle);
        Assert.Equal(150, _probe.Check(1_150, lateMs: 0));
    }
}
