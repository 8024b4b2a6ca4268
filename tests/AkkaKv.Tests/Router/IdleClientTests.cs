using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Idle clients reach a new master gradually, and nobody can tell.</summary>
public sealed class IdleClientTests : RouterTestBase
{
    private const int Count = 150;

    private readonly List<RouterClient> _idle;

    public IdleClientTests()
        : base(shards: 1)
    {
        World.Configure("ACL SETUSER app on >pw ~* &* +@all");
        _idle = [.. Enumerable.Range(0, Count).Select(_ => World.Connect())];
        _idle.ForEach(client => client.Ask("AUTH app pw"));
        Client.Ask("PING");
    }

    [Fact]
    public void A_client_with_a_request_does_not_wait_for_the_idle_ones()
    {
        var (before, after) = (World.Master.Node.Engine.Sessions, World.Replace(passMs: 0).Node.Engine.Sessions);

        Assert.Equal("1|app", _idle[^1].Ask("INCR k|ACL WHOAMI"));
        Assert.InRange(after.Count, 1, 40);
        Assert.InRange(before.Count, Count - 40, Count + 2);

        World.Pass(200);
        Assert.DoesNotContain(before.All, session => session.IsRouted);
        Assert.InRange(after.Count, Count + 2, Count + 5);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(20)]
    public void Clients_that_sleep_through_two_failovers_reach_the_last_master(int betweenMs)
    {
        World.Replace(passMs: betweenMs);
        var last = World.Replace(passMs: 500).Node.Engine.Sessions;

        Assert.InRange(last.Count, Count + 2, Count + 5);
        Assert.All(_idle, client => Assert.Equal("app", client.Ask("ACL WHOAMI")));
    }

    [Theory]
    [InlineData("CLIENT KILL USER app")]
    [InlineData("ACL DELUSER app")]
    public void A_command_at_the_master_ends_clients_that_have_not_arrived_yet(string command)
    {
        World.Replace(passMs: 20).Ask(command);

        Assert.Equal("", _idle[^1].Ask("INCR k"));
        World.Pass(500);
        Assert.All(_idle, client => Assert.True(client.IsClosed));
        Assert.Equal("nil", Client.Ask("GET k"));
    }

    [Fact]
    public void A_kill_from_before_the_failover_does_not_apply()
    {
        World.Replace(passMs: 500, prepare: master =>
        {
            master.Ask("CLIENT KILL USER app");
            master.Node.Server.TimestampNanoseconds += 1_000_000_000;
        });

        Assert.DoesNotContain(_idle, client => client.IsClosed);
    }

    [Fact]
    public void CLIENT_KILL_through_the_router_counts_all_its_clients()
    {
        World.Replace(passMs: 0);
        Client.Send("CLIENT KILL USER app");

        Assert.Equal($"{Count}", Client.ReadAfter(200));
    }

    [Fact]
    public void Subscribers_and_caches_miss_nothing()
    {
        _idle[^1].Ask("SUBSCRIBE news");
        _idle[^2].Ask("HELLO 3|CLIENT TRACKING ON|GET k");
        World.Replace(passMs: 0).Ask("PUBLISH news 1");

        Assert.Equal(("[message news 1]", "[invalidate nil]"), (_idle[^1].Read(), _idle[^2].Read()));
        _idle[^2].Ask("GET k");
        World.Master.Ask("SET k 1");
        Assert.Equal("[invalidate [k]]", _idle[^2].Read());
    }

    [Fact]
    public void Clients_that_leave_before_their_turn_leave_no_socket_open()
    {
        World.Replace(passMs: 0);
        _idle.ForEach(client => client.Socket.HasEnded = true);
        World.Settle();

        Assert.InRange(World.OpenSockets, 3, 4);
    }
}
