using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Matching;
using AkkaKv.Tests.Keyspace;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

[Collection(AllocationTestCollection.Name)]
public sealed class IndexMemoryTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void Adding_changing_failing_and_removing_allocate_no_managed_memory(int seed)
    {
        var world = new RandomSearchData(seed);
        using var store = new IndexedStoreFixture(world.Definition);
        byte[] key = Bytes("k");
        world.Write(store, world.Document("other"));
        for (int round = 0; round < 5; round++)
        {
            ModelDocument[] versions = [world.Document("a"), world.Document("b"), world.Document("c")];
            versions[2].Values["f2"] = ["no number"];
            Array.ForEach(versions, version => world.Write(store, version));
            byte[][] sources = [Bytes("a"), Bytes("b"), Bytes("c"), Bytes("a")];
            Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
            {
                foreach (byte[] source in sources)
                {
                    store.Store[0].Rename(source, key);
                    store.Index.Refresh(key, store.NowMs);
                    store.Store[0].Rename(key, source);
                }

                store.Index.Refresh(key, store.NowMs);
            }));
        }
    }

    [Fact]
    public void A_document_with_a_unique_tag_and_a_number_is_small_and_its_memory_returns()
    {
        const int Count = 5000;
        using var store = new IndexedStoreFixture(Schema(Tag("id"), Numeric("n")));
        long empty = store.Index.Statistics.TotalBytes;
        for (int number = 0; number < Count; number++)
        {
            store.SetHash($"key:{number}", "id", $"id{number}", "n", $"{number}");
        }

        Assert.InRange(store.Index.Statistics.TotalBytes / Count, 150, 240);
        Assert.Equal(store.Store.UsedMemory, store.Store[0].UsedMemory + store.Index.Statistics.TotalBytes);
        for (int number = 0; number < Count; number++)
        {
            store.Delete($"key:{number}");
        }

        Assert.Equal(empty, store.Index.Statistics.TotalBytes);
    }

    [Fact]
    public void Document_ids_are_reused_under_churn_even_if_a_query_is_always_running()
    {
        using var store = new IndexedStoreFixture(Schema(Tag("t")));
        QueryMatcher Begin() => new(store.Index, store.Parse("*"), store.Scope, Scorer.None);
        QueryMatcher running = Begin();
        for (int number = 0; number < 3000; number++)
        {
            store.SetHash($"k{number}", "t", "x");
            store.SetHash("hot", "t", "x");
            store.Delete($"k{number - 10}");
            store.Delete("hot");
            if (number % 20 == 0)
            {
                using QueryMatcher older = running;
                running = Begin();
            }
        }

        Assert.InRange(store.Index.Statistics.DocumentIdMax, 10, 120);
        running.Dispose();
    }

    [Fact]
    public void A_removed_key_keeps_its_id_until_every_query_that_can_know_it_has_ended()
    {
        using var store = new IndexedStoreFixture(Schema(Tag("t")));
        QueryMatcher Begin() => new(store.Index, store.Parse("*"), store.Scope, Scorer.None);
        store.SetHash("a", "t", "x");
        QueryMatcher first = Begin();
        store.Delete("a");
        store.SetHash("a", "t", "x");
        QueryMatcher second = Begin();
        store.Delete("a");

        first.Dispose();
        store.Maintain();
        store.SetHash("b", "t", "x");
        Assert.Equal(("a", "b"), (store.KeyOf(0), store.KeyOf(1)));

        second.Dispose();
        Assert.True(store.Index.Documents.HasRetired);
        store.Maintain();
        Assert.False(store.Index.Documents.HasRetired);
        store.SetHash("c", "t", "x");
        Assert.Equal("c", store.KeyOf(0));
    }

    [Fact]
    public void When_memory_runs_out_only_the_key_being_indexed_is_removed_from_the_index()
    {
        const int Count = 1500;
        var memory = new LimitedMemorySource();
        using var store = new IndexedStoreFixture(Schema(Text("t"), Numeric("n")), memory);
        long empty = store.Index.Statistics.TotalBytes;
        for (int number = 0; number < Count; number++)
        {
            store.SetHash($"k{number}", "t", $"common old{number}", "n", "-1");
        }

        for (int number = 0; number < Count; number++)
        {
            store.WriteHash(
                $"k{number}", "t", $"common {string.Join(' ', Enumerable.Range(0, number % 7).Select(word => $"w{number}x{word}"))}", "n", $"{number}");
        }

        // Take all free pages from the heap and give them back one at a time, so that every kind of allocation fails at some point.
        memory.Limit = 0;
        List<nint> pages = TakeAllPages(store.Index.Heap);
        HashSet<string> failed = [];
        for (int number = 0; number < Count; number++)
        {
            if (Record.Exception(() => store.Refresh($"k{number}")) is { } exception)
            {
                Assert.IsType<OutOfMemoryException>(exception);
                failed.Add($"k{number}");
            }

            if (number % 100 == 99)
            {
                GiveBack(store.Index.Heap, pages, count: 1);
            }
        }

        string intact = string.Join(' ', Enumerable.Range(0, Count).Select(number => $"k{number}").Except(failed).Order(StringComparer.Ordinal));
        Assert.InRange(failed.Count, 20, Count - 20);
        Assert.Equal((intact, intact, intact, ""), (store.Find("*"), store.Find("common"), store.Find("@n:[0 inf]"), store.Find("old*")));
        GiveBack(store.Index.Heap, pages, pages.Count);
        for (int number = 0; number < Count; number++)
        {
            store.Delete($"k{number}");
        }

        Assert.Equal(empty, store.Index.Statistics.TotalBytes);
    }

    [Fact]
    public void A_dropped_index_stops_counting_at_once_and_is_freed_elsewhere()
    {
        var memory = new LimitedMemorySource();
        List<MemoryPendingFree> detached = [];
        var store = new KeyValueStore(1, hashSeed: 1, guarded: false, memory, detached.Add);
        var index = new SearchIndex(Schema(Vector("v")), store);
        Assert.InRange(store.DescribeMemory().Active, store.UsedMemory, PagePool.ChunkSize);

        index.Dispose();
        index.Dispose();
        Assert.Equal(0, store.UsedMemory);
        store.Dispose();
        Assert.NotEqual(0, memory.Taken);
        Assert.Single(detached).Dispose();
        Assert.Equal(0, memory.Taken);
    }

    private static unsafe List<nint> TakeAllPages(NativeHeap heap)
    {
        List<nint> pages = [];
        while (Record.Exception(() => pages.Add((nint)heap.AllocatePage())) is null)
        {
        }

        return pages;
    }

    private static unsafe void GiveBack(NativeHeap heap, List<nint> pages, int count)
    {
        pages[..count].ForEach(page => heap.FreePage((byte*)page));
        pages.RemoveRange(0, count);
    }
}
