using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

/// <summary>Replies that queries make up, and that are not sent yet. Queries have 16 MB here, and their replies 32 MB.</summary>
public sealed class AddedReplyTests : IDisposable
{
    private const int Megabyte = 1024 * 1024;
    private const string LargeRange = "TS.RANGE s - + AGGREGATION avg 1 EMPTY";

    private readonly TestNode _node = new();

    public AddedReplyTests()
    {
        _node.Line("CONFIG SET maxmemory 64mb maxmemory-policy allkeys-lru");
        _node.Line("TS.ADD s 0 1 LABELS a b");
        _node.Line("TS.ADD s 300000 1");
        _node.Line("FT.CREATE i SCHEMA n NUMERIC");
        _node.Do("HSET", "a", "text", new string('x', Megabyte));
        _node.Do("ARSET", "k", "0", new string('x', Megabyte));
    }

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(LargeRange)]
    [InlineData("TS.MRANGE - + AGGREGATION avg 1 EMPTY FILTER a=b")]
    [InlineData("ARMGET k 0 0 0 0 0 0 0 0 0 0")]
    [InlineData("FT.MGET i a a a a a a a a a a")]
    [InlineData("FT.SEARCH i * RETURN 12 text AS a text AS b text AS c text AS d")]
    [InlineData("FT.AGGREGATE i * LOAD 9 text AS a text AS b text AS c")]
    public void The_commands_of_a_transaction_share_the_memory_for_queries(string request)
    {
        _node.Line("MULTI");
        Assert.All(Enumerable.Range(0, 25), _ => _node.Line(request));
        long before = _node.Client.Session.Traffic.ReplyBytes;

        RespValue replies = _node.Do("EXEC");

        Assert.InRange(_node.Client.Session.Traffic.ReplyBytes - before, Megabyte, 33 * Megabyte);
        Assert.False(replies[0].IsError);
        Assert.StartsWith("(error) OOM", replies[24].ToString());
        Assert.False(_node.Do(request.Split(' ')).IsError);
    }

    [Fact]
    public void Unsent_replies_stop_a_large_query_but_no_ordinary_one()
    {
        Assert.False(_node.Do(LargeRange.Split(' ')).IsError);
        _node.Client.Buffers = new ConnectionBufferSizes(0, 0, 5 * Megabyte);

        Assert.StartsWith("(error) OOM TSDB: EMPTY", _node.Line(LargeRange));
        _node.Client.Buffers = new ConnectionBufferSizes(0, 0, 30 * Megabyte);
        Assert.All(Enumerable.Range(0, 60), _ => Assert.Equal(20_000, _node.Do($"{LargeRange} COUNT 20000".Split(' ')).Items.Count));

        _node.Client.Buffers = default;
        Assert.False(_node.Do(LargeRange.Split(' ')).IsError);
    }

    [Fact]
    public void Unsent_empty_buckets_evict_no_key_from_a_full_node()
    {
        TestClient other = _node.Connect();
        other.Line($"CONFIG SET maxmemory {_node.Engine.MemoryLimit.CountedBytes + Megabyte}");
        Assert.False(_node.Do(LargeRange.Split(' ')).IsError);
        _node.Client.Buffers = new ConnectionBufferSizes(0, 0, 5 * Megabyte);

        Assert.Equal(3, other.Do("DBSIZE").Integer);

        // Other replies count as before.
        _node.Client.Buffers = default;
        _node.Line("PING");
        _node.Client.Buffers = new ConnectionBufferSizes(0, 0, 5 * Megabyte);
        Assert.Equal(0, other.Do("DBSIZE").Integer);
    }
}
