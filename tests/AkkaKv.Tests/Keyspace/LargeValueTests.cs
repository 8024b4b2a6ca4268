using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Tests.Keyspace;

/// <summary>Tests large values that are received directly into the memory in which they will be stored.</summary>
public sealed unsafe class LargeValueTests
{
    private const int Length = 100_000;

    private readonly LimitedMemorySource _source = new();

    [Theory]
    [InlineData(Database.NoExpiry)]
    [InlineData(5_000_000_000_000)]
    public void A_store_takes_the_memory_over_when_exactly_the_offered_value_is_stored(long expireAtMs)
    {
        using (var store = new KeyValueStore(1, hashSeed: 1, guarded: false, _source))
        {
            store[0].SetString("old"u8, new byte[50_000], Database.NoExpiry);
            foreach (var key in new[] { "old", "new", "old" })
            {
                var value = Filled(store, (byte)key[0]);
                var before = store.UsedMemory;
                store.AdoptableBuffer = value;
                store[0].SetString(System.Text.Encoding.ASCII.GetBytes(key), Content(value), expireAtMs);
                store.AdoptableBuffer = null;

                Assert.True(value.IsTaken);
                value.Release();
                var entry = store[0].Find(System.Text.Encoding.ASCII.GetBytes(key));
                Assert.Equal(Length, entry.StringValue.Length);
                Assert.True(entry.StringValue.IndexOfAnyExcept((byte)key[0]) < 0);
                Assert.Equal(expireAtMs, entry.ExpireAtMs);
                Assert.InRange(store.UsedMemory - before, 0, Length + 8192);
            }

            store[0].Remove("old"u8);
            store[0].SetString("new"u8, "short"u8, Database.NoExpiry);
            Assert.InRange(store.UsedMemory, 0, 200_000);
        }

        Assert.Equal(0, _source.Taken);
    }

    [Fact]
    public void Partial_and_other_values_are_copied_and_the_last_user_frees_the_block()
    {
        using (var store = new KeyValueStore(1, hashSeed: 1, guarded: false, _source))
        {
            var value = Filled(store, (byte)'x');
            store.AdoptableBuffer = value;
            store[0].SetString("part"u8, Content(value)[1..], Database.NoExpiry);
            store[0].SetString("other"u8, new byte[Length], Database.NoExpiry);
            store.AdoptableBuffer = null;
            Assert.False(value.IsTaken);

            var taken = _source.Taken;
            var pin = value.Memory.Pin();
            value.Release();
            Assert.Equal(taken, _source.Taken);
            pin.Dispose();
            Assert.InRange(taken - _source.Taken, Length, Length + 4096);
            Assert.Throws<ObjectDisposedException>(() => value.Memory.Pin());
        }

        Assert.Equal(0, _source.Taken);
    }

    [Fact]
    public void Freed_blocks_are_reused_for_the_same_size_and_released_when_unused()
    {
        var stock = new LargeBlockCache(_source);
        var size = LargeBlockCache.RoundUp(1_000_000);
        Assert.InRange(size, 1_000_000u, 1_125_000u);
        Assert.True(stock.Take(size) == null);

        var blocks = Enumerable.Range(0, 100).Select(_ => (nint)_source.Allocate(size)).ToArray();
        var kept = blocks.Count(block => stock.TryPut((byte*)block, size));
        Assert.InRange((long)kept * (long)size, 30_000_000, 64 * 1024 * 1024);
        Assert.Contains((nint)stock.Take(size), blocks);

        Assert.True(
            SpinWait.SpinUntil(
                () =>
                {
                    stock.ReleaseSome();
                    return _source.Taken == (100 - kept + 1) * (long)size;
                },
                TimeSpan.FromSeconds(20)),
            "The memory is still there.");
    }

    private static LargeValueReceiveBuffer Filled(KeyValueStore store, byte content)
    {
        var value = store.CreateLargeValue(Length);
        value.Memory.Span.Fill(content);
        return value;
    }

    private static ReadOnlySpan<byte> Content(LargeValueReceiveBuffer value) => new((void*)value.Address, value.Length);
}
