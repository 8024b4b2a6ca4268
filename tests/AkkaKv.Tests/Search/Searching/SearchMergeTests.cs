using System.Text;
using AkkaKv.Search;
using AkkaKv.Search.Execution;
using static AkkaKv.Tests.Search.Searching.StepwiseQueryFixture;

namespace AkkaKv.Tests.Search.Searching;

public sealed class SearchMergeTests
{
    private const string VectorOptions = "VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2";
    private const string HashSchema = $"SCHEMA n NUMERIC c TAG s TEXT SORTABLE t TEXT v {VectorOptions}";
    private const string JsonSchema = $"ON JSON SCHEMA $.n AS n NUMERIC $.c AS c TAG $.s AS s TEXT SORTABLE $.t AS t TEXT $.v AS v {VectorOptions}";

    private static readonly string[] Words = ["red", "Green", "blue", "apple", "Apples", "pear"];
    private static readonly string[] Filters = ["*", "@n:[2 7]", "@c:{red|blue}", "apple", "red|pear", "-@c:{red}", "app* @n:[0 8]", "absent"];

    [Theory]
    [InlineData(1, false)]
    [InlineData(2, true)]
    [InlineData(3, false)]
    [InlineData(5, true)]
    public void The_merged_parts_of_shards_are_the_reply_of_one_index_with_all_keys(int shardCount, bool isJson)
    {
        var random = new Random(shardCount);
        using var whole = new StepwiseQueryFixture(isJson ? JsonSchema : HashSchema);
        StepwiseQueryFixture[] shards = [.. Enumerable.Range(0, shardCount).Select(_ => new StepwiseQueryFixture(isJson ? JsonSchema : HashSchema))];
        string[][] writes = [.. Enumerable.Range(0, 90).Select(number => RandomDocument(random, $"k{number}", isJson))];
        Array.ForEach(writes, whole.Write);
        random.Shuffle(writes);
        Array.ForEach(writes, write => shards[random.Next(shardCount)].Write(write));

        int rows = 0;
        for (int round = 0; round < 120; round++)
        {
            string[] arguments = RandomSearch(random);
            IQueryRequest request = whole.Parse(arguments);
            int respVersion = 2 + (round % 2);
            (QueryExecutionContext alone, QueryExecutionContext merged) = (whole.NewScope(respVersion), whole.NewScope(respVersion));
            ReadOnlyMemory<byte>[] statistics = request.UsesScores ? [.. shards.Select(shard => shard.StatisticsFor(request))] : [];

            Finish(request.Answer(whole.Index, alone));
            Finish(request.Merge([.. shards.Select(shard => shard.PartOf(request, statistics))], merged));

            Assert.True(
                alone.Reply.Output.ToArray().SequenceEqual(merged.Reply.Output.ToArray()),
                $"{string.Join(' ', arguments)}\n{ReplyOf(alone)}\n{ReplyOf(merged)}");
            rows += respVersion == 3 ? ReplyOf(merged)[5].Items.Count : 0;
        }

        Assert.InRange(rows, 200, int.MaxValue);
        Array.ForEach(shards, shard => shard.Dispose());
    }

    [Fact]
    public void Nearest_neighbours_are_chosen_across_all_shards_before_they_are_sorted_by_a_field()
    {
        using StepwiseQueryFixture near = new(HashSchema), far = new(HashSchema);
        near.Write("HSET", "a", "n", "9", "v", Vector(1, 0));
        near.Write("HSET", "b", "n", "8", "v", Vector(2, 0));
        far.Write("HSET", "c", "n", "1", "v", Vector(3, 0));
        IQueryRequest request = near.Parse("*=>[KNN 2 @v $q]", "PARAMS", "2", "q", Vector(0, 0), "SORTBY", "n", "NOCONTENT", "LIMIT", "0", "1");
        QueryExecutionContext scope = near.NewScope();

        Finish(request.Merge([near.PartOf(request), far.PartOf(request)], scope));

        Assert.Equal("[(integer) 2, \"b\"]", ReplyOf(scope).ToString());
    }

