using AkkaKv.Simulation.Links;
using Xunit.Abstractions;
using static AkkaKv.Simulation.Clusters.SimulatedClusterTopology;

namespace AkkaKv.Simulation.Scripted;

/// <summary>RESET logs a router's client out at every shard.</summary>
public sealed class RoutedResetTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    [Fact]
    public void A_connection_that_is_opened_while_the_home_shard_answers_keeps_no_login()
    {
        StartWithCatalog(TwoShards);
        Order(Router, "CONFIG SET requirepass first");
        World.Run(5_000);
        SimulatedTcpEndpoint? home = null;
        World.Fabric.Opened += opened => home ??= opened.Host == Router.Address && opened.Peer.Port == DataPort ? opened : null;
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "AUTH", "first"));

        // A client that knows its id is kept connected to every shard.
        Ask(client, "CLIENT", "ID");
        home!.ExtraDelayUs = 100_000;
        Assert.Equal("RESET", Ask(client, "RESET"));

        Assert.All((string[])["a", "b"], key => Assert.StartsWith("NOAUTH", Ask(client, "GET", key)));
    }
}
