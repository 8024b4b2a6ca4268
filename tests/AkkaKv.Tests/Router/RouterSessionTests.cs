using AkkaKv.Commands.Table;
using AkkaKv.Routing;
using static AkkaKv.Tests.Router.RouterSides;

namespace AkkaKv.Tests.Router;

/// <summary>What a client behind the router sees and what its master gets, step by step, without sockets.</summary>
public sealed class RouterSessionTests
{
    private const string ReadOnly = "-READONLY You can't write against a read only replica.\r\n";

    private readonly RouterSides _sides = new();

    [Fact]
    public void A_request_waits_until_the_master_is_connected_and_then_goes_out_as_it_came()
    {
        _sides.FromClient("*2\r\n$3\r\nGET\r\n$1\r\na\r\n");

        Assert.Equal(1, _sides.ConnectsWanted);
        Assert.Equal("", _sides.ToUpstream());

        _sides.Connect();

        Assert.Equal("*2\r\n$3\r\nGET\r\n$1\r\na\r\n", _sides.ToUpstream());
    }

    [Fact]
    public void An_inline_request_goes_out_as_an_array()
    {
        _sides.Connect();
        _sides.FromClient("PING hello\r\n");

        Assert.Equal("*2\r\n$4\r\nPING\r\n$5\r\nhello\r\n", _sides.ToUpstream());
    }

    [Fact]
    public void Replies_pass_whatever_the_pieces_in_which_they_arrive()
    {
        const string Replies = "+OK\r\n$5\r\nhello\r\n*2\r\n:1\r\n$-1\r\n";
        _sides.Connect();
        _sides.FromClient(Request("SET", "a", "b") + Request("GET", "a") + Request("MGET", "a", "b"));

        _sides.FromUpstreamByteByByte(Replies);

        Assert.Equal(Replies, _sides.ToClient());
    }

