using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>
/// The first seed node forms its own cluster if it starts while no peer is reachable. When the peers are reachable again, the two clusters must become one.
/// </summary>
public sealed class SplitClusterMergeTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly int _ports = FreePorts.Block(6);

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_node_that_is_alone_in_its_cluster_joins_the_cluster_of_the_others()
    {
        using TestProcess alone = Node("sentinel", 0, seeds: [0, 1]);
        await FoundedAsync(alone);
        using TestProcess second = Node("sentinel", 1, seeds: [1, 2]);
        using TestProcess third = Node("sentinel", 2, seeds: [1, 2]);

        await alone.LineAsync("and joins the other");

        await second.LineAsync($"Node {AddressOf(0)} with roles sentinel is in the cluster");
        await third.LineAsync($"Node {AddressOf(0)} with roles sentinel is in the cluster");
        await alone.LineAsync($"Node {AddressOf(2)} with roles sentinel is in the cluster");
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_node_with_data_joins_too_and_keeps_its_data_in_memory()
    {
        using TestProcess alone = Node("data", 0, seeds: [0, 1]);
        await FoundedAsync(alone);
        await Eventually.TrueAsync("the node serves", async () => (await RespConnection.OnceAsync(_ports, "SET", "key", "value")).Text == "OK");
        string? runId = await RespConnection.InfoAsync(_ports, "server", "run_id");
        using TestProcess second = Node("sentinel", 1, seeds: [1, 2]);
        using TestProcess third = Node("sentinel", 2, seeds: [1, 2]);

        await third.LineAsync($"Node {AddressOf(0)} with roles data is in the cluster");

        Assert.Equal(runId, await RespConnection.InfoAsync(_ports, "server", "run_id"));
        Assert.Equal("value", (await RespConnection.OnceAsync(_ports, "GET", "key")).Text);
    }

    private static Task FoundedAsync(TestProcess node) => node.LineAsync("forming a new cluster");

    private string AddressOf(int node) => $"akka.tcp://akkakv@127.0.0.1:{_ports + 3 + node}";

    private TestProcess Node(string role, int number, int[] seeds) => TestProcess.AkkaKv(
        "node",
        "--set", $"akkakv.name={role}-{number}",
        "--set", $"akkakv.roles={role}",
        "--set", $"akkakv.data-dir={_directory.FullName}",
        "--set", $"akkakv.{(role == "data" ? "gateway" : role)}.port={_ports + number}",
        "--set", "akkakv.replication.role-wait=0s",
        "--set", "akkakv.replication.fencing=off",
        "--set", $"akkakv.cluster.port={_ports + 3 + number}",
        "--set", $"akkakv.cluster.seeds={string.Join(',', seeds.Select(seed => $"127.0.0.1:{_ports + 3 + seed}"))}",
        "--set", "akkakv.cluster.secret=known-to-all-of-them",
        "--set", "akkakv.log.level=debug",
        "--set", "akka.cluster.log-info=on");
}
