using System.Runtime.InteropServices;
using NRedisStack;
using NRedisStack.RedisStackCommands;
using NRedisStack.Search;
using NRedisStack.Search.Aggregation;
using NRedisStack.Search.DataTypes;
using NRedisStack.Search.Literals.Enums;
using StackExchange.Redis;
using static NRedisStack.Search.Schema.VectorField;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>NRedisStack creates, changes and searches an index of hashes, and one of JSON documents.</summary>
internal sealed class NRedisStackSearchScenario(IDatabase database, string prefix)
{
    private static readonly SampleProductDocument[] Products =
    [
        new("lamp", "bright reading lamp", "light", 20, 3, "13.4,52.52", [0, 0]),
        new("torch", "torch that reads maps", "light", 10, 0, "13.06,52.4", [1, 0]),
        new("desk", "oak desk", "furniture", 200, 1, "2.35,48.86", [0, 2]),
        new("chair", "oak chair for reading", "furniture", 80, 0, "13.4,52.52", [3, 0]),
        new("rug", "wool rug", "textile", 50, 7, "12.5,41.9", [4, 4]),
    ];

    private readonly SearchCommands _search = database.FT();
    private readonly string _index = $"{prefix}index";

    public async Task UseAllAsync()
    {
        await CreateAsync();
        await SearchAsync();
        await AggregateAsync();
        await FuseAsync();
        await HelpWithWordsAsync();
        await InspectAsync();
        await ChangeAsync();
        await UseDocumentsAsync();
    }

    private static byte[] Bytes(params float[] vector) => MemoryMarshal.AsBytes(vector.AsSpan()).ToArray();

    private static async Task AssertRefusedAsync(string text, Func<Task> request) =>
        Assert.Contains(text, (await Assert.ThrowsAsync<RedisServerException>(request)).Message);

    private async Task CreateAsync()
    {
        Schema schema = new Schema().AddTextField("title", weight: 2, phonetic: "dm:en").AddTagField("kind").AddNumericField("price", sortable: true)
            .AddGeoField("shop").AddHnswVectorField("embedding", VectorType.FLOAT32, 2, VectorDistanceMetric.EuclideanDistance);
        Assert.True(await _search.CreateAsync(_index, new FTCreateParams().On(IndexDataType.HASH).Prefix(prefix), schema));
        await AssertRefusedAsync("Index already exists", () => _search.CreateAsync(_index, new FTCreateParams(), schema));
        foreach ((string name, string title, string kind, int price, int stock, string shop, float[] embedding) in Products)
        {
            HashEntry[] fields = [new("title", title), new("kind", kind), new("price", price), new("stock", stock), new("shop", shop),
                new("embedding", Bytes(embedding))];
            await database.HashSetAsync(prefix + name, fields);
        }

        Assert.Contains(_index, (await _search._ListAsync()).Select(name => (string?)name));
        InfoResult info = await _search.InfoAsync(_index);
        Assert.Equal((_index, 5, 0), (info.IndexName, info.NumDocs, info.HashIndexingFailures));
        Assert.Equal(["title", "kind", "price", "shop", "embedding"], info.Attributes!.Select(field => (string?)field["attribute"]));
    }

    private async Task SearchAsync()
    {
        SearchResult page = await _search.SearchAsync(
            _index, new Query("read").SetSortBy("price", ascending: false).Limit(1, 2).ReturnFields(new FieldName("price", "cost")));
        Assert.Equal(3, page.TotalResults);
        Assert.Equal([($"{prefix}lamp", 20), ($"{prefix}torch", 10)], page.Documents.Select(document => (document.Id, (int)document["cost"])));
        Assert.Equal(["torch"], await FindAsync(new Query("reads").SetVerbatim().SetNoContent()));
        Assert.Equal(["lamp"], await FindAsync(new Query("@kind:{$kind} @price:[(10 +inf]").AddParam("kind", "light")));
        Assert.Equal(["lamp", "chair"], await FindAsync(new Query("@shop:[13.4 52.5 50 km] -torch").SetSortBy("price", ascending: true)));
        Assert.Equal(["rug"], await FindAsync(new Query().AddFilter(new Query.NumericFilter("price", 21, 79)).Dialect(1)));

        List<Document> ranked = (await _search.SearchAsync(_index, new Query("oak | chair").SetWithScores())).Documents;
        Assert.Equal(["oak chair for reading", "oak desk"], ranked.Select(document => (string?)document["title"]));
        Assert.True(ranked[0].Score > ranked[1].Score);

        Query nearest = new Query("(-@kind:{light})=>[KNN 2 @embedding $to AS distance]").AddParam("to", Bytes(0, 0)).SetSortBy("distance", ascending: true);
        Assert.Equal(
            [($"{prefix}desk", 4), ($"{prefix}chair", 9)],
            (await _search.SearchAsync(_index, nearest)).Documents.Select(document => (document.Id, (int)document["distance"])));
        await AssertRefusedAsync("Syntax error at offset", () => FindAsync(new Query("@price:[1")));
    }

