using System.Net;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>MIGRATE between real servers.</summary>
public sealed class MigrationEndToEndTests
{
    private static readonly string[][] Values =
    [
        ["SET", "string", "text"], ["SET", "number", "42"], ["RPUSH", "list", "a", "b", "c"], ["HSET", "hash", "f", "v", "g", "w"],
        ["SADD", "set", "1", "2", "x"],
        ["ZADD", "zset", "1.5", "a", "2", "b"], ["XADD", "stream", "1-1", "f", "v"],
    ];

    [RequiresProgram("redis-server")]
    public async Task Values_of_all_types_go_to_redis_server_and_come_back()
    {
        using DataNode node = await DataNode.StartAsync();
        using RedisReplicationServer redis = await RedisReplicationServer.StartAsync();
        foreach (string[] command in Values)
        {
            await node.CallAsync(command);
        }

        await node.CallAsync("PEXPIRE", "list", "100000");
        string[] keys = [.. Values.Select(command => command[1])];
        string digest = (await node.CallAsync(["DEBUG", "DIGEST-VALUE", .. keys])).ToString();

        Assert.Equal("OK", (await node.CallAsync(["MIGRATE", "127.0.0.1", $"{redis.Port}", "", "2", "5000", "KEYS", .. keys])).Text);
        Assert.Equal(0, (await node.CallAsync("DBSIZE")).Integer);
        using RespConnection there = await RespConnection.OpenAsync(redis.Port);
        await there.CallAsync("SELECT", "2");
        Assert.Equal(keys.Length, (await there.CallAsync("DBSIZE")).Integer);
        Assert.InRange((await there.CallAsync("PTTL", "list")).Integer, 1, 100_000);

        Assert.Equal("OK", (await there.CallAsync(["MIGRATE", "127.0.0.1", $"{node.Port}", "", "0", "5000", "COPY", "KEYS", .. keys])).Text);
        Assert.Equal(digest, (await node.CallAsync(["DEBUG", "DIGEST-VALUE", .. keys])).ToString());
        Assert.StartsWith(
            "ERR Target instance replied with error: BUSYKEY",
            (await there.CallAsync("MIGRATE", "127.0.0.1", $"{node.Port}", "string", "0", "5000")).Text);
        Assert.Equal("OK", (await there.CallAsync("MIGRATE", "127.0.0.1", $"{node.Port}", "string", "0", "5000", "REPLACE")).Text);
    }

    [Fact]
    public async Task A_target_that_does_not_answer_delays_no_other_client()
    {
        using DataNode node = await DataNode.StartAsync();
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        int port = ((IPEndPoint)silent.LocalEndpoint).Port;
        await node.CallAsync("SET", "key", "1");
        using RespConnection mover = await node.ConnectAsync();
        await mover.SendAsync("MIGRATE", "127.0.0.1", $"{port}", "key", "0", "60000");
        using TcpClient target = await silent.AcceptTcpClientAsync();
        using RespConnection other = await node.ConnectAsync();
        using RespConnection writer = await node.ConnectAsync();
        Assert.Equal("1", (await other.CallAsync("GET", "key")).Text);
        await writer.SendAsync("INCR", "key");
        Assert.Equal("PONG", (await other.CallAsync("PING")).Text);

        target.Client.Shutdown(SocketShutdown.Send);
        Assert.Equal("IOERR error or timeout reading to target instance", (await mover.ReceiveAsync()).Text);
        Assert.Equal(2, (await writer.ReceiveAsync()).Integer);
        Assert.Equal("IOERR error or timeout reading to target instance", (await mover.CallAsync("MIGRATE", "127.0.0.1", $"{port}", "key", "0", "100")).Text);
    }

    [Fact]
    public async Task An_unreachable_target_or_a_missing_password_is_reported()
    {
        using DataNode node = await DataNode.StartAsync();
        using DataNode secured = await DataNode.StartAsync();
        await secured.CallAsync("CONFIG", "SET", "requirepass", "secret");
        await node.CallAsync("SET", "key", "1");
        Assert.Equal(
            "IOERR error or timeout writing to target instance", (await node.CallAsync("MIGRATE", "127.0.0.1", $"{FreePorts.One()}", "key", "0", "500")).Text);
        Assert.Equal(
            "IOERR error or timeout connecting to the client", (await node.CallAsync("MIGRATE", "host.invalid", "6379", "key", "0", "500")).Text);
        string target = $"{secured.Port}";
        Assert.StartsWith("ERR Target instance replied with error: NOAUTH", (await node.CallAsync("MIGRATE", "127.0.0.1", target, "key", "0", "5000")).Text);
        Assert.StartsWith(
            "ERR Target instance replied with error: WRONGPASS",
            (await node.CallAsync("MIGRATE", "127.0.0.1", target, "key", "0", "5000", "AUTH", "wrong")).Text);
        Assert.Equal("OK", (await node.CallAsync("MIGRATE", "127.0.0.1", target, "key", "0", "5000", "AUTH2", "default", "secret")).Text);
        Assert.Equal("NOKEY", (await node.CallAsync("MIGRATE", "127.0.0.1", target, "key", "0", "5000", "AUTH", "secret")).Text);
    }
}
