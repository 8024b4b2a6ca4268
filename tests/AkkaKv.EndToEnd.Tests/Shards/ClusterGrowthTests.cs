using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>A new master joins a running cluster and receives its share of the slots. It gives all slots back before it exits.</summary>
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
public sealed partial class ClusterGrowthTests
{
    private const int KeyCount = 20_000;

    [Fact]
    public async Task A_new_shard_takes_its_share_and_gives_it_back()
    {
        using LocalCluster cluster = await LocalCluster.StartShardsAsync(shards: 2, replicas: 0, "--set", "akkakv.sentinel.master-defaults.down-after=5s");
        using RespConnection client = await RespConnection.OpenAsync(cluster.RouterPort);
        for (int i = 0; i < KeyCount; i++)
        {
            await client.SendAsync("SET", $"key:{i}", $"{i}");
        }

        for (int i = 0; i < KeyCount; i++)
        {
            Assert.Equal("OK", (await client.ReceiveAsync()).Text);
        }

        int first = cluster.BasePort + 1;
        int port = cluster.BasePort + 104;
        using TestProcess node = TestProcess.AkkaKv("node", WriteConfiguration(cluster, port));
        await Eventually.TrueAsync("a share of the slots for the new shard", async () => await SlotCountAsync(first, port) > 4000, TimeSpan.FromMinutes(1));
        await AssertAllThereAsync(client);

        Assert.Equal("OK", (await RespConnection.OnceAsync(port, "CLUSTER", "LEAVE", "ON")).Text);
        await Eventually.TrueAsync("no slot at the shard that leaves", async () => await SlotCountAsync(first, port) == 0, TimeSpan.FromMinutes(1));
        await Eventually.TrueAsync("no key at the shard that has left", async () => (await RespConnection.InfoAsync(port, "keyspace", "db0")) is null);
        await LocalCluster.KillAsync(port);

        // The router may have used the removed shard for this client's keyless commands, so use a new connection.
        using RespConnection later = await RespConnection.OpenAsync(cluster.RouterPort);
        await AssertAllThereAsync(later);
    }

    private static async Task AssertAllThereAsync(RespConnection client)
    {
        // Retry DBSIZE, because the source and target masters do not learn at the same moment that a slot move has ended.
        await Eventually.TrueAsync("all keys counted", async () => (await client.CallAsync("DBSIZE")).Integer == KeyCount);
        for (int i = 0; i < KeyCount; i += 97)
        {
            Assert.Equal($"{i}", (await client.CallAsync("GET", $"key:{i}")).Text);
        }
    }

    private static async Task<long> SlotCountAsync(int node, int master)
    {
        RespValue ranges = await RespConnection.OnceAsync(node, "CLUSTER", "SLOTS");
        return ranges.Items.Where(range => range[2][1].Integer == master).Sum(range => range[1].Integer - range[0].Integer + 1);
    }

    /// <summary>
    /// Writes the configuration file of a new master and returns its path. It copies the configuration of the second shard's master, changes the ports and the
    /// data directory, and adds the new master to the list of shards.
    /// </summary>
    private static string WriteConfiguration(LocalCluster cluster, int port)
    {
        int old = cluster.BasePort + 101;
        string text = File.ReadAllText(cluster.ConfigurationFile(old))
            .Replace($"data-{old}", $"data-{port}", StringComparison.Ordinal)
            .Replace($"port = {old}", $"port = {port}", StringComparison.Ordinal)
            .Replace($"cluster.port = {old + 20}", $"cluster.port = {port + 20}", StringComparison.Ordinal)
            .Replace($"http.port = {old + 40}", $"http.port = {port + 40}", StringComparison.Ordinal);
        string path = Path.Combine(cluster.Directory, $"data-{port}.conf");
        File.WriteAllText(path, Shards().Replace(text, $"$1, \"127.0.0.1:{port}\"]"));
        return path;
    }

    [GeneratedRegex(@"(shards = \[[^\]]*)\]")]
    private static partial Regex Shards();
}
