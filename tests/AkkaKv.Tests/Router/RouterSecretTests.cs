using System.Globalization;
using AkkaKv.Platform;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

/// <summary>Whether a master trusts the router while the cluster's secret changes.</summary>
public sealed class RouterSecretTests : IDisposable
{
    private readonly RouterSimulation _world = new();

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("new", "old", "old", "", true)]
    [InlineData("new", "old", "new", "", true)]
    [InlineData("old", "", "new", "old", true)]
    [InlineData("new", "", "new", "old", true)]
    [InlineData("old", "", "new", "", false)]
    [InlineData("new", "old", "other", "", false)]
    public void One_common_secret_is_enough_and_clients_keep_their_state(
        string router, string routerPrevious, string master, string masterPrevious, bool isTrusted)
    {
        var client = _world.Connect();
        Assert.Equal("OK", client.Ask("SELECT 3"));
        _world.RouterSecret.Change(new CurrentAndPreviousSecret(router, routerPrevious));

        _world.Replace(prepare: next => next.Node.Engine.Settings.ClusterSecret.Change(new CurrentAndPreviousSecret(master, masterPrevious)));

        Assert.Equal("OK", client.Ask("SET key value"));
        Assert.Contains("db3:keys=1", _world.Master.Ask("INFO keyspace"));
        Assert.Equal(isTrusted, IsTrusted(client));
    }

    [Fact]
    public void A_master_that_gets_the_secret_late_trusts_the_router_again()
    {
        _world.RouterSecret.Change(new CurrentAndPreviousSecret("new"));
        _world.Replace();
        var early = _world.Connect();
        Assert.False(IsTrusted(early));
        _world.Pass(1_000);
        var sockets = _world.OpenSockets;
        _world.Pass(12_000);
        Assert.Equal(sockets, _world.OpenSockets);

        _world.Master.Node.Engine.Settings.ClusterSecret.Change(new CurrentAndPreviousSecret("new"));
        _world.Pass(7_000);

        Assert.True(IsTrusted(_world.Connect()));
        Assert.Equal("OK", early.Ask("SET key value"));
    }

    [Fact]
    public void The_limits_before_the_login_also_hold_at_a_router_that_is_not_trusted()
    {
        using var world = new RouterSimulation(isTrusted: false);
        string AskLarge(string first)
        {
            var client = world.Connect();
            client.SendsArrays = true;
            client.Ask(first);
            return client.Ask("EXISTS a b c d e f g h i j k");
        }

        Assert.Equal("0", AskLarge("PING"));
        world.Master.Ask("ACL SETUSER default resetpass >secret");
        Assert.Equal("-ERR", AskLarge("AUTH wrong"));
        Assert.Equal("0", AskLarge("AUTH secret"));
        Assert.Equal("0", AskLarge("HELLO 3 AUTH default secret"));
    }

    private bool IsTrusted(RouterClient client) =>
        _world.Master.Node.Engine.Sessions.Find(long.Parse(client.Ask("CLIENT ID"), CultureInfo.InvariantCulture))!.Router is not null;
}
