using System.Text;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Tests.Commands.Harness;
using Google.Protobuf;

namespace AkkaKv.Tests.Commands;

public sealed class RecordedResultTests : IDisposable
{
    private const long LinkId = 7;

    private readonly TestNode _master = new();
    private readonly TestNode _replica = new();
    private readonly TestClient _stream;
    private readonly TestClient _link;
    private readonly long _registration;
    private readonly List<StreamRecord> _records = [];

    public RecordedResultTests()
    {
        (_master.Replication.FeatureLevel, _master.Replication.QuorumGeneration) = (FeatureLevels.PackedResults, 0);
        _stream = _replica.Connect();
        _stream.Session.Kind = SessionKind.Master;
        _link = OpenLink(LinkId);
        _registration = _link.Do("CLIENT", "ROUTED", "REGISTER", "0")[0].Integer;
        Send(_link, $"CLIENT ROUTED ACK {_registration} 0 0", "SET first 1");
        Send(_link, $"CLIENT ROUTED ACK {_registration} 1 1");
        Pass();
    }

    public void Dispose()
    {
        _master.Dispose();
        _replica.Dispose();
    }

    [Theory]
    [InlineData(FeatureLevels.RequestResults)]
    [InlineData(FeatureLevels.PackedResults)]
    public void A_batch_is_one_transaction_that_ends_with_the_replies_up_to_its_last_write(int level)
    {
        _master.Replication.FeatureLevel = level;
        Send(_link, "GET first", "INCR a", "SETNX a 5", "INCR a", "GET a");

        Assert.Equal("MULTI INCR INCR REPLCONF EXEC", Pass());
        Assert.Equal("2: $1 1|:1|:0|:2", Outcome());
        Assert.Equal(_master.Engine.Definitions.GetRecords(), _replica.Engine.Definitions.GetRecords());
    }

    [Theory]
    [InlineData("INCR a", "MULTI INCR INCR SET REPLCONF EXEC")]
    [InlineData("GET a", "MULTI INCR SET REPLCONF EXEC")]
    [InlineData("EVAL redis.call('INCR','a') 0", "MULTI INCR INCR SET REPLCONF EXEC")]
    [InlineData("MULTI|INCR a|PUBLISH c m|EXEC", "MULTI INCR INCR PUBLISH SET REPLCONF EXEC")]
    [InlineData("DBSIZE", "MULTI INCR REPLCONF EXEC MULTI SET REPLCONF EXEC")]
    [InlineData("SWAPDB 0 1", "MULTI INCR REPLCONF EXEC MULTI SWAPDB REPLCONF EXEC MULTI SET REPLCONF EXEC")]
    [InlineData("MULTI|DEL a|FLUSHDB|EXEC", "MULTI INCR REPLCONF EXEC MULTI DEL FLUSHDB REPLCONF EXEC MULTI SET REPLCONF EXEC")]
    public void The_links_of_a_turn_share_a_transaction_unless_a_command_without_keys_comes_between(string between, string stream)
    {
        RunBatch(_link, "INCR a");
        RunBatch(OpenRecordedLink(LinkId + 1), between.Split('|'));
        Send(OpenRecordedLink(LinkId + 2), "SET b 1");

        Assert.Equal(stream, Pass());
        Assert.Equal(("2: :1", "1: +OK"), (Outcome(), Outcome(LinkId + 2)));
        Assert.Equal(_master.Engine.Definitions.GetRecords(), _replica.Engine.Definitions.GetRecords());
    }

    [Fact]
    public void Below_the_feature_level_each_link_has_its_own_transaction_and_the_older_record()
    {
        _master.Replication.FeatureLevel = FeatureLevels.PackedResults - 1;
        RunBatch(_link, "INCR a");
        Send(OpenRecordedLink(LinkId + 1), "INCR a");
        Send(_link, "CLIENT ROUTED ACK 0 2 2");
        _master.Engine.Results.Cron(_master.NowMs);

        Assert.Equal("MULTI INCR REPLCONF EXEC MULTI INCR REPLCONF EXEC REPLCONF", Pass());
        Assert.Equal(3, _records.Count(record => record.LinkResults is not null));
    }

