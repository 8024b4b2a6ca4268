using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>ASP.NET Core's distributed cache (Microsoft.Extensions.Caching.StackExchangeRedis) on the master itself and through the router.</summary>
[Collection(FailoverClusterFixture.Collection)]
public sealed class DistributedCacheTests(FailoverClusterFixture shared)
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Entries_are_kept_refreshed_and_removed(bool throughRouter) =>
        await UseAsync(throughRouter ? shared.Cluster.RouterPort : await shared.Cluster.MasterPortAsync());

    /// <summary>Exercises every operation of the distributed cache against the server at this port.</summary>
    internal static async Task UseAsync(int port)
    {
        using var cache = new RedisCache(new RedisCacheOptions { Configuration = $"127.0.0.1:{port},connectTimeout=10000", InstanceName = "cache:" });
        byte[] value = Encoding.UTF8.GetBytes("hällo");

        await cache.SetAsync("plain", value, new DistributedCacheEntryOptions());
        Assert.Equal(value, await cache.GetAsync("plain"));
        Assert.Equal(-1, await MillisecondsLeftAsync("plain"));
        Assert.Null(await cache.GetAsync("absent"));

        await cache.SetAsync("absolute", value, new DistributedCacheEntryOptions { AbsoluteExpirationRelativeToNow = TimeSpan.FromHours(1) });
        Assert.InRange(await MillisecondsLeftAsync("absolute"), 3_500_000, 3_600_000);

        // Reading or refreshing an entry resets its sliding expiration.
        await cache.SetStringAsync("sliding", "text", new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(10) });
        foreach (Func<Task> use in new Func<Task>[] { () => cache.RefreshAsync("sliding"), () => cache.GetStringAsync("sliding") })
        {
            Assert.Equal(1, (await RespConnection.OnceAsync(port, "PEXPIRE", "cache:sliding", "60000")).Integer);
            await use();
            Assert.InRange(await MillisecondsLeftAsync("sliding"), 500_000, 600_000);
        }
        Assert.Equal("text", cache.GetString("sliding"));

        await cache.RemoveAsync("sliding");
        Assert.Null(await cache.GetAsync("sliding"));
        Assert.Equal(-2, await MillisecondsLeftAsync("sliding"));

        async Task<long> MillisecondsLeftAsync(string key) => (await RespConnection.OnceAsync(port, "PTTL", $"cache:{key}")).Integer;
    }
}
