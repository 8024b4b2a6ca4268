using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A cluster without faults loses no link, holds no election and logs no warning.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class QuietClusterTests
{
    [LinuxFact]
    public async Task Busy_clients_that_come_and_go_disturb_no_member_but_a_kill_does()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync();
        using var balancer = new LoadBalancer(cluster);
        for (int wave = 0; wave < 2; wave++)
        {
            // The groups connect in turn. Each new client costs the master a TLS handshake, and dozens at once delay its answers to the sentinels.
            List<CheckedWriteLoad> groups = [];
            while (groups.Count < 6)
            {
                groups.Add(new CheckedWriteLoad(balancer.Port, $"{wave}-{groups.Count}"));
                await groups[^1].AwaitProgressAsync();
            }

            for (int step = 0; step < 10; step++)
            {
                await Task.WhenAll(groups.Select(group => group.AwaitProgressAsync()));
            }

            await Task.WhenAll(groups.Select(group => group.StopAsync()));
            groups.ForEach(group => group.Dispose());
        }

        Assert.Empty(balancer.Incidents);
        cluster.AssertQuiet();

        // The fixture is not told of this fault, which shows that its check can fail.
        ClusterMember master = await cluster.MasterAsync();
        master.Process.Kill();
        await cluster.Members.First(member => member != master).Process.LineAsync("+switch-master shard1");
        string? complaints = Record.Exception(cluster.AssertQuiet)?.Message;
        cluster.ExpectFaults();
        Assert.Contains("Lost the link to", complaints, StringComparison.Ordinal);
        Assert.Contains("+switch-master", complaints, StringComparison.Ordinal);
    }
}
