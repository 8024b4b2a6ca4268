using System.Diagnostics;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using static AkkaKv.EndToEnd.Tests.Replication.ReplicationTestHelpers;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Many replicas at once, and frozen replicas: neither may delay clients.</summary>
public sealed class ManyReplicasTests
{
    [RequiresProgram("redis-server")]
    public async Task Several_replicas_share_snapshots_while_clients_write()
    {
        await using var master = await InProcessNode.StartAsync("akkakv.replication.full-sync-delay=1s", "akkakv.replication.full-sync-replicas=4");
        await master.WriteAsync(1, 5000);
        await using var one = await InProcessNode.StartAsync();
        await using var two = await InProcessNode.StartAsync();
        await using var three = await InProcessNode.StartAsync();
        using var redis = await RedisReplicationServer.StartAsync();
        IRespTestServer[] fleet = [one, two, three, redis];
        var writing = master.WriteAsync(2, 3000);
        await Task.WhenAll(fleet.Select(replica => replica.FollowAsync(master.Port)));
        await writing;
        foreach (var replica in fleet)
        {
            await AssertSameAsync(master, replica);
        }

        Assert.Equal("4", await master.InfoAsync("stats", "sync_full"));
        Assert.Equal("0", await master.InfoAsync("memory", "used_memory_snapshots"));
    }

    [Fact]
    public async Task The_first_replica_waits_for_the_configured_full_sync_delay()
    {
        await using var master = await InProcessNode.StartAsync("akkakv.replication.full-sync-delay=1h");
        await using var replica = await InProcessNode.StartAsync();
        Assert.StartsWith("OK", await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{master.Port}"));
        await Eventually.TrueAsync("it waits", async () =>
            (await master.InfoAsync("replication", "slave0"))?.Contains("state=wait_bgsave", StringComparison.Ordinal) == true);
        Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "repl-diskless-sync-delay", "0"));
        await replica.WaitLinkAsync();
    }

    [Fact]
    public async Task A_replica_that_does_not_read_a_growing_snapshot_is_dropped()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = await RespConnection.OpenAsync(master.Port);
        var value = new string('v', 100_000);
        for (var index = 0; index < 400; index++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", $"key:{index}", value)).Text);
        }

        Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "client-output-buffer-limit", "replica 5mb 5mb 60"));
        using var still = new TcpClient("127.0.0.1", master.Port);
        await still.GetStream().WriteAsync("REPLCONF capa eof capa psync2\r\nPSYNC ? -1\r\n"u8.ToArray());
        await Eventually.TrueAsync("the snapshot has begun", async () =>
            (await master.InfoAsync("replication", "slave0"))?.Contains("send_bulk", StringComparison.Ordinal) == true);
        for (var index = 0; index < 400; index++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", $"key:{index}", "changed")).Text);
        }

        await Eventually.TrueAsync("it is dropped", async () =>
            await master.InfoAsync("replication", "connected_slaves") == "0" && await master.InfoAsync("memory", "used_memory_snapshots") == "0");
    }

    [RequiresProgram("redis-server")]
    public async Task A_frozen_replica_delays_no_client_and_is_dropped_at_its_limit()
    {
        await using var master = await InProcessNode.StartAsync("akkakv.replication.backlog-size=1mb");
        Assert.Equal("OK", await master.CallAsync("CONFIG", "SET", "client-output-buffer-limit", "replica 8mb 0 0"));
        using var still = await RedisReplicationServer.StartAsync();
        await using var healthy = await InProcessNode.StartAsync();
        await still.FollowAsync(master.Port);
        await healthy.FollowAsync(master.Port);
        still.Signal("STOP");

        using var client = await RespConnection.OpenAsync(master.Port);
        var value = new string('v', 100_000);
        var longest = TimeSpan.Zero;
        for (var index = 0; index < 300; index++)
        {
            var start = Stopwatch.GetTimestamp();
            Assert.Equal("OK", (await client.CallAsync("SET", $"key:{index % 10}", value)).Text);
            var took = Stopwatch.GetElapsedTime(start);
            longest = took > longest ? took : longest;
        }

        // Allow a few seconds per write, for a busy machine. If the frozen replica delayed a write, the delay would be the replica's full timeout of a minute.
        Assert.InRange(longest.TotalSeconds, 0, 5);
        await Eventually.TrueAsync("the one that stands still is dropped", async () => await master.InfoAsync("replication", "connected_slaves") == "1");
        Assert.InRange(long.Parse((await master.InfoAsync("memory", "mem_total_replication_buffers"))!), 0, 12_000_000);
        await AssertSameAsync(master, healthy);

        still.Signal("CONT");
        await AssertSameAsync(master, still);
        Assert.Equal("3", await master.InfoAsync("stats", "sync_full"));
    }
}
