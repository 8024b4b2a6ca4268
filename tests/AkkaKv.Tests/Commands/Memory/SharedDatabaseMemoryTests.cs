using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Databases share their memory: MOVE copies nothing, and a flush beside another database frees its keys one by one.</summary>
public sealed class SharedDatabaseMemoryTests : IDisposable
{
    private const int Keys = 5_000;

    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("'HSET', 'large', i, i", "HLEN")]
    [InlineData("'SADD', 'large', 'm' .. i", "SCARD")]
    [InlineData("'ZADD', 'large', i, i", "ZCARD")]
    [InlineData("'RPUSH', 'large', i", "LLEN")]
    [InlineData("'XADD', 'large', '*', 'f', i", "XLEN")]
    public void Move_takes_no_memory_for_a_copy(string write, string count)
    {
        Repeat(write);
        long before = _node.Store.UsedMemory;

        _node.Do("MOVE", "large", "1");

        Assert.Equal((before, 0L), (_node.Store.UsedMemory, _node.Store.ReclaimCount));
        _node.Do("SELECT", "1");
        Assert.Equal(Keys, _node.Do(count, "large").Integer);
    }

    [Fact]
    public void A_synchronous_flush_beside_another_database_has_freed_the_memory_when_it_replies()
    {
        long before = FillSecondDatabase();
        Repeat("'HSET', 'large', i, i");

        _node.Do("FLUSHDB");

        Assert.Equal(before, _node.Store.UsedMemory);
    }

    [Fact]
    public void An_asynchronous_flush_beside_another_database_hides_its_keys_at_once_and_frees_them_in_the_background()
    {
        long before = FillSecondDatabase();

        _node.Do("FLUSHDB", "ASYNC");

        Assert.Equal(0, _node.Do("DBSIZE").Integer);
        Assert.InRange(_node.Engine.LazyFree.PendingObjects, 1, Keys);
        _node.Advance(1_000);
        Assert.Equal((before, 0L, (long)Keys), (_node.Store.UsedMemory, _node.Engine.LazyFree.PendingObjects, _node.Engine.LazyFree.FreedObjects));
    }

    [Theory]
    [InlineData("allkeys-random", "SET new value")]
    [InlineData("noeviction", "SET new value")]
    [InlineData("noeviction", "BF.RESERVE new 0.01 1000000")]
    public void Flushed_keys_make_room_before_a_key_is_evicted_or_a_write_refused(string policy, string write)
    {
        FillSecondDatabase();
        long limit = _node.Engine.MemoryLimit.CountedBytes - (write.StartsWith("SET", StringComparison.Ordinal) ? 2_000_000 : 0);
        _node.Do("FLUSHDB", "ASYNC");
        _node.Do("CONFIG", "SET", "maxmemory", $"{limit}", "maxmemory-policy", policy);

        Assert.Equal("OK", _node.Do(write.Split(' ')).Text);
        Assert.Equal(1, _node.Store[0].Count);
    }

    /// <summary>Leaves one key in database 0 and many in database 1, which stays selected. Returns the memory of the former.</summary>
    private long FillSecondDatabase()
    {
        _node.Do("SET", "kept", "value");
        long used = _node.Store.UsedMemory;
        _node.Do("SELECT", "1");
        Repeat("'SET', 'key' .. i, string.rep('v', 1000), 'EX', 1000");
        return used;
    }

    private void Repeat(string write) => _node.Do("EVAL", $"for i = 1, {Keys} do redis.call({write}) end", "0");
}
