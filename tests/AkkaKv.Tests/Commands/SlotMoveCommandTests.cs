using AkkaKv.Engine;
using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests commands while hash slots move from shard a to shard b. The key "hello" is in slot 866, and "bar" in slot 5061.</summary>
public sealed class SlotMoveCommandTests : IDisposable
{
    private static readonly SlotMap First = SlotMap.Even(["a", "b"]);
    private static readonly SlotMove Move = new("m1", "a", "b", [new SlotRange(800, 900)]);

    private readonly TestNode _source = Create("a", 7001);
    private readonly TestNode _target = Create("b", 7002);

    public void Dispose()
    {
        _source.Dispose();
        _target.Dispose();
    }

    [Fact]
    public void Requests_for_slots_that_are_being_handed_over_wait_and_are_redirected()
    {
        _source.Line("SET hello 1");
        _source.Engine.Slots.SetOwnMove(Move, 0);
        Learn(_source, First.Begin(Move)!);
        Assert.Equal("\"1\"", _source.Line("GET hello"));

        _source.Engine.Slots.Hold(true, 0);
        TestClient client = _source.Connect();
        Assert.Empty(client.DoMany("INCR", "hello"));
        Assert.Equal(ExecutionResult.Blocked, client.LastResult);
        Assert.Equal("(nil)", _source.Line("GET bar"));
        TestClient flushing = _source.Connect();
        Assert.Empty(flushing.DoMany("FLUSHALL"));

        _source.Engine.Slots.SetOwnMove(null, 0);
        Learn(_source, First.Begin(Move)!.Complete("m1")!);
        Assert.Equal(["(error) MOVED 866 10.0.0.1:7002"], client.ReceivedText());
        Assert.Equal(["OK"], flushing.ReceivedText());
    }

    [Fact]
    public void A_move_that_ends_without_effect_lets_requests_go_on()
    {
        _source.Line("SET hello 1");
        _source.Engine.Slots.SetOwnMove(Move, 0);
        Learn(_source, First.Begin(Move)!);
        _source.Engine.Slots.Hold(true, 0);
        TestClient client = _source.Connect();
        client.DoMany("INCR", "hello");
        _source.Engine.Slots.Hold(false, 0);
        Assert.Equal(["(integer) 2"], client.ReceivedText());
    }

    [Fact]
    public void Clients_that_wait_for_a_key_of_a_moved_slot_are_redirected()
    {
        TestClient waiting = _source.Connect();
        Assert.Empty(waiting.DoMany("BLPOP", "{hello}list", "0"));
        _source.Engine.Slots.SetOwnMove(Move, 0);
        Learn(_source, First.Begin(Move)!);
        _source.Engine.Slots.Hold(true, 0);
        Learn(_source, First.Begin(Move)!.Complete("m1")!);
        _source.Engine.Slots.SetOwnMove(null, 0);
        Assert.Equal(["(error) MOVED 866 10.0.0.1:7002"], waiting.ReceivedText());
    }

    [Fact]
    public void A_master_serves_no_slot_that_a_former_one_had_begun_to_move()
    {
        Learn(_source, First.Begin(Move)!);
        TestClient client = _source.Connect();
        Assert.Empty(client.DoMany("SET", "hello", "1"));
        Learn(_source, First.Begin(Move)!.Cancel("m1")!);
        Assert.Equal(["OK"], client.ReceivedText());
    }

    [Fact]
    public void Imported_keys_are_hidden_until_their_slots_are_owned()
    {
        TestClient bringer = _target.Connect();
        Assert.StartsWith("(error) TRYAGAIN", bringer.Line("CLUSTER IMPORTSLOTS START m1"));
        Learn(_target, First.Begin(Move)!);
        Assert.Equal("OK", bringer.Line("CLUSTER IMPORTSLOTS START m1"));
        Assert.Equal("OK", bringer.Line("SET hello 1"));
        Assert.Equal("(error) MOVED 866 10.0.0.1:7001", _target.Line("GET hello"));
        Assert.Equal("(integer) 0", _target.Line("DBSIZE"));
        Assert.Equal("[]", _target.Line("KEYS *"));
        Assert.Equal("(nil)", _target.Line("RANDOMKEY"));

        Assert.Equal("OK", bringer.Line("CLUSTER IMPORTSLOTS END m1"));
        TestClient early = _target.Connect();
        Assert.Empty(early.DoMany("GET", "hello"));
        Learn(_target, First.Begin(Move)!.Complete("m1")!);
        Assert.Equal(["\"1\""], early.ReceivedText());
        Assert.Equal("(integer) 1", _target.Line("DBSIZE"));
        Assert.Equal("(integer) 1", _target.Line("CLUSTER COUNTKEYSINSLOT 866"));
    }

