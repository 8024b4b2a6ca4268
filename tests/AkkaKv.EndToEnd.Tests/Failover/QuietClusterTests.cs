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
            await Task.WhenAll(Enumerable.Range(0, 6).Select(async group =>
            {
                using var load = new CheckedWriteLoad(balancer.Port, $"{wave}-{group}");
                for (int step = 0; step < 10; step++)
                {
                    await load.AwaitProgressAsync();
                }

                await load.StopAsync();
            }));
        }

        Assert.Empty(balancer.Incidents);
        cluster.AssertQuiet();

        // The fixture is not told of this fault, which shows that its check can fail.
        ClusterMember master = await cluster.MasterAsync();
        master.Process.Kill();
        await cluster.Members.First(member => member != master).Process.LineAsync("+switch-master");
        Assert.Contains("+try-failover", Record.Exception(cluster.AssertQuiet)?.Message, StringComparison.Ordinal);
        cluster.ExpectFaults();
    }
}
