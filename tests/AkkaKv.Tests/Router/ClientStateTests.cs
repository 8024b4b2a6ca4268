using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>
/// Tests that the router keeps a client's connection state, such as its name and selected database, on every shard and after every failover, or else
/// disconnects the client.
/// </summary>
public sealed class ClientStateTests() : RouterTestBase(shards: 3)
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Name_database_and_id_outlive_a_master(bool isTrusted)
    {
        World = new RouterSimulation(shards: 3, isTrusted);
        Assert.Equal("OK|OK|-ERR", Client.Ask("CLIENT SETNAME worker|SELECT 3|SELECT 99"));
        var id = Client.Ask("CLIENT ID");
        World.Fail();

        Assert.Equal($"worker|{id}|OK|OK|0", Client.Ask("CLIENT GETNAME|CLIENT ID|MSET a 1 b 2|SELECT 0|DBSIZE"));
    }

    [Fact]
    public void A_HELLO_without_arguments_does_not_reset_the_protocol_version()
    {
        Client.Ask("HELLO 3|HELLO");
        World.Fail();
        Client.Send("GET b");

        Assert.Equal("_\r\n"u8.ToArray(), Client.Socket.FromRouter);
    }

    [Fact]
    public void A_cache_is_dropped_when_a_master_changes_and_tracking_goes_on()
    {
        Client.Ask("HELLO 3|CLIENT TRACKING ON|GET a");
        World.Fail(2);
        Assert.Equal("[invalidate nil]", Client.Read());

        Client.Ask("GET a");
        World[2].Ask("SET a 1");
        Assert.Equal("[invalidate [a]]", Client.Read());
    }

    [Fact]
    public void A_subscriber_stays_when_the_router_reaches_the_master_that_has_just_handed_over()
    {
        Client.Ask("SUBSCRIBE news");
        World[1].Demote();
        World[1].DropConnections();
        World.Pass(100);
        World.Replace(shard: 1);

        Assert.False(Client.IsClosed);
    }

    [Fact]
    public void A_subscriber_that_the_same_master_has_dropped_is_disconnected()
    {
        Client.Ask("SUBSCRIBE news");
        World[1].DropConnections();
        World.Pass(100);

        Assert.True(Client.IsClosed);
    }

    [Fact]
    public void Scripts_outlive_a_master()
    {
        var digest = Client.Ask("SCRIPT LOAD 'return 7'");
        World.Fail();

        Assert.Equal("7", Client.Ask($"EVALSHA {digest} 1 b"));
    }

    [Fact]
    public void A_loaded_script_that_the_router_has_restored_is_not_evicted()
    {
        var digest = Client.Ask("SCRIPT LOAD 'return 7'");
        World.Fail();
        Assert.Equal("OK|7", Client.Ask($"CONFIG SET maxmemory 1mb|EVALSHA {digest} 1 b"));

        for (var i = 0; i < 40; i++)
        {
            Assert.Equal($"{i}", Client.Ask($"EVAL 'return {i} --{new string('x', 20_000)}' 1 b"));
        }

        Assert.Equal("7", Client.Ask($"EVALSHA {digest} 1 b"));
    }

    [Fact]
    public void A_RESET_that_a_replaced_master_answers_also_applies_at_its_successor()
    {
        World = new RouterSimulation();
        var former = World.Master;
        Client.Ask("SELECT 3");
        SendUnanswered("RESET");
        World.Replace();
        former.HoldsReplies = false;

        Assert.Equal("RESET|1", Client.Ask("EVAL \"return redis.call('INCR', 'k')\" 0"));
        Assert.Equal("1", World.Master.Ask("GET k"));
    }

    [Fact]
    public void A_SELECT_that_found_no_master_ends_the_connection()
    {
        World = new RouterSimulation();
        World.Master.Kill();
        Client.Send("SELECT 3");
        World.Pass(4_000);
        Client.Send("SET k 1");

        Assert.Equal(("-TRYAGAIN", true), (Client.ReadAfter(2_000), Client.IsClosed));
    }
}
