using AkkaKv.Replication;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Replication;

[Collection(AllocationTestCollection.Name)]
public sealed class ReplicaRosterTests
{
    private readonly AttachedReplicaList _roster = new();

    [Fact]
    public void A_replica_that_has_come_back_counts_once_and_only_with_what_it_confirms_now()
    {
        Attach(1, acked: 100, now: 0);
        Attach(2, acked: 40, now: 5_000);

        Assert.Equal(0, _roster.CountAcked(100));
        Assert.Equal(1, _roster.CountAcked(40));
        Assert.Equal(1, _roster.CountGood(10, 5_000));
        Assert.Null(_roster.FindSynced(100));
        Assert.Equal(40, _roster.Find("A", 6380)?.Offset);

        // Deliver a late acknowledgement from the replica's old connection, sent before the replica lost power. It must not count.
        _roster.Acknowledge(1, 120, 5_000 + AttachedReplicaList.OldConnectionGraceMs - 1);
        Assert.Null(_roster.FindSynced(100));
    }

    [Fact]
    public void Two_replicas_with_the_same_address_both_count_once_the_older_one_confirms_again()
    {
        Attach(1, acked: 100, now: 0);
        Attach(2, acked: 100, now: 0);
        Assert.Equal(1, _roster.CountAcked(100));

        _roster.Acknowledge(1, 100, AttachedReplicaList.OldConnectionGraceMs);

        Assert.Equal(2, _roster.CountAcked(100));
    }

    [Fact]
    public void An_acknowledgement_allocates_nothing()
    {
        Attach(1, acked: 100, now: 0);

        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() => _roster.Acknowledge(1, 120, 0)));
    }

    [Fact]
    public void Replicas_that_do_not_announce_their_port_are_not_mistaken_for_each_other()
    {
        Attach(1, acked: 100, now: 0, port: 0);
        Attach(2, acked: 100, now: 0, port: 0);

        Assert.Equal(2, _roster.CountAcked(100));
    }

    [Fact]
    public void A_replica_that_still_loads_its_snapshot_has_confirmed_nothing()
    {
        _roster.Add(1, "a", 6380, now: 0);

        Assert.Equal(0, _roster.CountAcked(0));
    }

    private void Attach(long number, long acked, long now, int port = 6380)
    {
        _roster.Add(number, "a", port, now);
        _roster.Change(number, ReplicaState.Online, now);
        _roster.Acknowledge(number, acked, now);
    }
}
