using AkkaKv.Tests.Protocol;
using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

[Collection(AllocationTestCollection.Name)]
public sealed class RouterAllocationTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, true)]
    public void Plain_requests_allocate_nothing(int shards, bool sendsArrays)
    {
        using var world = new RouterSimulation(shards);
        var client = world.Connect();
        client.SendsArrays = sendsArrays;

        // The test passes if one round of requests allocates nothing, because an allocation per request would show in every round. The first rounds fill
        // the buffer pools.
        Assert.Contains(0, Enumerable.Range(0, 200).Select(_ => AllocatedByRound()));

        long AllocatedByRound()
        {
            var before = world.AllocatedBytes;
            Assert.Equal("OK|1|OK|2|PONG", client.Ask("SET a 1|GET a|SET b 2|GET b|PING"));
            return world.AllocatedBytes - before;
        }
    }
}
