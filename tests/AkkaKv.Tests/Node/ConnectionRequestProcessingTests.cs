using AkkaKv.DataNode;
using AkkaKv.DataNode.Durability;
using AkkaKv.DataNode.Gateway;
using AkkaKv.DataNode.Saving.Aof;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Tests.Commands.Harness;
using AkkaKv.Tests.LifeCycle;
using AkkaKv.Tests.Persistence.Aof;
using AkkaKv.Tests.Support;

namespace AkkaKv.Tests.Node;

/// <summary>
/// Tests request processing with real connections and a real command engine. The test itself acts as the socket thread and as the keyspace actor's mailbox.
/// </summary>
public sealed class ConnectionRequestProcessingTests : IKeyspaceWorkRunner, IDisposable
{
    private const long LeaseEndMs = 5_000;
    private const string LeaseEnded = "-UNKNOWNOUTCOME The command was executed, but this master's lease ended before it could answer\r\n";

    private readonly ManualClockAndWorkers _machine = new();
    private readonly TestNode _node = new();
    private readonly FakeNetworkAndMailbox _outside = new();
    private readonly List<MemorySocket> _clients = [];
    private readonly ClientConnectionServices _context;
    private readonly KeyspaceWorkContext _turn;
    private Action<int> _inTurn = _ => { };
    private int _turns;

    public ConnectionRequestProcessingTests()
    {
        var fence = new WriteFence(_machine);
        fence.Renew(term: 0, LeaseEndMs, LeaseEndMs, grants: 2, quorum: null, slotMap: 0, isPaired: false);
        _turn = new KeyspaceWorkContext(_node.Engine, new ReplyDurabilityGate(_machine, quorum: null), fence, _machine.Machine);
        _context = new ClientConnectionServices(
            _outside, new FakeNetworkAndMailbox(), new TrafficCounters(), new BusyScriptResponder(_machine), _machine, new ManualBackgroundWorkRunner(),
            new RequestBatchGroup(_outside, _outside));
    }

    private IEnumerable<string> Replies => _clients.Select(client => client.Sent.TrimEnd());

    public void Dispose() => _node.Dispose();

    [Fact]
    public void Requests_that_arrive_together_are_one_message_and_are_answered_after_the_last()
    {
        Arrive("INCR n", "INCR n", "INCR n");
        _inTurn = _ => Assert.Equal(["", "", ""], Replies);

        Assert.Equal(1, RunPosted());
        Assert.Equal([":1", ":2", ":3"], Replies);
    }

    [Fact]
    public void A_request_that_comes_alone_needs_no_round()
    {
        Arrive("PING");

        Assert.IsType<ClientConnection>(Assert.Single(_outside.Messages));
    }

    [Fact]
    public void A_round_is_executed_although_the_last_event_brings_no_request()
    {
        Arrive("PING", "");
        RunPosted();

        Assert.Equal(["+PONG", ""], Replies);
    }

    [Theory]
    [InlineData(0, 4)]
    [InlineData(10, 50)]
    public void Many_or_slow_requests_are_split_into_several_messages_and_keep_their_order(int turnMs, int messagesMin)
    {
        Arrive([.. Enumerable.Repeat("INCR n", 100)]);
        _inTurn = _ => _machine.MonotonicMs += turnMs;

        Assert.InRange(RunPosted(), messagesMin, 100);
        Assert.Equal(Enumerable.Range(1, 100).Select(number => $":{number}"), Replies);
    }

    [Fact]
    public void A_write_is_not_acknowledged_if_the_lease_ends_later_in_its_round()
    {
        Arrive("SET key value", "PING", "PING");
        _inTurn = turn => _machine.MonotonicMs += turn == 3 ? LeaseEndMs : 0;
        RunPosted();

        Assert.Equal(["", "+PONG", "+PONG"], Replies);
        Assert.True(_clients[0].IsClosed);
    }

    [Theory]
    [InlineData("MULTI\r\nINCR n\r\nEXEC", 1, 3, false)]
    [InlineData("MULTI\r\nINCR n\r\nEXEC", 3, 3, false)]
    [InlineData("INCR n\r\nBLPOP jobs 0", 1, 1, false)]
    [InlineData("INCR n\r\nQUIT", 1, 2, true)]
    [InlineData("SET key value", 1, 0, true)]
    public void Only_a_batch_that_may_be_repeated_is_disconnected_without_errors_when_the_lease_ends(string batch, int endsInTurn, int errors, bool isClosed)
    {
        Arrive(batch, "PING", "PING");
        _inTurn = turn => _machine.MonotonicMs += turn == endsInTurn ? LeaseEndMs : 0;
        RunPosted();

        Assert.Equal((string.Concat(Enumerable.Repeat(LeaseEnded, errors)), isClosed), (_clients[0].Sent, _clients[0].IsClosed));
    }

    [Fact]
    public void A_batch_that_must_not_be_repeated_gets_an_error_for_a_pop_that_is_served_without_a_lease()
    {
        Arrive("INCR n\r\nBLPOP jobs 0");
        RunPosted();
        _machine.MonotonicMs += LeaseEndMs;
        Arrive("RPUSH jobs first");
        RunPosted();

        Assert.Equal((":1\r\n" + LeaseEnded, false), (_clients[0].Sent, _clients[0].IsClosed));
    }

