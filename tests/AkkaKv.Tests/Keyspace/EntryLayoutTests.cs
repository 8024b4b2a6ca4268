using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Tests.Keyspace;

public sealed unsafe class EntryLayoutTests
{
    private static readonly byte[] Bytes = [.. Enumerable.Range(0, 20_000).Select(i => (byte)(i % 251))];

    [Theory]
    [InlineData(0, 0, false, 16)]
    [InlineData(16, 64, false, 88)]
    [InlineData(16, 65, false, 92)]
    [InlineData(16, 16, true, 52)]
    [InlineData(0, 248, false, 256)]
    [InlineData(248, 0, false, 256)]
    [InlineData(0, 249, false, 272)]
    [InlineData(0, 236, true, 256)]
    [InlineData(0, 237, true, 272)]
    public void An_entry_of_up_to_256_bytes_has_an_8_byte_header(int keyLength, int valueLength, bool expires, int cost)
    {
        using var heap = new NativeHeap();
        Assert.Equal(cost, KeyValueMemoryBlock.Create(heap, Bytes.AsSpan(0, keyLength), valueLength, valueLength, expires).Cost);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_entry_of_any_size_can_be_filled_to_the_end_of_its_block_and_keeps_all_its_fields(bool expires)
    {
        using var heap = new NativeHeap(guarded: true);
        foreach (var keyLength in (int[])[0, 1, 16, 235, 236, 237, 247, 248, 249, 255, 256, 257, SizeClasses.MaxSize - 30, 9000])
        {
            foreach (var valueLength in Enumerable.Range(0, 280).Concat(Enumerable.Range(SizeClasses.MaxSize - 50, 55)))
            {
                FillAndCheck(heap, Bytes.AsSpan(7, keyLength), valueLength, expires);
            }
        }

        Assert.Equal(0, heap.UsedBytes);
    }

    [Fact]
    public void A_key_keeps_its_value_and_expiry_while_it_changes_between_the_narrow_and_the_wide_head()
    {
        using var store = new KeyValueStore(1, hashSeed: 1, guarded: true);
        var database = store[0];
        var random = new Random(1);
        var (key, value, expiry) = (Bytes[..1], Bytes[..1], Database.NoExpiry);
        database.SetString(key, value, expiry);
        for (var step = 0; step < 20_000; step++)
        {
            var drawn = Bytes.AsSpan(random.Next(100), random.Next(random.Next(2) == 0 ? 100 : 270)).ToArray();
            switch (random.Next(4))
            {
                case 0:
                    database.SetString(key, value = drawn, expiry);
                    break;
                case 1:
                    database.Rename(key, drawn);
                    key = drawn;
                    break;
                case 2:
                    database.SetExpiry(key, expiry = random.Next(2) == 0 ? Database.NoExpiry : step);
                    break;
                default:
                    database.ResizeString(key, drawn.Length);
                    Array.Resize(ref value, drawn.Length);
                    break;
            }

            Assert.True(database.Find(key).StringValue.SequenceEqual(value));
            Assert.True(database.Find(key).ExpireAtMs == expiry && database.NextExpireAtMs == expiry);
        }

        database.Remove(key);
        Assert.Equal(0, store.UsedMemory);
    }

    private static void FillAndCheck(NativeHeap heap, ReadOnlySpan<byte> key, int valueLength, bool expires)
    {
        var entry = KeyValueMemoryBlock.Create(heap, key, valueLength, valueLength, expires);
        var capacity = (int)entry.ValueCapacity;
        Assert.True(entry.ValueLength == valueLength && capacity >= valueLength && !entry.HasExpiry);
        Assert.True(entry.IsOutlined
            ? key.Length + valueLength > SizeClasses.MaxSize - 32
            : entry.ValueAddress + capacity == entry.Address + NativeHeap.CapacityOf(entry.Address, entry.SizeClass));

        entry.SetValueLength(capacity);
        Bytes.AsSpan(0, capacity).CopyTo(entry.Value);
        entry.AccessClock = uint.MaxValue;
        entry.SnapshotMarks = byte.MaxValue;
        if (expires)
        {
            (entry.ExpireAtMs, entry.ExpiryPosition) = (long.MaxValue, uint.MaxValue);
        }

        Assert.True(entry.Key.SequenceEqual(key) && entry.Value.SequenceEqual(Bytes.AsSpan(0, capacity)));
        Assert.True(entry is { Type: DataType.String, AccessClock: 0xFFFFFF, SnapshotMarks: byte.MaxValue });
        Assert.True(entry.ExpireAtMs == (expires ? long.MaxValue : Database.NoExpiry));
        entry.FreeBlocks(heap);
    }
}
