using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Tests.Keyspace;

public sealed unsafe class IncrementalHashTableGrowthTests : IDisposable
{
    private const int Buckets = (int)IncrementalHashTableResizer.GradualBucketsMin;
    private const int HalfSplit = Buckets * 17 / 2;

    private readonly LimitedMemorySource _memory = new();
    private readonly KeyValueStore _store;
    private readonly Database _database;

    public IncrementalHashTableGrowthTests()
    {
        _store = new KeyValueStore(1, hashSeed: 7, guarded: false, _memory);
        _database = _store[0];
    }

    private HashTableHeader Root => *_database.Contents.Table.Root;

    public void Dispose() => _store.Dispose();

    [Fact]
    public void A_large_table_takes_less_than_15_bytes_for_a_key_throughout_a_doubling()
    {
        const int entryBytes = 16;
        for (var count = 100_000; count <= 180_000; count += 1000)
        {
            SetCount(count);
            Assert.InRange(((double)_store.UsedMemory / count) - entryBytes, 10, 15);
        }
    }

    [Fact]
    public void A_table_that_loses_keys_while_it_doubles_merges_its_buckets_again()
    {
        SetCount(HalfSplit);
        Assert.InRange((int)Root.MovedBuckets, (Buckets / 2) - 2, (Buckets / 2) + 2);
        var halfSplit = _database.TableMemory;

        SetCount((Buckets * 9 / 2) + 100);
        Assert.True(Root.IsGrowing && _database.TableMemory <= halfSplit);
        AssertHasAll();

        SetCount(Buckets * 4);
        Assert.True(Root.Target.IsNull && Root.Main.BucketCount == Buckets);
        AssertHasAll();
        SetCount(0);
        Assert.Equal(0, _store.UsedMemory);
    }

    [Theory]
    [InlineData((Buckets * 13 / 2) - 1)]
    [InlineData(Buckets * 13 / 2)]
    [InlineData(HalfSplit)]
    [InlineData((Buckets * 21 / 2) - 5)]
    [InlineData((Buckets * 21 / 2) - 4)]
    public void A_table_with_room_reserved_begins_with_the_buckets_that_it_would_have_grown_to(int count)
    {
        _database.Reserve(count);
        var buckets = Root.Main.BucketCount + (long)Root.MovedBuckets;
        SetCount(count);
        Assert.Equal(buckets, Root.Main.BucketCount + (long)Root.MovedBuckets);
        Assert.InRange((double)count / buckets, 5.2, 6.5);
        SetCount(count + 100);
        AssertHasAll();
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_scan_misses_no_key_while_buckets_are_split_and_merged(int seed)
    {
        const int staying = Buckets * 4;
        var random = new Random(seed);
        var seen = new int[Buckets * 10];
        var cursor = 0ul;
        var steps = 0;
        do
        {
            if (steps % 512 == 0)
            {
                SetCount(steps % 1024 == 0 ? random.Next(Buckets * 7, Buckets * 9) : random.Next(staying, Buckets * 5));
            }

            steps++;
            cursor = _database.Scan(cursor, ref seen, static (ref int[] counts, KeyValueEntry entry) => counts[BitConverter.ToInt32(entry.Key)]++);
        }
        while (cursor != 0);

        Assert.False(seen.AsSpan(0, staying).ContainsAnyExcept(1));
        AssertHasAll();
    }

    [Fact]
    public void Keys_in_split_and_in_unsplit_buckets_are_drawn_equally_often()
    {
        SetCount(HalfSplit);
        var random = new Random(1);
        var quarters = new int[4];
        for (var i = 0; i < 40_000; i++)
        {
            var hash = _database.Contents.Table.Hash(_database.RandomEntry((ulong)random.NextInt64()).Key);
            quarters[hash / (Buckets / 2) % 4]++;
        }

        Assert.All(quarters, draws => Assert.InRange(draws, 9600, 10_400));
    }

    [Fact]
    public void Buckets_stay_split_while_there_is_no_memory_to_merge_them()
    {
        SetCount(HalfSplit + 1500);
        SetCount(Buckets * 5);
        _memory.Limit = 0;
        var removed = 0;
        for (var isMerged = true; isMerged; removed++)
        {
            Assert.Throws<OutOfMemoryException>(UseUpMemory);
            var split = Root.MovedBuckets;

            // Use keys that lie far apart in memory, so that no allocator page becomes completely free.
            Assert.True(_database.Remove(BitConverter.GetBytes(removed * 10)));
            isMerged = Root.MovedBuckets < split;
        }

        _memory.Limit = long.MaxValue;
        Assert.True(Root.Main.Find(Root.MovedBuckets - 1) != null, "The merge failed before it had copied anything.");
        while (removed > 0)
        {
            _database.SetString(BitConverter.GetBytes(--removed * 10), [], Database.NoExpiry);
        }

        AssertHasAll();

        SetCount(Buckets * 4);
        Assert.False(Root.IsGrowing);
        AssertHasAll();
    }

    private void UseUpMemory()
    {
        while (true)
        {
            _database.Contents.Heap.Allocate(HashTableBucket.Size, out _);
        }
    }

    private void SetCount(int count)
    {
        while (_database.Count < count)
        {
            _database.SetString(BitConverter.GetBytes((int)_database.Count), [], Database.NoExpiry);
        }

        while (_database.Count > count)
        {
            Assert.True(_database.Remove(BitConverter.GetBytes((int)_database.Count - 1)));
        }
    }

    private void AssertHasAll()
    {
        var walked = 0;
        for (var entries = _database.Contents.Entries; entries.MoveNext(); walked++)
        {
            Assert.True(_database.Find(BitConverter.GetBytes(walked)).Exists);
        }

        Assert.Equal(_database.Count, walked);
    }
}
