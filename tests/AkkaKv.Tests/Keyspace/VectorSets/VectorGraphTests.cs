using System.Text;
using AkkaKv.Modules.Vectors;
using AkkaKv.Modules.VectorSets;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Support;
using static AkkaKv.Tests.Keyspace.VectorSets.SampleVectorSet;

namespace AkkaKv.Tests.Keyspace.VectorSets;

[Collection(AllocationTestCollection.Name)]
public sealed class VectorGraphTests
{
    private static readonly VectorSetParameters Shape = new(32, Quantization.Q8, M: 8);

    [Theory]
    [InlineData(Quantization.None)]
    [InlineData(Quantization.Q8)]
    [InlineData(Quantization.Binary)]
    public void Searches_find_what_a_scan_finds_also_after_most_elements_are_removed(Quantization quantization)
    {
        using var set = new SampleVectorSet(Shape with { Quantization = quantization });
        set.Fill(2000);
        Assert.Equal(2000, set.CheckGraph());
        Assert.InRange(set.Recall(ef: 40), 0.96, 1);

        for (var number = 0; number < 2000; number++)
        {
            Assert.True(number % 10 == 0 || set.Editor.Remove(Name(number)));
        }

        Assert.Equal(200, set.CheckGraph());
        Assert.InRange(set.Recall(ef: 20), 0.96, 1);
    }

    [Fact]
    public void Recall_survives_the_replacement_of_every_vector_several_times()
    {
        using var set = new SampleVectorSet(Shape);
        for (var round = 0; round < 4; round++)
        {
            set.Fill(800);
        }

        Assert.Equal(800, set.CheckGraph());
        Assert.InRange(set.Recall(ef: 30), 0.96, 1);
    }

    [Fact]
    public void Copies_of_one_vector_stay_connected_with_the_rest()
    {
        using var set = new SampleVectorSet(Shape);
        var common = set.NextVector();
        for (var number = 0; number < 900; number++)
        {
            set.Editor.Add(Name(number), number % 3 == 2 ? set.NextVector() : common, ef: 48);
        }

        Assert.Equal(900, set.CheckGraph());
        for (var number = 0; number < 900; number += 2)
        {
            set.Editor.Remove(Name(number));
        }

        Assert.Equal(450, set.CheckGraph());
    }

    [Fact]
    public void A_filtered_search_passes_through_refused_elements_as_far_as_its_effort_allows()
    {
        using var set = new SampleVectorSet(Shape);
        set.Fill(1500);
        var rare = new SingleValueFilter("42");
        Assert.InRange(set.Recall(ef: 10, rare), 0.96, 1);
        var matches = set.View.Search(set.NextVector(), ef: 100, rare);
        Assert.Equal(15, matches.Count);
        Assert.Equal("42"u8, matches[14].Attributes);

        var none = new SingleValueFilter("none");
        Assert.Equal(0, set.View.Search(set.NextVector(), ef: 100, none, effort: 5).Count);
        Assert.InRange(none.Calls, 1, 1 + (5 * 2 * Shape.M));
    }

    [Fact]
    public void Random_changes_keep_the_set_equal_to_a_model_and_leak_nothing()
    {
        using var set = new SampleVectorSet(new VectorSetParameters(5, Quantization.None, M: 4), guarded: true);
        var model = new SortedDictionary<string, string>(StringComparer.Ordinal);
        var overhead = set.Database.UsedMemory - set.Entry.MemoryUsage;
        for (var step = 0; step < 6000; step++)
        {
            var number = set.Random.Next(step < 3000 ? 400 : 12);
            var (name, attributes) = ($"e{number}", new string('a', set.Random.Next(3) * set.Random.Next(5000)));
            var exists = model.TryGetValue(name, out var old);
            switch (set.Random.Next(4))
            {
                case 0:
                    Assert.Equal(model.Remove(name), set.Editor.Remove(Name(number)));
                    break;
                case 1:
                    Assert.Equal(exists, set.Editor.SetAttributes(Name(number), Encoding.ASCII.GetBytes(attributes)));
                    if (exists)
                    {
                        model[name] = attributes;
                    }

                    break;
                default:
                    Assert.Equal(!exists, set.Editor.Add(Name(number), set.NextVector(), ef: 1 + set.Random.Next(20), Encoding.ASCII.GetBytes(attributes)));
                    model[name] = attributes.Length > 0 ? attributes : old ?? "";
                    break;
            }

            if (step % 200 == 0)
            {
                Assert.Equal(model.Count, set.CheckGraph());
            }
        }

        Assert.Equal(model, Enumerable.Range(0, set.View.Count).Select(rank =>
            KeyValuePair.Create(Encoding.ASCII.GetString(set.View.ElementAt(rank).Name), Encoding.ASCII.GetString(set.View.ElementAt(rank).Attributes))));
        Assert.Equal(model.Values.Count(attributes => attributes.Length > 0), set.View.AttributeCount);
        Assert.Equal(overhead, set.Database.UsedMemory - set.Entry.MemoryUsage);
        set.Database.Remove("set"u8);
        Assert.Equal(1, set.Store.ReclaimCount);
        while (set.Store.ReclaimSome(7))
        {
        }

        Assert.InRange(set.Database.UsedMemory, 0, overhead);
    }

    [Fact]
    public void A_set_is_intact_after_memory_has_run_out()
    {
        var memory = new LimitedMemorySource();
        using var set = new SampleVectorSet(new VectorSetParameters(2, Quantization.None, M: 4), source: memory);
        memory.Limit = memory.Taken;
        var added = 0;
        var attributes = new byte[3000];
        Assert.Throws<OutOfMemoryException>(void () =>
        {
            for (; ; added++)
            {
                set.Editor.Add(Name(added), set.NextVector(), ef: 4, attributes);
            }
        });
        Assert.Equal((added, added, added), (set.View.Count, set.View.AttributeCount, set.CheckGraph()));
        Assert.False(set.View.TryFind(Name(added), out _));
    }

    [Fact]
    public void Changes_and_searches_allocate_no_managed_memory()
    {
        using var set = new SampleVectorSet(Shape);
        set.Fill(300);
        var (vector, filter) = (set.NextVector(), new SingleValueFilter("42"));
        Assert.Equal(0, ManagedAllocationMeter.TakenBy(() =>
        {
            set.Editor.Add("new"u8, vector, ef: 100, "42"u8);
            set.View.Search(vector, ef: 20);
            set.View.Search(vector, ef: 20, filter);
            set.View.Scan(vector, 20);
            set.Editor.Remove("new"u8);
        }));
    }

    private sealed class SingleValueFilter(string accepted) : IAttributeFilter
    {
        public int Calls { get; private set; }

        public bool Accepts(ReadOnlySpan<byte> attributes)
        {
            Calls++;
            return Ascii.Equals(attributes, accepted);
        }
    }
}
