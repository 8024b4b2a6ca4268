using System.Globalization;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Memory that a real process holds for clients and replicas: what it costs the data, and when it is given back.</summary>
public sealed class MemoryTests
{
    private static readonly string Value = new('x', 100_000);

    [Fact]
    public async Task A_replica_that_stops_reading_and_leaves_costs_its_master_no_key()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("CONFIG", "SET", "maxmemory", "20mb", "maxmemory-policy", "allkeys-lru", "repl-backlog-size", "16384");
        for (int i = 0; i < 100; i++)
        {
            await client.CallAsync("SET", $"key:{i}", Value);
        }

        for (int round = 0; round < 3; round++)
        {
            using var replica = new TcpClient { ReceiveBufferSize = 4096 };
            await replica.ConnectAsync("127.0.0.1", node.Port);
            await replica.GetStream().WriteAsync("PSYNC ? -1\r\n"u8.ToArray());
            await Eventually.TrueAsync("the replica", async () => await FieldAsync(client, "connected_slaves") == 1);
            for (int i = 0; i < 400; i++)
            {
                await client.CallAsync("SET", "changes", Value);
            }

            Assert.Equal(1, (await client.CallAsync("CLIENT", "KILL", "TYPE", "replica")).Integer);
            for (int i = 0; i < 20; i++)
            {
                await client.CallAsync("SET", $"more:{i}", "1");
            }

            Assert.Equal(121, (await client.CallAsync("DBSIZE")).Integer);
        }

        Assert.Equal(0, await FieldAsync(client, "evicted_keys"));
    }

    [Fact]
    public async Task The_buffer_of_a_disconnected_replica_is_returned_to_the_system()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("CONFIG", "SET", "client-output-buffer-limit", "replica 100000000 0 0");
        using var replica = new TcpClient { ReceiveBufferSize = 4096 };
        await replica.ConnectAsync("127.0.0.1", node.Port);
        await replica.GetStream().WriteAsync("PSYNC ? -1\r\n"u8.ToArray());
        await Eventually.TrueAsync("the replica", async () => await FieldAsync(client, "connected_slaves") == 1);
        long before = await FieldAsync(client, "used_memory_rss");
        for (int i = 0; i < 1200; i++)
        {
            await client.CallAsync("SET", "changes", Value);
        }

        await Eventually.TrueAsync("the end of the replica", async () => await FieldAsync(client, "connected_slaves") == 0);
        await Eventually.TrueAsync("the memory", async () => await FieldAsync(client, "used_memory_rss") < before + 40_000_000);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_client_that_never_reads_is_disconnected_by_the_soft_limit(bool listens)
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("CONFIG", "SET", "client-output-buffer-limit", $"{(listens ? "pubsub" : "normal")} 0 1000000 1");
        await client.CallAsync("SET", "large", new string('x', 10_000_000));
        using RespConnection stalled = await node.ConnectAsync();
        if (listens)
        {
            await stalled.CallAsync("SUBSCRIBE", "news");
            Assert.Equal(1, (await client.CallAsync("PUBLISH", "news", new string('x', 10_000_000))).Integer);
        }
        else
        {
            await stalled.SendAsync("GET", "large");
        }

        await Eventually.TrueAsync("the end of the stalled client", async () => await FieldAsync(client, "connected_clients") == 1);
    }

    [Fact]
    public async Task A_reply_over_the_hard_limit_closes_the_connection_before_any_of_it_is_sent()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        await client.CallAsync("SET", "large", Value);
        await client.CallAsync("CONFIG", "SET", "client-output-buffer-limit", "normal 50000 0 0");
        using RespConnection reader = await node.ConnectAsync();
        await Assert.ThrowsAsync<EndOfStreamException>(() => reader.CallAsync("GET", "large"));
        Assert.Equal("PONG", (await client.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task The_buffers_of_large_requests_and_replies_go_back_to_the_system()
    {
        const int length = 50_000_000;
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        long before = await FieldAsync(client, "used_memory_rss");
        for (int i = 0; i < 3; i++)
        {
            using RespConnection large = await node.ConnectAsync();
            await large.CallAsync("SET", $"large:{i}", new string('x', length));
            Assert.Equal(length, (await large.CallAsync("GET", $"large:{i}")).Text.Length);
        }

        // The resident size is sampled once a second.
        await Eventually.TrueAsync("the buffers' memory", async () => await FieldAsync(client, "used_memory_rss") < before + (3 * length) + 40_000_000);
        await client.CallAsync("FLUSHALL");
        await client.CallAsync("MEMORY", "PURGE");
        await Eventually.TrueAsync("the data's memory", async () => await FieldAsync(client, "used_memory_rss") < before + 40_000_000);
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task What_values_scripts_and_transactions_leave_goes_back_to_the_system_unasked()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        using RespConnection client = await node.ConnectAsync();
        long before = await FieldAsync(client, "used_memory_rss");

        await client.CallAsync("MULTI");
        for (int i = 0; i < 3_000; i++)
        {
            await client.CallAsync("SET", $"key:{i}", Value[..20_000]);
        }

        await client.CallAsync("EXEC");
        await client.CallAsync("EVAL", "local all = {} for i = 0, 2999 do all[i] = redis.call('GET', 'key:' .. i) end", "0");
        await Eventually.TrueAsync("the load's memory", async () => await FieldAsync(client, "used_memory_rss") > before + 60_000_000);
        await client.CallAsync(["DEL", .. Enumerable.Range(0, 3_000).Where(i => i % 100 != 99).Select(i => $"key:{i}")]);

        await Eventually.TrueAsync("the freed memory", async () => await FieldAsync(client, "used_memory_rss") < before + 40_000_000);
        if (OperatingSystem.IsLinux())
        {
            Assert.DoesNotContain("THP_enabled:\t1", await File.ReadAllLinesAsync($"/proc/{await FieldAsync(client, "process_id")}/status"));
        }
    }

    [Fact]
    public async Task Clients_can_connect_with_a_long_tcp_keepalive()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.persistence.save=");
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "tcp-keepalive", "40000")).Text);
        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
    }

    private static async Task<long> FieldAsync(RespConnection client, string name) => long.Parse(
        (await client.CallAsync("INFO")).Text.Split("\r\n").First(line => line.StartsWith(name + ":", StringComparison.Ordinal))[(name.Length + 1)..],
        CultureInfo.InvariantCulture);
}