    [Fact]
    public void A_transaction_gets_errors_if_the_lease_ends_while_its_replies_wait_for_the_disk()
    {
        var stream = new AofStream(_machine.Machine, new FailingFile(), FsyncPolicy.Always, () => { });
        _turn.Commits.Use(stream);
        stream.Append("incr"u8, 0);
        stream.EndOfCommand();
        stream.EndTurn();
        Arrive("MULTI\r\nINCR n\r\nEXEC");
        RunPosted();
        Assert.Equal("", _clients[0].Sent);

        _machine.MonotonicMs += LeaseEndMs;
        _machine.Drain("aof-writer");
        _turn.Commits.ReleaseReady();

        Assert.Equal((LeaseEnded + LeaseEnded + LeaseEnded, false), (_clients[0].Sent, _clients[0].IsClosed));
    }

    [Fact]
    public void A_TTL_behind_a_slow_command_of_the_same_batch_counts_from_the_end_of_that_command()
    {
        Arrive("PING\r\nSET lock id PX 200\r\nPEXPIRETIME lock");
        _inTurn = _ =>
        {
            _machine.MonotonicMs += 400;
            _node.Server.TimestampNanoseconds = _machine.Nanoseconds;
        };
        RunPosted();

        Assert.Equal([$"+PONG\r\n+OK\r\n:{_machine.MonotonicMs + 200}"], Replies);
    }

    [Fact]
    public void A_client_that_is_killed_later_in_its_round_gets_its_reply()
    {
        Arrive("INCR n", "CLIENT KILL TYPE normal");
        RunPosted();

        Assert.Equal((":1\r\n", true), (_clients[0].Sent, _clients[0].IsClosed));
    }

    [Fact]
    public void A_reply_does_not_wait_for_the_end_of_a_long_script()
    {
        Arrive("INCR n", "PING");
        _inTurn = turn =>
        {
            if (turn != 2)
            {
                return;
            }

            ((ClientConnection)_node.Engine.Sessions.All[^2].Host).AnswerWhileBusy(_turn);
            Assert.Equal([":1", ""], Replies);
        };

        RunPosted();
    }

    [Fact]
    public void A_client_that_has_hung_up_gets_no_element_from_a_later_push_that_joins_an_earlier_round()
    {
        Arrive("BLPOP jobs 0", "BLPOP jobs 0");
        RunPosted();
        Arrive("PING", "PING");
        _clients[0].HangUp();
        Arrive("RPUSH jobs first second", "PING");
        RunPosted();

        Assert.Equal(("", true), (_clients[0].Sent, _clients[0].IsClosed));
        Assert.EndsWith("first\r\n", _clients[1].Sent, StringComparison.Ordinal);
        Assert.Equal(1, _node.Do("LLEN", "jobs").Integer);
    }

    void IKeyspaceWorkRunner.RunTurn(ClientConnection first, RequestBatchGroup group) => RunTurn(first);

    private void RunTurn(object message)
    {
        _turn.Begin();
        _inTurn(++_turns);
        ((IKeyspaceWorkItem)message).Execute(_turn);
        _turn.End();
    }

    void IKeyspaceWorkRunner.ReportDefect(Exception defect, object message) => Assert.Fail(defect.ToString());

    /// <summary>Delivers each request from a new client, all within one iteration of the socket thread's event loop.</summary>
    private void Arrive(params string[] requests)
    {
        var count = _clients.Count + requests.Length;
        foreach (var request in requests)
        {
            var socket = new MemorySocket();
            _clients.Add(socket);
            new ClientConnection(socket, _context).Begin(_turn);
            _outside.HasEventsLeft = _clients.Count < count;
            socket.Arrive(request + "\r\n");
        }

        _outside.AtEnd.ForEach(action => action());
        _outside.AtEnd.Clear();
    }

    private int RunPosted()
    {
        var count = 0;
        for (; _outside.Messages.TryDequeue(out var message); count++)
        {
            if (message is RequestBatchGroup round)
            {
                round.Execute(_turn, this);
            }
            else
            {
                RunTurn(message);
            }
        }

        return count;
    }

    private sealed class FakeNetworkAndMailbox : INetwork, IMailbox
    {
        public Queue<object> Messages { get; } = new();

        public List<Action> AtEnd { get; } = [];

        public bool HasEventsLeft { get; set; }

        public void Post(object message) => Messages.Enqueue(message);

        public bool TryAtEndOfRound(Action action)
        {
            AtEnd.Add(action);
            return true;
        }

        public void Connect(ConnectRequest request, Action<ConnectResult> done) => throw new NotSupportedException();

        public IListener Listen(string hosts, int port, int tlsPort, int backlog, TlsContext tls, Action<ConnectedSocket> accepted) =>
            throw new NotSupportedException();

        public IListener ListenUnix(string path, UnixFileMode permissions, string group, int backlog, Action<ConnectedSocket> accepted) =>
            throw new NotSupportedException();

        public void AreSameHost(string a, string b, TimeSpan retryFor, Action<bool> done) => throw new NotSupportedException();

        public void IsOwnHost(string host, Action<bool> done) => throw new NotSupportedException();

        public bool CanResolve(string host) => false;
    }
}
