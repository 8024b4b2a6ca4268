using AkkaKv.EndToEnd.Tests.Harness;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>StackExchange.Redis chooses other commands when a server reports version 8.8.</summary>
public sealed class StackExchangeRedisAtVersion8Tests
{
    [Fact]
    public async Task Locks_and_expiring_fields_work_by_the_newer_commands()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.redis-version=8.8");
        await using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"127.0.0.1:{node.Port},syncTimeout=10000,connectTimeout=10000");
        IDatabase database = connection.GetDatabase();
        TimeSpan hour = TimeSpan.FromHours(1);
        Assert.Equal(new Version(8, 8, 0), connection.GetServer("127.0.0.1", node.Port).Version);

        Assert.True(await database.LockTakeAsync("lock", "mine", hour));
        Assert.False(await database.LockExtendAsync("lock", "other", hour));
        Assert.True(await database.LockExtendAsync("lock", "mine", hour));
        Assert.False(await database.LockReleaseAsync("lock", "other"));
        Assert.True(await database.LockReleaseAsync("lock", "mine"));
        Assert.NotNull(await RespConnection.InfoAsync(node.Port, "commandstats", "cmdstat_delex"));

        await database.HashFieldSetAndSetExpiryAsync("hash", "field", "value", hour);
        Assert.Equal("value", (string?)await database.HashFieldGetAndDeleteAsync("hash", "field"));
        Assert.False(await database.KeyExistsAsync("hash"));
    }
}
