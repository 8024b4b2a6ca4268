using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.Commands.Imports;
using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Commands.TimeSeries;

/// <summary>The behaviour of time series that the recorded replies do not cover.</summary>
[Collection(AllocationTestCollection.Name)]
public sealed class SeriesCommandTests : IDisposable
{
    private readonly TestNode _node = new();

    public void Dispose() => _node.Dispose();

    [Theory]
    [InlineData("TS.CREATE n RETENTION", "Couldn't parse RETENTION")]
    [InlineData("TS.CREATE n ENCODING zip", "unknown ENCODING parameter")]
    [InlineData("TS.CREATE n DUPLICATE_POLICY any", "Unknown DUPLICATE_POLICY")]
    [InlineData("TS.CREATE n IGNORE 1", "Couldn't parse IGNORE")]
    [InlineData("TS.CREATE n IGNORE 1 -1", "cannot be negative")]
    [InlineData("TS.ADD n soon 1", "invalid timestamp")]
    [InlineData("TS.ADD n 1 0x10", "invalid value")]
    [InlineData("TS.ADD n 1 1e999", "invalid value")]
    [InlineData("TS.INCRBY n 1 TIMESTAMP", "invalid timestamp")]
    [InlineData("TS.INCRBY n nan", "invalid increase/decrease value")]
    [InlineData("TS.MADD s 2 2 s", "wrong number of arguments")]
    [InlineData("TS.DEL s x +", "wrong fromTimestamp")]
    [InlineData("TS.RANGE s - + COUNT 0", "Invalid COUNT value")]
    [InlineData("TS.RANGE s - + ALIGN", "wrong number of arguments")]
    [InlineData("TS.RANGE s - + EMPTY", "should be used with AGGREGATION")]
    [InlineData("TS.RANGE s - + AGGREGATION avg 0", "greater than zero")]
    [InlineData("TS.RANGE s - + AGGREGATION avg 1 EMPTY", "more than 10000000 values")]
    [InlineData("TS.RANGE s - + FILTER_BY_VALUE 1", "arguments are missing")]
    [InlineData("TS.MRANGE - + COUNT 1", "missing FILTER")]
    [InlineData("TS.MRANGE - + FILTER a=b GROUPBY a REDUCE twa", "Invalid reducer type")]
    [InlineData("TS.MRANGE - + AGGREGATION min,max 5 FILTER a=b GROUPBY a REDUCE sum", "multiple aggregators")]
    [InlineData("TS.MGET WITHLABELS SELECTED_LABELS a FILTER a=b", "together")]
    [InlineData("TS.QUERYINDEX a", "failed parsing labels")]
    [InlineData("TS.QUERYINDEX a=(b", "failed parsing labels")]
    [InlineData("CONFIG SET ts-compaction-policy max:1m:1h", "use TS.CREATERULE")]
    [InlineData("CONFIG SET ts-chunk-size-bytes 50", "multiple of 8")]
    public void Bad_input_is_refused_and_changes_nothing(string line, string error)
    {
        Run($"TS.ADD s 1 1|TS.ADD s {long.MaxValue} 2");
        _node.Replication.DropPropagated();

        var reply = _node.Do(line.Split(' '));

        Assert.True(reply.IsError);
        Assert.Contains(error, reply.Text);
        Assert.Empty(_node.Propagated);
        Assert.Equal("1", Run("DBSIZE"));
    }

    [Theory]
    [InlineData("DEL s", "[]")]
    [InlineData("SET s text", "[]")]
    [InlineData("RENAME s t", "[t]")]
    [InlineData("COPY s t", "[s t]")]
    [InlineData("SET t text|RENAME t s", "[]")]
    [InlineData("MOVE s 1", "[]")]
    [InlineData("MOVE s 1|SWAPDB 0 1", "[s]")]
    [InlineData("FLUSHALL|TS.CREATE t LABELS room hall", "[t]")]
    [InlineData("TS.ALTER s LABELS room shed", "[]")]
    [InlineData("TS.ALTER s LABELS|TS.ALTER s LABELS room hall|TS.ALTER s RETENTION 5", "[s]")]
    [InlineData("PEXPIRE s 1", "[]")]
    public void The_index_of_labels_follows_the_keys(string change, string keys)
    {
        Run($"TS.CREATE s LABELS room hall|{change}");
        _node.NowMs += 2;
        Assert.Equal(keys, Run("TS.QUERYINDEX room=hall"));
    }