    [Fact]
    public void A_part_that_is_cut_short_or_too_long_is_an_error_and_no_changed_byte_breaks_the_reply()
    {
        using var index = new StepwiseQueryFixture(HashSchema);
        index.Write("HSET", "a", "n", "1", "s", "Red", "t", "pear");
        index.Write("HSET", "b", "n", "2");
        IQueryRequest request = index.Parse(Split("* SORTBY s WITHSORTKEYS WITHSCORES"));
        byte[] part = index.PartOf(request).ToArray();

        for (int length = 0; length < part.Length; length++)
        {
            Assert.Contains("damaged", Assert.Throws<SearchException>(() => Merge(part[..length])).Message);
        }

        Assert.Throws<SearchException>(() => Merge([.. part, 0]));
        Assert.Throws<SearchException>(() => Merge([2, .. part[1..]]));
        Assert.Throws<SearchException>(() => Merge([1, .. Enumerable.Repeat((byte)0xFF, 20)]));
        for (int bit = 0; bit < 8 * part.Length; bit++)
        {
            byte[] changed = [.. part];
            changed[bit / 8] ^= (byte)(1 << (bit % 8));
            Assert.True(Record.Exception(() => Merge(changed)) is null or SearchException, $"bit {bit}");
        }

        void Merge(byte[] bytes)
        {
            QueryExecutionContext scope = index.NewScope();
            Finish(request.Merge([bytes], scope));
            ReplyOf(scope);
        }
    }

    [Fact]
    public void A_merged_page_that_exceeds_the_limit_of_bytes_is_an_error()
    {
        using var index = new StepwiseQueryFixture(HashSchema);
        index.Write("HSET", "a", "large", new string('x', 1 << 20));
        IQueryRequest request = index.Parse(Split("* LIMIT 0 300"));
        ReadOnlyMemory<byte>[] parts = [.. Enumerable.Repeat(index.PartOf(request), 300)];

        var error = Assert.Throws<SearchException>(() => Finish(request.Merge(parts, index.NewScope())));

        Assert.StartsWith("The result has more than 268435456 bytes", error.Message);
    }

    private static string[] RandomDocument(Random random, string key, bool isJson)
    {
        (int x, int y) = (random.Next(6), random.Next(6));
        (string Name, string Text, string Json)[] fields =
        [
            Field("n", $"{random.Next(10)}.5", ""),
            Field("c", Pick(random, Words), "\""),
            Field("s", Pick(random, Words), "\""),
            Field("t", string.Join(' ', random.GetItems(Words, 1 + random.Next(5))), "\""),
            ("v", Vector(x, y), $"[{x},{y}]"),
        ];
        var kept = fields.Where(_ => random.Next(6) > 0).Append(Field("other", key, "\"")).ToList();
        return isJson
            ? ["JSON.SET", key, "$", $"{{{string.Join(',', kept.Select(field => $"\"{field.Name}\":{field.Json}"))}}}"]
            : ["HSET", key, .. kept.SelectMany(field => new[] { field.Name, field.Text })];

        static (string Name, string Text, string Json) Field(string name, string text, string quote) => (name, text, quote + text + quote);
    }

    private static string[] RandomSearch(Random random)
    {
        string filter = Pick(random, Filters);
        int kind = random.Next(4);
        string query = kind switch
        {
            0 => $"({filter})=>[KNN {1 + random.Next(30)} @v $q AS d]",
            1 => $"{(filter == "*" ? "" : filter)} @v:[VECTOR_RANGE {random.Next(20)} $q]=>{{$YIELD_DISTANCE_AS: d}}",
            _ => filter,
        };
        var options = new StringBuilder("DIALECT ").Append(random.Next(2, 4));
        options.Append(random.Next(3) == 0 ? "" : $" SORTBY {Pick(random, "n", "c", "s", "t", kind < 2 ? "d" : "n")} {Pick(random, "ASC", "DESC")}");
        options.Append(Pick(random, "", " LIMIT 0 0", " LIMIT 0 100", $" LIMIT {random.Next(25)} {1 + random.Next(12)}", " LIMIT 3 5"));
        options.Append(Pick(random, "", "", " NOCONTENT", " RETURN 5 other c AS color d"));
        options.Append(Pick(random, "", " WITHSCORES", " WITHSCORES SCORER TFIDF")).Append(Pick(random, "", " WITHSORTKEYS"));
        return [query, "PARAMS", "2", "q", Vector(random.Next(6), random.Next(6)), .. Split(options.ToString())];
    }

    private static string Pick(Random random, params string[] choices) => choices[random.Next(choices.Length)];
}