    private async Task AggregateAsync()
    {
        AggregationRequest byKind = new AggregationRequest("*")
            .GroupBy("@kind", Reducers.Count().As("count"), Reducers.Sum("@price").As("sum")).Filter("@count > 1").Apply("@sum / @count", "mean")
            .SortBy(SortedField.Desc("@mean"));
        List<Row> groups = await _search.AggregateAsyncEnumerable(_index, byKind).ToListAsync();
        Assert.Equal([("furniture", 140), ("light", 15)], groups.Select(row => (row.GetString("kind"), row.GetLong("mean"))));

        static AggregationRequest InPairs() => new AggregationRequest("*").SortBy(SortedField.Asc("@price")).Cursor(count: 2);
        Assert.Equal([10, 20, 50, 80, 200], await _search.AggregateAsyncEnumerable(_index, InPairs()).Select(row => row.GetLong("price")).ToListAsync());
        AggregationResult first = await _search.AggregateAsync(_index, InPairs());
        Assert.Equal(50, (await _search.CursorReadAsync(first, count: 1)).GetRow(0).GetLong("price"));
        Assert.True(await _search.CursorDelAsync(first));
        await AssertRefusedAsync("Cursor not found", () => _search.CursorReadAsync(first));
    }

    private async Task FuseAsync()
    {
        HybridSearchQuery Both() => new HybridSearchQuery().Search("oak").VectorSearch("@embedding", VectorData.Raw(Bytes(0, 2)));
        HybridSearchResult ranked = await _search.HybridSearchAsync(_index, Both().Limit(0, 2));
        Assert.Equal(5, ranked.TotalResults);
        Assert.Equal([$"{prefix}desk", $"{prefix}chair"], ranked.Results.Select(document => document.Id));

        HybridSearchQuery byKind = Both().Combine(HybridSearchQuery.Combiner.Linear(0.5, 0.5)).ReturnFields("@kind", "@price")
            .GroupBy("@kind").Reduce(Reducers.Sum("@price").As("total")).SortBy(SortedField.Desc("@total"));
        Assert.Equal(["furniture", "textile", "light"], (await _search.HybridSearchAsync(_index, byKind)).Results.Select(row => (string?)row["kind"]));
    }

    private async Task HelpWithWordsAsync()
    {
        Query marked = new Query("desque").HighlightFields(new Query.HighlightTags("[", "]"), "title");
        Assert.Equal("oak [desk]", (string?)(await _search.SearchAsync(_index, marked)).Documents.Single()["title"]);
        Assert.Equal(["furniture", "light", "textile"], (await _search.TagValsAsync(_index, "kind")).Select(tag => (string?)tag));
        Assert.True(await _search.SynUpdateAsync(_index, "floor", false, "carpet", "rug"));
        Assert.Equal(["floor"], (await _search.SynDumpAsync(_index))["carpet"]);
        Assert.Equal(["rug"], await FindAsync(new Query("carpet")));

        string dictionary = $"{prefix}words";
        Assert.Equal(1, await _search.DictAddAsync(dictionary, "lamb"));
        Assert.Equal("lamb", (string?)(await _search.DictDumpAsync(dictionary)).Single());
        Assert.Equal(
            new Dictionary<string, double> { ["lamp"] = 0.2, ["lamb"] = 0 },
            (await _search.SpellCheckAsync(_index, "lamx", new FTSpellCheckParams().IncludeTerm(dictionary)))["lamx"]);
        Assert.Equal(1, await _search.DictDelAsync(dictionary, "lamb"));

        string hints = $"{prefix}hints";
        Assert.Equal(1, await _search.SugAddAsync(hints, "oak desk", 2));
        Assert.Equal(["oak desk"], await _search.SugGetAsync(hints, "oal", fuzzy: true));
        Assert.True((await _search.SugGetWithScoresAsync(hints, "oak")).Single().Item2 > 0);
        Assert.Equal((1, true), (await _search.SugLenAsync(hints), await _search.SugDelAsync(hints, "oak desk")));
    }

