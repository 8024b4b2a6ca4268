using Xunit.Abstractions;
using static AkkaKv.Simulation.Clusters.SimulatedClusterTopology;

namespace AkkaKv.Simulation.Scripted;

/// <summary>RESET logs a router's client out at every shard.</summary>
public sealed class RoutedResetTests(ITestOutputHelper output) : CatalogTestBase(output)
{
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void A_connection_that_is_opened_while_the_home_shard_answers_keeps_no_login(int slowShard)
    {
        StartWithCatalog(TwoShards);
        Order(Router, "CONFIG SET requirepass first");
        World.Run(5_000);
        var client = Connect(Router);
        Assert.Equal("OK", Ask(client, "AUTH", "first"));

        // A client that knows its id is kept connected to every shard.
        Ask(client, "CLIENT", "ID");
        var nodes = World.DataHosts.Chunk(World.Options.NodesPerShard).ElementAt(slowShard).Select(node => node.Address);
        foreach (var end in World.Fabric.OpenEnds.Where(end => end.Host == Router.Address && end.Peer.Port == DataPort && nodes.Contains(end.Peer.Host)))
        {
            end.ExtraDelayUs = 100_000;
        }

        Assert.Equal("RESET", Ask(client, "RESET"));

        Assert.All((string[])["a", "b"], key => Assert.StartsWith("NOAUTH", Ask(client, "GET", key)));
    }
}
