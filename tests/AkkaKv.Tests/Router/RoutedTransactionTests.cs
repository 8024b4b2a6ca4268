using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests that a transaction sent through a router runs atomically and at most once, even if its master fails or is replaced.</summary>
public sealed class RoutedTransactionTests() : RouterTestBase(shards: 3)
{
    [Fact]
    public void An_open_transaction_goes_on_at_the_next_master()
    {
        Assert.Equal("OK|QUEUED", Client.Ask("MULTI|INCR hello"));
        World.Fail();

        Assert.Equal("QUEUED|[1 2]", Client.Ask("INCR hello|EXEC"));
    }

    [Fact]
    public void A_transaction_that_a_former_master_refuses_is_executed_by_the_next()
    {
        World.Master.Demote();
        Client.Send("MULTI|INCR hello|EXEC|MULTI|INCR hello|EXEC");
        World.Replace();

        Assert.Equal("OK|QUEUED|[1]|OK|QUEUED|[2]", Client.Read());
    }

    [Theory]
    [InlineData("INCR hello", "OK|QUEUED|-UNKNOWNOUTCOME", false)]
    [InlineData("SET hello 1", "OK|QUEUED", true)]
    public void A_lost_transaction_that_must_not_run_twice_gets_an_error_and_not_a_disconnect(string write, string replies, bool isClosed)
    {
        SendUnanswered($"MULTI|{write}|EXEC");

        Assert.Empty(World.Fail().Requests);
        Assert.Equal((replies, isClosed), (Client.Read(), Client.IsClosed));
    }

    [Theory]
    [InlineData("WATCH hello", "MULTI|INCR hello|EXEC")]
    [InlineData("WATCH hello|MULTI", "INCR hello|EXEC")]
    [InlineData("WATCH hello|MULTI|INCR hello", "EXEC")]
    [InlineData("WATCH hello", "WATCH {hello}2|MULTI|INCR hello|EXEC")]
    public void A_transaction_whose_watch_is_lost_fails_and_leaves_nothing_open(string before, string after)
    {
        Client.Send(before);
        World.Fail();

        Assert.EndsWith("OK|QUEUED|nil|1|OK|QUEUED|[2]", Client.Ask($"{after}|INCR hello|MULTI|INCR hello|EXEC"), StringComparison.Ordinal);
    }

    [Fact]
    public void A_watch_sees_the_writes_of_other_clients()
    {
        Client.Ask("WATCH foo");
        World.Connect().Ask("SET foo 1");

        Assert.Equal("OK|QUEUED|nil", Client.Ask("MULTI|INCR foo|EXEC"));
    }

    [Fact]
    public void A_command_that_failed_at_the_former_master_still_aborts_its_transaction()
    {
        Assert.Equal("OK|-ERR|QUEUED", Client.Ask("MULTI|NOSUCH|INCR hello"));
        World.Fail();

        Assert.Equal("-EXECABORT|nil", Client.Ask("EXEC|GET hello"));
    }

    [Theory]
    [InlineData("INCR foo", "-CROSSSLOT")]
    [InlineData("DBSIZE", "-ERR")]
    public void A_transaction_for_several_shards_is_not_executed(string second, string error) =>
        Assert.Equal($"OK|QUEUED|{error}|-EXECABORT|[nil nil]", Client.Ask($"MULTI|INCR hello|{second}|EXEC|MGET hello foo"));

    [Fact]
    public void Commands_queued_without_a_key_follow_the_first_key()
    {
        Assert.Equal("OK|QUEUED", Client.Ask("MULTI|PING"));

        Assert.Equal("QUEUED|[PONG 1]|1", Client.Ask("INCR foo|EXEC|INCR hello"));
    }

    [Fact]
    public void A_SELECT_in_a_transaction_applies_at_every_shard()
    {
        Assert.Equal("OK|QUEUED|QUEUED|[OK OK]|OK", Client.Ask("MULTI|SELECT 3|SET hello 1|EXEC|SET foo 1"));

        Assert.Equal("[1 1]|OK|0", Client.Ask("MGET hello foo|SELECT 0|DBSIZE"));
    }

    [Fact]
    public void DISCARD_needs_no_master()
    {
        Client.Ask("MULTI|INCR foo");
        World[2].Kill();
        World.Settle();
        Client.Send("DISCARD");
        World.Pass(ParkedTooLongMs);

        Assert.Equal("OK|1", Client.Ask("INCR hello"));
    }

    [Fact]
    public void Commands_behind_a_MULTI_that_found_no_master_do_not_run_alone()
    {
        World[2].Kill();
        Client.Send("MULTI|INCR foo|INCR hello|EXEC");

        Assert.Equal("-TRYAGAIN", Client.ReadAfter(ParkedTooLongMs));
        Assert.True(Client.IsClosed);
        Assert.Equal("nil", World.Master.Ask("GET hello"));
    }
}
