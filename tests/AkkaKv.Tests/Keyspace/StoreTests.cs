using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Sets;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace;

public sealed class StoreTests
{
    [Fact]
    public void A_string_that_is_overwritten_in_place_keeps_its_expiry_and_a_snapshot_its_old_value()
    {
        using var store = new KeyValueStore(1, hashSeed: 1, guarded: true);
        var entry = store[0].SetString("key"u8, "10"u8, expireAtMs: 5);
        using var snapshot = store.TryBeginSnapshot()!;
        Assert.False(store[0].TryOverwriteString(default, "9"u8));
        Assert.False(store[0].TryOverwriteString(entry, new byte[entry.Block.ValueCapacity + 1]));
        Assert.True(store[0].TryOverwriteString(entry, "9"u8));
        Assert.Equal(("9", 5L), (Text(store[0].Find("key"u8).StringValue), entry.ExpireAtMs));

        var saved = "";
        Assert.True(snapshot.Continue(100, ref saved, static (ref string text, int _, KeyValueEntry old) => text += Text(old.StringValue)));
        Assert.Equal("10", saved);
    }

    [Fact]
    public void Values_waiting_to_be_freed_count_towards_the_store_that_adopts_their_database()
    {
        using var loaded = new KeyValueStore(1, hashSeed: 1);
        using var store = new KeyValueStore(1, hashSeed: 1);
        var set = loaded[0].CreateSet("set"u8);
        for (var i = 0; i < 1000; i++)
        {
            set.Add(Numbered(i));
        }

        loaded[0].Remove("set"u8);
        store.Adopt(loaded);
        Assert.Equal((0L, 1L), (loaded.ReclaimCount, store.ReclaimCount));
        store.Clear();
        Assert.Equal(0, store.ReclaimCount);
    }

    [Fact]
    public void A_store_has_sixteen_empty_databases_that_take_no_memory()
    {
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        Assert.Equal(16, store.DatabaseCount);
        Assert.Equal(0, store.UsedMemory);
        Assert.Equal(0, store.ReservedMemory);
        for (var i = 0; i < 16; i++)
        {
            Assert.Equal(i, store[i].Index);
            Assert.Equal(0, store[i].Count);
        }
    }

    [Fact]
    public void Swapping_exchanges_the_contents_of_existing_database_objects()
    {
        using var store = new KeyValueStore(4, hashSeed: 0x5EED);
        var (first, second) = (store[0], store[3]);
        first.SetString("a"u8, "1"u8, 10);
        second.SetString("b"u8, "2"u8, Database.NoExpiry);
        store.Swap(0, 3);
        Assert.Equal("2", Text(first.Find("b"u8).StringValue));
        Assert.Equal("1", Text(second.Find("a"u8).StringValue));
        Assert.Equal(0, first.ExpiringCount);
        Assert.Equal(1, second.ExpiringCount);
        Assert.Equal(0, first.Index);
        store.Swap(3, 3);
        Assert.Equal("1", Text(second.Find("a"u8).StringValue));
    }

    [Fact]
    public void Adopting_takes_the_other_stores_keys_and_leaves_it_empty()
    {
        using var store = new KeyValueStore(2, hashSeed: 1);
        using var other = new KeyValueStore(2, hashSeed: 2);
        var database = store[0];
        for (var i = 0; i < 3000; i++)
        {
            store[i & 1].SetString(Numbered(i), "old"u8, 5);
            other[0].SetString(Numbered(i + 1000), "new"u8, Database.NoExpiry);
        }

        var used = other.UsedMemory;
        store.Adopt(other);
        Assert.Equal(used, store.UsedMemory);
        Assert.Equal(0, other.UsedMemory);
        Assert.Equal(0, other[0].Count);
        Assert.Equal(3000, database.Count);
        Assert.Equal(0, store[1].Count);
        Assert.Equal("new", Text(database.Find(Numbered(3999)).StringValue));
        Assert.False(database.Find(Numbered(999)).Exists);

        // After one store has adopted the other's keys, both must still be usable, each with the hash seed that matches its keys.
        other[0].SetString("again"u8, "v"u8, 9);
        database.SetString("again"u8, "v"u8, 9);
        Assert.True(other[0].MoveTo("again"u8, store[1]));
        Assert.True(store[1].Find("again"u8).Exists);
        store.Clear();
        Assert.Equal(0, store.UsedMemory);
    }

    [Fact]
    public void A_store_of_another_size_is_not_adopted()
    {
        using var store = new KeyValueStore(2, hashSeed: 0x5EED);
        using var other = new KeyValueStore(3, hashSeed: 0x5EED);
        Assert.Throws<ArgumentException>(() => store.Adopt(other));
        Assert.Throws<ArgumentException>(() => store.Adopt(store));
        Assert.Throws<ArgumentOutOfRangeException>(() => new KeyValueStore(0, hashSeed: 0x5EED));
    }

    [Fact]
    public void Clearing_detached_empties_at_once_and_frees_on_another_thread()
    {
        using var store = new KeyValueStore(2, hashSeed: 0x5EED);
        for (var i = 0; i < 50_000; i++)
        {
            store[1].SetString(Numbered(i), new byte[i % 100 == 0 ? 20_000 : 20], i);
        }

        var used = store.UsedMemory;

        var detached = store[1].ClearDetached()!;
        Assert.Equal(0, store[1].Count);
        Assert.Equal(0, store[1].ExpiringCount);
        Assert.Equal(0, store.UsedMemory);
        Assert.Equal(used, detached.Bytes);
        Assert.Equal(50_000, detached.Keys);

        store[1].SetString("new"u8, "v"u8, Database.NoExpiry);
        var thread = new Thread(detached.Dispose);
        thread.Start();
        thread.Join();
        Assert.Equal(0, detached.Bytes);
        Assert.Equal("v", Text(store[1].Find("new"u8).StringValue));

        var rest = store.ClearDetached();
        Assert.Equal(1, rest.Keys);
        rest.Dispose();
        rest.Dispose();
        Assert.Equal(0, store.ReservedMemory);
    }

    [Fact]
    public void Dispose_frees_everything_and_may_be_called_twice()
    {
        var store = new KeyValueStore(2, hashSeed: 0x5EED);
        for (var i = 0; i < 10_000; i++)
        {
            store[0].SetString(Numbered(i), new byte[i % 10_000], i);
        }

        store.Dispose();
        Assert.Equal(0, store.UsedMemory);
        Assert.Equal(0, store.ReservedMemory);
        store.Dispose();
    }
}