    private async Task InspectAsync()
    {
        Assert.StartsWith("NUMERIC", await _search.ExplainAsync(_index, "@price:[1 2]"));
        Assert.StartsWith("NUMERIC", (string?)(await _search.ExplainCliAsync(_index, "@price:[1 2]"))[0]);
        Assert.Equal($"{prefix}torch", (await _search.ProfileOnSearchAsync(_index, new Query("torch"))).Item1.Documents.Single().Id);
        AggregationRequest price = new AggregationRequest("torch").Load(new FieldName("price"));
        Assert.Equal(10, (await _search.ProfileOnAggregateAsync(_index, price)).Item1.GetRow(0).GetLong("price"));

        // The library prefers CONFIG, but Redis 8 still serves FT.CONFIG.
#pragma warning disable CS0618
        Assert.True(await _search.ConfigSetAsync("TIMEOUT", (await _search.ConfigGetAsync("TIMEOUT"))["TIMEOUT"]));
#pragma warning restore CS0618
    }

    private async Task ChangeAsync()
    {
        string alias = $"{prefix}alias";
        Assert.True(await _search.AlterAsync(_index, new Schema().AddNumericField("stock")));
        Assert.True(await _search.AliasAddAsync(alias, _index));
        Assert.True(await _search.AliasUpdateAsync(alias, _index));
        Assert.Equal(["torch", "chair"], await FindAsync(new Query("@stock:[0 0]").SetSortBy("price", ascending: true), alias));
        Assert.True(await _search.AliasDelAsync(alias));
        Assert.True(await _search.DropIndexAsync(_index, dd: true));
        foreach (SampleProductDocument product in Products)
        {
            Assert.False(await database.KeyExistsAsync(prefix + product.Name));
        }

        await AssertRefusedAsync("Unknown index name", () => _search.InfoAsync(_index));
    }

    private async Task UseDocumentsAsync()
    {
        Schema schema = new Schema().AddTagField(new FieldName("$.Kind", "kind"))
            .AddFlatVectorField(new FieldName("$.Embedding", "embedding"), VectorType.FLOAT32, 2, VectorDistanceMetric.EuclideanDistance);
        Assert.True(await _search.CreateAsync(_index, new FTCreateParams().On(IndexDataType.JSON).Prefix(prefix), schema));
        foreach (SampleProductDocument product in Products)
        {
            Assert.True(await database.JSON().SetAsync(prefix + product.Name, "$", product));
        }

        Assert.Equal(
            ["""{"Name":"rug","Title":"wool rug","Kind":"textile","Price":50,"Stock":7,"Shop":"12.5,41.9","Embedding":[4,4]}"""],
            (await _search.SearchAsync(_index, new Query("@kind:{textile}"))).ToJson());
        Query within = new Query("@embedding:[VECTOR_RANGE 4 $to]=>{$YIELD_DISTANCE_AS: distance}").AddParam("to", Bytes(0, 0))
            .SetSortBy("distance", ascending: false);
        Assert.Equal(["desk", "torch", "lamp"], await FindAsync(within));
        Assert.True(await _search.DropIndexAsync(_index, dd: true));
    }

    private async Task<string[]> FindAsync(Query query, string? index = null) =>
        [.. (await _search.SearchAsync(index ?? _index, query)).Documents.Select(document => document.Id[prefix.Length..])];

    private sealed record SampleProductDocument(string Name, string Title, string Kind, int Price, int Stock, string Shop, float[] Embedding);
}
