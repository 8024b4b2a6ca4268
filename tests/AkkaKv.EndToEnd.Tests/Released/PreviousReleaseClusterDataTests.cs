using System.Security.Cryptography;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Released;

/// <summary>
/// Tests opening a data directory written by an earlier release. That release ran <c>akkakv local --shards 2</c>, and was shut down cleanly after a failover
/// and a slot move.
/// </summary>
public sealed class PreviousReleaseClusterDataTests : IDisposable
{
    /// <summary>The base port is fixed, because the data files saved by the old release identify the nodes by their addresses.</summary>
    private const int BasePort = 17700;

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("ab3639c")]
    [InlineData("f12ec17")]
    [InlineData("e796840")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_cluster_of_a_release_opens_with_its_keys_and_its_slot_map(string release)
    {
        PastReleaseDataFiles.Copy(PastReleaseDataFiles.PathOf(release, "cluster"), _directory.FullName);
        using var cluster = TestProcess.AkkaKv("local", "--base-port", $"{BasePort}", "--shards", "2", "--data-dir", _directory.FullName);
        await cluster.LineAsync("Ready after", TimeSpan.FromSeconds(90));

        using var router = await RespConnection.OpenAsync(BasePort);
        await Eventually.TrueAsync("all keys", async () => (await router.CallAsync("DBSIZE")).Integer == 2000);
        var values = await router.CallAsync(["MGET", .. Enumerable.Range(0, 2000).Select(number => $"key:{number}")]);
        var joined = Encoding.UTF8.GetBytes(string.Join(',', values.Items.Select(value => value.Text)));
        Assert.Equal("4340091f7c5d5bd5556ee1cd36bae3e5ca19838a", Convert.ToHexStringLower(SHA1.HashData(joined)));

        var slots = await RespConnection.OnceAsync(BasePort + 1, "CLUSTER", "SLOTS");
        Assert.Equal(
            [(0, 99, 1), (100, 999, 2), (1000, 8191, 1), (8192, 16383, 2)],
            slots.Items.Select(range => (range[0].Integer, range[1].Integer, ShardOf(range[2][1].Integer))).Order());
        Assert.Equal("OK", (await router.CallAsync("MSET", "a", "in one shard", "b", "in the other")).Text);
    }

    private static long ShardOf(long port) => 1 + ((port - BasePort) / LocalCluster.ShardOffset);
}
