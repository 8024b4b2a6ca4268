using System.Buffers;
using System.Globalization;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Documents;

namespace AkkaKv.Tests.Search.Aggregation;

/// <summary>Merging the partial aggregation results of several indexes gives the same result as one index with all the data.</summary>
public sealed class AggregateMergeTests : IDisposable
{
    private const string Schema = "SCHEMA a NUMERIC b NUMERIC t TAG v VECTOR FLAT 6 TYPE FLOAT64 DIM 1 DISTANCE_METRIC L2";
    private const string AllReducers = "* LOAD 1 words APPLY split(@words) AS w GROUPBY 2 @t @w REDUCE STDDEV 1 @a REDUCE TOLIST 1 @b "
        + "REDUCE QUANTILE 2 @a 0.5 REDUCE FIRST_VALUE 3 @w BY @b REDUCE RANDOM_SAMPLE 2 @w 2 REDUCE COUNT_DISTINCTISH 1 @a";

    private readonly AggregationFixture _whole = new(Schema);
    private readonly AggregationFixture[] _shards = [new(Schema), new(Schema), new(Schema)];

    public void Dispose() => Array.ForEach([_whole, .. _shards], index => index.Dispose());

    [Theory]
    [InlineData(1, 2)]
    [InlineData(2, 25)]
    [InlineData(3, 80)]
    public void Random_pipelines_give_the_same_reply_from_parts(int seed, int documents)
    {
        var random = new Random(seed);
        Fill(random, documents);
        for (int round = 0; round < 100; round++)
        {
            string line = RandomRequest(random);
            byte[][] parts = [.. _shards.Select(shard => shard.PartOf(line))];
            random.Shuffle(parts);

            (RespValue expected, RespValue merged) = (_whole.Answer(line), _shards[0].Merge(line, parts));

            Assert.True(AreClose(expected, merged), $"{line}\n{AggregationFixture.Show(expected)}\n{AggregationFixture.Show(merged)}");
        }
    }

    [Fact]
    public void Merged_groups_equal_a_plain_scan()
    {
        List<(int A, string T)> documents = Fill(new Random(4), 200);
        const string Line = "* FILTER @a!=3 GROUPBY 1 @t REDUCE COUNT 0 AS n REDUCE SUM 1 @a AS sum REDUCE QUANTILE 2 @a 0.5 AS median "
            + "REDUCE TOLIST 1 @a AS all SORTBY 1 @t";

        IEnumerable<string> expected = documents.Where(document => document.A != 3).OrderBy(document => document.A)
            .GroupBy(document => document.T, document => document.A).OrderBy(group => group.Key, StringComparer.Ordinal).Select(group =>
                $"t={group.Key} n={group.Count()} sum={group.Sum()} median={group.ElementAt((group.Count() - 1) / 2)} "
                    + $"all=[{string.Join(' ', group.Distinct())}]");

        Assert.Equal("4: " + string.Join("; ", expected), AggregationFixture.Show(_whole.Merge(Line, _shards.Select(shard => shard.PartOf(Line)))));
    }

    [Theory]
    [InlineData("* LOAD * SORTBY 1 @a MAX 2")]
    [InlineData("* GROUPBY 0 REDUCE SUM 1 @a")]
    public void A_part_that_is_truncated_corrupted_or_from_another_pipeline_is_an_error(string line)
    {
        Fill(new Random(5), 4);
        byte[] part = _whole.PartOf(line);

        List<byte[]> damaged = [[.. part, 0], _whole.PartOf("* GROUPBY 1 @a")];
        for (int i = 0; i < part.Length; i += 3)
        {
            damaged.AddRange(part[..i], [.. part[..i], (byte)(part[i] ^ 1), .. part[(i + 1)..]]);
        }

        Assert.All(damaged, bytes => Assert.Contains("damaged", Assert.Throws<SearchException>(() => _whole.Merge(line, part, bytes)).Message));
    }

