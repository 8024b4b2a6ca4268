using System.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Sets;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Tests.Keyspace;

public sealed class ElementPrefetchTests : IDisposable
{
    private const int Elements = 5_000;

    private readonly KeyValueStore _store = new(1, hashSeed: 3);
    private readonly Database _database;

    public ElementPrefetchTests()
    {
        _database = _store[0];
    }

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Only_large_values_are_prefetched()
    {
        Assert.False(ElementPrefetch.IsWorthwhile(_database.Find("none"u8)));
        _database.SetString("text"u8, new byte[100_000], Database.NoExpiry);
        Assert.False(ElementPrefetch.IsWorthwhile(_database.Find("text"u8)));
        var set = _database.CreateSet("set"u8);
        set.Add("a"u8);
        Assert.False(ElementPrefetch.IsWorthwhile(_database.Find("set"u8)));
        for (var i = 0; i < Elements; i++)
        {
            set.Add(Name(i));
        }

        Assert.True(ElementPrefetch.IsWorthwhile(_database.Find("set"u8)));
    }

    [Fact]
    public void Prefetching_a_set_changes_nothing_while_it_grows_and_shrinks()
    {
        var prefetch = new ElementPrefetch();
        var set = _database.CreateSet("set"u8);
        for (var i = 0; i < Elements; i++)
        {
            set.Add(Name(i));
            LookAhead(i);
        }

        Assert.Equal(Elements, set.View.Count);
        for (var i = 0; i < Elements - 1; i++)
        {
            LookAhead(i);
            Assert.True(set.Remove(Name(i)));
        }

        Assert.True(set.View.Contains(Name(Elements - 1)));

        void LookAhead(int i)
        {
            var entry = _database.Find("set"u8);
            if (_database.ReadSet(entry).IsCompact)
            {
                return;
            }

            Assert.True(prefetch.TryAdd(_database, Name(i)));
            Assert.True(prefetch.TryAdd(_database, Name(-i - 1)));
            prefetch.Load(_database, entry);
            ElementPrefetch.LoadRandom(_database, entry, [(ulong)i, ulong.MaxValue - (ulong)i]);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Prefetching_an_end_of_a_sorted_set_changes_nothing_while_members_are_removed_from_that_end(bool highest)
    {
        var sorted = _database.CreateSortedSet("zset"u8);
        for (var i = 0; i < Elements; i++)
        {
            sorted.Add(Name(i), i / 7);
        }

        for (var left = Elements; left > 1; left--)
        {
            var entry = _database.Find("zset"u8);
            ElementPrefetch.LoadEnd(_database, entry, 8, highest);
            sorted.Remove(new RankRange(highest ? left - 1 : 0, 1));
        }

        Assert.True(sorted.View.TryGetScore(Name(highest ? 0 : Elements - 1), out _));
    }

    [Fact]
    public void The_prefetcher_takes_a_bounded_number_of_elements_until_they_are_loaded()
    {
        var set = _database.CreateSet("set"u8);
        for (var i = 0; i < Elements; i++)
        {
            set.Add(Name(i));
        }

        var entry = _database.Find("set"u8);
        var prefetch = new ElementPrefetch();
        for (var i = 0; i < ElementPrefetch.ElementsMax; i++)
        {
            Assert.True(prefetch.TryAdd(_database, Name(i)));
        }

        Assert.False(prefetch.TryAdd(_database, Name(0)));
        prefetch.Load(_database, entry);
        Assert.True(prefetch.TryAdd(_database, Name(0)));
    }

    private static byte[] Name(int number) => Encoding.ASCII.GetBytes($"element:{number:D8}");
}
