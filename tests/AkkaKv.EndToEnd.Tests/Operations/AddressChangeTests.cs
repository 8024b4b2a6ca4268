using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class AddressChangeTests
{
    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task All_machines_move_together_and_a_new_one_joins_at_a_vacated_address()
    {
        using var cluster = await StartedCluster.StartAsync();
        var (first, second, third) = (cluster.Members[0], cluster.Members[1], cluster.Members[2]);
        string elsewhere = first.Host + "01";
        Assert.Equal("OK", (await first.CallAsync("SET", "key", "kept")).Text);
        var (exitCode, output) = await TestProcess.RunAsync(TestProcess.Program, "start", "--data-dir", first.Directory, "--advertise", elsewhere);
        Assert.True(exitCode == 2 && output.Contains("still runs at", StringComparison.Ordinal), output);

        // Two machines take addresses that others had.
        await Task.WhenAll(cluster.Members.Select(member => member.KillAsync()));
        await Task.WhenAll(
            first.MoveAsync(elsewhere), second.MoveAsync(third.FirstHost, "--join", elsewhere), third.MoveAsync(second.FirstHost, "--join", elsewhere));
        await cluster.AwaitHealthyAsync();
        await AssertServedAsync(cluster);
        string[] present = [.. cluster.Members.Select(member => member.Host).Order()];
        Assert.Equal(present, (await cluster.StatusAsync()).Shards[0].Nodes.Select(node => node.Address.Split(':')[0]).Order());
        Assert.Contains((await AskSentinelAsync(third, "GET-MASTER-ADDR-BY-NAME", "mymaster"))[0].Text, present);

        (exitCode, output) = await TestProcess.RunAsync(TestProcess.Program, "cluster", "drain", second.Host, "--data-dir", first.Directory, "--dry-run");
        Assert.True(exitCode == 0 && output.StartsWith(second.DataAddress, StringComparison.Ordinal), output);

        await cluster.JoinAtAsync(first.FirstHost);
        await first.RestartAsync();
        await cluster.AwaitHealthyAsync();
        await AssertServedAsync(cluster);
        Assert.Equal(4, (await AskSentinelAsync(first, "MACHINES")).Items.Count);
        (exitCode, output) = await TestProcess.RunAsync(TestProcess.Program, "rotate", "password", "--data-dir", second.Directory);
        Assert.True(exitCode == 0, output);
        Assert.All(cluster.Members, member => Assert.Equal(cluster.Password, File.ReadAllText(member.PathOf("password")).Trim()));
    }

    /// <summary>Machines that start together may each begin a membership. When those merge, a sentinel restarts, and its port is closed for a moment.</summary>
    private static Task<Protocol.RespValue> AskSentinelAsync(ClusterMember member, params string[] request) => Eventually.ResultAsync(
        $"the sentinel of {member}",
        async () => await member.CallAsync(ClusterMember.SentinelPort, ["SENTINEL", .. request]) is { Items.Count: > 0 } reply ? reply : null);

    private static async Task AssertServedAsync(StartedCluster cluster)
    {
        foreach (ClusterMember member in cluster.Members)
        {
            Assert.Equal("kept", (await member.CallAsync("GET", "key")).Text);
            Assert.Equal("OK", (await member.CallAsync("SET", "probe", "1")).Text);
        }
    }
}
