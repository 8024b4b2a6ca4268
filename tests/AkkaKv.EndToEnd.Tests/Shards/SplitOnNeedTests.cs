using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Shards;

[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
public sealed class SplitOnNeedTests
{
    private const int ValueBytes = 10_000;
    private const int PipelineLength = 100;

    [LinuxFact]
    public async Task Six_machines_have_one_shard_until_a_bulk_load_needs_two()
    {
        using var cluster = await StartedCluster.StartAsync(members: 6, new() { MinShards = 1, Settings = ["akkakv.keyspace.max-memory=100mb"] });
        using RespConnection client = await cluster.ConnectAsync();
        await LoadAsync(client, first: 0, count: 1_000);
        ClusterStatus before = await cluster.AwaitStatusAsync("ten megabytes", status => status.Totals.Keys == 1_000);
        Assert.Single(before.Shards);
        await cluster.AwaitStatusAsync("the reason", status => status.Room?.Contains("No further shard is needed", StringComparison.Ordinal) == true);

        cluster.ExpectFaults();
        await LoadAsync(client, first: 1_000, count: 11_000);

        await cluster.AwaitStatusAsync("two shards", status => status.Shards is [{ Keys: > 0 }, { Keys: > 0 }]);
        Assert.Equal(12_000, (await client.CallAsync("DBSIZE")).Integer);
    }

    [LinuxFact]
    public async Task An_operator_asks_a_running_cluster_for_two_shards()
    {
        using var cluster = await StartedCluster.StartAsync(members: 6, new() { MinShards = 1 });
        cluster.ExpectFaults();

        using var command = TestProcess.Start(TestProcess.Program, ["cluster", "min-shards", "2", "--data-dir", cluster.Members[5].Directory]);
        await command.LineAsync("The voters have agreed", StartedCluster.Patience);

        await cluster.AwaitStatusAsync("two shards", status => status.Shards is [{ Slots.Length: > 0 }, { Slots.Length: > 0 }]);
    }

    private static async Task LoadAsync(RespConnection client, int first, int count)
    {
        string value = new('x', ValueBytes);
        foreach (int[] numbers in Enumerable.Range(first, count).Chunk(PipelineLength))
        {
            foreach (int number in numbers)
            {
                await client.SendAsync("SET", $"key:{number}", value);
            }

            foreach (int _ in numbers)
            {
                Assert.Equal("OK", (await client.ReceiveAsync()).Text);
            }
        }
    }
}
