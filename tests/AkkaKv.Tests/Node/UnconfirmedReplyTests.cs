using System.Text;
using AkkaKv.DataNode;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.LifeCycle;
using AkkaKv.Tests.Persistence.Aof;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

/// <summary>
/// Tests that a client never gets a success reply for a write that a majority of the shard's nodes has not confirmed, wherever the reply is queued. Uses real
/// connections and a real engine, with a quorum that the test controls.
/// </summary>
public sealed class UnconfirmedReplyTests : IDisposable
{
    private const string Unknown = $"-{ReplyDurabilityGate.UnknownOutcome}\r\n";

    private static readonly string Unconfirmed = $"-{Encoding.ASCII.GetString(UnknownOutcomePolicy.UnconfirmedRead)}\r\n";

    private readonly ManualClockAndWorkers _machine = new();
    private readonly TestNode _node = new();
    private readonly ControlledReplyQuorum _quorum;
    private readonly FakeKeyspaceMailbox _keyspace = new();
    private readonly BusyScriptResponder _desk;
    private readonly KeyspaceWorkContext _turn;

    public UnconfirmedReplyTests()
    {
        (_quorum, _node.Engine.Unconfirmed) = (new(_node.Replication), _node.Engine.CreateUnconfirmedChanges());
        _desk = new BusyScriptResponder(_machine);
        _turn = new KeyspaceWorkContext(_node.Engine, new ReplyDurabilityGate(_machine, _quorum), fence: null, _machine.Machine);
    }

    public void Dispose() => _node.Dispose();

    [Fact]
    public void A_reply_behind_one_that_waits_only_for_the_file_fails_when_the_master_is_replaced()
    {
        var stream = new AofStream(_machine.Machine, new FailingFile(), FsyncPolicy.Always, () => { });
        _turn.Commits.Use(stream);
        stream.Append("set"u8, 0);
        stream.EndOfCommand();
        stream.EndTurn();
        var client = Connect("PING\r\nBLPOP jobs 0\r\n");
        InTurn(Push);
        InTurn(StepDown);
        Assert.Equal("", client.Sent);

        _machine.Drain("aof-writer");
        InTurn(() => { });

        Assert.Equal(("+PONG\r\n", true), (client.Sent, client.IsClosed));
    }

    [Fact]
    public void A_pop_fails_when_the_master_is_replaced_in_the_turn_that_served_it()
    {
        var client = Connect("BLPOP jobs 0\r\n");
        InTurn(() =>
        {
            Push();
            StepDown();
        });
        RunPosted();

        Assert.Equal(("", true), (client.Sent, client.IsClosed));
    }

    [Fact]
    public void A_write_fails_when_its_own_pipeline_makes_the_master_a_replica()
    {
        _quorum.Offset++;
        _node.Replication.OnReplicaOf = StepDown;
        var client = Connect("INCR counter\r\nREPLICAOF 10.0.0.1 6379\r\n");
        Assert.Equal(Unknown + Unknown, client.Sent);

        client.Arrive("PING\r\n");
        RunPosted();
        Assert.Equal(Unknown + Unknown + "+PONG\r\n", client.Sent);
    }

    [Fact]
    public void The_REPLICAOF_that_demotes_the_master_gets_its_reply()
    {
        _quorum.Offset++;
        _node.Replication.OnReplicaOf = StepDown;

        Assert.Equal("+OK\r\n+QUEUED\r\n*1\r\n+OK\r\n", Connect("MULTI\r\nREPLICAOF 10.0.0.1 6379\r\nEXEC\r\n").Sent);
    }

