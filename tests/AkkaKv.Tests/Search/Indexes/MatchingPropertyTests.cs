using System.Buffers;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class MatchingPropertyTests
{
    private const int Keys = 100;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 6)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Random_queries_find_what_a_plain_scan_finds(int seed)
    {
        var world = new RandomSearchData(seed);
        var scan = new BruteForceMatcher(world.Definition);
        using var store = new IndexedStoreFixture(world.Definition, guarded: true);
        Dictionary<string, ModelDocument> documents = [];
        for (int round = 0; round < 60; round++)
        {
            for (int write = 0; write < (round == 0 ? Keys : 4); write++)
            {
                Change(world, store, documents);
            }

            Query query = world.Query();
            IEnumerable<ModelDocument> expected = documents.Values.Where(document => scan.Matches(query.Filter, document));
            IEnumerable<string> found = store.Run(query, Scorer.TfIdf, Later(store)).Select(match => match.Key);
            if (query.Nearest is { } nearest)
            {
                expected = expected.Where(document => !document.IsMissing(nearest.Field))
                    .OrderBy(document => BruteForceMatcher.DistanceOf(document.Of<(float, float)>(nearest.Field).Single(), nearest.Vector))
                    .ThenBy(document => document.Key.Length).ThenBy(document => document.Key, StringComparer.Ordinal).Take(nearest.Count);
                Assert.Equal(expected.Select(document => document.Key), found);
            }
            else
            {
                Assert.Equal(expected.Select(document => document.Key).Order(), found.Order());
            }
        }

        documents.Keys.ToList().ForEach(store.Delete);
        Assert.Equal((0, 0, 0), (store.Index.Statistics.Documents, store.Index.Statistics.Terms, store.Index.Statistics.Records));
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Writes_between_steps_never_lose_a_document_that_always_matches_or_return_a_key_twice(int seed)
    {
        var world = new RandomSearchData(100 + seed);
        var scan = new BruteForceMatcher(world.Definition);
        using var store = new IndexedStoreFixture(world.Definition, guarded: true);
        Dictionary<string, ModelDocument> documents = [];
        for (int write = 0; write < Keys; write++)
        {
            Change(world, store, documents);
        }

        for (int round = 0; round < 25; round++)
        {
            Query query = world.Query();
            HashSet<string> found = [];
            bool Matches(string key) => documents.TryGetValue(key, out ModelDocument? document) && scan.Matches(query.Filter, document)
                && (query.Nearest is null || !document.IsMissing(query.Nearest.Field));
            HashSet<string> steady = [.. documents.Keys.Where(Matches)];
            using var matcher = new QueryMatcher(store.Index, query, Later(store), Scorer.Bm25Std);
            bool Accept(ScoredDocumentMatch match)
            {
                string key = store.KeyOf(match.Document);
                Assert.True(found.Add(key) && scan.Matches(query.Filter, documents[key]), key);
                matcher.Charge(20);
                return true;
            }

            foreach (WorkYieldPoint _ in matcher.Run(Accept))
            {
                for (int write = 0; write < 6; write++)
                {
                    if (Change(world, store, documents) is var key && !Matches(key))
                    {
                        steady.Remove(key);
                    }
                }

                store.Index.MaintainSome();
            }

            if (query.Nearest is { } nearest)
            {
                Assert.InRange(found.Count, Math.Min(nearest.Count, steady.Count), nearest.Count);
            }
            else
            {
                Assert.Empty(steady.Except(found));
            }
        }
    }

    [Theory]
    [InlineData(0, Scorer.Bm25Std)]
    [InlineData(1, Scorer.Bm25Std)]
    [InlineData(2, Scorer.TfIdf)]
    [InlineData(3, Scorer.Bm25)]
    public void With_the_statistics_of_all_shards_a_document_scores_as_on_one_server(int seed, Scorer scorer)
    {
        var world = new RandomSearchData(200 + seed);
        using IndexedStoreFixture whole = new(world.Definition), first = new(world.Definition), second = new(world.Definition);
        for (int number = 0; number < Keys; number++)
        {
            ModelDocument document = world.Document($"k{number}");
            world.Write(whole, document);
            world.Write(number % 3 == 0 ? first : second, document);
        }

        IndexedStoreFixture[] shards = [first, second];
        for (int round = 0; round < 30; round++)
        {
            Query query = world.Query() with { Nearest = null };
            var scope = new QueryExecutionContext
            {
                NowMs = 2000,
                Reply = whole.Scope.Reply,
                Statistics = [.. shards.Select(shard => StatisticsOf(shard, query))],
            };
            Assert.Equal(
                whole.Run(query, scorer, Later(whole)).Select(found => (found.Key, found.Match.Score)).Order(),
                shards.SelectMany(shard => shard.Run(query, scorer, scope)).Select(found => (found.Key, found.Match.Score)).Order());
        }
    }

    internal static ReadOnlyMemory<byte> StatisticsOf(IndexedStoreFixture shard, Query query)
    {
        var output = new ArrayBufferWriter<byte>();
        _ = IndexScoringStatistics.Collect(shard.Index, query, output).Count();
        return output.WrittenMemory;
    }

    private static QueryExecutionContext Later(IndexedStoreFixture store) => new() { NowMs = store.NowMs + 2, Reply = store.Scope.Reply };

    private static string Change(RandomSearchData world, IndexedStoreFixture store, Dictionary<string, ModelDocument> documents)
    {
        string key = $"k{world.Next(Keys)}";
        if (world.Chance(4))
        {
            documents.Remove(key);
            store.Delete(key);
        }
        else
        {
            world.Write(store, documents[key] = world.Document(key, world.Chance(2) ? documents.GetValueOrDefault(key) : null));
        }

        return key;
    }
}
