using AkkaKv.Node.Operations;
using AkkaKv.Protocol;

namespace AkkaKv.Tests.LifeCycle;

/// <summary>Tests when a router reports itself ready to receive clients from a load balancer.</summary>
public sealed class RouterHealthTests
{
    private static readonly RouterReport Serving = new("mymaster", new HostPort("10.0.0.11", 6379), ConfigEpoch: 0, Clients: 0, MaxClients: 10,
        BytesReceived: 0, BytesSent: 0)
    { IsReady = true };

    [Fact]
    public void A_router_that_reaches_a_master_is_ready() => Assert.Null(NodeHealth.Problem(new NodeReport { Router = Serving }));

    [Fact]
    public void A_router_that_only_knows_where_the_master_is_is_not_ready() =>
        Assert.Equal("has no connection to a master", NodeHealth.Problem(new NodeReport { Router = Serving with { IsReady = false } }));

    [Fact]
    public void A_router_is_not_ready_after_the_stop_signal_even_while_its_data_node_is_still_leaving() =>
        Assert.Equal("is stopping", NodeHealth.Problem(new NodeReport { Router = Serving, IsStopping = true }));
}
