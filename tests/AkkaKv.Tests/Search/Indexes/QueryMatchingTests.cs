using AkkaKv.Search;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using static AkkaKv.Tests.Search.Indexes.IndexedStoreFixture;

namespace AkkaKv.Tests.Search.Indexes;

public sealed class QueryMatchingTests
{
    [Theory]
    [InlineData("@f:[0 10]", "9", "1")]
    [InlineData("@f:{busy|open}", "open", "busy")]
    [InlineData("hel*", "hello", "helium")]
    [InlineData("@f:[0 0 500 km]", "1,1", "-1,-1")]
    public void Documents_that_move_among_the_candidates_are_all_found_once(string query, string first, string second)
    {
        const int Count = 1500;
        FieldDefinition field = first switch { "9" => Numeric("f"), "open" => Tag("f"), "hello" => Text("f"), _ => Geo("f") };
        using var store = new IndexedStoreFixture(Schema(field));
        int round = 0;
        void WriteAll()
        {
            round++;
            for (int n = 0; n < Count; n++)
            {
                store.SetHash($"k{n}", "f", round % 2 == 1 ? first : second);
            }
        }

        WriteAll();
        string[] keys = [.. store.Run(store.Parse(query), betweenSteps: WriteAll).Select(found => found.Key)];

        Assert.InRange(round, 3, 100);
        Assert.Equal((Count, Count), (keys.Length, keys.Distinct().Count()));
    }

    [Fact]
    public void The_nearest_document_is_found_even_if_its_vector_is_replaced_after_every_step()
    {
        using var store = new IndexedStoreFixture(Schema(Vector("v", VectorAlgorithm.Hnsw)));
        for (int n = 0; n < 3000; n++)
        {
            store.SetHash($"k{n}", "v", Blob(10 + (n % 50), 10 + (n / 50)));
        }

        store.SetHash("near", "v", Blob(1, 1));
        store.Maintain();
        int steps = 0;
        Query query = store.Parse("*=>[KNN 1 @v $v EF_RUNTIME 370]", Blob(0, 0));

        // A search first scans the vectors that are not yet in the HNSW graph. Add enough of them that the search yields several times during that scan.
        for (int n = 0; n < 2000; n++)
        {
            store.SetHash($"far{n}", "v", Blob(1000, n));
        }

        Assert.Equal("near", store.Run(query, betweenSteps: () => store.SetHash("near", "v", Blob(1, 1f / (++steps + 1)))).Single().Key);
        Assert.InRange(steps, 2, 100);
    }

    [Theory]
    [InlineData("\"bora bora\"", "two")]
    [InlineData("\"bora bora island\"", "two")]
    [InlineData("\"bora bora bora\"", "")]
    [InlineData("g*", "gap")]
    [InlineData("@g:{a*}", "one")]
    public void A_phrase_needs_a_position_for_each_word_and_a_pattern_needs_only_one_byte(string query, string keys)
    {
        using var store = new IndexedStoreFixture(Schema(Text("t"), Tag("g")));
        store.SetHash("one", "t", "bora island", "g", "abc");
        store.SetHash("two", "t", "bora bora island");
        store.SetHash("gap", "t", "bora green island");

        Assert.Equal(keys, store.Find(query));
    }

    [Fact]
    public void A_hash_is_gone_when_its_last_field_or_one_that_the_filter_needs_has_expired()
    {
        using var store = new IndexedStoreFixture(Schema(Text("t")) with { Filter = "@__key != 'filtered' || exists(@needed)" });
        store.SetHash("emptied", "other", "1");
        store.SetHash("filtered", "t", "word", "needed", "1");
        store.SetHash("kept", "t", "word", "other", "1");
        store.ExpireField("emptied", "other", 2000);
        store.ExpireField("filtered", "needed", 2000);
        store.ExpireField("kept", "t", 2000);

        store.NowMs = 2000;
        Assert.Equal("emptied filtered kept", store.Find("*"));
        store.NowMs = 2001;
        Assert.Equal("kept", store.Find("*"));
    }

    [Fact]
    public void An_unknown_name_in_INFIELDS_is_an_error_from_dialect_2()
    {
        static Query Parse(int dialect) => QueryParser.Parse("word"u8, Schema(Text("t")), new QueryOptions { Dialect = dialect, InFields = ["t", "nope"] });

        Assert.IsType<WordQueryNode>(Parse(1).Filter);
        Assert.Equal("Unknown field `nope` in INFIELDS", Assert.Throws<SearchException>(() => Parse(2)).Message);
    }
}
