using static AkkaKv.Tests.Router.RouterSides;

namespace AkkaKv.Tests.Router;

/// <summary>What goes with a client to the next master: what it has said about itself, its subscriptions, and the end of its transaction.</summary>
public sealed class MovedSessionTests
{
    private readonly RouterSides _sides = new();

    public MovedSessionTests() => _sides.Connect();

    [Fact]
    public void The_next_master_is_told_name_database_and_protocol_version_and_the_client_does_not_see_the_answers()
    {
        _sides.FromClient(Request("HELLO", "3") + Request("CLIENT", "SETNAME", "worker") + Request("SELECT", "5"));
        _sides.FromUpstream("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n");
        _sides.ToClient();
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();
        _sides.FromClient(Request("GET", "a"));
        _sides.Connect();
        _sides.FromUpstream("%1\r\n+proto\r\n:3\r\n+OK\r\n+OK\r\n_\r\n");

        Assert.Equal(
            Request("HELLO", "3") + Request("CLIENT", "SETNAME", "worker") + Request("SELECT", "5") + Request("GET", "a"), _sides.ToUpstream());
        Assert.Equal("_\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_database_that_the_master_refused_is_not_selected_at_the_next()
    {
        _sides.FromClient(Request("SELECT", "99"));
        _sides.FromUpstream("-ERR DB index is out of range\r\n");
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void A_HELLO_that_only_asks_takes_no_protocol_version_back()
    {
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3");
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO");

        Assert.Equal(Request("HELLO", "3"), ToldToTheNext());
    }

    [Fact]
    public void A_HELLO_without_AUTH_takes_no_login_back()
    {
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3", "AUTH", "alice", "secret", "SETNAME", "worker");
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3");

        Assert.Equal(Request("AUTH", "alice", "secret") + Request("HELLO", "3") + Request("CLIENT", "SETNAME", "worker"), ToldToTheNext());
    }

    [Fact]
    public void The_last_login_counts_at_the_next_master_too()
    {
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3", "AUTH", "admin", "secret");
        Ask("+OK\r\n", "AUTH", "guest", "guest");

        Assert.Equal(Request("AUTH", "guest", "guest") + Request("HELLO", "3"), ToldToTheNext());
    }

    [Theory]
    [InlineData("DISCARD", "+OK\r\n", "")]
    [InlineData("EXEC", "*-1\r\n", "")]
    [InlineData("EXEC", "*1\r\n+OK\r\n", "5")]
    public void A_database_that_is_selected_in_a_transaction_counts_if_that_is_executed(string end, string reply, string database)
    {
        Ask("+OK\r\n", "MULTI");
        Ask("+QUEUED\r\n", "SELECT", "5");
        Ask(reply, end);

        Assert.Equal(database.Length > 0 ? Request("SELECT", database) : "", ToldToTheNext());
    }

    [Fact]
    public void RESET_ends_a_transaction()
    {
        Ask("+OK\r\n", "MULTI");
        Ask("+RESET\r\n", "RESET");
        ToldToTheNext();

        _sides.FromClient(Request("INCR", "a"));

        Assert.Equal("", _sides.ToClient());
        Assert.Equal(Request("INCR", "a"), _sides.ToUpstream());
    }

    [Fact]
    public void DISCARD_is_accepted_whatever_was_lost()
    {
        Ask("+OK\r\n", "WATCH", "a");
        ToldToTheNext();

        _sides.FromClient(Request("MULTI") + Request("INCR", "a") + Request("DISCARD"));

        Assert.Equal("+OK\r\n+QUEUED\r\n+OK\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_client_that_caches_is_disconnected_because_the_next_master_does_not_know_what()
    {
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3");
        Ask("+OK\r\n", "CLIENT", "TRACKING", "ON");

        _sides.Session.UpstreamLost();

        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void A_client_that_has_stopped_caching_goes_on()
    {
        Ask("+OK\r\n", "CLIENT", "TRACKING", "ON");
        Ask("+OK\r\n", "CLIENT", "TRACKING", "OFF");

        _sides.Session.UpstreamLost();

        Assert.False(_sides.ClientClosed);
    }

    [Fact]
    public void Shard_subscriptions_move_to_the_next_master()
    {
        Ask("%1\r\n+proto\r\n:3\r\n", "HELLO", "3");
        Ask(">3\r\n$10\r\nssubscribe\r\n$4\r\nnews\r\n:1\r\n", "SSUBSCRIBE", "news");

        _sides.Session.UpstreamLost();
        Assert.Equal("", _sides.ToClient());
        _sides.Connect();

        Assert.Equal(Request("HELLO", "3") + Request("SSUBSCRIBE", "news"), _sides.ToUpstream());
    }

    [Fact]
    public void An_open_transaction_is_begun_again_at_the_next_master_and_the_client_goes_on_in_it()
    {
        Ask("+OK\r\n", "MULTI");
        Ask("+QUEUED\r\n", "INCR", "a");

        _sides.Session.UpstreamLost();
        _sides.Connect();
        _sides.FromClient(Request("INCR", "b") + Request("EXEC"));
        _sides.FromUpstream("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n:2\r\n");

        Assert.Equal(Request("MULTI") + Request("INCR", "a") + Request("INCR", "b") + Request("EXEC"), _sides.ToUpstream());
        Assert.Equal("+QUEUED\r\n*2\r\n:1\r\n:2\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_transaction_that_a_former_master_refuses_is_executed_by_the_next_one()
    {
        Ask("+OK\r\n", "MULTI");
        _sides.FromClient(Request("INCR", "a") + Request("GET", "b") + Request("EXEC") + Request("GET", "c"));
        _sides.ToUpstream();
        _sides.FromUpstream("-READONLY You can't write against a read only replica.\r\n+QUEUED\r\n-EXECABORT Transaction discarded because of previous errors.\r\n");
        _sides.FromUpstream("-READONLY You can't write against a read only replica.\r\n");
        Assert.Equal("", _sides.ToClient());

        _sides.Session.UpstreamLost();
        _sides.Connect();
        _sides.FromUpstream("+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n$-1\r\n$-1\r\n");

        Assert.Equal(Request("MULTI") + Request("INCR", "a") + Request("GET", "b") + Request("EXEC") + Request("GET", "c"), _sides.ToUpstream());
        Assert.Equal("+QUEUED\r\n+QUEUED\r\n*2\r\n:1\r\n$-1\r\n$-1\r\n", _sides.ToClient());
    }

    [Fact]
    public void A_watched_transaction_that_a_former_master_refuses_fails_as_if_a_watched_key_had_changed()
    {
        Ask("+OK\r\n", "WATCH", "a");
        Ask("+OK\r\n", "MULTI");
        _sides.FromClient(Request("INCR", "a") + Request("EXEC"));
        _sides.ToUpstream();
        _sides.FromUpstream("-READONLY You can't write against a read only replica.\r\n-EXECABORT Transaction discarded because of previous errors.\r\n");

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal("+QUEUED\r\n*-1\r\n", _sides.ToClient());
        Assert.Equal("", _sides.ToUpstream());
    }

    [Fact]
    public void A_client_whose_transaction_must_not_run_twice_is_told_that_its_outcome_is_unknown()
    {
        _sides.FromClient(Request("MULTI") + Request("INCR", "a") + Request("EXEC"));
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();
        _sides.Connect();

        Assert.Equal("+OK\r\n+QUEUED\r\n" + UnknownOutcome, _sides.ToClient());
        Assert.Equal("", _sides.ToUpstream());
        Assert.False(_sides.ClientClosed);
    }

    [Fact]
    public void A_client_whose_repeatable_transaction_was_not_answered_is_disconnected_and_nothing_is_sent_again()
    {
        Ask("+OK\r\n", "MULTI");
        Ask("+QUEUED\r\n", "ZADD", "unacked_index", "1.5", "task");
        Ask("+QUEUED\r\n", "HSET", "unacked", "task", "body");
        _sides.FromClient(Request("EXEC"));
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();

        Assert.Equal("", _sides.ToClient());
        Assert.Equal("", _sides.ToUpstream());
        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void A_client_whose_MULTI_was_not_answered_is_disconnected()
    {
        _sides.FromClient(Request("MULTI"));

        _sides.Session.UpstreamLost();

        Assert.Equal("", _sides.ToClient());
        Assert.True(_sides.ClientClosed);
    }

    [Fact]
    public void A_transaction_after_lost_watches_fails_as_if_a_watched_key_had_changed()
    {
        _sides.FromClient(Request("WATCH", "a"));
        _sides.FromUpstream("+OK\r\n");
        _sides.Session.UpstreamLost();
        _sides.Connect();
        _sides.ToClient();
        _sides.ToUpstream();

        _sides.FromClient(Request("MULTI") + Request("INCR", "a") + Request("EXEC") + Request("PING"));

        Assert.Equal("+OK\r\n+QUEUED\r\n*-1\r\n", _sides.ToClient());
        Assert.Equal(Request("PING"), _sides.ToUpstream());
    }

    [Fact]
    public void Subscriptions_move_to_the_next_master()
    {
        _sides.FromClient(Request("SUBSCRIBE", "news"));
        _sides.FromUpstream("*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
        _sides.ToClient();
        _sides.ToUpstream();

        _sides.Session.UpstreamLost();
        Assert.False(_sides.ClientClosed);
        Assert.Equal(1, _sides.ConnectsWanted);
        _sides.Connect();
        _sides.FromUpstream("*3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$2\r\nhi\r\n");

        Assert.Equal(Request("SUBSCRIBE", "news"), _sides.ToUpstream());
        Assert.Equal("*3\r\n$7\r\nmessage\r\n$4\r\nnews\r\n$2\r\nhi\r\n", _sides.ToClient());
    }

    [Fact]
    public void With_RESP3_subscriptions_and_commands_share_a_connection()
    {
        _sides.FromClient(Request("HELLO", "3") + Request("SUBSCRIBE", "news") + Request("INCR", "a"));
        _sides.FromUpstream("%1\r\n+proto\r\n:3\r\n>3\r\n$9\r\nsubscribe\r\n$4\r\nnews\r\n:1\r\n");
        _sides.ToClient();

        _sides.Session.UpstreamLost();

        Assert.Equal(UnknownOutcome, _sides.ToClient());
        Assert.False(_sides.ClientClosed);
    }

    /// <summary>A request that the master answers; nobody looks at it.</summary>
    private void Ask(string reply, params string[] request)
    {
        _sides.FromClient(Request(request));
        _sides.FromUpstream(reply);
        _sides.ToUpstream();
        _sides.ToClient();
    }

    private string ToldToTheNext()
    {
        _sides.Session.UpstreamLost();
        _sides.ToClient();
        _sides.Connect();
        return _sides.ToUpstream();
    }
}