    [Fact]
    public void Keys_of_an_interrupted_move_are_removed()
    {
        Learn(_target, First.Begin(Move)!);
        _target.Line("SET foo 1");
        TestClient bringer = _target.Connect();
        bringer.Line("CLUSTER IMPORTSLOTS START m1");
        bringer.Line("SET hello 1");
        bringer.Disconnect();
        _ = _target.Propagated;
        Assert.StartsWith("(error) TRYAGAIN", _target.Connect().Line("CLUSTER IMPORTSLOTS START m1"));
        RemoveForeignKeys(_target);
        Assert.Equal(["UNLINK hello"], _target.Propagated);
        Assert.Equal(1, _target.Store[0].Count);
        Assert.Equal("OK", _target.Connect().Line("CLUSTER IMPORTSLOTS START m1"));
    }

    [Fact]
    public void Moved_keys_are_removed_only_when_the_map_is_on_disk()
    {
        SlotMap moved = First.Begin(Move)!.Complete("m1")!;
        _source.Line("SET hello 1");
        _source.Engine.Cluster!.DurableMapVersion = moved.Version - 1;
        Learn(_source, First.Begin(Move)!);
        Learn(_source, moved);
        RemoveForeignKeys(_source);
        Assert.Equal(1, _source.Store[0].Count);

        _source.Engine.Cluster.DurableMapVersion = moved.Version;
        RemoveForeignKeys(_source);
        Assert.Equal(0, _source.Store[0].Count);
    }

    [Fact]
    public void Moved_keys_are_removed_and_keys_that_never_moved_stay()
    {
        _source.Line("SET hello 1");
        _source.Line("SET bar 1");
        Learn(_source, First.Begin(Move)!);
        Learn(_source, First.Begin(Move)!.Complete("m1")!);
        Assert.Equal("(integer) 1", _source.Line("DBSIZE"));
        RemoveForeignKeys(_source);
        Assert.Equal(1, _source.Store[0].Count);

        // If a slot map gives a slot to another shard without a slot move, the slot's keys are hidden from clients but must not be deleted.
        Learn(_source, First.Begin(Move)!.Complete("m1")!.With([new SlotRange(5061, 5061)], "b"));
        RemoveForeignKeys(_source);
        Assert.Equal(1, _source.Store[0].Count);
        Assert.Equal("(integer) 0", _source.Line("DBSIZE"));
    }

    [Fact]
    public void Removing_all_keys_during_the_copy_restarts_the_move()
    {
        Learn(_target, First.Begin(Move)!);
        TestClient bringer = _target.Connect();
        bringer.Line("CLUSTER IMPORTSLOTS START m1");
        bringer.Line("SET hello 1");
        _target.Line("FLUSHALL");
        Assert.StartsWith("(error) ERR", bringer.Line("CLUSTER IMPORTSLOTS END m1"));
    }

    [Theory]
    [InlineData("SLOTSRANGE 0 9 NODE nobody", "ERR Unknown node nobody")]
    [InlineData("SLOTSRANGE 9 0 NODE x", "ERR start slot number 9 is greater than end slot number 0")]
    [InlineData("SLOTSRANGE 0 16384 NODE x", "ERR Invalid or out of range slot")]
    [InlineData("SLOTSRANGE 0 9 10 x", "ERR Invalid or out of range slot")]
    [InlineData("SLOTS 0 9 NODE x", "ERR syntax error")]
    public void An_invalid_move_is_refused(string words, string error) => Assert.Equal($"(error) {error}", _source.Line($"CLUSTER MIGRATESLOTS {words}"));

    [Fact]
    public void The_requests_of_valkey_cli_are_understood()
    {
        Assert.Equal("[\"cluster-databases\", \"16\"]", _source.Line("CONFIG GET cluster-databases"));
        Assert.Equal("(error) ERR Unknown node nobody", _source.Line("CLUSTER MIGRATESLOTS SLOTSRANGE\0 0 9 NODE nobody"));
    }

    private static TestNode Create(string shard, int port)
    {
        var node = new TestNode();
        node.Engine.Cluster = new ClusterState(shard, new ShardNode("10.0.0.1", port));
        Learn(node, First);
        return node;
    }

    private static void Learn(TestNode node, SlotMap map) => node.Engine.Slots.Learn(
        ClusterView.Unknown.With(map).With(new Shard("a", 0, new ShardNode("10.0.0.1", 7001), [])).With(new Shard("b", 0, new ShardNode("10.0.0.1", 7002), [])),
        node.NowMs);

    private static void RemoveForeignKeys(TestNode node)
    {
        for (int i = 0; i < 40; i++)
        {
            node.Advance(100);
        }
    }
}
