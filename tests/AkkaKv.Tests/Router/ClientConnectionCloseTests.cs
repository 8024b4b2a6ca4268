using AkkaKv.Router;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Tests when the router closes a client's connection, and which requests it still executes and answers before that.</summary>
public sealed class ClientConnectionCloseTests() : RouterTestBase(shards: 3)
{
    [Fact]
    public void A_client_that_has_stopped_sending_is_still_served()
    {
        World[2].IsFrozen = true;
        Client.Send("INCR a|PUBLISH news 1|INCR b");
        Client.Socket.HasEnded = true;
        World.Settle();
        World[2].IsFrozen = false;

        Assert.Equal(("1|0|1", true), (Client.Read(), Client.IsClosed));
    }

    [Theory]
    [InlineData("INCR a|QUIT|INCR b", "1|OK")]
    [InlineData("INCR a|*1|+broken|INCR b", "1|-ERR")]
    [InlineData("POST / HTTP/1.1|INCR b", "")]
    public void Nothing_is_executed_behind_the_request_that_ends_a_connection(string pipeline, string replies)
    {
        Assert.Equal((replies, true), (Client.Ask(pipeline), Client.IsClosed));
        Assert.Equal("nil", World.Master.Ask("GET b"));
    }

    [Fact]
    public void A_killed_client_is_not_connected_again()
    {
        var id = Client.Ask("CLIENT ID");

        Assert.Equal("1", World.Connect().Ask($"CLIENT KILL ID {id}"));
        World.Pass(300);
        Assert.True(Client.IsClosed);
    }

    [Fact]
    public void A_router_that_stops_finishes_requests_and_transactions()
    {
        var (idle, queueing) = (World.Connect(), World.Connect());
        queueing.Ask("MULTI|INCR a");
        SendUnanswered("INCR b");
        World.Loop.Drain();
        World.Master.HoldsReplies = false;

        Assert.Equal("1", Client.Read());
        Assert.Equal("[1]", queueing.Ask("EXEC"));
        Assert.True(idle.IsClosed && Client.IsClosed && queueing.IsClosed && !World.Loop.IsReady);
    }

    [Fact]
    public void The_timeout_ends_only_idle_clients()
    {
        World.Configure("CONFIG SET timeout 2");
        var (idle, waiting) = (World.Connect(), World.Connect());
        waiting.Send("BLPOP a 0");
        for (var second = 0; second < 4; second++)
        {
            Client.Ask("GET a");
            World.Pass(1_000);
        }

        Assert.Equal((true, false, false), (idle.IsClosed, waiting.IsClosed, Client.IsClosed));
    }

    [Fact]
    public void A_blocked_client_that_disconnects_after_sending_a_long_pipeline_pops_no_element()
    {
        var gone = World.Connect();
        gone.Send("BLPOP jobs 0");
        for (var i = 0; i < 40; i++)
        {
            gone.Send($"SET a {new string('x', 50_000)}");
        }

        gone.Socket.HasEnded = true;
        World.Pass(100);

        Assert.Equal("1|1|0", Client.Ask("RPUSH jobs first|LLEN jobs|EXISTS a"));
    }

    [Theory]
    [InlineData(500, false)]
    [InlineData(1_500, true)]
    public void A_subscriber_that_reaches_the_next_master_after_requests_have_resumed_is_disconnected(long delayMs, bool isClosed)
    {
        Client.Ask("SUBSCRIBE news");
        var next = World.Replace(prepare: master => master.IsFrozen = true);
        World.Pass(delayMs);

        next.IsFrozen = false;
        World.Pass(300);

        Assert.Equal(isClosed, Client.IsClosed);
    }

    [Fact]
    public void A_subscriber_that_does_not_read_is_disconnected_at_its_limit()
    {
        Client.Ask("CONFIG SET client-output-buffer-limit 'pubsub 100kb 0 0'|SUBSCRIBE news");
        Client.Socket.IsStalled = true;
        World[1].Ask($"PUBLISH news {new string('x', 200_000)}");
        World.Settle();

        Assert.True(Client.IsClosed);
    }

    [Fact]
    public void Nothing_more_is_read_from_a_client_whose_requests_pile_up()
    {
        World = new RouterSimulation(limits: new RouterLimits { ParkBytesMax = 100 });
        SendUnanswered("INCR k");
        Client.Send("INCR k");
        Assert.NotEmpty(Client.Socket.ToRouter);

        World.Master.HoldsReplies = false;
        Assert.Equal("1|2", Client.Read());
    }

    [Fact]
    public void Replies_that_wait_behind_a_stalled_shard_count_towards_the_limit()
    {
        World = new RouterSimulation(shards: 3, limits: new RouterLimits { ClientBytesMax = 300_000 });
        World[2].Ask("SETRANGE a 200000 x");
        SendUnanswered("GET b|GET a|GET a");

        Assert.True(Client.IsClosed);
        Assert.Equal(0, World.Loop.Common.HeldBytes);
    }
}
