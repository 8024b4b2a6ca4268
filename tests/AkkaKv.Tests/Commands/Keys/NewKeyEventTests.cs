using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Keys;

public sealed class NewKeyEventTests : IDisposable
{
    private readonly TestNode _node = new();
    private readonly TestClient _listener;

    public NewKeyEventTests()
    {
        _listener = _node.Connect();
        _listener.Line("PSUBSCRIBE __keyevent@*");
        _node.Line("CONFIG SET notify-keyspace-events En");
    }

    public void Dispose() => _node.Dispose();

    /// <summary>Checks which "new" keyspace events the last command of each sequence publishes. The expected events are those of redis-server 7.0.15.</summary>
    [Theory]
    [InlineData("SET a 1", "0:a")]
    [InlineData("SET a 1;SET a 2", "")]
    [InlineData("APPEND a 1", "0:a")]
    [InlineData("SETBIT a 7 1", "0:a")]
    [InlineData("PFADD a 1", "0:a")]
    [InlineData("RPUSH a 1 2", "0:a")]
    [InlineData("RPUSH a 1;RPUSH a 2", "")]
    [InlineData("HSET a f v", "0:a")]
    [InlineData("SADD a 1 x", "0:a")]
    [InlineData("ZADD a 1 x", "0:a")]
    [InlineData("XADD a * f v", "0:a")]
    [InlineData("SET a 1;RENAME a b", "0:b")]
    [InlineData("MSET a 1 b 2;RENAME a b", "0:b")]
    [InlineData("SET a 1;COPY a b", "0:b")]
    [InlineData("MSET a 1 b 2;COPY a b REPLACE", "0:b")]
    [InlineData("SET a 1;MOVE a 3", "3:a")]
    [InlineData("SADD a 1 x;SUNIONSTORE b a", "0:b")]
    [InlineData("SADD a 1 x;SET b 1;SUNIONSTORE b a", "")]
    [InlineData("ZADD a 1 x;ZUNIONSTORE b 1 a", "0:b")]
    [InlineData("ZADD a 1 x;SET b 1;ZUNIONSTORE b 1 a", "")]
    [InlineData("RPUSH a 1;SORT a STORE b", "0:b")]
    [InlineData("RPUSH a 1;SET b 1;SORT a STORE b;SET c 1", "0:c")]
    [InlineData("RPUSH a 1;SET b 1;SORT a STORE b", "")]
    [InlineData("SET a 1;BITOP NOT b a", "0:b")]
    [InlineData("SET a 1;SET b 1;BITOP NOT b a", "")]
    [InlineData("RPUSH a 1;LMOVE a b LEFT LEFT", "0:b")]
    public void Creating_a_key_sends_a_new_key_event(string commands, string expected)
    {
        string[] lines = commands.Split(';');
        foreach (string line in lines[..^1])
        {
            _node.Line(line);
        }

        _listener.Received();
        _node.Line(lines[^1]);
        Assert.Equal(expected, string.Join(' ', _listener.Received().Select(message => $"{message[2].Text["__keyevent@".Length..][..1]}:{message[3].Text}")));
    }

    [Fact]
    public void A_restored_key_is_announced_once_under_its_own_name()
    {
        _node.Line("RPUSH a 1");
        string payload = System.Text.Encoding.Latin1.GetString(_node.Do("DUMP", "a").Bytes);
        _listener.Received();
        Assert.Equal("OK", _node.Ask("RESTORE", "b", "0", payload));
        Assert.Equal("OK", _node.Ask("RESTORE", "a", "0", payload, "REPLACE"));
        Assert.Equal(["b", "a"], _listener.Received().Select(message => message[3].Text));
    }

    [Fact]
    public void No_new_key_event_is_sent_without_the_n_flag()
    {
        _node.Line("CONFIG SET notify-keyspace-events EA");
        _node.Line("INCR a");
        Assert.Equal(["__keyevent@0__:incrby"], _listener.Received().Select(message => message[2].Text));
    }
}
