using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Shards;

[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class ShardCopyTests
{
    private const int Keys = 300;

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Three_machines_run_three_shards_through_the_loss_of_one_and_back_them_up()
    {
        using var cluster = await StartedCluster.StartAsync(members: 3, new() { MinShards = 1 });
        using RespConnection client = await cluster.ConnectAsync();
        string[] keys = [.. Enumerable.Range(0, Keys).Select(number => $"key:{number}")];
        Assert.Equal("OK", (await client.CallAsync(["MSET", .. keys.SelectMany(key => (string[])[key, "1"])])).Text);
        cluster.ExpectFaults();

        using var command = TestProcess.Start(TestProcess.Program, ["cluster", "min-shards", "3", "--data-dir", cluster.Members[0].Directory]);
        await cluster.AwaitStatusAsync("three shards", HasThreeWholeShards);

        string master = (await cluster.StatusAsync()).Shards[1].Nodes.Single(node => node.Role == "master").Address;
        ClusterMember victim = cluster.Members.Single(member => master.StartsWith($"{member.Host}:", StringComparison.Ordinal));
        using RespConnection other = await cluster.Members.First(member => member != victim).ConnectAsync();
        await victim.KillAsync();
        Assert.Equal(Keys, (await other.CallAsync(["EXISTS", .. keys])).Integer);

        await victim.RestartAsync();
        await cluster.AwaitStatusAsync("the return of all copies", HasThreeWholeShards);
        Assert.Equal(Keys, (await victim.CallAsync("DBSIZE")).Integer);

        using var archive = new TestDirectory();
        using var enable = TestProcess.Start(TestProcess.Program, "backup", "enable", archive.FullName, "--data-dir", victim.Directory);
        await cluster.AwaitStatusAsync("a restorable point", status => status.Backup?.LastPointMs is not null);
    }

    private static bool HasThreeWholeShards(ClusterStatus status) => status is { Shards.Length: 3, Moves: [], Machines.Length: 3 }
        && status.Shards.All(shard => shard.Keys > 0 && shard.Nodes.Count(node => node.State == ProcessState.Ok) == 3);
}
