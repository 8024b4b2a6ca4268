using System.Text;
using AkkaKv.Search.Indexes;
using AkkaKv.Search.Schema;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class IndexingTests
{
    [Theory]
    [InlineData("n", "many", "Invalid numeric value: 'many'")]
    [InlineData("n", "nan", "Invalid numeric value: 'nan'")]
    [InlineData("g", "north", "Invalid geo string")]
    [InlineData("g", "10,86", "Invalid geo coordinates: 10.000000, 86.000000")]
    [InlineData("v", "four", "Could not add vector with blob size 4 (expected size 8)")]
    public void A_wrong_value_takes_a_hash_out_of_the_index_and_is_reported(string field, string value, string error)
    {
        using var store = new IndexedStoreFixture(Schema(Tag("t"), Numeric("n"), Geo("g"), Vector("v")));
        store.SetHash("a", "t", "x");
        store.SetHash("a", "t", "x", field, value);

        IndexStatistics figures = store.Index.Statistics;
        Assert.Equal("", store.Find("@t:{x}"));
        Assert.Equal((0, 1, error, "a"), (figures.Documents, figures.Failures, figures.LastError, figures.LastErrorKey));
        Assert.Equal(new FieldIndexingFailures(1, error, "a"), figures.Fields[store.Index.Definition.FindField(field)!.Number]);
    }

    [Theory]
    [InlineData("""{"n":"1"}""", "Invalid JSON type: String type")]
    [InlineData("""{"n":true}""", "Invalid JSON type: Boolean type")]
    [InlineData("""{"t":1}""", "Invalid JSON type: Numeric type")]
    [InlineData("""{"t":{}}""", "Invalid JSON type: Object type")]
    [InlineData("""{"t":["x",true]}""", "TEXT/TAG fields can only")]
    [InlineData("""{"n":[1,[2]]}""", "NUMERIC fields can only")]
    [InlineData("""{"v":[1,2,3]}""", "Invalid vector length. Expected 2, got 3")]
    [InlineData("""{"v":[1,"2"]}""", "Invalid vector element")]
    [InlineData("""{"v":[]}""", "Empty array")]
    [InlineData("""{"v":[[1,2],[3,4]]}""", "Several vectors")]
    public void A_JSON_value_of_the_wrong_kind_keeps_the_document_out(string json, string error)
    {
        using var store = new IndexedStoreFixture(JsonSchema(Tag("t"), Numeric("n"), Vector("v")));
        store.SetJson("a", json);

        Assert.Equal("", store.Find("*"));
        Assert.StartsWith(error, store.Index.Statistics.LastError);
    }

    [Fact]
    public void Booleans_are_tags_and_null_is_neither_a_value_nor_missing()
    {
        using var store = new IndexedStoreFixture(JsonSchema(Tag("t") with { IndexesMissing = true }));
        store.SetJson("yes", """{"t":true}""");
        store.SetJson("null", """{"t":null}""");
        store.SetJson("none", "{}");

        Assert.Equal(("yes", "none", "none null"), (store.Find("@t:{true}"), store.Find("ismissing(@t)"), store.Find("-@t:{true}")));
    }

    [Fact]
    public void All_matches_of_a_path_are_indexed_and_the_first_is_the_sort_value()
    {
        using var store = new IndexedStoreFixture(JsonSchema(
            Text("name") with { Identifier = "$.items[*].name", IsSortable = true }, Numeric("price") with { Identifier = "$..price" }));
        store.SetJson("a", """{"items":[{"name":"Red Pen","price":7},{"name":"blue ink","price":2}]}""");
        IReadOnlyList<FieldDefinition> fields = store.Index.Definition.Fields;

        Assert.Equal(("a", "", ""), (store.Find("pen ink @price:[2 2]"), store.Find("\"pen blue\""), store.Find("@price:[3 6]")));
        Assert.True(store.Index.Documents.TryGetSortText(0, fields[0], 0, out ReadOnlySpan<byte> text));
        Assert.True(store.Index.Documents.TryGetNumber(0, fields[1], 0, out double price));
        Assert.Equal(("red pen", 7), (Encoding.Latin1.GetString(text), price));
    }

    [Fact]
    public void Only_keys_with_a_prefix_and_the_right_type_that_pass_the_filter_are_indexed()
    {
        using var store = new IndexedStoreFixture(Schema(Numeric("n")) with { Prefixes = ["a:", "b:"], Filter = "@n > 1" });
        store.SetHash("a:1", "n", "2");
        store.SetHash("a:2", "n", "2");
        store.SetHash("b:1", "n", "2");
        store.SetHash("b:2", "n", "2");
        store.SetHash("c:1", "n", "2");
        store.SetHash("a:2", "n", "1");
        store.SetJson("b:2", """{"n":2}""");

        Assert.Equal(("a:1 b:1", 0), (store.Find("*"), store.Index.Statistics.Failures));
    }

    [Fact]
    public void Empty_values_are_found_only_with_INDEXEMPTY_and_NOINDEX_only_sorts()
    {
        using var store = new IndexedStoreFixture(Schema(
            Text("a") with { IndexesEmpty = true }, Text("b"), Text("c") with { IsNotIndexed = true, IsSortable = true, IsUnnormalized = true }));
        store.SetHash("1", "a", "", "c", "Word");
        store.SetHash("2", "a", "word", "b", "");

        Assert.Equal(("1", "2", 2), (store.Find("@a:\"\""), store.Find("word"), store.Index.Statistics.Records));
        Assert.True(store.Index.Documents.TryGetSortText(0, store.Index.Definition.Fields[2], 0, out ReadOnlySpan<byte> text));
        Assert.Equal("Word", Encoding.Latin1.GetString(text));
    }

    [Fact]
    public void Keys_and_fields_are_hidden_after_their_last_millisecond_and_stay_in_the_store()
    {
        using var store = new IndexedStoreFixture(Schema(Numeric("n") with { IndexesMissing = true }));
        store.SetHash("key", "n", "1");
        store.SetHash("field", "n", "1", "other", "1");
        store.Expire("key", 2000);
        store.ExpireField("field", "n", 2000);

        store.NowMs = 2000;
        Assert.Equal(("field key", ""), (store.Find("@n:[1 1]"), store.Find("ismissing(@n)")));
        store.NowMs = 2001;
        Assert.Equal(("", "field", "field"), (store.Find("@n:[1 1]"), store.Find("ismissing(@n)"), store.Find("-@n:[1 1]")));
        Assert.False(store.Index.Documents.TryGetNumber(1, store.Index.Definition.Fields[0], store.NowMs, out _));
        store.Refresh("key");
        Assert.Equal(("field", 2), (store.Find("*"), store.Store[0].Count));
    }

    [Fact]
    public void A_change_of_other_fields_gives_a_new_version_but_touches_neither_terms_nor_vectors()
    {
        using var store = new IndexedStoreFixture(Schema(Text("t"), Vector("v", VectorAlgorithm.Hnsw)));
        store.SetHash("a", "t", "some words", "v", Blob(1, 2), "visits", "1");
        store.Maintain();
        (uint version, long terms) = (store.Index.Documents.VersionOf(0), store.Index.Inverted.Terms.Version);

        store.SetHash("a", "t", "some words", "v", Blob(1, 2), "visits", "2");

        Assert.NotEqual(version, store.Index.Documents.VersionOf(0));
        Assert.Equal(terms, store.Index.Inverted.Terms.Version);
        Assert.False(store.Index.MaintainSome());
    }

    [Fact]
    public void A_document_with_too_many_values_is_an_indexing_failure()
    {
        using var store = new IndexedStoreFixture(JsonSchema(Text("t")));
        store.SetJson("a", "{\"t\":[" + string.Join(',', Enumerable.Repeat("\"x\"", FieldValueValidator.BytesMax / TermCollector.ValueGap)) + "]}");

        Assert.Equal((0, "The indexed values are larger than 32 MB"), (store.Index.Statistics.Documents, store.Index.Statistics.LastError));
    }
}
