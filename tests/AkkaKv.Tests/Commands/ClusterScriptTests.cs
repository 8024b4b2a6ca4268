using AkkaKv.Slots;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands;

/// <summary>Tests which keys a script may access in cluster mode. The node owns the hash slots of the keys "hello" and "bar", but not that of "foo".</summary>
public sealed class ClusterScriptTests : IDisposable
{
    private const string TwoSlots = "redis.call('SET', 'hello', 1) return redis.call('INCR', 'bar')";
    private const string CrossSlot = "(error) ERR Script attempted to access keys that do not hash to the same slot";

    private readonly TestNode _node = SlotMoveFixture.NodeOf("a", SlotMoveFixture.First);

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(TwoSlots, "(integer) 1")]
    [InlineData("#!lua flags=allow-cross-slot-keys\n" + TwoSlots, "(integer) 1")]
    [InlineData("#!lua\n" + TwoSlots, CrossSlot)]
    [InlineData("return redis.call('MGET', 'hello', 'bar')", CrossSlot)]
    [InlineData("return redis.call('GET', 'foo')", "(error) ERR Script attempted to access a non local key")]
    [InlineData("return redis.call('DBSIZE')", "(integer) 0")]
    public void A_direct_script_uses_several_slots_of_its_node_as_in_Redis(string script, string reply) =>
        Assert.StartsWith(reply, _node.Ask("EVAL", script, "1", "hello"), StringComparison.Ordinal);

    [Fact]
    public void A_routed_script_is_limited_to_one_slot()
    {
        _node.Line("CLIENT ROUTED 77");
        Assert.StartsWith(CrossSlot, _node.Ask("EVAL", TwoSlots, "0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'KEYS', '*'")]
    [InlineData("'SCAN', 0")]
    [InlineData("'DBSIZE'")]
    [InlineData("'RANDOMKEY'")]
    [InlineData("'FLUSHDB'")]
    [InlineData("'FLUSHALL'")]
    [InlineData("'SWAPDB', 0, 1")]
    public void A_routed_script_gets_the_whole_keyspace_or_an_error(string call)
    {
        using TestNode only = SlotMoveFixture.NodeOf("a", SlotMap.Even(["a"]));
        only.Line("CLIENT ROUTED 77");
        _node.Line("CLIENT ROUTED 77");
        string script = $"redis.call({call}) return 1";

        Assert.Equal("(integer) 1", only.Ask("EVAL", script, "0"));
        Assert.StartsWith("(error) ERR Script attempted to access the whole keyspace", _node.Ask("EVAL", script, "0"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'SET', 'hello', 2")]
    [InlineData("'FLUSHALL'")]
    public void A_script_with_a_key_in_another_slot_cannot_write_to_a_slot_that_is_being_handed_over(string call)
    {
        _node.Engine.Slots.SetOwnMove(SlotMoveFixture.Move, 0);
        _node.Learn(SlotMoveFixture.Begun);
        _node.Engine.Slots.Hold(true, 0);

        TestClient waiter = _node.Connect();
        Assert.Empty(waiter.DoMany("EVAL", $"local count = redis.call('INCR', KEYS[1]) redis.call({call}) return count", "1", "bar"));
        Assert.Equal("(integer) 0", _node.Line("EXISTS bar"));

        _node.Engine.Slots.Hold(false, 0);
        Assert.Equal(["(integer) 1"], waiter.ReceivedText());
    }

    [Fact]
    public void A_replica_redirects_a_script_whose_header_allows_writes()
    {
        _node.Follow();
        _node.Settle();
        _node.Line("READONLY");

        Assert.StartsWith("(error) MOVED 866 ", _node.Ask("EVAL", "#!lua\nreturn 1", "1", "hello"), StringComparison.Ordinal);
        Assert.Equal("(integer) 1", _node.Ask("EVAL", "#!lua flags=no-writes\nreturn 1", "1", "hello"));
    }
}
