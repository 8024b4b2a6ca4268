using System.Globalization;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Persistence;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>Runs random writes on series with small chunks, and compares them with a sorted dictionary, with their rules and with a replica.</summary>
public sealed class SeriesPropertyTests : IDisposable
{
    private static readonly string[] Aggregators = [.. Enum.GetValues<Aggregator>().Skip(1).Select(AggregatorNames.Of)];

    private readonly TestNode _node = new();
    private readonly SortedDictionary<long, double> _model = [];

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData(1, "COMPRESSED", 1)]
    [InlineData(2, "COMPRESSED", 1_000_003)]
    [InlineData(3, "COMPRESSED", long.MaxValue / 5000)]
    [InlineData(4, "UNCOMPRESSED", 1)]
    public void Every_range_has_the_samples_of_the_model(int seed, string encoding, long scale)
    {
        var random = new Random(seed);
        _node.Line($"TS.CREATE s CHUNK_SIZE 48 ENCODING {encoding} DUPLICATE_POLICY LAST");
        for (var step = 0; step < 600; step++)
        {
            Change(random, scale, random.Next(3) == 0 ? BitConverter.Int64BitsToDouble(random.NextInt64(0x7FE0_0000_0000_0000)) : random.Next(-3, 3));
            var (from, count) = (random.Next(1000) * scale, random.Next(1, 40));
            var to = from + (random.Next(1000) * scale);
            var inside = _model.Where(sample => sample.Key >= from && sample.Key <= to).Select(sample => (sample.Key, sample.Value)).ToList();
            var listed = inside.Where(_ => random.Next(9) == 0).ToList();

            Assert.Equal(inside, Rows($"TS.RANGE s {from} {to}"));
            Assert.Equal(Enumerable.Reverse(inside).Take(count), Rows($"TS.REVRANGE s {from} {to} COUNT {count}"));
            Assert.Equal(listed, Rows($"TS.RANGE s {from} {to} FILTER_BY_TS {long.MaxValue}{string.Concat(listed.Select(one => $" {one.Key} {one.Key}"))}"));
        }

        var entry = _node.Store[0].Find("s"u8);
        var digest = DataDigest.OfValue(entry);
        Assert.True(DumpPayload.TryLoad(DumpPayload.Create(entry, compress: true).Span, _node.Store[0], "copy"u8));
        Assert.Equal(digest, DataDigest.OfValue(_node.Store[0].Find("copy"u8)));
        Assert.Equal($"{_model.Count}", _node.Do("TS.INFO", "copy").Field("totalSamples"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void A_rule_and_its_replica_hold_what_a_query_computes(int seed)
    {
        var random = new Random(seed);
        using var replica = new TestNode();
        var link = replica.Follow();
        _node.Line("TS.CREATE s CHUNK_SIZE 48 DUPLICATE_POLICY LAST");
        foreach (var name in Aggregators)
        {
            _node.Line($"TS.CREATE {name} CHUNK_SIZE 48");
            _node.Line($"TS.CREATERULE s {name} AGGREGATION {name} 20 7");
        }

        for (var step = 0; step < 250; step++)
        {
            Change(random, scale: 1, random.Next(-50, 50));
            foreach (var name in Aggregators.Where(name => name != "countnan"))
            {
                Assert.Equal(Rounded($"TS.RANGE s - + ALIGN 7 AGGREGATION {name} 20"), Rounded($"TS.RANGE {name} - + LATEST"));
            }
        }

        var stream = new OutputBuffer();
        stream.Write(_node.Replication.TakeStream());
        replica.Send(link, stream);
        Assert.Equal(DataDigest.Of(_node.Store), DataDigest.Of(replica.Store));
    }

    [Fact]
    public void A_reverse_aggregation_has_the_buckets_of_the_forward_one()
    {
        var random = new Random(5);
        _node.Line("TS.CREATE s CHUNK_SIZE 48 DUPLICATE_POLICY LAST");
        for (var step = 0; step < 150; step++)
        {
            Change(random, scale: 1, random.Next(6) == 0 ? double.NaN : random.Next(-50, 50));
            var from = random.Next(600);
            foreach (var name in Aggregators.Except(["first", "last"]))
            {
                var query = $"s {from} {from + random.Next(400)} AGGREGATION {name} {random.Next(1, 60)}{(step % 2 == 0 ? " EMPTY" : "")}";
                Assert.Equal(Enumerable.Reverse(Rounded($"TS.RANGE {query}")), Rounded($"TS.REVRANGE {query}"));
            }
        }
    }

    private void Change(Random random, long scale, double value)
    {
        var newest = _model.Count == 0 ? 0 : _model.Keys.Last() / scale;
        var time = (random.Next(2) == 0 ? newest + random.Next(12) : random.NextInt64(newest + 1)) * scale;
        if (random.Next(12) == 0)
        {
            var to = time + (random.Next(60) * scale);
            var removed = _model.Keys.Where(key => key >= time && key <= to).ToList();
            removed.ForEach(key => _model.Remove(key));
            Assert.Equal(removed.Count, _node.Do("TS.DEL", "s", $"{time}", $"{to}").Integer);
        }
        else
        {
            _model[time] = value;
            Assert.Equal($"(integer) {time}", _node.Line($"TS.ADD s {time} {value.ToString("R", CultureInfo.InvariantCulture)}"));
        }
    }

    private List<(long, double)> Rows(string query)
    {
        var reply = _node.Do(query.Split(' '));
        Assert.Equal(RespKind.Array, reply.Kind);
        return [.. reply.Items.Select(row => (row[0].Integer, double.Parse(row[1].Text, CultureInfo.InvariantCulture)))];
    }

    /// <summary>The irrational offset keeps fractions such as 1/8 away from the borders of rounding.</summary>
    private List<(long, double)> Rounded(string query) => Rows(query).ConvertAll(row => (row.Item1, Math.Round(row.Item2 + Math.PI, 5)));
}