    [Theory]
    [InlineData("* LOAD * APPLY split(@words) AS w SORTBY 1 @w")]
    [InlineData(AllReducers)]
    public void Wrong_records_with_a_right_checksum_give_an_error_or_a_whole_reply(string line)
    {
        var random = new Random(6);
        Fill(random, 3);
        byte[] part = _whole.PartOf(line);
        int errors = 0;
        for (int round = 0; round < 200; round++)
        {
            byte[] records = part[PartialAggregateWriter.HeaderBytes..^PartialAggregateWriter.HeaderBytes];
            records[random.Next(records.Length)] = (byte)(random.Next(2) == 0 ? random.Next(6) : random.Next(256));
            var changed = new ArrayBufferWriter<byte>();
            var writer = new PartialAggregateWriter(changed, PipelineRun.ShapeOf(_whole.Parse(line).Pipeline), new QueryYieldCounter());
            writer.Record.Append(records);
            writer.End();

            Exception? error = Record.Exception(() => _whole.Merge(line, part, changed.WrittenSpan.ToArray()));

            Assert.True(error is null or SearchException, error?.ToString());
            errors += error is null ? 0 : 1;
        }

        Assert.InRange(errors, 1, 199);
    }

    private static bool AreClose(RespValue left, RespValue right) => left.Kind == right.Kind && (left.Kind == RespKind.Array
        ? left.Items.Count == right.Items.Count && left.Items.Zip(right.Items).All(pair => AreClose(pair.First, pair.Second))
        : left.IsNull || left.Text == right.Text || (double.TryParse(left.Text, CultureInfo.InvariantCulture, out double a)
            && double.TryParse(right.Text, CultureInfo.InvariantCulture, out double b) && Math.Abs(a - b) < 1e-9));

    private static string RandomRequest(Random random)
    {
        string Any(params string[] choices) => choices[random.Next(choices.Length)];
        string Sometimes(string clause) => random.Next(2) == 0 ? clause : "";
        string Sorting(params string[] properties) =>
            Sometimes($"SORTBY 4 {Any(properties)} {Any("ASC", "DESC")} {Any(properties)} DESC {Sometimes($"MAX {random.Next(40)}")} ")
            + Sometimes(Any("LIMIT 0 0 ", $"LIMIT {random.Next(4)} {random.Next(1, 60)} ", "LIMIT 0 1000 "));

        string request = Any("* ", "`@a:[2 15]` ", $"`{Any("*", "@t:{t0|t1}")}=>[KNN {random.Next(1, 30)} @v $q]` PARAMS 2 q {AggregationFixture.Vector(9)} ")
            + Any("LOAD * ", "LOAD 2 words __key ", "LOAD 2 b words WITHCOUNT ") + "APPLY split(@words) AS w "
            + Sometimes("FILTER @a%3 ") + Sometimes(Sorting("@a", "@b", "@t", "@w")) + Sometimes("FILTER exists(@b) ");
        if (random.Next(3) == 0)
        {
            return request;
        }

        string reducer = Any(
            "SUM 1 @b", "AVG 1 @b", "MIN 1 @b", "MAX 1 @b", "STDDEV 1 @b", "QUANTILE 2 @b 0.3", "TOLIST 1 @w", "COUNT_DISTINCT 1 @b",
            "COUNT_DISTINCTISH 1 @a", "FIRST_VALUE 1 @b", "FIRST_VALUE 4 @w BY @b DESC", "FIRST_VALUE 3 @b BY @t", "RANDOM_SAMPLE 2 @b 3");
        return $"{request} GROUPBY {Any("0", "1 @t", "1 @b", "2 @w @t")} REDUCE COUNT 0 AS n REDUCE {reducer} AS r "
            + Sometimes("FILTER @n>1 ") + Sorting("@n") + Sometimes(Sometimes("GROUPBY 1 @n REDUCE FIRST_VALUE 1 @r"));
    }

    private List<(int A, string T)> Fill(Random random, int count)
    {
        List<(int, string)> documents = [];
        foreach (int number in Enumerable.Range(0, count).OrderBy(_ => random.Next()))
        {
            (int a, string t) = (random.Next(20), $"t{random.Next(4)}");
            string b = random.Next(4) == 0 ? "" : FormattableString.Invariant($"b {random.Next(-9, 9) / 10.0}");
            string line = $"HSET d:{number} a {a} t {t} {b} words w{random.Next(3)},w{random.Next(3)} v {AggregationFixture.Vector(random.Next(20))}";
            _whole.Write(line);
            _shards[random.Next(_shards.Length)].Write(line);
            documents.Add((a, t));
        }

        return documents;
    }
}
