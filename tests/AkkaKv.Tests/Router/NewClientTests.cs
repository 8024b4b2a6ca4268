using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>A new client's channel is set up and logged in with one round trip, and no shortcut changes what the client may do.</summary>
public sealed class NewClientTests() : RouterTestBase(shards: 1)
{
    private const string AddReader = "ACL SETUSER reader on >pw ~* &* +@all -@write";

    [Fact]
    public void The_setup_and_the_login_are_sent_before_the_master_has_answered_anything()
    {
        World.Configure(AddReader);

        var client = ConnectWhileRepliesAreHeld("AUTH reader pw|SET a 1|ACL WHOAMI");

        var subcommands = World.Master.RouterRequests.Select(request => request.Split(' ')[0]);
        Assert.Equal(["OPEN", "WHOAMI"], subcommands);
        Assert.Equal(["AUTH reader pw"], World.Master.Requests);
        World.Master.HoldsReplies = false;
        Assert.Equal("OK|-NOPERM|reader", client.Read());
    }

    [Theory]
    [InlineData("AUTH wrong|SET a 1|AUTH pw|GET a", "-WRONGPASS|-NOAUTH|OK|nil")]
    [InlineData("HELLO 2 AUTH default wrong|SET a 1", "-WRONGPASS|-NOAUTH")]
    [InlineData("AUTH a b c|SET a 1", "-ERR|-NOAUTH")]
    [InlineData("AUTH|SET a 1", "-ERR|-NOAUTH")]
    [InlineData("HELLO 4|SET a 1", "-NOPROTO|-NOAUTH")]
    public void The_request_behind_a_refused_first_login_has_no_rights(string pipeline, string replies)
    {
        World.Configure("CONFIG SET requirepass pw");

        var client = ConnectWhileRepliesAreHeld(pipeline);
        World.Master.HoldsReplies = false;

        Assert.Equal(replies, client.Read());
    }

    [Fact]
    public void A_first_login_that_is_lost_with_its_master_is_repeated_at_the_next()
    {
        World.Configure(AddReader);
        var client = ConnectWhileRepliesAreHeld("AUTH reader pw|SET a 1");

        World.Fail();

        Assert.Equal("OK|-NOPERM", client.Read());
    }

    [Fact]
    public void A_first_login_does_not_wait_for_a_shard_that_is_down()
    {
        World = new RouterSimulation(shards: 3);
        World.Configure(AddReader);
        var client = ConnectWhileRepliesAreHeld("AUTH reader pw|SET a 1");
        World.Pass(1_000);
        World.AreReportedDown = true;
        World.TellRouter();

        // The router believes the report only of the master that does not answer.
        Assert.Equal("OK|-NOPERM", client.ReadAfter(1_000));
    }

    [Fact]
    public void A_failover_restores_the_state_without_a_proof_or_a_wait()
    {
        World.Configure(AddReader);
        Assert.Equal("OK|OK", Client.Ask("AUTH reader pw|SELECT 3"));

        var next = World.Replace(prepare: master => master.Before("CLIENT ROUTED LINK", master.RouterRequests.Clear));

        Assert.DoesNotContain("CHALLENGE", next.RouterRequests);
        Assert.Single(next.RouterRequests, request => request.Split(' ') is ["OPEN", .., "HOME", "reader", _, "PASSWORD", "2", "SELECT", "3"]);
        Assert.Equal("-NOPERM", Client.Ask("SET a 1"));
    }

    [Theory]
    [InlineData("message")]
    [InlineData("may-subscribe")]
    public void A_user_may_be_named_like_a_published_message(string user)
    {
        World.Configure($"ACL SETUSER {user} on >pw ~* &* +@all");

        Assert.Equal($"OK|{user}", Client.Ask($"AUTH {user} pw|ACL WHOAMI"));
    }

    [Fact]
    public void A_first_read_at_another_shard_travels_with_the_state_and_a_write_waits()
    {
        World = new RouterSimulation(shards: 3);
        World[2].Ask("SET a 1");
        Client.Ask("SELECT 2");
        World[2].HoldsReplies = true;

        Client.Send("GET a|SET a 2");

        Assert.Equal(["GET a"], World[2].Requests);
        World[2].HoldsReplies = false;
        Assert.Equal("nil|OK", Client.Read());
    }

    [Fact]
    public void A_first_read_does_not_run_at_a_shard_that_refuses_the_user()
    {
        World = new RouterSimulation(shards: 3);
        World[0].Ask(AddReader);
        World[2].Ask("SET a secret");

        Assert.Equal("OK", Client.Ask("AUTH reader pw|GET a"));

        Assert.Empty(World[2].Requests);
        Assert.True(Client.IsClosed);
    }

    private RouterClient ConnectWhileRepliesAreHeld(string pipeline)
    {
        // An earlier client has made the link.
        World.Connect();
        World.Master.RouterRequests.Clear();
        World.Master.HoldsReplies = true;
        var client = World.Connect();
        client.Send(pipeline);
        return client;
    }
}
