using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>A script that writes and never ends. It needs real processes, because the simulator's one thread would never leave it.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class EndlessScriptTests
{
    private const string Endless = "redis.call('INCR', KEYS[1]) while true do end";
    private const string Recovery = "was replaced while it ran the script";
    private const string StuckSoon = "akkakv.sentinel.master-defaults.stuck-after=6s";

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task It_costs_one_member_which_recovers_and_the_requests_around_it_run_once()
    {
        using var cluster = await StartedCluster.StartAsync(options: new() { Settings = [StuckSoon] });
        cluster.ExpectFaults();
        var master = await cluster.MasterAsync();
        using var client = await master.ConnectAsync();

        await client.SendRawAsync($"INCR counter\r\nEVAL \"{Endless}\" 1 counter\r\nINCR counter\r\n");
        await master.Process.LineAsync(Recovery, StartedCluster.Patience);

        Assert.Equal("1", (await client.ReceiveAsync()).Text);
        Assert.StartsWith("ERR The command blocked its master", (await client.ReceiveAsync()).Text, StringComparison.Ordinal);
        Assert.Equal("2", (await client.ReceiveAsync()).Text);
        await cluster.AwaitHealthyAsync();
        await cluster.PromoteAsync(master);
        Assert.Equal("2", (await client.CallAsync("GET", "counter")).Text);
        Assert.Single(cluster.Members.SelectMany(member => member.Log), line => line.Contains(Recovery, StringComparison.Ordinal));
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_status_does_not_say_that_a_busy_master_serves()
    {
        using var cluster = await StartedCluster.StartAsync(options: new() { Settings = ["akkakv.sentinel.master-defaults.stuck-after=1h"] });
        cluster.ExpectFaults();
        var master = await cluster.MasterAsync();
        using var client = await master.ConnectAsync();

        await client.SendAsync("EVAL", "while true do end", "0");
        await master.Process.LineAsync("Slow script detected", StartedCluster.Patience);

        var other = cluster.Members.First(member => member != master);
        await cluster.AwaitStatusAsync("an outage", status => status.Problems.Any(problem => problem.Kind == "master_down"), other);
        Assert.DoesNotContain("The cluster serves", (await cluster.StatusAsync(other)).Summary, StringComparison.Ordinal);
        Assert.Equal("OK", (await master.CallAsync("SCRIPT", "KILL")).Text);
        await cluster.AwaitHealthyAsync();
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_function_that_only_reads_is_not_repeated_either()
    {
        const string Library = "#!lua name=loops\n"
            + "redis.register_function{function_name = 'spin', callback = function() while true do end end, flags = {'no-writes'}}";
        using var cluster = await StartedCluster.StartAsync(options: new() { Settings = [StuckSoon] });
        cluster.ExpectFaults();
        var master = await cluster.MasterAsync();
        Assert.Equal("loops", (await master.CallAsync("FUNCTION", "LOAD", Library)).Text);
        using var client = await cluster.Members.First(member => member != master).ConnectAsync();

        await client.SendAsync("FCALL_RO", "spin", "0");
        await master.Process.LineAsync(Recovery, StartedCluster.Patience);

        Assert.StartsWith("ERR The ", (await client.ReceiveAsync()).Text, StringComparison.Ordinal);
        await cluster.AwaitHealthyAsync();
        Assert.Single(cluster.Members.SelectMany(member => member.Log), line => line.Contains(Recovery, StringComparison.Ordinal));
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_master_without_shards_comes_back_as_a_replica_without_its_writes()
    {
        using var cluster = await LocalCluster.StartAsync(arguments: ["--set", StuckSoon]);
        var master = await cluster.MasterPortAsync();
        Assert.Equal(1, (await RespConnection.OnceAsync(cluster.RouterPort, "INCR", "counter")).Integer);
        using var client = await RespConnection.OpenAsync(master);

        await client.SendAsync("EVAL", Endless, "1", "counter");

        await Eventually.TrueAsync(
            "a replica", () => RespConnection.InfoHasAsync(master, "replication", "master_link_status:up"), StartedCluster.Patience);
        Assert.Equal("1", (await RespConnection.OnceAsync(master, "GET", "counter")).Text);
    }
}
