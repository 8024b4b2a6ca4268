using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Shards;

/// <summary>Router clients that share a link to a master do not affect each other.</summary>
[Collection(ShardedClusterFixture.Collection)]
public sealed class SharedLinkTests(ShardedClusterFixture shared)
{
    private const int Requests = 150;

    [Fact]
    public async Task A_reader_does_not_wait_for_the_writes_of_other_clients()
    {
        using RespConnection reader = await OpenAsync("b");
        using RespConnection writer = await OpenAsync("b");

        // Overwrite the key and look up its current master, because other tests may have stored another type there or moved its slot.
        Assert.Equal("OK", (await writer.CallAsync("SET", "b", "1")).Text);
        int master = await MasterOfAsync("b");
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "CLIENT", "PAUSE", "60000", "WRITE")).Text);
        try
        {
            await writer.SendAsync("SET", "b", "2");
            long from = System.Diagnostics.Stopwatch.GetTimestamp();
            for (int i = 0; i < 3; i++)
            {
                Assert.Equal("1", (await reader.CallAsync("GET", "b")).Text);
            }

            Assert.True(System.Diagnostics.Stopwatch.GetElapsedTime(from) < TimeSpan.FromSeconds(20));
        }
        finally
        {
            await RespConnection.OnceAsync(master, "CLIENT", "UNPAUSE");
        }

        Assert.Equal("OK", (await writer.ReceiveAsync()).Text);
        Assert.Equal("2", (await reader.CallAsync("GET", "b")).Text);
    }

    [Fact]
    public async Task A_client_that_does_not_read_a_long_value_blocks_no_others()
    {
        string value = new('v', 8 * 1024 * 1024);
        using RespConnection other = await OpenAsync("b");
        using RespConnection slow = await OpenAsync("b");
        Assert.Equal("OK", (await other.CallAsync("SET", "b", value)).Text);
        await slow.SendAsync("GET", "b");
        for (int i = 0; i < Requests; i++)
        {
            Assert.Equal(value.Length, (await other.CallAsync("STRLEN", "b")).Integer);
        }

        Assert.Equal(value, (await slow.ReceiveAsync()).Text);
        await other.CallAsync("DEL", "b");
    }

    [Fact]
    public async Task Every_write_is_executed_once_during_a_handover()
    {
        string[] keys = ["once:b", "once:c", "once:a", "once:hello"];
        var isOver = false;
        RespConnection[] connections = await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => OpenAsync(keys[0])));
        Task<long[]>[] clients = [.. connections.Select(async client =>
        {
            var counts = new long[keys.Length];
            do
            {
                foreach (string key in keys)
                {
                    await client.SendAsync("INCR", key);
                }

                for (int i = 0; i < keys.Length; i++)
                {
                    RespValue reply = await client.ReceiveAsync();
                    Assert.False(reply.IsError, reply.Text);
                    counts[i]++;
                }
            }
            while (!Volatile.Read(ref isOver));

            return counts;
        })];
        await shared.FailOverAsync(0);
        await shared.FailOverAsync(1);
        Volatile.Write(ref isOver, true);
        long[][] counted = await Task.WhenAll(clients);
        foreach (RespConnection connection in connections)
        {
            connection.Dispose();
        }

        for (int i = 0; i < keys.Length; i++)
        {
            Assert.Equal(counted.Sum(counts => counts[i]), long.Parse((await RespConnection.OnceAsync(shared.Cluster.RouterPort, "GET", keys[i])).Text, null));
        }
    }

    [Fact]
    public async Task Changes_to_a_user_apply_to_its_clients()
    {
        int router = shared.Cluster.RouterPort;
        Assert.Equal("OK", (await RespConnection.OnceAsync(router, "ACL", "SETUSER", "app", "on", ">old", "~*", "+@all")).Text);
        string[] hello = ["HELLO", "2", "AUTH", "app", "old", "SETNAME", "worker"];
        using RespConnection first = await OpenAsync("b", hello);
        using RespConnection second = await OpenAsync("b", hello);
        Assert.Equal("OK", (await first.CallAsync("SET", "b", "1")).Text);

        // After a user's password is changed, clients that are already logged in keep working.
        await RespConnection.OnceAsync(router, "ACL", "SETUSER", "app", "resetpass", ">new");
        Assert.Equal("1", (await second.CallAsync("GET", "b")).Text);
        Assert.StartsWith("WRONGPASS", (await RespConnection.OnceAsync(router, hello)).Text);

        // A change to the user's ACL rules applies to logged-in clients from their next request on.
        await RespConnection.OnceAsync(router, "ACL", "SETUSER", "app", "-get");
        Assert.StartsWith("NOPERM", (await first.CallAsync("GET", "b")).Text);
        Assert.StartsWith("NOPERM", (await second.CallAsync("GET", "b")).Text);
        Assert.Equal("OK", (await second.CallAsync("SET", "b", "2")).Text);

        // After an ACL user is deleted, all of its clients are disconnected.
        await RespConnection.OnceAsync(router, "ACL", "DELUSER", "app");
        await Assert.ThrowsAnyAsync<IOException>(() => first.CallAsync("SET", "b", "3"));
        await Assert.ThrowsAnyAsync<IOException>(() => second.CallAsync("SET", "b", "3"));
        Assert.Equal("2", (await RespConnection.OnceAsync(router, "GET", "b")).Text);
    }

    [Fact]
    public async Task A_client_keeps_its_name_and_its_protocol()
    {
        using RespConnection client = await OpenAsync("b", "HELLO", "3", "SETNAME", "named");
        using RespConnection other = await OpenAsync("b");
        Assert.Equal("OK", (await other.CallAsync("SET", "b", "1")).Text);
        Assert.Equal("1", (await client.CallAsync("GET", "b")).Text);
        Assert.Equal("named", (await client.CallAsync("CLIENT", "GETNAME")).Text);
        string info = (await client.CallAsync("CLIENT", "INFO")).Text;
        Assert.Contains(" name=named ", info);
        Assert.Contains(" resp=3", info);
        await RespConnection.OnceAsync(shared.Cluster.RouterPort, "DEL", "b");
    }

    private async Task<RespConnection> OpenAsync(string key, params string[] hello)
    {
        RespConnection client = await RespConnection.OpenAsync(shared.Cluster.RouterPort);
        if (hello.Length > 0)
        {
            Assert.False((await client.CallAsync(hello)).IsError);
        }

        // This opens the client's channel to the key's shard.
        Assert.False((await client.CallAsync("EXISTS", key)).IsError);

        return client;
    }

    private async Task<int> MasterOfAsync(string key)
    {
        for (int shard = 1; shard <= ShardedClusterFixture.Count; shard++)
        {
            int master = await shared.MasterPortAsync($"shard{shard}");
            if (!(await RespConnection.OnceAsync(master, "EXISTS", key)).IsError)
            {
                return master;
            }
        }

        throw new InvalidOperationException($"No master serves {key}.");
    }
}