    [Fact]
    public void Requests_that_were_sent_and_not_answered_get_an_error_and_are_never_sent_again()
    {
        _sides.Connect();
        _sides.FromClient(Request("INCR", "a") + Request("INCR", "a"));
        _sides.ToUpstream();
        _sides.FromUpstream(":1\r\n");

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal(":1\r\n" + UnknownOutcome, _sides.ToClient());
        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void A_request_that_comes_after_the_loss_waits_for_the_next_master()
    {
        _sides.Connect();
        _sides.Session.UpstreamLost();
        _sides.FromClient(Request("INCR", "a"));
        Assert.Equal("", _sides.ToClient());

        _sides.Connect();
        _sides.FromUpstream(":2\r\n");

        Assert.Equal(Request("INCR", "a"), _sides.ToUpstream());
        Assert.Equal(":2\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_parked_request_is_answered_with_an_error_when_its_time_is_over()
    {
        _sides.FromClient(Request("GET", "a"));

        _sides.Session.Tick(4_999);
        Assert.Equal("", _sides.ToClient());
        _sides.Session.Tick(5_000);

        Assert.Equal("-TRYAGAIN No master is reachable; the command was not executed\r\n", _sides.ToClient());
        _sides.Connect();
        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void Nothing_more_is_read_from_a_client_that_has_parked_its_share()
    {
        _sides.FromClient(Request("SET", "a", new string('x', 1024 * 1024)));

        Assert.False(_sides.Session.WantsInput);

        _sides.Connect();
        Assert.True(_sides.Session.WantsInput);
    }

    [Fact]
    public void WAIT_does_not_vouch_for_what_an_earlier_connection_carried()
    {
        _sides.Connect();
        _sides.FromClient(Request("RPUSH", "list", "a"));
        _sides.FromUpstream(":1\r\n");
        _sides.Session.UpstreamLost();
        _sides.FromClient(Request("WAIT", "2", "1000"));
        _sides.Connect();

        Assert.Equal(":1\r\n-UNKNOWNOUTCOME The connection to the master has changed; its replicas may not have what was written before\r\n", _sides.ToClient());
        Assert.Equal(Request("RPUSH", "list", "a"), _sides.ToUpstream());
    }

    [Fact]
    public void The_next_WAIT_counts_again()
    {
        _sides.Connect();
        _sides.FromClient(Request("RPUSH", "list", "a"));
        _sides.FromUpstream(":1\r\n");
        _sides.Session.UpstreamLost();
        _sides.FromClient(Request("WAIT", "2", "1000"));
        _sides.Connect();
        _sides.ToUpstream();
        _sides.ToClient();

        _sides.FromClient(Request("RPUSH", "list", "a") + Request("WAIT", "2", "1000"));
        _sides.FromUpstream(":1\r\n:2\r\n");

        Assert.Equal(Request("RPUSH", "list", "a") + Request("WAIT", "2", "1000"), _sides.ToUpstream());
        Assert.Equal(":1\r\n:2\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_client_that_has_sent_nothing_before_may_WAIT_at_once_at_the_next_master()
    {
        _sides.Connect();
        _sides.Session.UpstreamLost();
        _sides.FromClient(Request("WAIT", "0", "10"));
        _sides.Connect();

        Assert.Equal(Request("WAIT", "0", "10"), _sides.ToUpstream());
    }

    [Fact]
    public void A_reply_that_is_cut_off_in_the_middle_ends_the_client_connection()
    {
        _sides.Connect();
        _sides.FromClient(Request("GET", "a"));
        _sides.FromUpstream("$10\r\nhel");

        _sides.Session.UpstreamLost();

        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void When_the_master_moves_what_was_sent_is_answered_first_and_the_rest_goes_to_the_new_one()
    {
        _sides.Connect();
        _sides.FromClient(Request("GET", "a"));
        _sides.ToUpstream();

        _sides.Session.MasterMoved(0);
        _sides.FromClient(Request("GET", "b"));
        Assert.Equal("", _sides.ToUpstream());
        Assert.False(_sides.UpstreamClosed);
        _sides.FromUpstream("$1\r\n1\r\n");

        Assert.True(_sides.UpstreamClosed);
        _sides.Session.UpstreamLost();
        _sides.Connect();
        Assert.Equal(Request("GET", "b"), _sides.ToUpstream());
        Assert.Equal("$1\r\n1\r\n", _sides.ToClient());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_replaced_master_that_does_not_answer_is_left_after_a_while_which_is_longer_where_it_gave_its_role_away(bool gaveAway)
    {
        _sides.Connect();
        _sides.FromClient(Request("GET", "a"));
        if (gaveAway)
            _sides.Session.MasterLeaves(100);
        _sides.Session.MasterMoved(100);

        var end = 100 + (gaveAway ? RouterLimits.Default.HandoverTimeoutMs : RouterLimits.Default.DrainTimeoutMs);
        _sides.Session.Tick(end - 1);
        Assert.False(_sides.UpstreamClosed);
        _sides.Session.Tick(end);

        Assert.True(_sides.UpstreamClosed);
    }

    [Fact]
    public void A_write_that_a_former_master_refused_goes_to_its_successor()
    {
        _sides.Connect();
        _sides.FromClient(Request("SET", "a", "1"));
        _sides.ToUpstream();
        _sides.FromUpstream(ReadOnly);
        Assert.Equal("", _sides.ToClient());

        _sides.Session.MasterMoved(10);
        Assert.True(_sides.UpstreamClosed);
        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal(Request("SET", "a", "1"), _sides.ToUpstream());
        _sides.FromUpstream("+OK\r\n");
        Assert.Equal("+OK\r\n", _sides.ToClient());
    }

    [Fact]
    public void Behind_a_refused_write_everything_keeps_its_order()
    {
        _sides.Connect();
        _sides.FromClient(Request("SET", "a", "1") + Request("GET", "a") + Request("INCR", "b") + Request("COMMAND") + Request("PING"));
        _sides.ToUpstream();
        _sides.FromUpstream(ReadOnly);
        _sides.FromClient(Request("GET", "later"));
        _sides.FromUpstreamByteByByte("$3\r\nold\r\n" + ReadOnly + "*2\r\n:1\r\n:2\r\n");
        Assert.Equal("", _sides.ToClient() + _sides.ToUpstream());

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal(Request("SET", "a", "1") + Request("GET", "a") + Request("INCR", "b") + Request("GET", "later"), _sides.ToUpstream());
        _sides.FromUpstream("+OK\r\n$1\r\n1\r\n:1\r\n$-1\r\n");
        Assert.Equal("+OK\r\n$1\r\n1\r\n:1\r\n*2\r\n:1\r\n:2\r\n" + UnknownOutcome + "$-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void What_only_reads_and_was_not_answered_is_sent_to_the_next_master_once()
    {
        _sides.Connect();
        _sides.FromClient(Request("INCR", "b") + Request("get", "a") + Request("HGETALL", "c"));
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal(Request("get", "a") + Request("HGETALL", "c"), _sides.ToUpstream());
        _sides.FromUpstream("$1\r\n1\r\n");
        Assert.Equal(UnknownOutcome + "$1\r\n1\r\n", _sides.ToClient());

        _sides.Session.UpstreamLost();
        _sides.Connect();
        Assert.Equal(UnknownOutcome, _sides.ToClient());
        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void The_router_knows_which_commands_of_the_table_only_read() => Assert.Equal(
        CommandTable.Default.Rows.Where(row => (row.Flags & (CommandFlags.ReadOnly | CommandFlags.MayReplicate | CommandFlags.RunsScript | CommandFlags.Blocking)) == CommandFlags.ReadOnly)
            .Select(row => row.Name).Order(StringComparer.Ordinal),
        ReadingCommands.Names.Order(StringComparer.Ordinal));

    [Fact]
    public void A_reply_that_breaks_off_behind_a_refused_write_is_none()
    {
        _sides.Connect();
        _sides.FromClient(Request("SET", "a", "1") + Request("ECHO", "hello"));
        _sides.ToUpstream();
        _sides.FromUpstream(ReadOnly + "$5\r\nhel");

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal(Request("SET", "a", "1"), _sides.ToUpstream());
        _sides.FromUpstream("+OK\r\n");
        Assert.Equal("+OK\r\n" + UnknownOutcome, _sides.ToClient());
    }

    [Fact]
    public void A_node_that_refuses_for_as_long_as_requests_wait_for_a_master_is_believed()
    {
        _sides.Connect();
        _sides.FromClient(Request("SET", "a", "1"));
        _sides.FromUpstream(ReadOnly);
        _sides.Session.Tick(RouterLimits.Default.HandoverTimeoutMs);
        Assert.True(_sides.UpstreamClosed);
        _sides.Session.UpstreamLost();
        _sides.Connect();
        _sides.Now = RouterLimits.Default.HandoverTimeoutMs;
        _sides.FromUpstream(ReadOnly);
        Assert.Equal("", _sides.ToClient());

        _sides.Now = RouterLimits.Default.ParkTimeoutMs;
        _sides.Session.Tick(_sides.Now);
        _sides.Session.UpstreamLost();
        _sides.Connect();
        _sides.FromUpstream(ReadOnly);
        Assert.Equal(ReadOnly, _sides.ToClient());
    }

    [Fact]
    public void A_script_that_returns_the_code_of_a_refusal_is_not_run_again()
    {
        _sides.Connect();
        _sides.FromClient(Request("FCALL", "charge", "1", "account"));
        _sides.FromUpstream("-READONLY the account is frozen\r\n");
        Assert.Equal("-READONLY the account is frozen\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_protocol_error_is_answered_after_the_replies_before_it_and_closes()
    {
        _sides.Connect();
        _sides.FromClient(Request("PING") + "*1\r\n!\r\n");
        _sides.FromUpstream("+PONG\r\n");

        Assert.Equal("+PONG\r\n-ERR Protocol error: expected '$', got '!'\r\n", _sides.ToClient());
        Assert.True(_sides.ClientClosed);
    }

    [Theory]
    [InlineData("POST / HTTP/1.1\r\n")]
    [InlineData("GET / HTTP/1.1\r\nHost: localhost\r\n")]
    public void A_request_of_a_web_browser_ends_the_connection_and_its_body_goes_nowhere(string head)
    {
        _sides.FromClient(Request("PING"));
        _sides.Connect();
        _sides.ToUpstream();
        _sides.FromClient(head + "\r\nSET a b\r\n");
        Assert.True(_sides.ClientClosed);
        Assert.DoesNotContain("SET", _sides.ToUpstream(), StringComparison.Ordinal);
        _sides.FromClient("SET a b\r\n");
        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void A_request_of_a_web_browser_ends_the_connection_of_a_subscriber_too()
    {
        _sides.FromClient(Request("SUBSCRIBE", "news"));
        _sides.Connect();
        _sides.FromClient("POST / HTTP/1.1\r\n");
        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void A_copy_of_the_data_passes_as_it_comes()
    {
        _sides.FromClient(Request("PING"));
        _sides.FromClient("REPLCONF capa eof\r\nSYNC\r\n");
        _sides.Connect();
        _sides.FromUpstream("+PONG\r\n+OK\r\n");
        // A file behind its length has no line end, and what follows is no reply.
        _sides.FromUpstream("$9\r\nREDIS0010*1\r\n$4\r\nPING\r\n\n\n");
        Assert.Equal("+PONG\r\n+OK\r\n$9\r\nREDIS0010*1\r\n$4\r\nPING\r\n\n\n", _sides.ToClient());
        _sides.Session.UpstreamLost();
        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void A_replica_is_told_that_it_cannot_follow_a_router()
    {
        _sides.FromClient(Request("REPLCONF", "listening-port", "7009"));
        _sides.Connect();
        _sides.FromUpstream("+OK\r\n");
        _sides.ToClient();
        _sides.FromClient(Request("PSYNC", "?", "-1"));
        Assert.StartsWith("-ERR A replica cannot follow a router", _sides.ToClient(), StringComparison.Ordinal);
        Assert.DoesNotContain("PSYNC", _sides.ToUpstream(), StringComparison.Ordinal);
    }
}
