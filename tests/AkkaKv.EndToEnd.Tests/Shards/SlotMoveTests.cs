using System.Collections.Concurrent;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using StackExchange.Redis;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Tests moving hash slots between masters while clients increment counters.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class SlotMoveTests(ShardedClusterFixture shared)
{
    [Fact]
    public async Task No_count_is_lost_or_doubled_while_all_slots_change_their_shard()
    {
        string seeds = string.Join(',', shared.SeedPorts.Select(port => $"127.0.0.1:{port}"));
        using ConnectionMultiplexer connection = await ConnectionMultiplexer.ConnectAsync($"{seeds},connectTimeout=10000,syncTimeout=20000,asyncTimeout=20000");
        IDatabase database = connection.GetDatabase();
        string[] keys = [.. Enumerable.Range(0, 50).Select(number => $"moving:{number}")];
        await database.KeyDeleteAsync(keys[0]);
        foreach (string key in keys)
        {
            await database.KeyDeleteAsync(key);
        }

        var counted = new ConcurrentDictionary<string, long>(keys.Select(key => KeyValuePair.Create(key, 0L)));
        var errors = new ConcurrentBag<string>();
        using var end = new CancellationTokenSource();
        Task[] workers = [.. keys.Select(key => CountAsync(database, key, counted, errors, end.Token))];
        List<(int First, int Last, string Id)> owned = await OwnedAsync();
        for (int round = 0; round < 2; round++)
        {
            // Move every slot range to the next shard.
            string[] ids = [.. owned.Select(range => range.Id).Distinct()];
            foreach ((int first, int last, string id) in owned)
            {
                await shared.MoveSlotsAsync(id, first, last, ids[(Array.IndexOf(ids, id) + 1) % ids.Length]);
            }

            owned = await OwnedAsync();
        }

        await end.CancelAsync();
        await Task.WhenAll(workers);
        Assert.Empty(errors);
        foreach (string key in keys)
        {
            Assert.Equal(counted[key], (long)await database.StringGetAsync(key));
        }

        Assert.True(counted.Values.Sum() > 1000, $"Only {counted.Values.Sum()} counts.");
    }

    [Fact]
    public async Task Strings_move_to_a_master_that_refuses_MSET()
    {
        int router = shared.Cluster.RouterPort;
        int slot = AkkaKv.Slots.KeySlot.Of("one by one"u8);
        await RespConnection.OnceAsync(router, "MSET", "{one by one}a", "1", "{one by one}b", "2");
        List<(int First, int Last, string Id)> owned = await OwnedAsync();
        string from = owned.Single(range => range.First <= slot && slot <= range.Last).Id;
        string to = owned.First(range => range.Id != from).Id;
        await SetRuleOfMastersAsync("-mset");
        try
        {
            await shared.MoveSlotsAsync(from, slot, slot, to);
        }
        finally
        {
            await SetRuleOfMastersAsync("+@all");
        }

        RespValue values = await RespConnection.OnceAsync(router, "MGET", "{one by one}a", "{one by one}b");
        Assert.Equal(["1", "2"], values.Items.Select(value => value.Text));
        await shared.MoveSlotsAsync(to, slot, slot, from);
    }

    private async Task SetRuleOfMastersAsync(string rule)
    {
        for (int shard = 1; shard <= ShardedClusterFixture.Count; shard++)
        {
            Assert.Equal("OK", (await RespConnection.OnceAsync(await shared.MasterPortAsync($"shard{shard}"), "ACL", "SETUSER", "default", rule)).Text);
        }
    }

    private async Task<List<(int First, int Last, string Id)>> OwnedAsync()
    {
        RespValue slots = await RespConnection.OnceAsync(shared.SeedPorts.First(), "CLUSTER", "SLOTS");
        return [.. Enumerable.Range(0, slots.Items.Count).Select(i => ((int)slots[i][0].Integer, (int)slots[i][1].Integer, slots[i][2][2].Text))];
    }

    private static async Task CountAsync(
        IDatabase database, string key, ConcurrentDictionary<string, long> counted, ConcurrentBag<string> errors, CancellationToken end)
    {
        while (!end.IsCancellationRequested)
        {
            try
            {
                await database.StringIncrementAsync(key);
                counted[key]++;
            }
            catch (Exception e) when (e is RedisException or TimeoutException)
            {
                errors.Add($"{key}: {e.Message}");
                return;
            }

            await Task.Delay(5, CancellationToken.None);
        }
    }
}
