using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>
/// Tests requests during a slot move: the hash slot of the key "hello" moves from the first shard to the second, and the router learns of it later than the
/// masters do.
/// </summary>
public sealed class MovedRequestTests : RouterTestBase
{
    public MovedRequestTests()
        : base(shards: 3)
    {
        Client.Ask("MULTI|EXEC");
        World.BeginMove("hello", to: 1);
    }

    [Theory]
    [InlineData("INCR hello|INCR foo|INCR b|INCR hello", "1|1|1|2")]
    [InlineData("MSET hello 1 b 1|SET b 2|MGET b hello", "OK|OK|[2 1]")]
    [InlineData("SET hello 1|FLUSHALL|DBSIZE", "OK|OK|0")]
    [InlineData("MULTI|INCR hello|INCR {hello}2|EXEC", "OK|QUEUED|QUEUED|[1 1]")]
    [InlineData("WATCH hello|MULTI|INCR hello|EXEC", "OK|OK|QUEUED|[1]")]
    public void Refused_requests_go_to_the_new_owner_in_their_order(string pipeline, string replies)
    {
        World.CompleteMove();
        Client.Send(pipeline);
        World.Pass(200);
        World.TellRouter();

        Assert.Equal(replies, Client.ReadAfter(100));
    }

    [Fact]
    public void A_request_does_not_overtake_one_that_the_former_owner_has_yet_to_refuse()
    {
        World.Master.IsFrozen = true;
        Client.Send("SET hello 1");
        World.CompleteMove();
        World.TellRouter();
        Client.Send("SET hello 2");
        World.Master.IsFrozen = false;

        Assert.Equal("OK|OK|2", Client.Ask("GET hello"));
    }

    [Fact]
    public void A_write_does_not_overtake_a_read_at_a_new_owner_that_hears_of_the_move_between_them()
    {
        World.CompleteMoveAtRouter();
        World[1].Before("INCR hello", World.TellMasters);
        Client.Send("EXISTS hello|INCR hello");
        World.Pass(50);
        World.TellMasters();

        Assert.Equal("0|1", Client.ReadAfter(100));
    }

    [Fact]
    public void A_refused_request_is_retried_only_when_the_later_ones_have_been_answered()
    {
        World.CompleteMove();
        World.Master.Before("SET b 1", () => World.Master.Ask("CLIENT PAUSE 60000 WRITE"));
        Client.Send("SET hello 1|SET b 1|SET hello 2");
        World.TellRouter();
        World.Pass(100);
        Assert.Empty(World[1].Requests);

        World.Master.Ask("CLIENT UNPAUSE");
        World.Pass(100);
        Assert.Equal("OK|OK|OK|2", Client.Ask("GET hello"));
    }

    [Fact]
    public void A_message_is_published_after_the_write_before_it()
    {
        var listener = World.Connect();
        listener.Ask("SUBSCRIBE changed");
        World.CompleteMove();
        Client.Send("SET hello 1|PUBLISH changed hello");
        Assert.Equal("", listener.ReadAfter(100));

        World.TellRouter();
        Assert.Equal("[message changed hello]", listener.ReadAfter(100));
    }

    [Fact]
    public void A_client_is_never_redirected_to_a_node()
    {
        World.CompleteMove();
        Client.Send("INCR hello|INCR b");

        Assert.Equal("-TRYAGAIN|1", Client.ReadAfter(ParkedTooLongMs));
    }

    [Theory]
    [InlineData("WATCH hello", "MULTI|INCR hello|EXEC")]
    [InlineData("WATCH hello|MULTI|INCR hello", "EXEC")]
    public void A_watch_ends_with_the_move_and_fails_no_later_transaction(string before, string after)
    {
        Client.Send(before);
        World.CompleteMove();
        World.TellRouter();
        Assert.Equal("OK|OK|QUEUED|nil", Client.Ask(after));

        World.Move("hello", to: 0);
        World.Master.Ask("SET hello 1");
        Assert.Equal("OK|QUEUED|[2]", Client.Ask("MULTI|INCR hello|EXEC"));
    }

    [Fact]
    public void A_subscription_to_a_shard_channel_survives_a_slot_move()
    {
        Assert.Equal("[ssubscribe hello 1]", Client.Ask("SSUBSCRIBE hello"));
        World.CompleteMove();
        World[1].Ask("SPUBLISH hello news");

        Assert.Equal("[smessage hello news]", Client.Read());
    }

    [Fact]
    public void A_cache_is_dropped_when_a_slot_moves()
    {
        Client.Ask("HELLO 3|CLIENT TRACKING ON|GET hello");
        World.CompleteMove();

        Assert.Equal("[invalidate nil]", Client.Read());
    }
}