    [Theory]
    [InlineData("RENAME d e", "s", "e", "[[0 1]]")]
    [InlineData("RENAME s t", "t", "d", "[[0 1]]")]
    [InlineData("DEL d|TS.CREATE d", "s", "d", "[]")]
    [InlineData("DEL s|TS.ADD s 1 1", "s", "d", "[]")]
    [InlineData("COPY s t", "t", "d", "[]")]
    [InlineData("DEL d|TS.CREATE d|TS.CREATERULE s d AGGREGATION count 10|TS.MADD s 2 1 s 3 1", "s", "d", "[[0 2]]")]
    [InlineData("TS.CREATE e|TS.CREATERULE s e AGGREGATION count 10|TS.ADD s 2 5|RENAME d e", "s", "e", "[[0 6]]")]
    public void A_rule_is_in_force_while_both_keys_name_each_other(string change, string source, string destination, string samples) => Assert.Equal(
        samples, Run($"TS.CREATE s|TS.CREATE d|TS.CREATERULE s d AGGREGATION sum 10|TS.ADD s 1 1|{change}|TS.ADD {source} 10 1|TS.RANGE {destination} - +"));

    [Fact]
    public void Replicas_get_the_masters_times_and_settings()
    {
        Run("CONFIG SET ts-retention-policy 9000 ts-duplicate-policy sum|TS.ADD s * 1.5 LABELS a b|TS.INCRBY s 2|TS.MADD s * 1 none 1 1 s 1 1");
        Assert.Equal(
            [
                "MULTI", "TS.CREATE s RETENTION 9000 ENCODING COMPRESSED CHUNK_SIZE 4096 DUPLICATE_POLICY SUM IGNORE 0 0 LABELS a b",
                $"TS.ADD s {_node.NowMs} 1.5", "EXEC", $"ts.incrby s 2 TIMESTAMP {_node.NowMs}", $"TS.ADD s {_node.NowMs} 1",
            ],
            _node.Propagated);
    }

    [Fact]
    public void Retention_frees_whole_chunks_and_hides_the_rest()
    {
        Run("TS.CREATE s RETENTION 100 CHUNK_SIZE 64 ENCODING UNCOMPRESSED");
        for (var time = 0; time < 5000; time++)
        {
            Run($"TS.ADD s {time} 1");
        }

        var info = _node.Do("TS.INFO", "s");
        Assert.Equal(("101", "4899", "26"), (info.Field("totalSamples"), info.Field("firstTimestamp"), info.Field("chunkCount")));
        Run("TS.CREATE d|TS.CREATERULE s d AGGREGATION sum 10");
        Assert.Contains("beyond the series retention", _node.Line("TS.DEL s 4899 4900"));
    }

    [Fact]
    public void A_regular_series_takes_at_most_a_tenth_more_than_its_chunks()
    {
        for (var index = 0; index < 30_000; index++)
        {
            Run($"TS.ADD s {1000L * index} {index % 97}.{index % 7}");
        }

        var info = _node.Do("TS.INFO", "s");
        Assert.InRange(info[11].Integer, 10, 100);
        Assert.InRange(info[3].Integer, 0, info[11].Integer * 4096 * 11 / 10);
    }

    [Fact]
    public void Writes_publish_their_events()
    {
        var listener = _node.Listen();
        Run("TS.CREATE s|TS.CREATE d|TS.CREATERULE s d AGGREGATION sum 10|TS.ADD s 1 1|TS.DECRBY s 1 TIMESTAMP 10|TS.ALTER s|TS.DEL s 1 1|TS.DELETERULE s d");
        Assert.Equal(
            "new ts.create new ts.create ts.createrule:src ts.createrule:dest ts.add ts.add:dest ts.decrby "
                + "ts.alter ts.del ts.deleterule:src ts.deleterule:dest",
            string.Join(' ', listener.Received().Select(message => message[2].Text.Split("__:")[1])));
    }

    [Fact]
    public void A_label_query_needs_permission_for_each_series_that_it_reads()
    {
        Run("TS.CREATE own:1 LABELS a b c d|TS.CREATE other LABELS a b|ACL SETUSER u on nopass ~own:* +@timeseries|AUTH u any");
        Assert.Equal("[[own:1 [] []]]", Run("TS.MGET FILTER c=d"));
        Assert.Contains("doesn't have read permission", _node.Line("TS.MRANGE - + FILTER a=b"));
    }

