using AkkaKv.Keyspace.Memory;
using AkkaKv.Search.Vectors;
using static AkkaKv.Tests.Search.Vectors.SampleVectorField;

namespace AkkaKv.Tests.Search.Vectors;

/// <summary>A JSON path can give a document several vectors. Its distance is that of the nearest.</summary>
public sealed class SeveralVectorsTests
{
    /// <summary>The query is about 12.08.</summary>
    private const string Nearest = "FT.SEARCH i '*=>[KNN 2 @v $q AS d]' PARAMS 2 q AAAA SORTBY d NOCONTENT DIALECT 2";

    [Theory]
    [InlineData("FLAT")]
    [InlineData("HNSW")]
    public void A_document_is_found_once_by_its_nearest_vector(string algorithm)
    {
        using var servers = new NodeAndShards();
        servers.Ask(
            $"FT.CREATE i ON JSON SCHEMA $.parts[*].v AS v VECTOR {algorithm} 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2",
            """JSON.SET a $ {"parts":[{"v":[90]},{"v":[12]},{"v":[13]}]}""",
            """JSON.SET b $ {"parts":[{"v":[20]}]}""",
            """JSON.SET c $ {"parts":[{"v":[50]},{"v":null},{"v":[30]}]}""",
            """JSON.SET wrong $ {"parts":[{"v":[12]},{"v":[1,2]}]}""");

        Assert.Equal("[2 a b]", servers.Ask(Nearest));
        Assert.Equal("[1 a]", servers.Ask("FT.SEARCH i '@v:[VECTOR_RANGE 2 $q]' PARAMS 2 q AAAA NOCONTENT DIALECT 2"));
        Assert.Equal("[2 b c]", servers.Ask("JSON.ARRTRIM a $.parts 0 0", Nearest));
        Assert.Equal("[2 c b]", servers.Ask("JSON.SET c $.parts[2].v [11]", Nearest));
        Assert.Equal("[2 b a]", servers.Ask("DEL c", Nearest));
    }

    [Fact]
    public void The_graph_finds_the_nearest_documents_after_random_changes_and_frees_every_node()
    {
        using var field = new SampleVectorField(Hnsw(), new NativeHeap(guarded: true));
        var counts = new int[600];
        for (var step = 0; step < 1500; step++)
        {
            var document = field.Random.Next(counts.Length);
            counts[document] = field.Random.Next(1, 7);
            field.Index.Set(document, [.. Enumerable.Range(0, counts[document]).SelectMany(_ => field.Bytes(field.NextVector()))]);
            field.Index.LinkSome();
        }

        while (field.Index.LinkSome())
        {
            Assert.Equal(counts.Sum(), field.Index.VectorCount);
        }

        var request = new KnnSearchOptions(10, (a, b) => a.CompareTo(b), EfRuntime: 60);
        Assert.True(field.Index.SuitsGraph(request));
        var queries = Enumerable.Range(0, 20).Select(_ => new VectorQuery(field.Index, field.Bytes(field.NextVector())));
        Assert.InRange(queries.Sum(query => Find(query, request).Intersect(Find(query, request with { IsExact = true })).Count()), 190, 200);

        Enumerable.Range(0, counts.Length).ToList().ForEach(field.Index.Remove);
        while (field.Index.LinkSome())
        {
            Assert.Equal(0, field.Index.VectorCount);
        }

        Assert.Equal(0, field.Index.GraphCount);
    }

    private static List<int> Find(VectorQuery query, KnnSearchOptions request)
    {
        List<int> found = [];
        _ = query.Nearest(request, filter: null, hit =>
        {
            found.Add(hit.Document);
            return true;
        }).Count();
        Assert.Equal(request.Count, found.Distinct().Count());
        return found;
    }
}
