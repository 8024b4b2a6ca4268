using AkkaKv.Commands;
using AkkaKv.Engine.Cluster;
using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Moves;

/// <summary>
/// Tests that no request uses a slot while the slot is being handed over to another shard. The key "hello" is in the moving slot 866; the key "bar" does not
/// move.
/// </summary>
public sealed class SlotHandoverBlockingTests : IDisposable
{
    private static readonly SlotMove Move = new("m1", "a", "b", [new SlotRange(800, 900)]);
    private static readonly SlotMap Moving = SlotMap.Even(["a", "b"]).Begin(Move)!;

    private readonly TestNode _source = new();

    public SlotHandoverBlockingTests()
    {
        _source.Engine.Cluster = new ClusterState("a", new ShardNode("10.0.0.1", 7001));
        _source.Engine.Slots.SetOwnMove(Move, 0);
        Learn(Moving);
        _source.Line("SET hello 1");
    }

    public void Dispose() => _source.Dispose();

    [Theory]
    [InlineData("EVAL", "INCR")]
    [InlineData("EVAL_RO", "GET")]
    public void A_script_without_declared_keys_waits_and_does_not_use_a_slot_that_has_moved(string command, string call)
    {
        _source.Engine.Slots.Hold(true, 0);
        TestClient client = _source.Connect();
        Assert.Empty(client.DoMany(command, $"return redis.call('{call}', ARGV[1])", "0", "hello"));

        Learn(Moving.Complete("m1")!);
        _source.Engine.Slots.SetOwnMove(null, 0);
        Assert.Contains("non local key", Assert.Single(client.ReceivedText()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FLUSHALL")]
    [InlineData("EVAL", "return redis.call('DEL', ARGV[1])", "0", "hello")]
    public void A_transaction_of_another_slot_waits_if_a_part_of_it_names_no_keys(params string[] part)
    {
        TestClient client = _source.Connect();
        client.Line("MULTI");
        client.Line("SET bar 1");
        client.DoMany(part);
        _source.Engine.Slots.Hold(true, 0);
        Assert.Empty(client.DoMany("EXEC"));

        _source.Engine.Slots.Hold(false, 0);
        Assert.Single(client.ReceivedText());
        Assert.Equal("(nil)", _source.Line("GET hello"));
    }

    [Fact]
    public void A_script_of_another_slot_that_reaches_the_held_one_waits_and_then_runs_once()
    {
        _source.Engine.Slots.Hold(true, 0);
        TestClient client = _source.Connect();
        Assert.Empty(client.DoMany("EVAL", "redis.call('INCR', KEYS[1]) return redis.call('INCR', ARGV[1])", "1", "bar", "hello"));
        Assert.Equal("(nil)", _source.Line("GET bar"));

        _source.Engine.Slots.Hold(false, 0);
        Assert.Single(client.ReceivedText());
        Assert.Equal("\"1\"", _source.Line("GET bar"));
        Assert.Equal("\"2\"", _source.Line("GET hello"));
    }

    [Fact]
    public void Loading_a_function_or_creating_an_index_does_not_restart_a_move_but_a_flush_does()
    {
        SlotMoveStream stream = _source.Replication.Moving = _source.Engine.CreateSlotMoveStream(Move);
        _source.Connect().DoMany("FUNCTION", "LOAD", "#!lua name=one\nredis.register_function('one', function() return 1 end)");
        TestClient router = _source.Connect();
        router.Line("CLIENT ROUTED 1");
        router.Line("FT.CREATE i SCHEMA f TAG");
        Assert.Single(_source.Engine.Indexes.All);
        Assert.False(stream.IsBroken);
        Assert.True(stream.TakeFunctionChange());
        _source.Line("FLUSHALL");
        Assert.True(stream.IsBroken);
    }

    [Fact]
    public void The_slots_of_a_failed_master_count_as_failed()
    {
        Learn(Moving, isOtherDown: true);
        string info = _source.Line("CLUSTER INFO");
        Assert.Contains("cluster_slots_pfail:0", info, StringComparison.Ordinal);
        Assert.Contains("cluster_slots_fail:8192", info, StringComparison.Ordinal);
    }

    private void Learn(SlotMap map, bool isOtherDown = false) => _source.Engine.Slots.Learn(
        ClusterView.Unknown.With(map).With(new Shard("a", 0, new ShardNode("10.0.0.1", 7001), []))
            .With(new Shard("b", 0, new ShardNode("10.0.0.1", 7002) { IsDown = isOtherDown }, [])), _source.NowMs);
}
