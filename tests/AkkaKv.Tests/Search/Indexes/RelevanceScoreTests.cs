using AkkaKv.Definitions.Parameters;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Queries;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class RelevanceScoreTests
{
    [Theory]
    [InlineData("green ~tea", 0.20309241174288714, 0.7942397139674107)]
    [InlineData("*", 1.1139240529250303, 0.9072164933249958)]
    public void BM25STD_has_the_digits_of_Redis(string query, double ofShort, double ofLong)
    {
        using var store = new IndexedStoreFixture(Schema(Text("t")));
        store.SetHash("short", "t", "hot green soup");
        store.SetHash("long", "t", "hot green tea from china");

        Assert.Equal([ofShort, ofLong], store.Run(store.Parse(query), Scorer.Bm25Std).Select(found => found.Match.Score));
    }

    // The expected scores assume a document with a score factor of 0.5 and a weighted length of 3 + 3 + 3 + 1. The weighted frequency of "red" is 3 + 1 and
    // that of "fox" is 3; the two words are 2 positions apart, and each has an inverse document frequency of 2.
    [Theory]
    [InlineData(Scorer.TfIdf, 0.5 * (8 + 6) / 4 / 2)]
    [InlineData(Scorer.TfIdfDocNorm, 0.5 * (8 + 6) / 10 / 2)]
    [InlineData(Scorer.Bm25, 0.5 * ((8 / (4 + 3.9)) + (6 / (3 + 3.9))) / 2)]
    [InlineData(Scorer.DisMax, 4 + 3)]
    [InlineData(Scorer.DocScore, 0.5)]
    public void The_other_scorers_use_weights_distances_and_the_score_field(Scorer scorer, double score)
    {
        using var store = new IndexedStoreFixture(Schema(Text("title") with { Weight = 3 }, Text("body")) with { ScoreField = "rank" });
        store.SetHash("a", "title", "fox den red", "body", "red", "rank", "0.5");
        store.SetHash("b", "body", "owl");

        Assert.Equal(score, Assert.Single(store.Run(store.Parse("red fox"), scorer)).Match.Score, 1e-6);
    }

    [Fact]
    public void An_index_without_text_has_finite_scores()
    {
        using var store = new IndexedStoreFixture(Schema(Tag("t")) with { DefaultScore = 0.5 });
        store.SetHash("a", "t", "x");

        Assert.Equal(0.5, store.Run(store.Parse("*"), Scorer.Bm25Std)[0].Match.Score, 1e-6);
        Assert.Equal(Math.Tanh(0.5 / 4), store.Run(store.Parse("*"), Scorer.Bm25StdTanh)[0].Match.Score, 1e-6);
    }

    [Fact]
    public void Identical_documents_get_the_same_score_while_documents_are_added_during_the_query()
    {
        using var store = new IndexedStoreFixture(Schema(Text("t")));
        int number = 0;
        while (number < 400)
        {
            store.SetHash($"k{number++}", "t", "word");
        }

        var found = store.Run(store.Parse("word | wo*"), Scorer.Bm25Std, betweenSteps: () => store.SetHash($"k{number++}", "t", "word"));

        Assert.True(number > 400);
        Assert.Single(found.DistinctBy(one => one.Match.Score));
    }

    [Fact]
    public void Damaged_statistics_give_an_error_or_a_finite_score()
    {
        using var store = new IndexedStoreFixture(Schema(Text("t")));
        store.SetHash("a", "t", "one word");
        Query query = store.Parse("one word");
        byte[] whole = MatchingPropertyTests.StatisticsOf(store, query).ToArray();
        for (int position = 0; position < whole.Length; position++)
        {
            foreach (byte[] damaged in new[] { whole[..position], [.. whole[..position], 0xFF, .. whole[(position + 1)..]] })
            {
                var scope = new QueryExecutionContext { NowMs = 0, Reply = store.Scope.Reply, Statistics = [damaged, damaged] };
                Exception? error = Record.Exception(() => Assert.True(double.IsFinite(store.Run(query, Scorer.Bm25Std, scope)[0].Match.Score)));
                Assert.True(error is null or SearchException, error?.ToString());
            }
        }
    }
}