    [Fact]
    public void Adding_and_reading_samples_allocates_nothing()
    {
        Run("TS.CREATE s DUPLICATE_POLICY SUM|TS.CREATE d|TS.CREATERULE s d AGGREGATION avg 10");
        string[] lines = ["TS.ADD s * 1.5", "TS.MADD s * 1 s * 2", "TS.INCRBY s 1", "TS.GET d LATEST", "TS.REVRANGE s - + COUNT 5 AGGREGATION avg,twa 10"];
        var requests = Array.ConvertAll(lines, line => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.ASCII.GetBytes)]));
        var session = _node.Client.Session;
        long AllocatedByRound()
        {
            _node.Replication.DropPropagated();
            _node.Client.Received();
            _node.NowMs += 7;
            var before = GC.GetAllocatedBytesForCurrentThread();
            foreach (var request in requests)
            {
                _node.Engine.Execute(session, request.View, _node.NowMs);
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }

        // Buffers grow in some rounds.
        Assert.Equal(0, Enumerable.Range(0, 100).Select(_ => AllocatedByRound()).Order().ElementAt(80));
    }

    [Fact]
    public void A_late_sample_does_not_shrink_a_bucket_that_retention_has_trimmed()
    {
        Run("TS.CREATE s RETENTION 100 CHUNK_SIZE 48 ENCODING UNCOMPRESSED|TS.CREATE d|TS.CREATERULE s d AGGREGATION count 1000");
        Run(string.Join('|', Enumerable.Range(0, 500).Select(index => $"TS.ADD s {index * 2} 1")));

        Assert.Equal("[0 501]", Run("TS.ADD s 995 1|TS.ADD s 996 2 ON_DUPLICATE LAST|TS.GET d LATEST"));
        Assert.Equal("[[0 502]]", Run("TS.ADD s 1000 1|TS.ADD s 997 1|TS.RANGE d - +"));
    }

    [Theory]
    [InlineData("sum", "", "TS.ADD s 995 7|TS.ADD s 996 3 ON_DUPLICATE SUM|TS.ADD s 994 nan ON_DUPLICATE LAST", "1008")]
    [InlineData("sum", "TS.ADD s 1000 1|", "TS.ADD s 995 7|TS.ADD s 996 3 ON_DUPLICATE SUM|TS.ADD s 994 nan ON_DUPLICATE LAST", "1008")]
    [InlineData("sum", "", "TS.INCRBY s 5 TIMESTAMP 998", "1005")]
    [InlineData("avg", "", "TS.ADD s 996 502 ON_DUPLICATE LAST", "3")]
    [InlineData("count", "TS.ADD s 1000 1|", "TS.ADD s 995 7|TS.ADD s 997 7|TS.ADD s 994 nan ON_DUPLICATE LAST", "501")]
    [InlineData("countall", "TS.ADD s 1000 1|", "TS.ADD s 995 nan|TS.ADD s 994 nan ON_DUPLICATE LAST", "501")]
    [InlineData("max", "TS.ADD s 1000 1|", "TS.ADD s 995 7", "100")]
    [InlineData("max", "TS.ADD s 1000 1|", "TS.ADD s 995 700|TS.ADD s 997 nan", "700")]
    [InlineData("min", "TS.ADD s 1000 1|", "TS.ADD s 995 -700", "-700")]
    [InlineData("first", "TS.ADD s 1000 1|", "TS.ADD s 995 7", "100")]
    public void A_late_sample_corrects_a_bucket_that_retention_has_trimmed(string aggregator, string closing, string late, string result)
    {
        Run($"TS.CREATE s RETENTION 100 CHUNK_SIZE 48 ENCODING UNCOMPRESSED|TS.CREATE d|TS.CREATERULE s d AGGREGATION {aggregator} 1000");
        Run("TS.MADD s 0 100 s 2 -96|" + string.Join('|', Enumerable.Range(2, 498).Select(index => $"TS.ADD s {index * 2} 2")));

        Assert.Equal($"[[0 {result}]]", Run($"{closing}{late}|TS.RANGE d 0 0 LATEST"));
    }

    [Theory]
    [InlineData("avg", "4")]
    [InlineData("range", "8")]
    [InlineData("first", "9")]
    public void A_late_sample_corrects_a_bucket_that_begins_before_the_retention_but_has_all_its_samples(string aggregator, string result)
    {
        Run($"TS.CREATE s RETENTION 100|TS.CREATE d|TS.CREATERULE s d AGGREGATION {aggregator} 1000|TS.MADD s 960 1 s 970 2 s 1000 5");

        Assert.Equal($"[[0 {result}]]", Run("TS.ADD s 950 9|TS.RANGE d - +"));
    }

    /// <summary>Runs commands, of which none may fail, and returns the last reply.</summary>
    private string Run(string lines)
    {
        var replies = Array.ConvertAll(lines.Split('|'), line => _node.Do(line.Split(' ')));
        Assert.DoesNotContain(replies, reply => reply.IsError);
        return CompactReplyFormatter.Of(replies[^1]);
    }
}
