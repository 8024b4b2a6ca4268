using AkkaKv.Definitions.Parameters;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Schema;
using AkkaKv.Slots;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class QueryMatchingCostTests(QueryMatchingCostTests.LargeIndexFixture many) : IClassFixture<QueryMatchingCostTests.LargeIndexFixture>
{
    private const int Count = 3000;

    private IndexedStoreFixture Store => many.Store;

    [Theory]
    [InlineData("@all:{yes} @id:{id7}", 1)]
    [InlineData("@n:[-inf inf] @id:{id7|id8}", 2)]
    [InlineData("@all:{yes} common @n:[10 (20]", 10)]
    [InlineData("*mon @all:{ye*} -@id:{id12} @n:[10 (20]", 9)]
    [InlineData("common word123*", 11)]
    [InlineData("@all:{yes} @g:[1 0 1200 m]", 5)]
    [InlineData("@all:{yes} (ismissing(@n) | @n:[5 5])", 1)]
    [InlineData("(@n:[10 (20])=>[KNN 3 @v $v]", 3)]
    [InlineData("@n:[10 (20] @v:[VECTOR_RANGE 1000 $v]", 10)]
    public void Only_the_most_selective_condition_is_read(string query, int matches)
    {
        // Count the documents that the query examines, by counting its calls of the hash slot filter: it makes one call per document.
        int visits = 0;
        var scope = new QueryExecutionContext { NowMs = 0, Reply = Store.Scope.Reply, Slots = _ => ++visits > 0 };

        Assert.Equal(matches, Store.Run(Store.Parse(query, Blob(0, 0)), scope: scope).Count);
        Assert.InRange(visits, matches, 20);
        Assert.InRange(Store.StepsOf(query, Blob(0, 0)), 0, 1);
    }

    [Theory]
    [InlineData("*")]
    [InlineData("-common")]
    [InlineData("*nothing")]
    [InlineData("%%%wordxxxx%%%")]
    [InlineData("@n:[0 inf] -@all:{yes}")]
    public void A_long_query_is_sliced_even_if_it_finds_nothing(string query) => Assert.InRange(Store.StepsOf(query), 4, 100);

    [Fact]
    public void A_prefix_finds_all_its_words() => Assert.Equal(Count, Store.Run(Store.Parse("word*")).Count);

    [Fact]
    public void A_list_of_ids_costs_in_proportion_to_its_length()
    {
        string query = string.Join('|', Enumerable.Range(0, 2000).Select(number => $"(@id:{{id{number}}})"));

        Assert.Equal(2000, Store.Run(Store.Parse(query)).Count);
        Assert.InRange(Store.StepsOf(query), 10, 100);
    }

    [Theory]
    [InlineData("*")]
    [InlineData("(-@n:[0 2994])")]
    [InlineData("(@n:[1500 inf])")]
    public void KNN_in_a_graph_gives_k_visible_documents_behind_any_filter(string filter)
    {
        int hidden = KeySlot.Of("k0"u8);
        var scope = new QueryExecutionContext { NowMs = 0, Reply = Store.Scope.Reply, Slots = slot => slot != hidden };
        var found = Store.Run(Store.Parse(filter + "=>[KNN 5 @v $v]", Blob(0, 0)), scope: scope);

        Assert.Equal(5, found.Count);
        Assert.Subset(Store.Find(filter).Split(' ').Except(["k0"]).ToHashSet(), found.Select(one => one.Key).ToHashSet());
        Assert.Equal(found.Select(one => one.Match.Distances[0]).Order(), found.Select(one => one.Match.Distances[0]));
    }

    [Fact]
    public void A_costly_filter_is_tested_in_steps_of_its_own_before_the_vector_search()
    {
        string costly = string.Concat(Enumerable.Range(0, 60).Select(number => $"-%nothing{number}% "));
        string query = $"(@n:[0 1600] {costly})=>[KNN 3 @v $v HYBRID_POLICY ADHOC_BF]";

        Assert.Equal(["k0", "k1", "k50"], Store.Run(Store.Parse(query, Blob(0, 0))).Select(one => one.Key));
        Assert.InRange(Store.StepsOf(query, Blob(0, 0)), 300, 3000);
    }

    [Fact]
    public void A_vector_range_has_a_distance_only_where_it_has_matched()
    {
        var found = Store.Run(Store.Parse("@v:[VECTOR_RANGE 1 $v]=>{$YIELD_DISTANCE_AS: d} | @id:{id9}", Blob(0, 0)));

        Assert.Equal([("k0", 0), ("k1", 1), ("k50", 1), ("k9", double.NaN)], found.Select(one => (one.Key, one.Match.Distances[0])).Order());
    }

    [Fact]
    public void KNN_replaces_hits_that_are_deleted_before_they_are_returned()
    {
        using var store = new IndexedStoreFixture(Schema(Vector("v")));
        for (int number = 0; number < 6; number++)
        {
            store.SetHash($"k{number}", "v", Blob(number, 0));
        }

        List<string> keys = [];
        using var matcher = new QueryMatcher(store.Index, store.Parse("*=>[KNN 3 @v $v]", Blob(0, 0)), store.Scope, Scorer.None);
        foreach (WorkYieldPoint _ in matcher.Run(Accept))
        {
            store.Delete("k1");
        }

        Assert.Equal(["k0", "k2", "k3"], keys);

        bool Accept(ScoredDocumentMatch match)
        {
            keys.Add(store.KeyOf(match.Document));
            matcher.Charge(1000);
            return true;
        }
    }

    [Fact]
    public void A_negation_sees_a_term_that_first_appears_during_the_query()
    {
        using var store = new IndexedStoreFixture(Schema(Tag("state")));
        for (int number = 0; number < 400; number++)
        {
            store.SetHash($"k{number}", "state", "open");
        }

        var found = store.Run(store.Parse("-@state:{done}"), betweenSteps: () => store.SetHash("k399", "state", "done"));

        Assert.Equal((399, "k398"), (found.Count, found[^1].Key));
    }

    [Fact]
    public void A_query_that_would_stall_on_one_document_fails()
    {
        using var store = new IndexedStoreFixture(Schema(Text("t")));
        store.SetHash("large", "t", string.Join(' ', Enumerable.Range(0, 2000).Select(number => $"w{number}")));

        string query = string.Concat(Enumerable.Range(0, 300).Select(number => $"-x{number}* "));
        Assert.Contains("too long", Assert.Throws<SearchException>(() => store.Find(query)).Message);
    }

    [Theory]
    [InlineData("180,85.05112878", "179.999 85.05")]
    [InlineData("-180,-85.05112878", "179.999 -85.05")]
    [InlineData("179.999,0", "-179.999 0")]
    public void A_circle_reaches_the_borders_of_the_map_and_across_the_date_line(string point, string center)
    {
        using var store = new IndexedStoreFixture(Schema(Geo("g")));
        store.SetHash("a", "g", point);

        Assert.Equal(("a", ""), (store.Find($"@g:[{center} 300 m]"), store.Find($"@g:[{center} 100 m]")));
    }

    public sealed class LargeIndexFixture : IDisposable
    {
        public LargeIndexFixture()
        {
            for (int number = 0; number < Count; number++)
            {
                Store.SetHash(
                    $"k{number}", "id", $"id{number}", "all", "yes", "n", $"{number}", "t", $"common word{number}", "g", $"{number * 5}e-3,0",
                    "v", Blob(number % 50, number / 50));
            }

            Store.Maintain();
        }

        internal IndexedStoreFixture Store { get; } =
            new(Schema(Tag("id"), Tag("all"), Numeric("n") with { IndexesMissing = true }, Text("t"), Geo("g"), Vector("v", VectorAlgorithm.Hnsw)));

        public void Dispose() => Store.Dispose();
    }
}
