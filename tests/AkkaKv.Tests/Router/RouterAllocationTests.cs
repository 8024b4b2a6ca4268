using AkkaKv.Tests.Router.Harness;

namespace AkkaKv.Tests.Router;

public sealed class RouterAllocationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Plain_requests_allocate_nothing(int shards)
    {
        const int Rounds = 200;
        using var world = new RouterWorld(shards);
        var client = world.Connect();
        Run();
        var before = world.AllocatedBytes;

        Run();

        // A collection may empty a pool meanwhile. Any allocation per request would take 24 bytes for each of the 1,000.
        Assert.InRange(world.AllocatedBytes - before, 0, 20_000);

        void Run()
        {
            for (var round = 0; round < Rounds; round++)
                Assert.Equal("OK|1|OK|2|PONG", client.Ask("SET a 1|GET a|SET b 2|GET b|PING"));
        }
    }
}
