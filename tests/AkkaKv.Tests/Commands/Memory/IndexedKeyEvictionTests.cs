using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands.Memory;

/// <summary>Eviction stops in time although an index frees a key's memory only later.</summary>
public sealed class IndexedKeyEvictionTests
{
    [Theory]
    [InlineData("FLAT 6")]
    [InlineData("HNSW 8 EF_CONSTRUCTION 4")]
    public void A_lower_limit_evicts_no_more_keys_than_it_must(string algorithm)
    {
        using var node = new TestNode();
        node.Do($"FT.CREATE index SCHEMA v VECTOR {algorithm} TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2".Split(' '));
        for (int i = 0; i < 5_000; i++)
        {
            node.Do("HSET", $"key{i}", "v", $"{i:D8}");
        }

        node.Advance(100);
        long limit = node.Engine.MemoryLimit.CountedBytes * 3 / 4;
        node.Do("CONFIG", "SET", "maxmemory", $"{limit}", "maxmemory-policy", "allkeys-random");
        node.Do("PING");
        node.Advance(100);

        Assert.InRange(node.Engine.MemoryLimit.CountedBytes, limit * 9 / 10, limit);
        Assert.Equal(0, node.Store.ReclaimBytes);
    }
}
