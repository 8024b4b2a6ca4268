using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The status page in Chromium. The scripts hold the assertions.</summary>
/// <remarks>As root, Chromium raises its own priority, and would starve the processes of other tests.</remarks>
[Collection(WholeMachineCollection.Name)]
public sealed class StatusPageBrowserTests
{
    private const int HttpOffset = 40;
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(4);

    [BrowserFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_page_shows_clusters_of_any_size_and_is_never_green_without_an_answer()
    {
        int port = FreePorts.One();
        using DataNode node = await DataNode.StartAsync($"akkakv.http.port={port}");
        using TestProcess script = BrowserScripts.Start("with-fixtures.mjs", port);
        Assert.True(await script.EndAsync(Deadline) == 0, script.Output);
    }

    [BrowserFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_page_browses_and_edits_the_keys_of_all_shards_and_marks_a_move_at_its_time()
    {
        using LocalCluster cluster = await LocalCluster.StartWithOneSentinelAsync(2, 0, "--set", "akkakv.http.data=on", "--set", "akkakv.sentinel.balance=off");
        using TestProcess script = BrowserScripts.Start("with-data.mjs", cluster.RouterPort + HttpOffset);
        Assert.True(await script.EndAsync(Deadline) == 0, script.Output);
    }

    [BrowserFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_page_sums_up_prefixes_deletes_in_bulk_explains_values_and_completes_commands()
    {
        using LocalCluster cluster = await LocalCluster.StartWithOneSentinelAsync(2, 0, "--set", "akkakv.http.data=on", "--set", "akkakv.sentinel.balance=off");
        using TestProcess script = BrowserScripts.Start("with-tools.mjs", cluster.RouterPort + HttpOffset);
        Assert.True(await script.EndAsync(Deadline) == 0, script.Output);
    }

    [BrowserFact]
    public async Task The_page_follows_a_cluster_that_loses_its_master_and_then_the_node_of_the_page()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(arguments: ["--set", "akkakv.sentinel.master-defaults.down-after=2s"]);
        int master = await cluster.MasterPortAsync();
        int watched = cluster.DataPorts.First(port => port != master);
        using TestProcess script = BrowserScripts.Start("with-cluster.mjs", watched + HttpOffset);

        await script.LineAsync("saw Healthy", Deadline);
        await LocalCluster.KillAsync(master);
        await script.LineAsync("saw Degraded", Deadline);
        await LocalCluster.KillAsync(watched);
        Assert.True(await script.EndAsync(Deadline) == 0, script.Output);
    }
}
