using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Runs <c>akkakv cluster placement</c> as an operator would.</summary>
public sealed class PlacementRuleTests
{
    private const string UsesUndeclaredKeys = "for i = 1, 20 do redis.call('SET', 'bull:' .. i, i) end return redis.call('GET', 'bull:20')";

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_rule_is_added_and_removed_while_its_keys_exist()
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(shards: 2, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=10s");
        await AwaitCatalogAsync(cluster);
        await SaysAsync(0, "There are no placement rules.", "list", cluster);
        await SaysAsync(1, "without spaces and braces", "add", cluster, "{bull}");
        await SaysAsync(0, "Nothing was changed", "add", cluster, "bull:", "--dry-run");

        await RespConnection.OnceAsync(cluster.RouterPort, "SET", "bull:old", "1");
        await SaysAsync(0, "The rule 'bull:' is added.", "add", cluster, "bull:");
        await SaysAsync(0, $"bull: in slot {Slots.KeySlot.Of("bull:"u8)}, at 127.0.0.1:", "list", cluster);
        Assert.Equal("20", (await RespConnection.OnceAsync(cluster.RouterPort, "EVAL", UsesUndeclaredKeys, "1", "bull:1")).Text);

        await SaysAsync(0, "The rule 'bull:' is removed.", "remove", cluster, "bull:");
        Assert.Equal("1", (await RespConnection.OnceAsync(cluster.RouterPort, "GET", "bull:old")).Text);
        Assert.Equal("20", (await RespConnection.OnceAsync(cluster.RouterPort, "EVAL", UsesUndeclaredKeys, "1", "bull:1")).Text);
        await Eventually.TrueAsync(
            "only some of the keys at the first shard", async () => (await RespConnection.OnceAsync(cluster.BasePort + 2, "DBSIZE")).Integer is > 0 and < 20);
    }

    /// <summary>Waits until the cluster takes changes of its catalog.</summary>
    internal static Task AwaitCatalogAsync(LocalCluster cluster) => Eventually.TrueAsync(
        "the catalog", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "CLUSTER", "PLACEMENT", "CANCEL")).Text == "OK");

    internal static async Task SaysAsync(int code, string text, string verb, LocalCluster cluster, params string[] arguments)
    {
        using TestProcess command = TestProcess.AkkaKv(["cluster", "placement", verb, $"127.0.0.1:{cluster.BasePort + 2}", .. arguments]);
        Assert.True(await command.EndAsync(TimeSpan.FromMinutes(2)) == code && command.Output.Contains(text, StringComparison.Ordinal), command.Output);
    }
}
