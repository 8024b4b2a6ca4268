using AkkaKv.Replication;

namespace AkkaKv.Tests.Replication;

public sealed class FullSyncQueueTests
{
    private readonly List<FullSyncEffect> _outbox = [];

    [Fact]
    public void Fifty_reconnecting_replicas_need_only_two_snapshots()
    {
        var queue = new FullSyncQueue(new FullSyncSettings());
        Assert.Equal(["begin 1"], Ask(queue, 0, 1));
        for (var replica = 2; replica <= 50; replica++)
        {
            Assert.Empty(Ask(queue, 0, replica));
        }

        Assert.Equal(["write 1"], Ready(queue, 1, 1));
        Assert.Empty(Written(queue, 1, isLast: false));
        Assert.Equal(["write 1"], Ready(queue, 2, 1));
        Assert.Equal([$"begin {string.Join(' ', Enumerable.Range(2, 49))}"], Written(queue, 2, isLast: true));
        Assert.Equal(0, queue.WaitingCount);
    }

    [Fact]
    public void Only_replicas_of_one_format_share_a_snapshot()
    {
        var queue = new FullSyncQueue(new FullSyncSettings());
        Ask(queue, 0, 1);
        queue.Enqueue(0, 2, isAlone: false, _outbox, format: 1);
        Ask(queue, 0, 3);
        queue.Enqueue(0, 4, isAlone: false, _outbox, format: 1);
        Assert.Equal(["begin 2 4"], Written(queue, 1, isLast: true));
        Assert.Equal(["begin 3"], Written(queue, 2, isLast: true));
    }

    [Fact]
    public void A_snapshot_chunk_is_written_when_all_replicas_are_ready_for_it()
    {
        var queue = Begun(2);
        Assert.Empty(Ready(queue, 0, 1));
        Assert.Equal(["write 1 2"], Ready(queue, 0, 2));
        Written(queue, 0, isLast: false);
        Assert.Empty(Ready(queue, 0, 2));
        Assert.Equal(["write 1 2"], Ready(queue, 0, 1));
    }

    [Fact]
    public void A_replica_that_leaves_is_no_longer_awaited_and_the_last_one_ends_the_snapshot()
    {
        var queue = Begun(3);
        Ready(queue, 0, 1);
        Ready(queue, 0, 2);
        Assert.Equal(["write 1 2"], Leave(queue, 3));
        Assert.Empty(Leave(queue, 3));
        Assert.Empty(Leave(queue, 1));
        Assert.Empty(Ask(queue, 5, 4));
        Assert.Equal(["abandon", "begin 4"], Leave(queue, 2));
    }

    [Fact]
    public void The_first_replica_waits_for_others_until_its_timeout_or_until_enough_are_there()
    {
        var queue = new FullSyncQueue(new FullSyncSettings(DelayMs: 5000, ReplicasMax: 3));
        Assert.Empty(Ask(queue, 0, 1));
        Assert.Empty(Ask(queue, 4000, 2));
        Assert.Empty(Tick(queue, 4999));
        Assert.Equal(["begin 1 2"], Tick(queue, 5000));
        Written(queue, 5000, isLast: true);
        Ask(queue, 5000, 3);
        Ask(queue, 5000, 4);
        Assert.Equal(["begin 3 4 5"], Ask(queue, 5000, 5));
    }

    [Fact]
    public void A_replica_that_needs_the_whole_snapshot_in_memory_does_not_share_it()
    {
        var queue = new FullSyncQueue(new FullSyncSettings(DelayMs: 10));
        Ask(queue, 0, 1);
        Ask(queue, 0, 2, isAlone: true);
        Ask(queue, 0, 3);
        Assert.Equal(["begin 1 3"], Tick(queue, 10));
        Assert.Equal(["begin 2"], Written(queue, 10, isLast: true));
    }

    [Fact]
    public void A_stalled_replica_is_dropped_only_if_others_wait()
    {
        var queue = Begun(2);
        Ready(queue, 0, 2);
        Assert.Empty(Tick(queue, 9_999));
        Assert.Equal(["drop 1: it has read nothing of its snapshot for 10000 ms, and others wait for it", "write 2"], Tick(queue, 10_000));

        queue = Begun(1);
        Assert.Empty(Tick(queue, 100_000));
        Ask(queue, 100_000, 2);
        Assert.Equal(["drop 1: it has read nothing of its snapshot for 100000 ms, and others wait for it", "abandon", "begin 2"], Tick(queue, 100_000));
    }

    [Fact]
    public void A_stalled_replica_is_dropped_when_too_much_is_buffered_for_it()
    {
        var queue = Begun(1, new FullSyncSettings(KeptMax: 1000));
        Assert.Empty(Tick(queue, 100_000, kept: 1000));
        Assert.Equal(["drop 1: it is not reading its snapshot, which retains 1001 bytes of memory", "abandon"], Tick(queue, 100_000, kept: 1001));

        queue = Begun(1, new FullSyncSettings(KeptMax: 1000));
        Assert.Empty(Tick(queue, 999, kept: 5000));
    }

    [Fact]
    public void A_snapshot_that_cannot_begin_is_tried_again_with_the_same_replicas_first()
    {
        var queue = Begun(2);
        queue.BeginFailed(0);
        Assert.Empty(Ask(queue, 499, 3));
        Assert.Equal(["begin 1 2 3"], Tick(queue, 500));
    }

    private FullSyncQueue Begun(int replicas, FullSyncSettings? settings = null)
    {
        var queue = new FullSyncQueue((settings ?? new FullSyncSettings()) with { DelayMs = 1, ReplicasMax = replicas });
        for (var replica = 1; replica <= replicas; replica++)
        {
            queue.Enqueue(0, replica, isAlone: false, _outbox);
        }

        Assert.StartsWith("begin 1", Take()[0]);
        queue.Settings = queue.Settings with { DelayMs = 0 };
        return queue;
    }

    private List<string> Ask(FullSyncQueue queue, long now, long replica, bool isAlone = false)
    {
        queue.Enqueue(now, replica, isAlone, _outbox);
        return Take();
    }

    private List<string> Ready(FullSyncQueue queue, long now, long replica)
    {
        queue.Ready(now, replica, _outbox);
        return Take();
    }

    private List<string> Leave(FullSyncQueue queue, long replica)
    {
        queue.Leave(5, replica, _outbox);
        return Take();
    }

    private List<string> Written(FullSyncQueue queue, long now, bool isLast)
    {
        queue.Written(now, isLast, _outbox);
        return Take();
    }

    private List<string> Tick(FullSyncQueue queue, long now, long kept = 0)
    {
        queue.Tick(now, kept, _outbox);
        return Take();
    }

    private List<string> Take()
    {
        List<string> taken = [.. _outbox.Select(effect => effect switch
        {
            FullSyncEffect.BeginFullSyncSnapshot begin => $"begin {string.Join(' ', begin.Replicas)}",
            FullSyncEffect.WriteSnapshotPiece write => $"write {string.Join(' ', write.Replicas)}",
            FullSyncEffect.DisconnectReplica drop => $"drop {drop.Replica}: {drop.Reason}",
            _ => "abandon",
        })];
        _outbox.Clear();
        return taken;
    }
}
