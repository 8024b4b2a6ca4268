using AkkaKv.Engine.Cluster;
using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands;

/// <summary>CLUSTER FLUSHSLOT and TRIMSLOTS. The key hello is in slot 866, bar in 5061.</summary>
public sealed class SlotFlushTests
{
    [Fact]
    public void A_slot_is_flushed_in_all_databases_and_propagated_as_its_keys()
    {
        using TestNode node = NodeOf("a", First);
        Array.ForEach(["SET hello 1", "SET bar 1", "SELECT 2", "SET {hello}2 1", "WATCH {hello}2"], line => node.Line(line));
        node.Replication.TakePropagated();

        Assert.Equal("OK", node.Connect().Line("CLUSTER FLUSHSLOT 866 ASYNC"));

        Assert.Equal(["MULTI", "UNLINK hello", "SELECT 2", "UNLINK {hello}2", "EXEC"], node.Propagated);
        Assert.Equal([1, 0], [node.Store[0].Count, node.Store[2].Count]);
        node.Line("MULTI");
        Assert.True(node.Do("EXEC").IsNull);
    }

    [Fact]
    public void A_slot_with_many_keys_is_emptied()
    {
        using TestNode node = NodeOf("a", First);
        node.Do(["MSET", .. Enumerable.Range(0, 2000).SelectMany(number => (string[])[$"{{hello}}{number}", "1"])]);

        node.Line("CLUSTER FLUSHSLOT 866");

        Assert.Equal(0, node.Store[0].Count);
    }

    [Fact]
    public void A_slot_that_is_being_handed_over_is_not_flushed()
    {
        using TestNode node = NodeOf("a", First);
        node.Line("SET hello 1");
        node.Engine.Slots.SetOwnMove(Move, 0);
        node.Learn(Begun);
        node.Engine.Slots.Hold(true, 0);

        Assert.Empty(node.Connect().DoMany("CLUSTER", "FLUSHSLOT", "866"));
        Assert.Empty(node.Connect().DoMany("EVAL", "return redis.pcall('CLUSTER', 'FLUSHSLOT', 866)", "1", "bar"));
        Assert.Equal(1, node.Store[0].Count);
    }

    [Theory]
    [InlineData("CLUSTER FLUSHSLOT 866")]
    [InlineData("TRIMSLOTS RANGES 1 800 900")]
    public void Keys_of_an_import_and_stray_keys_stay(string request)
    {
        using TestNode target = NodeOf("b", First, Begun);
        target.StartImport().Line("SET hello 1");
        using var restored = new TestNode();
        restored.Engine.Cluster = new ClusterState("a", new("10.0.0.1", 7000));
        restored.Follow().DoMany("SET", "hello", "1");
        restored.Promote();
        restored.Learn(Completed);

        Assert.Contains("is being imported", target.Line(request));
        Assert.Contains("DELSTRAYKEYS", restored.Line(request));
        target.Settle();
        restored.Settle();
        Assert.Equal([1, 1], [target.Store[0].Count, restored.Store[0].Count]);
    }

    [Fact]
    public void Only_slots_that_have_moved_away_are_trimmed()
    {
        using TestNode node = NodeOf("a", First);
        node.Line("SET hello 1");
        Assert.Equal("(error) ERR the slot 800 is served by this node", node.Line("TRIMSLOTS RANGES 1 800 900"));

        node.Learn(Begun, Completed);

        Assert.Equal("OK", node.Line("TRIMSLOTS RANGES 1 800 900"));
        node.Settle();
        Assert.Equal(0, node.Store[0].Count);
    }

    [Theory]
    [InlineData("cluster flushslot 866 async", 1)]
    [InlineData("TRIMSLOTS RANGES 2 0 1 800 900", 1)]
    [InlineData("CLUSTER SYNCSLOTS CONF ASM-TASK a", 2)]
    [InlineData("CLUSTER SYNCSLOTS FINISH STATE SUCCESS NAME a", 2)]
    [InlineData("CLUSTER SETSLOT 866 NODE a", 2)]
    public void A_replica_without_shards_follows_a_master_of_another_cluster(string request, int keysLeft)
    {
        using var node = new TestNode();
        TestClient master = node.Follow();
        master.DoMany("MSET", "hello", "1", "bar", "1");

        master.DoMany(request.Split(' '));

        Assert.Equal(0, master.Session.Reply.ErrorCount);
        Assert.Equal(keysLeft, node.Store[0].Count);
    }
}
