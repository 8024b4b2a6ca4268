using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Hashes;
using static AkkaKv.Tests.Keyspace.TestKeyHelpers;

namespace AkkaKv.Tests.Keyspace.Hashes;

public sealed class ExpiringFieldTests
{
    [Theory]
    [InlineData(1, 10, 10_000)]
    [InlineData(2, 100, 15_000)]
    [InlineData(3, 1_000, 20_000)]
    [InlineData(4, 10_000, 30_000)]
    public void Random_operations_agree_with_plain_dictionaries(int seed, int fieldCount, int operations)
    {
        using var run = new HashesWithReferenceModel(seed, fieldCount) { Expires = true };
        run.Store.Limits.HashMaxListpackEntries = seed * 16;
        for (var i = 0; i < operations; i++)
        {
            run.Step();
            if (i % 100 == 0)
            {
                run.CheckNextExpiries();
            }

            if (i % (operations / 20) == 0)
            {
                run.CheckAll();
            }
        }

        run.CheckAll();
        run.RemoveAll();
    }

    [Fact]
    public void A_compact_hash_has_its_fields_in_the_order_in_which_they_expire()
    {
        using var store = new KeyValueStore(1, 1, guarded: true);
        var hash = store[0].CreateHash("hash"u8);
        foreach (var field in new[] { "a", "b", "c", "d", "e" })
        {
            hash.Set(Of(field), "v"u8);
        }

        hash.SetExpiry("d"u8, 2_000);
        hash.SetExpiry("b"u8, 1_000);
        hash.SetExpiry("e"u8, 2_000);
        Assert.Equal("bdeac", Fields());
        hash.SetExpiry("b"u8, 3_000);
        Assert.Equal("debac", Fields());
        hash.Set("d"u8, "without expiry"u8);
        Assert.Equal("ebacd", Fields());

        string Fields()
        {
            var all = "";
            foreach (var field in store[0].ReadHash(store[0].Find("hash"u8)))
            {
                all += HashesWithReferenceModel.Text(field.Name);
            }

            return all;
        }
    }

    [Fact]
    public void A_hash_frees_its_expiry_memory_when_its_last_field_expiry_is_removed()
    {
        using var store = new KeyValueStore(1, 1);
        foreach (var count in new[] { 10, 1_000 })
        {
            var hash = store[0].CreateHash("hash"u8);
            for (var i = 0; i < count; i++)
            {
                hash.Set(Numbered(i), "v"u8);
            }

            var before = store.UsedMemory;
            hash.SetExpiry(Numbered(1), 1_000);
            Assert.True(store.UsedMemory > before && hash.Entry.HasExpiringFields);
            hash.SetExpiry(Numbered(1), Database.NoExpiry);
            Assert.False(hash.Entry.HasExpiringFields);
            Assert.InRange(store.UsedMemory, before, before + 128);
            store.Clear();
        }
    }

    [Fact]
    public void A_snapshot_in_parts_gives_each_field_with_the_expiry_that_it_had()
    {
        using var store = new KeyValueStore(1, 1, guarded: true);
        var hash = store[0].CreateHash("hash"u8);
        for (var i = 0; i < 2_000; i++)
        {
            hash.Set(Numbered(i), "v"u8);
        }

        for (var i = 0; i < 2_000; i += 2)
        {
            hash.SetExpiry(Numbered(i), 10_000 + i);
        }

        using var snapshot = store.TryBeginSnapshot(inParts: true)!;
        for (var i = 0; i < 1_000; i++)
        {
            hash.SetExpiry(Numbered(i), i % 3 == 0 ? 5 : Database.NoExpiry);
        }

        var removed = 0;
        Assert.Equal(334, hash.RemoveExpired(6, 400, ref removed, static (ref int count, HashField _) => count++));
        Assert.Equal(334, removed);
        var seen = new Dictionary<string, long>();
        while (!snapshot.Continue(1, ref seen, static (ref Dictionary<string, long> _, int _, KeyValueEntry _) => Assert.Fail("In one piece."), Note))
        {
            Assert.False(snapshot.IsFinished);
        }

        Assert.Equal(
            Enumerable.Range(0, 2_000).Select(i => (Text(Numbered(i)), i % 2 == 0 ? 10_000 + i : Database.NoExpiry)),
            seen.Select(pair => (pair.Key, pair.Value)).Order());

        static void Note(ref Dictionary<string, long> seen, int database, in LargeValueSnapshotPart part)
        {
            Assert.Equal(10_000, part.NextFieldExpiryMs);
            if (part.Kind == SnapshotPartKind.Element)
            {
                seen.Add(Text(part.Element.Key), part.Element.ExpireAtMs);
            }
        }
    }
}
