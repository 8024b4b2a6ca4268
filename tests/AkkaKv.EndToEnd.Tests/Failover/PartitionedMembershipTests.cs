using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>Three sentinels, a master without files and a router, whose cluster links are cut. The first sentinel is the only seed node.</summary>
public sealed class PartitionedMembershipTests : IDisposable
{
    private const int Master = 3;
    private const int Router = 4;
    private const int NodeCount = 5;
    private const string Rejoins = "joins it again";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);

    private readonly TestDirectory _directory = new();
    private readonly ClusterPartitionProxy _links = new();
    private readonly int _ports = FreePorts.Block(3 * NodeCount);
    private readonly TestProcess[] _nodes;

    public PartitionedMembershipTests() => _nodes = [.. Enumerable.Range(0, NodeCount).Select(Start)];

    public void Dispose()
    {
        foreach (TestProcess node in _nodes)
        {
            node.Dispose();
        }

        _links.Dispose();
        _directory.Dispose();
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_side_with_fewer_sentinels_rejoins_after_a_partition_and_its_master_keeps_its_data_and_its_clients()
    {
        await AllAreMembersAsync();
        await Eventually.TrueAsync("a write", async () => (await RespConnection.OnceAsync(_ports + Master, "SET", "key", "value")).Text == "OK", Patience);
        string? history = await RespConnection.InfoAsync(_ports + Master, "replication", "master_replid");
        using RespConnection client = await RespConnection.OpenAsync(_ports + Master);

        _links.Cut([Announced(0), Announced(Master), Announced(Router)], [Announced(1), Announced(2)]);
        await _nodes[1].LineAsync($":{Announced(Master)} has left the cluster", Patience);
        await _nodes[Master].LineAsync($":{Announced(1)} has left the cluster", Patience);
        _links.Heal();

        await _nodes[Master].LineAsync(Rejoins, Patience);
        await AllAreMembersAsync();
        Assert.Equal("value", (await client.CallAsync("GET", "key")).Text);
        Assert.Equal(history, await RespConnection.InfoAsync(_ports + Master, "replication", "master_replid"));
        await Eventually.TrueAsync(
            "a write under a new lease", async () => (await RespConnection.OnceAsync(_ports + Router, "SET", "key", "next")).Text == "OK", Patience);
        Assert.DoesNotContain(Rejoins, _nodes[1].Output + _nodes[2].Output);
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_dead_node_is_removed_but_the_nodes_at_both_ends_of_a_broken_link_are_not()
    {
        await AllAreMembersAsync();

        _links.Cut([Announced(Master)], [Announced(Router), Announced(1)]);
        _nodes[2].Kill();
        await Eventually.TrueAsync(
            "the dead node's removal", () => Task.FromResult(Downed().Contains($":{Announced(2)}:", StringComparison.Ordinal)), Patience);
        _links.Heal();
        await _nodes[Master].LineAsync($":{Announced(2)} has left the cluster", Patience);

        Assert.All((int[])[0, 1, Master, Router], node => Assert.DoesNotContain($":{Announced(node)}:", Downed()));
    }

    private string Downed() =>
        string.Concat(_nodes.SelectMany(node => node.Output.Split('\n')).Where(line => line.Contains("No member reaches", StringComparison.Ordinal)));

    /// <summary>Waits until each node's latest log line about every other node reports it as a member.</summary>
    private Task AllAreMembersAsync() => Eventually.TrueAsync("one cluster", () => Task.FromResult(Enumerable.Range(0, NodeCount).All(node =>
    {
        string log = _nodes[node].Output;
        int LastAt(string text) => log.LastIndexOf(text, StringComparison.Ordinal);
        return Enumerable.Range(0, NodeCount)
            .All(other => other == node || LastAt($":{Announced(other)} with roles") > Math.Max(LastAt($":{Announced(other)} has left"), LastAt(Rejoins)));
    })), Patience);

    private int Announced(int node) => _ports + NodeCount + node;

    private TestProcess Start(int node)
    {
        int clusterPort = _ports + (2 * NodeCount) + node;
        _links.Add(Announced(node), clusterPort);
        string[] own = node switch
        {
            Master => ["roles=data", $"gateway.port={_ports + node}", "persistence.save=", "persistence.appendonly=off"],
            Router => ["roles=gateway", $"router.port={_ports + node}", $"router.sentinels=127.0.0.1:{_ports + 1}"],
            _ => ["roles=sentinel", $"sentinel.port={_ports + node}", "sentinel.voters=n0,n1,n2", "sentinel.masters.mymaster.host=127.0.0.1",
                $"sentinel.masters.mymaster.port={_ports + Master}"],
        };
        string[] common =
        [
            $"name=n{node}", $"data-dir={_directory.FullName}", $"cluster.port={clusterPort}", $"cluster.announce-port={Announced(node)}",
            $"cluster.seeds=127.0.0.1:{Announced(0)}", "cluster.secret=known to all of them",
        ];
        return TestProcess.AkkaKv(["node", "--set", "akka.cluster.split-brain-resolver.stable-after=3s",
            .. common.Concat(own).SelectMany(setting => (string[])["--set", $"akkakv.{setting}"])]);
    }
}