    [Fact]
    public void A_pop_waits_for_a_majority_during_a_long_script()
    {
        var client = Connect("BLPOP jobs 0\r\n");
        _machine.MonotonicMs += 100;
        InTurn(() =>
        {
            Push();
            _desk.Serve(_turn);
        });
        Assert.Equal("", client.Sent);

        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);
        Assert.Equal("*2\r\n$4\r\njobs\r\n$1\r\na\r\n", client.Sent);
    }

    [Fact]
    public void A_client_whose_reply_waits_keeps_the_start_of_its_next_request_but_no_receive_buffer()
    {
        _quorum.Offset++;
        var client = Connect("DBSIZE\r\n*2\r\n$4\r\nECHO\r\n$5\r\nhel");
        Assert.Contains("qbuf=21 qbuf-free=43 ", Connect("CLIENT LIST TYPE normal\r\n").Sent, StringComparison.Ordinal);

        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);
        client.Arrive("lo\r\n");
        RunPosted();
        Assert.Equal(":0\r\n$5\r\nhello\r\n", client.Sent);
    }

    [Fact]
    public void No_reply_follows_those_that_were_dropped()
    {
        _quorum.Offset++;
        var client = Connect("DBSIZE\r\nBLPOP jobs 0\r\n");
        InTurn(Push);
        InTurn(() => _machine.MonotonicMs += 1_000);
        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);

        Assert.Equal(("", true), (client.Sent, client.IsClosed));
    }

    [Fact]
    public void Requests_run_while_earlier_replies_wait_and_the_replies_leave_in_order()
    {
        var client = Connect("INCR n\r\n");
        var first = _quorum.Offset;
        Send(client, "PING\r\n", "INCR n\r\n", "GET other\r\n");
        Assert.Equal(("", "2"), (client.Sent, _node.Do("GET", "n").Text));

        InTurn(() => _quorum.AnswerableOffset = first);
        Assert.Equal(":1\r\n+PONG\r\n", client.Sent);
        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);
        Assert.Equal(":1\r\n+PONG\r\n:2\r\n$-1\r\n", client.Sent);
    }

    [Fact]
    public void A_full_window_stops_the_connection_until_replies_leave()
    {
        _node.Do("SET", "large", new string('x', RepliesAwaitingDurability.WindowBytesMax));
        var client = Connect("GET large\r\n");
        client.ArriveIfReceiving("INCR n\r\n");
        RunPosted();
        Assert.Equal(0, _node.Do("EXISTS", "n").Integer);

        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);
        RunPosted();
        Assert.Equal(1, _node.Do("EXISTS", "n").Integer);
    }

    [Fact]
    public void A_client_that_has_closed_its_sending_side_gets_the_replies_that_wait()
    {
        var client = Connect("INCR n\r\n");
        client.EndInput();
        RunPosted();
        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);

        Assert.Equal((":1\r\n", true), (client.Sent, client.IsClosed));
    }

    [Fact]
    public void Only_the_writes_of_a_failed_pipeline_have_an_unknown_outcome()
    {
        var client = Connect("GET n\r\nINCR n\r\n");
        var first = _quorum.Offset;
        Send(client, "GET n\r\nINCR n\r\nPING\r\nDBSIZE\r\nINCR n\r\n", "GET other\r\n", "GET n\r\n");
        InTurn(() => (_quorum.AnswerableOffset, _machine.MonotonicMs) = (first, _machine.MonotonicMs + 1_000));

        Assert.Equal("$-1\r\n:1\r\n" + Unconfirmed + Unknown + Unconfirmed + Unconfirmed + Unknown + "$-1\r\n" + Unconfirmed, client.Sent);
    }

    [Theory]
    [InlineData("EVAL_RO 'return 1' 1 other", 1, 0)]
    [InlineData("FCALL_RO f 0", 1, 0)]
    [InlineData("MULTI|GET n|EXEC", 3, 0)]
    [InlineData("MULTI|GET n|EXEC|MULTI|INCR n|GET n|EXEC", 3, 4)]
    [InlineData("MULTI|SELECT 1|GET n|EXEC", 0, 4)]
    public void Scripts_and_transactions_that_only_read_have_no_unknown_outcome(string requests, int reads, int others)
    {
        var client = Connect($"INCR n|{requests}|".Replace("|", "\r\n", StringComparison.Ordinal));
        InTurn(() => _machine.MonotonicMs += 1_000);

        Assert.Equal(Unknown + string.Concat(Enumerable.Repeat(Unconfirmed, reads).Concat(Enumerable.Repeat(Unknown, others))), client.Sent);
    }

    [Fact]
    public void A_repeatable_transaction_does_not_end_the_connection_if_a_later_request_must_not_run_twice()
    {
        var client = Connect("MULTI\r\nSET a 1\r\nEXEC\r\n");
        Send(client, "INCR n\r\n", "PING\r\n");
        InTurn(() => _machine.MonotonicMs += 1_000);

        Assert.Equal((Unknown + Unknown + Unknown + Unknown + "+PONG\r\n", false), (client.Sent, client.IsClosed));
    }

    [Fact]
    public void A_read_of_an_unchanged_key_waits_for_no_write_but_needs_the_lease()
    {
        Connect("INCR n\r\n");
        Assert.Equal("$-1\r\n", Connect("GET other\r\n").Sent);

        _quorum.AnswerableOffset = -1;
        Assert.Equal("", Connect("GET other\r\n").Sent);
    }

    [Fact]
    public void A_keyspace_event_waits_for_its_write()
    {
        _node.Line("CONFIG SET notify-keyspace-events KA");
        var subscriber = Connect("PSUBSCRIBE *\r\n");
        Connect("INCR n\r\n");
        Assert.DoesNotContain("incrby", subscriber.Sent, StringComparison.Ordinal);

        InTurn(() => _quorum.AnswerableOffset = _quorum.Offset);
        Assert.Contains("incrby", subscriber.Sent, StringComparison.Ordinal);
    }

    private void Send(MemorySocket client, params string[] batches)
    {
        foreach (var batch in batches)
        {
            client.Arrive(batch);
            RunPosted();
        }
    }

    private void Push()
    {
        _node.Do("RPUSH", "jobs", "a");
        _quorum.Offset++;
    }

    private void StepDown()
    {
        _turn.GiveUpQuorum();
        _quorum.AnswerableOffset = long.MaxValue;
    }

    private MemorySocket Connect(string requests)
    {
        var socket = new MemorySocket();
        var connection = new ClientConnection(socket, new ClientConnectionServices(
            _keyspace, new FakeKeyspaceMailbox(), new TrafficCounters(), _desk, _machine, new ManualBackgroundWorkRunner(),
            new RequestBatchGroup(_machine.Machine.Network, _keyspace)));
        InTurn(() => connection.Begin(_turn));
        socket.Arrive(requests);
        RunPosted();
        return socket;
    }

    private void RunPosted()
    {
        while (_keyspace.Messages.TryDequeue(out var message))
        {
            InTurn(() => (message as IKeyspaceWorkItem)?.Execute(_turn));
        }
    }

    private void InTurn(Action work)
    {
        _turn.Begin();
        work();
        _node.Engine.Housekeeping.EndTurn(_turn.NowMs);
        _turn.Commits.ReleaseReady();
        _turn.End();
    }

    private sealed class FakeKeyspaceMailbox : IMailbox
    {
        public Queue<object> Messages { get; } = new();

        public void Post(object message) => Messages.Enqueue(message);
    }

    private sealed class ControlledReplyQuorum(FakeReplication stream) : IWriteQuorumState
    {
        public bool IsOn => true;

        public bool ServesByLease => false;

        public bool HoldsReplies => Offset > AnswerableOffset;

        public long Offset { get => stream.Offset; set => stream.Offset = value; }

        public long AnswerableOffset { get; set; }

        public TimeSpan ReplyTimeout => TimeSpan.FromSeconds(1);

        public long RequestLeadershipProof() => 0;
    }
}
