using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Tracking, message order and counters, where Redis 7.0 and 8.8 differ.</summary>
public sealed class Redis8SessionBehaviourTests : IDisposable
{
    private readonly TestNode _older = new();
    private readonly TestNode _newer = new(new ServerSettings { RedisVersion = RedisVersion.Redis88 });

    public void Dispose()
    {
        _older.Dispose();
        _newer.Dispose();
    }

    [Fact]
    public void A_script_tracks_the_keys_that_it_reads_instead_of_those_that_it_declares()
    {
        foreach ((TestNode node, string tracked) in new[] { (_older, "declared"), (_newer, "read") })
        {
            node.Line("HELLO 3");
            node.Line("CLIENT TRACKING ON");
            node.Line("EVAL redis.call('get','read') 1 declared");
            node.Connect().Line("MSET read 1 declared 1");
            Assert.Equal(tracked, Assert.Single(node.Client.Received())[1][0].Text);
        }
    }

    [Theory]
    [InlineData("PUBLISH c m")]
    [InlineData("EVAL return(redis.call('publish','c','m')) 0")]
    public void A_client_gets_its_own_message_after_the_reply(string request)
    {
        foreach ((TestNode node, int replyAt) in new[] { (_older, 1), (_newer, 0) })
        {
            node.Line("HELLO 3");
            node.Line("SUBSCRIBE c");
            var received = node.Client.DoMany(request.Split(' '));
            Assert.Equal(("(integer) 1", "m"), (received[replyAt].ToString(), received[1 - replyAt][2].Text));
        }
    }

    [Theory]
    [InlineData("TOUCH k", 0)]
    [InlineData("EVAL redis.call('touch','k') 0", 0)]
    [InlineData("GET k", 60)]
    public void Only_TOUCH_counts_as_a_use_under_NO_TOUCH(string request, long idleSeconds)
    {
        _newer.Line("SET k 1");
        _newer.Line("CLIENT NO-TOUCH ON");
        _newer.NowMs += 60_000;
        _newer.Line(request);
        Assert.Equal(idleSeconds, _newer.Do("OBJECT", "IDLETIME", "k").Integer);
    }

    [Theory]
    [InlineData("SET k 2 PXAT 1", 1)]
    [InlineData("SET none 2 PXAT 1", 1)]
    [InlineData("INCREX k PXAT 1", 1)]
    [InlineData("RESTORE none 1 dump ABSTTL", 1)]
    [InlineData("SET k 2 NX PXAT 1", 0)]
    [InlineData("PEXPIREAT k 1", 0)]
    public void A_value_with_a_past_expiry_counts_as_expired(string request, long expired)
    {
        _newer.Line("SET k 1");
        string dump = System.Text.Encoding.Latin1.GetString(_newer.Do("DUMP", "k").Bytes);
        _newer.Do([.. request.Split(' ').Select(word => word == "dump" ? dump : word)]);
        Assert.Equal(expired, _newer.Engine.Statistics.ExpiredKeys);
    }

    [Fact]
    public void BITCOUNT_needs_an_end_and_PFMERGE_no_source()
    {
        Assert.Equal(("(integer) 0", "(error) ERR syntax error"), (_older.Line("BITCOUNT none 3"), _newer.Line("BITCOUNT none 3")));
        Assert.True(_older.Do("COMMAND", "GETKEYS", "PFMERGE", "total").IsError);
        Assert.Equal("total", Assert.Single(_newer.Do("COMMAND", "GETKEYS", "PFMERGE", "total").Items).Text);
    }
}
