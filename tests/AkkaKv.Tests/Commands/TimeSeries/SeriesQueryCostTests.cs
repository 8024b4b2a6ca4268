using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>Runs of empty buckets and merged filters save work, and must not change a reply.</summary>
public sealed class SeriesQueryCostTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("2", false, false)]
    [InlineData("2", true, false)]
    [InlineData("nan", false, false)]
    [InlineData("2", true, true)]
    public void Millions_of_empty_buckets_are_a_few_stored_rows(string lastValue, bool isReverse, bool isFiltered)
    {
        _node.Line("TS.ADD s 0 1");
        _node.Line($"TS.ADD s 9500000 {lastValue}");
        var reader = new RangeReader();
        var rows = new SampleRows();
        reader.Begin(isReverse);
        reader.Query.Aggregators.Add(Aggregator.Last);
        (reader.Query.Grid, reader.Query.ReportsEmptyBuckets, reader.Query.Values) = (new BucketGrid(1, 0), true, isFiltered ? (5, 6) : null);
        reader.Open(new SeriesView(_node.Store[0].Find("s"u8)), latest: null);

        Assert.False(reader.ReadBatch(rows));
        Assert.Equal(9_500_001, rows.Count);
        Assert.InRange(rows.StoredCount, 1, 5);
    }

    [Fact]
    public void A_run_has_the_rows_that_are_computed_bucket_by_bucket()
    {
        var random = new Random(1);
        for (int round = 0; round < 200; round++)
        {
            AddRandomSeries(random, "s");
            string range = $"{(round % 2 == 0 ? "TS.RANGE" : "TS.REVRANGE")} s {random.Next(100)} {random.Next(100, 300)} COUNT {random.Next(1, 200)}"
                + $" FILTER_BY_VALUE 0 {random.Next(12)} ALIGN {random.Next(5)} AGGREGATION last,sum";
            string buckets = $"{random.Next(1, 9)} BUCKETTIMESTAMP {random.GetString("-+~", 1)} EMPTY";

            // With twa, no row is repeated.
            Assert.Equal(Rows(Ask($"{range},twa {buckets}"), width: 2), Rows(Ask($"{range} {buckets}"), width: 2));
        }
    }

    [Fact]
    public void A_group_of_runs_has_the_sums_of_its_members()
    {
        var random = new Random(2);
        for (int round = 0; round < 100; round++)
        {
            Array.ForEach(["s", "t", "u"], key => AddRandomSeries(random, key));
            (bool isReverse, int count) = (round % 2 == 1, random.Next(1, 150));
            string request = $"{(isReverse ? "TS.MREVRANGE" : "TS.MRANGE")} - + COUNT {count} AGGREGATION count {random.Next(1, 9)} EMPTY FILTER a=b";
            IEnumerable<string> expected = Ask(request).Items.SelectMany(series => series[2].Items)
                .GroupBy(row => row[0].Integer).OrderBy(rows => isReverse ? -rows.Key : rows.Key).Take(count)
                .Select(rows => $"{rows.Key} {rows.Sum(row => int.Parse(row[1].Text, System.Globalization.CultureInfo.InvariantCulture))}");

            Assert.Equal(expected, Rows(Ask($"{request} GROUPBY a REDUCE sum")[0][2], width: 1));
        }
    }

    [Fact]
    public void A_partial_result_has_every_row_of_a_run()
    {
        var rows = new SampleRows();
        rows.Add(new Sample(30, 1));
        rows.RepeatLast(2, stepMs: -10);
        rows.Add(new Sample(0, 2));
        var match = new SeriesMatch([1], [], rows);
        var part = new System.Buffers.ArrayBufferWriter<byte>();
        List<SeriesMatch> read = [];

        match.Write(part);

        Assert.Equal(match.Size, part.WrittenCount);
        Assert.True(SeriesMatch.TryReadAll(part.WrittenSpan, width: 1, read));
        Assert.Equal([30, 20, 10, 0], read[0].Rows.Times);
        Assert.Equal([1, 1, 1, 2], read[0].Rows.Values);
    }

    [Fact]
    public void A_shard_sends_fewer_empty_buckets_to_be_grouped()
    {
        using var world = new RouterSimulation(shards: 3);
        var client = world.Connect();
        client.Ask("TS.ADD s 0 1 LABELS a b|TS.ADD s 3000000 1");

        Assert.Equal("-ERR", client.Ask("TS.MRANGE - + AGGREGATION last 1 EMPTY FILTER a=b GROUPBY a REDUCE max"));
        Assert.Contains("2000000", client.Ask("TS.MRANGE - + AGGREGATION last 1000000 EMPTY FILTER a=b GROUPBY a REDUCE max"), StringComparison.Ordinal);
    }

    [Fact]
    public void Merged_filters_pass_what_each_filter_passes()
    {
        string[] conditions = ["=", "!=", "=1", "!=1", "=(1,2)", "=(2,3)", "!=(2,3)"];
        var random = new Random(3);
        for (int round = 0; round < 500; round++)
        {
            List<LabelFilter> filters = [.. random.GetItems(conditions, random.Next(1, 4))
                .Select(condition => LabelFilter.Parse(System.Text.Encoding.ASCII.GetBytes(random.GetString("ab", 1) + condition))!)];
            var merged = new LabelFilterSet(filters);
            for (int series = 0; series < 10; series++)
            {
                byte[] labels = [.. Enumerable.Range(0, random.Next(4))
                    .SelectMany(_ => new byte[] { 1, 0, 0, 0, "ab"u8[random.Next(2)], 1, 0, 0, 0, "123"u8[random.Next(3)] })];
                Assert.Equal(filters.TrueForAll(filter => filter.Passes(new LabelSet(labels))), merged.Passes(new LabelSet(labels)));
            }
        }
    }

    private static string[] Rows(RespValue reply, int width) =>
        [.. reply.Items.Select(row => $"{row[0].Integer} {string.Join(' ', row.Items.Skip(1).Take(width).Select(value => value.Text))}")];

    private RespValue Ask(string request)
    {
        RespValue reply = _node.Do(request.Split(' '));
        Assert.False(reply.IsError, reply.ToString());
        return reply;
    }

    private void AddRandomSeries(Random random, string key)
    {
        Ask($"DEL {key}");
        for (int sample = 0; sample < 6; sample++)
        {
            Ask($"TS.ADD {key} {(sample * 50) + random.Next(50)} {(random.Next(4) == 0 ? "nan" : $"{random.Next(10)}")} LABELS a b");
        }
    }
}
