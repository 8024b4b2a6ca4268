using AkkaKv.Simulation.Clusters;
using Xunit.Abstractions;

namespace AkkaKv.Simulation.Scripted;

/// <summary>
/// Tests a shard whose only node restarts and so loses the settings made through the router, such as ACL users. The key <c>hello</c> is in the first shard, and
/// <c>key</c> in the second.
/// </summary>
public sealed class RestartedShardTests(ITestOutputHelper output) : ScriptedTestBase(output)
{
    private static readonly ClusterOptions TwoNodes = new() { Layout = DataNodeLayout.DeclaredShards, Shards = 2, NodesPerShard = 1, HasQuorum = false };

    [Fact]
    public void A_client_admitted_by_a_shard_without_a_password_cannot_read_from_a_protected_shard()
    {
        Start(TwoNodes);
        Assert.Equal("OK", Ask(Router, "SET", "key", "protected"));
        Assert.Equal("OK", Ask(Node(2), "CONFIG", "SET", "requirepass", "secret"));
        World.Run(1_000);

        // Try several clients, because the router picks the shard for each client's keyless commands round-robin.
        for (var client = 0; client < 4; client++)
        {
            Assert.NotEqual("protected", Ask(Router, "GET", "key"));
        }
    }
}