    [Fact]
    public void One_record_releases_the_results_of_all_idle_links()
    {
        var other = OpenRecordedLink(LinkId + 1);
        Send(other, "INCR a");
        Send(other, "CLIENT ROUTED ACK 0 1 1");
        Pass();
        _master.Engine.Results.Cron(_master.NowMs);

        Assert.Equal("REPLCONF", Pass());
        Assert.All([_master, _replica], node => Assert.NotNull(Assert.Single(node.Engine.Results.GetRecords()).RouterRegistered));
    }

    [Fact]
    public void A_long_script_ends_the_transaction_of_earlier_requests_before_the_node_can_be_stopped()
    {
        string? whileBusy = null;
        (_master.Server.NanosecondsPerLook, _master.Server.WhileBusy) = (6_000_000_000, () => whileBusy ??= Pass());
        RunBatch(_link, "INCR a");
        Send(OpenRecordedLink(LinkId + 1), "EVAL local\tn=redis.call('INCR','a');for\ti=1,1e6\tdo\tend;return(n) 0");

        Assert.Equal(("MULTI INCR REPLCONF EXEC", "MULTI INCR REPLCONF EXEC"), (whileBusy, Pass()));
        Assert.Equal(("2: :1", "1: :2"), (Outcome(), Outcome(LinkId + 1)));
    }

    [Fact]
    public void Reads_and_writes_without_effect_add_nothing_to_the_stream()
    {
        Send(_link, "GET first", "SETNX first 2", "LPOP none");

        Assert.Equal("", Pass());
    }

