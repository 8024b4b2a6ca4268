using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>
/// A replica publishes no keyspace events for the writes of a slot move, whether its slot map is ahead of its master's replication stream or behind it.
/// </summary>
public sealed class SlotMoveReplicaNotificationTests
{
    [Fact]
    public void A_replica_that_gets_an_import_after_the_new_slot_map_announces_only_the_writes_of_clients()
    {
        using TestNode target = NodeOf("b", First, Begun), replica = NodeOf("b", First, Begun, Completed);
        target.Listen();
        TestClient source = target.StartImport();
        source.Line("SET hello 1");
        source.Line("SELECT 1");
        source.Line("HSETEX hello EX 100 FIELDS 1 a 1");
        source.Line("DEL {hello}missing");
        target.Learn(Completed);
        target.Line("APPEND hello 2");

        Assert.Contains("append", Assert.Single(EventsOf(replica, target.Replication.TakePropagated())));
    }

    [Fact]
    public void A_replica_that_has_not_heard_of_a_move_does_not_announce_the_removal_of_leftovers()
    {
        using TestNode source = NodeOf("a", First), replica = NodeOf("a", First);
        source.Line("SET hello 1");
        EventsOf(replica, source.Replication.TakePropagated());
        source.Listen();
        source.Learn(Begun, Completed);
        source.Settle();

        Assert.Empty(EventsOf(replica, source.Replication.TakePropagated()));
        Assert.Equal(0, replica.Store[0].Count);
    }

    [Theory]
    [InlineData("MULTI", "SET hello 1", "SET {hello}2 1", "EXEC")]
    [InlineData("SELECT 1", "SET hello 1")]
    public void A_mark_covers_one_write_or_transaction(params string[] marked)
    {
        using TestNode replica = NodeOf("a", First);

        Assert.Equal(2, EventsOf(replica, ["REPLCONF capa slot-move", .. marked, "SET bar 1"]).Length);
    }

    [Fact]
    public void A_mark_ends_with_the_link_to_the_master()
    {
        using TestNode replica = NodeOf("a", First);
        TestClient master = replica.Follow();
        master.DoMany("REPLCONF", "capa", "slot-move");
        replica.Engine.Disconnect(master.Session);

        Assert.NotEmpty(EventsOf(replica, ["SET bar 1"]));
    }

    [Fact]
    public void A_shard_without_events_sends_no_marks()
    {
        using TestNode target = NodeOf("b", First, Begun);
        target.StartImport().Line("SET hello 1");

        Assert.Equal(["SET hello 1"], target.Propagated);
    }

    private static string[] EventsOf(TestNode replica, string[] stream)
    {
        TestClient listener = replica.Listen(), master = replica.Follow();
        foreach (string command in stream)
        {
            // A record's bytes may include a blank.
            master.DoMany(command.Split(' ', command.StartsWith("REPLCONF", StringComparison.Ordinal) ? 3 : int.MaxValue));
        }

        return listener.ReceivedText();
    }
}
