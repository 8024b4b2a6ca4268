using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Lists;

/// <summary>Tests that a blocked client, as in BLPOP, is not served from a key that has expired. Redis 7.0 and 8.8 behave the same in these cases.</summary>
public sealed class BlockingOnExpiredKeyTests : IDisposable
{
    private const long SlowNanoseconds = 20_000_000;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("BLPOP k 0", "RPUSH k a")]
    [InlineData("BLMOVE k other LEFT LEFT 0", "RPUSH k a")]
    [InlineData("BZPOPMIN k 0", "ZADD k 1 a")]
    [InlineData("XREAD BLOCK 0 STREAMS k $", "XADD k * f v")]
    public void A_key_that_expired_during_the_transaction_that_filled_it_serves_no_client(string wait, string fill)
    {
        TestClient waiting = Waiting(wait);
        _node.Line("MULTI");
        _node.Line(fill);
        _node.Line("PEXPIRE k 10");
        _node.Server.NanosecondsPerLook = SlowNanoseconds;
        _node.Line("EXEC");

        Assert.Empty(waiting.Received());
        Assert.Equal(["EXEC", "DEL k"], _node.Propagated[^2..]);

        _node.Line(fill);
        Assert.Single(waiting.Received());
    }

    [Theory]
    [InlineData(10, 0)]
    [InlineData(10_000, 1)]
    public void A_key_filled_by_a_slow_script_serves_a_waiting_client_only_if_it_has_not_expired(int lifeMs, int replies)
    {
        TestClient waiting = Waiting("BLPOP k 0");
        _node.Server.NanosecondsPerLook = SlowNanoseconds;
        _node.Do("EVAL", $"redis.call('rpush', 'k', 'a') redis.call('pexpire', 'k', {lifeMs})", "0");

        Assert.Equal(replies, waiting.Received().Length);
    }

    [Fact]
    public void An_expired_key_swapped_in_by_SWAPDB_is_removed_and_the_client_keeps_waiting()
    {
        TestClient waiting = Waiting("BRPOP k 0");
        _node.Line("SELECT 1");
        _node.Line("RPUSH k a");
        _node.Line("PEXPIRE k 10");
        _node.NowMs += 11;
        _node.Line("SWAPDB 1 0");

        Assert.Empty(waiting.Received());
        Assert.Equal(["SWAPDB 1 0", "SELECT 0", "DEL k"], _node.Replication.TakePropagated()[^3..]);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_blocked_group_reader_gets_an_error_when_its_stream_expires(bool isRead)
    {
        _node.Line("XGROUP CREATE k g $ MKSTREAM");
        _node.Line("PEXPIRE k 10");
        TestClient waiting = Waiting("XREADGROUP GROUP g c BLOCK 0 STREAMS k >");
        _node.NowMs += 11;
        if (isRead)
        {
            _node.Line("EXISTS k");
        }
        else
        {
            _node.Advance(0);
        }

        Assert.Equal(["(error) UNBLOCKED the stream key no longer exists"], waiting.ReceivedText());
    }

    private TestClient Waiting(string line)
    {
        TestClient client = _node.Connect();
        Assert.Empty(client.DoMany(line.Split(' ')));
        return client;
    }
}