    [Fact]
    public void A_write_behind_large_reads_adds_only_some_of_their_replies_to_the_stream()
    {
        _master.Do("SET", "large", new string('x', 1_000_000));
        Pass();

        Send(_link, [.. Enumerable.Repeat("GET large", 30), "GET first", "INCR a"]);
        Pass();

        Assert.InRange(_records[^1].CalculateSize(), 4_000_000, 4_200_000);
        Assert.EndsWith("x" + new string('|', 27) + "$1 1|:1", Outcome(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_transaction_of_a_client_is_not_nested()
    {
        Send(_link, "INCR a", "MULTI", "INCR a", "INCR a", "EXEC", "INCR a");

        Assert.Equal("MULTI INCR INCR INCR INCR REPLCONF EXEC", Pass());
        Assert.Equal("2: :1|+OK|+QUEUED|+QUEUED|*2 :2 :3|:4", Outcome());
    }

    [Fact]
    public void A_pop_that_is_served_later_has_its_result_in_the_transaction_of_the_push()
    {
        var worker = OpenLink(LinkId + 1);
        Send(worker, $"CLIENT ROUTED ACK {_registration} 0 0", "BLPOP jobs 0");
        Send(_link, "RPUSH jobs x", "INCR a");

        Assert.Equal("MULTI RPUSH LPOP INCR REPLCONF EXEC", Pass());
        Assert.Equal("2: :1|:1", Outcome());
        Assert.Equal("1: *2 $4 jobs $1 x", Outcome(LinkId + 1));
    }

    [Fact]
    public void A_script_that_has_turned_replication_off_has_a_result_too()
    {
        Send(_link, "EVAL redis.set_repl(redis.REPL_NONE);return(redis.call('INCR','a')) 0");

        Assert.Equal("2: :1", Outcome());
    }

    [Fact]
    public void The_question_closes_the_link_and_has_no_answer_after_an_accepted_loss()
    {
        Outcome();
        Assert.True(_link.IsAborted);

        _master.Replication.QuorumGeneration = 1;
        Assert.True(OpenLink(LinkId + 1).Do("CLIENT", "ROUTED", "OUTCOME", $"{_registration}", $"{LinkId}").IsNull);
    }

    [Fact]
    public void A_client_that_is_not_a_trusted_router_cannot_ask()
    {
        Assert.True(_master.Do("CLIENT", "ROUTED", "OUTCOME", $"{_registration}", $"{LinkId}").IsError);
        Assert.False(_link.IsAborted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(90)]
    [InlineData(128)]
    [InlineData(70_000)]
    public void The_generated_parser_reads_what_is_written_without_it(int length)
    {
        var (output, batch) = (new OutputBuffer(), new RequestBatch());
        var written = new LinkResultsRecord(1, long.MaxValue, 0, 4, new byte[length]);
        written.Write(output);
        new RequestParser().Parse(output.ToArray(), 0, (int)output.Length, batch, out _);

        Assert.True(StreamRecords.TryDecode(batch[0], out var parsed) && LinkResultsRecord.TryRead(batch[0], out var read) && read.ToRecord().Equals(parsed));
        Assert.Equal(written.ToRecord(), parsed);
    }

    [Fact]
    public void Damaged_replies_count_as_an_error_on_a_replica()
    {
        var record = new LinkResultsRecord(_registration, LinkId, 0, 2, [5, 1]).ToRecord();
        var writer = new PackedResultsWriter();
        writer.Add(LinkResultsRecord.Of(record.LinkResults));
        foreach (var damaged in (StreamRecord[])[record, writer.TakeRecord(), new() { PackedResults = ByteString.CopyFrom(0, 1) }])
        {
            _replica.Engine.Execute(_stream.Session, StreamRecords.Encode(damaged).View, _replica.NowMs);
        }

        Assert.Equal(3, _stream.Session.Reply.ErrorCount);
    }

    private TestClient OpenLink(long id)
    {
        var client = _master.Connect();
        client.Session.Router = new RouterConnectionState("", "");
        _master.Engine.Results.Open(client.Session, id);
        return client;
    }

    private TestClient OpenRecordedLink(long id)
    {
        var client = OpenLink(id);
        RunBatch(client, $"CLIENT ROUTED ACK {_registration} 0 0");
        return client;
    }

    /// <summary>Runs the last batch of a turn.</summary>
    private void Send(TestClient client, params string[] lines)
    {
        RunBatch(client, lines);
        _master.Engine.Recorder.EndTurn();
    }

    /// <summary>Runs requests as one batch, as a data node's connection does.</summary>
    private void RunBatch(TestClient client, params string[] lines)
    {
        _master.Engine.Recorder.BeginBatch(client.Session);
        foreach (var request in lines.Select(line => new OwnedRequestArguments([.. line.Split(' ').Select(Encoding.Latin1.GetBytes)])))
        {
            if (!ResultRecorder.TryTakeAcknowledgement(client.Session.Link!, request.View))
            {
                _master.Engine.Execute(client.Session, request.View, _master.NowMs);
            }
        }

        _master.Engine.Recorder.EndBatch();
    }

    /// <summary>Has the replica execute what the master has propagated, and returns the commands' names.</summary>
    private string Pass()
    {
        var (bytes, batch, names) = (_master.Replication.TakeStream(), new RequestBatch(), new List<string>());
        new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _);
        for (var i = 0; i < batch.Count; i++)
        {
            _replica.Engine.Execute(_stream.Session, batch[i], _replica.NowMs);
            if (StreamRecords.TryDecode(batch[i], out var record))
            {
                _records.Add(record!);
            }

            names.Add(Encoding.Latin1.GetString(batch[i][0]));
        }

        Assert.Equal(0, _stream.Session.Reply.ErrorCount);
        return string.Join(' ', names.Where(name => name != "SELECT"));
    }

    /// <summary>The number of a link's first stored result, and all its results.</summary>
    private string Outcome(long link = LinkId)
    {
        var answer = OpenLink(link + 100).Do("CLIENT", "ROUTED", "OUTCOME", $"{_registration}", $"{link}");
        Pass();
        var replies = new List<string>();
        for (ReadOnlySpan<byte> rest = answer[1].Bytes; RecordedReplies.TryTake(ref rest, out var reply);)
        {
            replies.Add(Encoding.Latin1.GetString(reply).TrimEnd().Replace("\r\n", " ", StringComparison.Ordinal));
        }

        return $"{answer[0].Integer}: {string.Join('|', replies)}";
    }
}
