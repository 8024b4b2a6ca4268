using AkkaKv.Tests.Commands.Harness;
using static AkkaKv.Tests.Commands.Imports.SlotMoveFixture;

namespace AkkaKv.Tests.Commands.Imports;

/// <summary>Tests that during a slot move, only the shard that owns a slot expires its keys and publishes their keyspace events.</summary>
public sealed class ImportExpiryTests
{
    [Fact]
    public void Keys_and_fields_that_were_renewed_at_the_source_outlive_the_expiry_of_their_copy()
    {
        using TestNode target = NodeOf("b", First, Begun);
        TestClient source = target.StartImport();
        long soon = target.NowMs + 500, late = target.NowMs + 3_600_000;
        source.Line($"SET {{hello}}session 1 PXAT {soon}");
        source.Line("HSET {hello}cart x 1 y 2");
        source.Line($"PEXPIREAT {{hello}}cart {soon}");
        source.Line("HSET {hello}fields x 1 y 2");
        source.Line($"HPEXPIREAT {{hello}}fields {soon} FIELDS 2 x y");
        target.Settle();
        Assert.Equal("[\"0\", []]", target.Line("SCAN 0 COUNT 100"));
        Assert.Equal("(nil)", target.Line("RANDOMKEY"));

        source.Line($"PEXPIREAT {{hello}}session {late}");
        source.Line("HSET {hello}cart z 3");
        source.Line("PERSIST {hello}cart");
        source.Line($"HPEXPIREAT {{hello}}fields {late} FIELDS 1 x");
        source.Line("HPERSIST {hello}fields FIELDS 1 y");
        target.Learn(Completed);
        target.Settle();
        Assert.Equal($"(integer) {late}", target.Line("PEXPIRETIME {hello}session"));
        Assert.Equal("(integer) 3", target.Line("HLEN {hello}cart"));
        Assert.Equal("(integer) 2", target.Line("HLEN {hello}fields"));
    }

    [Fact]
    public void A_time_in_the_past_deletes_nothing_that_is_imported()
    {
        using TestNode target = NodeOf("b", First, Begun);
        target.Line("RPUSH foo a");
        string payload = System.Text.Encoding.Latin1.GetString(target.Do("DUMP", "foo").Bytes);
        TestClient source = target.StartImport();
        source.Line("SET {hello}1 v PXAT 5");
        source.Do("RESTORE", "{hello}2", "5", payload, "REPLACE", "ABSTTL");
        source.Line("SADD {hello}3 v");
        source.Line("PEXPIREAT {hello}3 5");
        source.Line("HSET {hello}4 f v");
        source.Line("HPEXPIREAT {hello}4 5 FIELDS 1 f");
        target.Settle();
        Assert.Equal("(integer) 4", source.Line("EXISTS {hello}1 {hello}2 {hello}3 {hello}4"));
    }

    [Fact]
    public void Imported_keys_delay_no_other_expiry_and_expire_once_their_slot_is_owned()
    {
        using TestNode target = NodeOf("b", First, Begun);
        TestClient source = target.StartImport();
        for (int i = 0; i < 3000; i++)
        {
            source.Line($"SET {{hello}}{i} v PXAT {i + 1}");
            source.Line($"HSET {{hello}}h{i} f v");
            source.Line($"HPEXPIREAT {{hello}}h{i} {i + 1} FIELDS 1 f");
        }

        target.Line("SET {foo}1 v PX 100");
        target.Line("HSET {foo}2 f v");
        target.Line("HPEXPIRE {foo}2 100 FIELDS 1 f");
        target.Settle();
        Assert.Equal(6000, target.Store[0].Count);

        source.Line("DEL {hello}7 {hello}h7");
        source.Line("PERSIST {hello}8");
        target.Learn(Completed);
        target.Settle();
        Assert.Equal(1, target.Store[0].Count);
    }

    [Fact]
    public void A_promoted_replica_of_the_target_lets_no_imported_key_expire()
    {
        using TestNode replica = NodeOf("b", First, Begun);
        replica.Follow().DoMany("SET", "hello", "1", "PXAT", "5");
        Assert.Equal("(integer) 0", replica.Line("DBSIZE"));
        replica.Promote();
        replica.Settle();
        Assert.Equal(1, replica.Store[0].Count);
    }

    [Fact]
    public void A_node_expires_no_keys_before_it_has_a_slot_map()
    {
        using TestNode restarted = NodeOf("b");
        restarted.Store[0].SetString("hello"u8, "1"u8, 5);
        restarted.Store[0].SetString("foo"u8, "1"u8, 5);
        restarted.Line("SCAN 0 COUNT 100");
        restarted.Line("RANDOMKEY");
        restarted.Settle();
        Assert.Equal(2, restarted.Store[0].Count);

        restarted.Learn(Begun);
        restarted.Settle();
        Assert.Equal(["DEL foo"], restarted.Propagated);
    }

    [Fact]
    public void RANDOMKEY_ends_when_only_imported_keys_are_left()
    {
        using TestNode target = NodeOf("b", First, Begun);
        target.StartImport().Line("SET hello 1");
        target.Line("SET foo 1 PX 10");
        target.NowMs += 100;
        Assert.Equal("(nil)", target.Line("RANDOMKEY"));
    }

    [Fact]
    public void An_import_causes_no_events_at_the_target_or_its_replicas()
    {
        using TestNode target = NodeOf("b", First, Begun), replica = NodeOf("b", First, Begun);
        TestClient[] listeners = [target.Listen(), replica.Listen()];
        foreach (TestClient writer in (TestClient[])[target.StartImport(), replica.Follow()])
        {
            writer.DoMany("SET", "hello", "1");
            writer.DoMany("DEL", "hello");
        }

        Assert.All(listeners, listener => Assert.Empty(listener.Received()));
        target.Line("SET foo 1");
        Assert.Equal(2, listeners[0].Received().Length);
    }

    [Fact]
    public void The_removal_of_leftovers_causes_no_events_at_the_source_or_its_replicas()
    {
        using TestNode source = NodeOf("a", First), replica = NodeOf("a", First);
        source.Line("SET hello 1");
        TestClient master = replica.Follow();
        master.DoMany("SET", "hello", "1");
        TestClient[] listeners = [source.Listen(), replica.Listen()];
        source.Learn(Begun, Completed);
        replica.Learn(Begun, Completed);
        source.Settle();
        master.DoMany("UNLINK", "hello");
        Assert.Equal(0, source.Store[0].Count + replica.Store[0].Count);
        Assert.All(listeners, listener => Assert.Empty(listener.Received()));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_key_that_expires_during_the_handover_is_announced_once(bool completes)
    {
        using TestNode source = NodeOf("a", First), target = NodeOf("b", First, Begun);
        source.Line("SET hello 1 PX 100");
        target.StartImport().Line($"SET hello 1 PXAT {source.NowMs + 100}");
        TestClient[] listeners = [source.Listen(), target.Listen()];
        source.Engine.Slots.SetOwnMove(Move, 0);
        source.Learn(Begun);
        source.Engine.Slots.Hold(true, 0);
        TestNode[] nodes = [source, target];
        Array.ForEach(nodes, node => node.Settle());
        source.Line("SCAN 0 COUNT 100");

        Array.ForEach(nodes, node => node.Learn(completes ? Completed : Begun.Cancel("m1")!));
        source.Engine.Slots.SetOwnMove(null, 0);
        Array.ForEach(nodes, node => node.Settle());
        Assert.Contains(":expired", Assert.Single(listeners.SelectMany(listener => listener.ReceivedText())), StringComparison.Ordinal);
    }
}
