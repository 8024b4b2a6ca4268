using System.Text;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Tests.Commands.Harness;

namespace AkkaKv.Tests.Commands;

public sealed class RecordedResultTests : IDisposable
{
    private const long LinkId = 7;

    private readonly TestNode _master = new();
    private readonly TestNode _replica = new();
    private readonly TestClient _stream;
    private readonly TestClient _link;
    private readonly long _registration;

    public RecordedResultTests()
    {
        (_master.Replication.FeatureLevel, _master.Replication.QuorumGeneration) = (FeatureLevels.RequestResults, 0);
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

    [Fact]
    public void A_batch_is_one_transaction_that_ends_with_the_replies_up_to_its_last_write()
    {
        Send(_link, "GET first", "INCR a", "SETNX a 5", "INCR a", "GET a");

        Assert.Equal("MULTI INCR INCR REPLCONF EXEC", Pass());
        Assert.Equal("2: $1 1|:1|:0|:2", Outcome());
        Assert.Equal(_master.Engine.Definitions.GetRecords(), _replica.Engine.Definitions.GetRecords());
    }

    [Fact]
    public void Reads_and_writes_without_effect_add_nothing_to_the_stream()
    {
        Send(_link, "GET first", "SETNX first 2", "LPOP none");

        Assert.Equal("", Pass());
    }

    [Fact]
    public void The_transaction_of_a_client_is_not_nested()
    {
        Send(_link, "INCR a", "MULTI", "INCR a", "INCR a", "EXEC", "INCR a");

        Assert.Equal("MULTI INCR REPLCONF EXEC MULTI INCR INCR REPLCONF EXEC MULTI INCR REPLCONF EXEC", Pass());
        Assert.Equal("2: :1|+OK|+QUEUED|+QUEUED|*2 :2 :3|:4", Outcome());
    }

    [Fact]
    public void A_pop_that_is_served_later_has_a_transaction_of_its_own()
    {
        var worker = OpenLink(LinkId + 1);
        Send(worker, $"CLIENT ROUTED ACK {_registration} 0 0", "BLPOP jobs 0");
        Send(_link, "RPUSH jobs x", "INCR a");

        Assert.Equal("MULTI RPUSH REPLCONF EXEC MULTI LPOP REPLCONF EXEC MULTI INCR REPLCONF EXEC", Pass());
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
        _replica.Engine.Execute(_stream.Session, StreamRecords.Encode(record).View, _replica.NowMs);

        Assert.Equal(1, _stream.Session.Reply.ErrorCount);
    }

    private TestClient OpenLink(long id)
    {
        var client = _master.Connect();
        client.Session.Router = new RouterConnectionState("", "");
        _master.Engine.Results.Open(client.Session, id);
        return client;
    }

    /// <summary>Runs requests as one batch, as a data node's connection does.</summary>
    private void Send(TestClient client, params string[] lines)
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
