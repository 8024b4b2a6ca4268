using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Operations;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>A request that is too large for a transaction across shards.</summary>
public sealed class OversizedRequestTests
{
    private const int HttpOffset = 40;

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_request_that_is_split_for_its_size_is_counted()
    {
        using var cluster = await LocalCluster.StartWithOneSentinelAsync(shards: 2, replicas: 2, "--set", "akkakv.sentinel.master-defaults.down-after=30s");
        using HttpClient http = new();
        await Eventually.TrueAsync(
            "transactions across shards", async () => (await RespConnection.OnceAsync(cluster.RouterPort, "MSETNX", "{a}", "1", "{b}", "1")).Text == "1");
        string filler = new('x', 65 * 1024 * 1024);
        Assert.Equal("2", (await RespConnection.OnceAsync(cluster.RouterPort, "EXISTS", "{a}", "{b}", "{a}" + filler, "{b}" + filler)).Text);

        string metrics = await http.GetStringAsync($"http://127.0.0.1:{cluster.RouterPort + HttpOffset}/metrics");
        Assert.Equal(1, MetricsReader.Read(metrics)["akkakv_router_oversized_splits_total"]);
    }
}
