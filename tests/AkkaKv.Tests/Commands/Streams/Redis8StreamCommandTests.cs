using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Streams;

/// <summary>
/// Tests the stream features added after Redis 7.0. Each test starts with a stream of four entries that a consumer has read but not acknowledged.
/// </summary>
public sealed class Redis8StreamCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public Redis8StreamCommandTests()
    {
        Array.ForEach(
            ["XADD s 1 f a", "XADD s 2 f b", "XADD s 3 f c", "XADD s 4 f d", "XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >"],
            command => _node.Line(command));
        _node.Replication.DropPropagated();
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("XDELEX s IDS 2 1 9", "[(integer) 1, (integer) -1]", "XDEL s 1-0")]
    [InlineData("XDELEX s ACKED IDS 1 1", "[(integer) 2]", "")]
    [InlineData("XDELEX s DELREF IDS 1 1", "[(integer) 1]", "MULTI; XACK s g 1-0; XDEL s 1-0; EXEC")]
    [InlineData("XACKDEL s g ACKED IDS 2 2 2", "[(integer) 1, (integer) -1]", "MULTI; XACK s g 2-0; XDEL s 2-0; EXEC")]
    [InlineData("XTRIM s MINID 2 DELREF", "(integer) 1", "MULTI; XACK s g 1-0; XTRIM s MAXLEN 3; EXEC")]
    [InlineData("XTRIM s MAXLEN 0 ACKED", "(integer) 0", "")]
    [InlineData("XADD s KEEPREF MAXLEN 1 5 f e", "\"5-0\"", "MULTI; XADD s 5-0 f e; XTRIM s MAXLEN 1; EXEC")]
    public void Deletions_are_propagated_as_commands_of_redis_7_0(string command, string reply, string propagated)
    {
        Assert.Equal(reply, _node.Line(command));
        Assert.Equal(propagated, string.Join("; ", _node.Propagated));
    }

    [Fact]
    public void A_trim_of_acknowledged_entries_skips_pending_ones()
    {
        _node.Line("XACK s g 1 3");
        _node.Replication.DropPropagated();
        Assert.Equal("(integer) 2", _node.Line("XTRIM s MAXLEN 0 ACKED"));
        Assert.Equal(["MULTI", "XDEL s 3-0", "XTRIM s MAXLEN 2", "XSETID s 4-0 MAXDELETEDID 0-1", "EXEC"], _node.Propagated);
    }

    [Fact]
    public void CLAIM_takes_nacked_entries_first_then_the_longest_idle_then_new_ones()
    {
        _node.Line("XADD s 5 f e");
        _node.Line("XNACK s g SILENT IDS 2 4 3");
        _node.Line("XCLAIM s g c 0 2 IDLE 50");
        Assert.Equal("[[\"3-0\", \"\", (integer) -1, (integer) 0]]", _node.Line("XPENDING s g 3 + 1"));
        Assert.Equal(
            ["4-0", "3-0", "2-0", "1-0", "5-0"], _node.Do("XREADGROUP GROUP g d CLAIM 0 STREAMS s >".Split(' '))[0][1].Items.Select(entry => entry[0].Text));
    }

    [Fact]
    public void A_waiting_CLAIM_is_served_after_a_nack_or_the_idle_time_but_not_during_a_pause()
    {
        TestClient waiting = _node.Connect();
        string[] claim = "XREADGROUP GROUP g d COUNT 1 BLOCK 0 CLAIM 500 STREAMS s >".Split(' ');
        Assert.Empty(waiting.DoMany(claim));
        _node.Line("XNACK s g FAIL IDS 1 3");
        Assert.Equal([$"[[\"s\", [[\"3-0\", [\"f\", \"c\"], (integer) {_node.NowMs}, (integer) 1]]]]"], waiting.ReceivedText());
        Assert.Empty(waiting.DoMany(claim));
        _node.Advance(499);
        _node.Line("CLIENT PAUSE 100 WRITE");
        _node.Advance(50);
        Assert.Empty(waiting.ReceivedText());
        _node.Replication.DropPropagated();
        _node.Advance(51);
        Assert.Equal(["[[\"s\", [[\"1-0\", [\"f\", \"a\"], (integer) 600, (integer) 1]]]]"], waiting.ReceivedText());
        Assert.Equal([$"XCLAIM s g d 0 1-0 TIME {_node.NowMs} RETRYCOUNT 2 FORCE JUSTID LASTID 4-0"], _node.Propagated);
    }

    [Fact]
    public void XREAD_with_a_plus_gives_the_last_entry_or_waits_for_one()
    {
        _node.Line("XDEL s 4");
        Assert.Equal("[[\"s\", [[\"3-0\", [\"f\", \"c\"]]]]]", _node.Line("XREAD STREAMS s +"));
        TestClient waiting = _node.Connect();
        Assert.Empty(waiting.DoMany("XREAD BLOCK 0 STREAMS s t $ +".Split(' ')));
        Array.ForEach(["MULTI", "XADD t 1 f a", "XADD t 2 f b", "EXEC"], command => _node.Line(command));
        Assert.Equal(["[[\"t\", [[\"2-0\", [\"f\", \"b\"]]]]]"], waiting.ReceivedText());
    }

    [Theory]
    [InlineData("DEL s", "NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option")]
    [InlineData("XGROUP DESTROY s g", "NOGROUP No such key 's' or consumer group 'g' in XREADGROUP with GROUP option")]
    [InlineData("SET s x", "WRONGTYPE Operation against a key holding the wrong kind of value")]
    public void In_Redis_8_mode_a_waiting_consumer_is_created_at_once_and_gets_the_usual_errors(string command, string error)
    {
        using TestNode node = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });
        node.Line("XGROUP CREATE s g $ MKSTREAM");
        node.Replication.DropPropagated();
        TestClient waiting = node.Connect();
        Assert.Empty(waiting.DoMany("XREADGROUP GROUP g c BLOCK 0 STREAMS s >".Split(' ')));
        Assert.Equal(["XGROUP CREATECONSUMER s g c"], node.Propagated);
        node.Line(command);
        Assert.Equal([$"(error) {error}"], waiting.ReceivedText());
    }
}
