using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using static AkkaKv.EndToEnd.Tests.Replication.ReplicationTestHelpers;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>Full resynchronisations from a snapshot that is taken while clients write.</summary>
public sealed class FullSyncTests
{
    private const int KeyCount = 40_000;

    [Fact]
    public async Task Replicas_that_attach_while_everything_changes_get_the_data_of_the_master()
    {
        await using var master = await InProcessNode.StartAsync();
        await FillAsync(master);
        await using var one = await InProcessNode.StartAsync();
        await using var two = await InProcessNode.StartAsync();
        using var stop = new CancellationTokenSource();
        var changing = ChangeUntilAsync(master, 1, stop.Token);
        await Task.WhenAll(one.FollowAsync(master.Port), two.FollowAsync(master.Port));
        await stop.CancelAsync();
        await changing;
        await AssertSameAsync(master, one);
        await AssertSameAsync(master, two);
        Assert.Equal("2", await master.InfoAsync("stats", "sync_full"));
        Assert.Equal("0", await master.InfoAsync("memory", "used_memory_snapshots"));
    }

    [RequiresProgram("redis-server")]
    public async Task A_redis_that_attaches_while_everything_changes_gets_our_data()
    {
        await using var master = await InProcessNode.StartAsync();
        await FillAsync(master);
        using var redis = await RedisReplicationServer.StartAsync();
        using var stop = new CancellationTokenSource();
        var changing = ChangeUntilAsync(master, 2, stop.Token);
        await redis.FollowAsync(master.Port);
        await stop.CancelAsync();
        await changing;
        await AssertSameAsync(master, redis);
    }

    [Fact]
    public async Task A_replica_that_does_not_read_pauses_its_snapshot_and_gets_it_intact_later()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = await RespConnection.OpenAsync(master.Port);
        var value = new string('v', 100_000);
        for (var index = 0; index < 400; index++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", $"key:{index}", value)).Text);
        }

        using var slow = new TcpClient("127.0.0.1", master.Port);
        var stream = slow.GetStream();
        await stream.WriteAsync("REPLCONF capa eof capa psync2\r\nPSYNC ? -1\r\n"u8.ToArray());
        await Eventually.TrueAsync("the snapshot has begun", async () =>
            (await master.InfoAsync("replication", "slave0"))?.Contains("send_bulk", StringComparison.Ordinal) == true);

        // Overwrite all keys. The snapshot is stalled by the slow replica and has not reached most of them, so the master must keep their old values in memory.
        for (var index = 0; index < 400; index++)
        {
            Assert.Equal("OK", (await client.CallAsync("SET", $"key:{index}", "changed")).Text);
        }

        Assert.InRange(long.Parse((await master.InfoAsync("memory", "used_memory_snapshots"))!), 10_000_000, 45_000_000);

        // The snapshot must contain each original value once, followed by the EOF delimiter of the diskless transfer.
        var (received, mark) = (0L, "");
        var buffer = new byte[1 << 20];
        var tail = "";
        while (mark.Length == 0 || !tail.EndsWith(mark, StringComparison.Ordinal))
        {
            var count = await stream.ReadAsync(buffer).AsTask().WaitAsync(Eventually.DefaultDeadline);
            Assert.NotEqual(0, count);
            received += count;
            tail = (tail.Length > 200 ? tail[^200..] : tail) + System.Text.Encoding.Latin1.GetString(buffer, 0, count);
            if (mark.Length == 0 && tail.IndexOf("$EOF:", StringComparison.Ordinal) is >= 0 and var at && tail.Length >= at + 45)
            {
                mark = tail.Substring(at + 5, 40);
            }
        }

        Assert.InRange(received, 400 * 100_000, (400 * 100_000) + 100_000);
        Assert.Equal("0", await master.InfoAsync("memory", "used_memory_snapshots"));
    }

    [Fact]
    public async Task A_replica_without_EOF_support_gets_a_length_prefixed_snapshot_and_then_the_stream()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = await RespConnection.OpenAsync(master.Port);
        for (var index = 0; index < 200; index++)
        {
            await client.CallAsync("SET", $"key:{index}", new string('v', 100_000));
        }

        using var old = new TcpClient("127.0.0.1", master.Port);
        var stream = new BufferedStream(old.GetStream());
        await old.GetStream().WriteAsync("PSYNC ? -1\r\n"u8.ToArray());
        Assert.StartsWith("+FULLRESYNC ", await LineAsync(stream));
        var length = await LineAsync(stream);
        while (length.Length == 0)
        {
            length = await LineAsync(stream);
        }

        Assert.Empty(Directory.GetFiles(master.Folder, "replica-*"));
        var rdb = new byte[int.Parse(length.AsSpan(1), System.Globalization.CultureInfo.InvariantCulture)];
        await stream.ReadExactlyAsync(rdb).AsTask().WaitAsync(Eventually.DefaultDeadline);
        using var store = new KeyValueStore(16, hashSeed: 0x5EED);
        var reader = new RdbReader(new RdbKeyspaceLoader(store));
        Assert.Equal(rdb.Length, reader.Feed(rdb));
        reader.Complete();
        Assert.Equal(200, store[0].Count);
        await client.CallAsync("SET", "behind", "it");
        Assert.Equal("*2", await LineAsync(stream));
    }

    [Fact]
    public async Task A_replica_that_goes_away_during_its_snapshot_leaves_nothing_behind()
    {
        await using var master = await InProcessNode.StartAsync();
        using var client = await RespConnection.OpenAsync(master.Port);
        for (var index = 0; index < 400; index++)
        {
            await client.CallAsync("SET", $"key:{index}", new string('v', 100_000));
        }

        for (var round = 0; round < 20; round++)
        {
            using var leaving = await RespConnection.OpenAsync(master.Port);
            await leaving.SendAsync("REPLCONF", "capa", "eof");
            await leaving.ReceiveAsync();
            await leaving.SendAsync("PSYNC", "?", "-1");
            Assert.StartsWith("FULLRESYNC", (await leaving.ReceiveAsync()).Text);
            await client.CallAsync("SET", $"key:{round}", "changed");
            leaving.Dispose();
            await Eventually.TrueAsync("nothing is kept", async () =>
                await master.InfoAsync("replication", "connected_slaves") == "0" && await master.InfoAsync("memory", "used_memory_snapshots") == "0");
        }
    }

    private static async Task<string> LineAsync(Stream stream)
    {
        var line = new System.Text.StringBuilder();
        var next = new byte[1];
        while (true)
        {
            await stream.ReadExactlyAsync(next).AsTask().WaitAsync(Eventually.DefaultDeadline);
            if (next[0] == '\n')
            {
                return line.ToString().TrimEnd('\r');
            }

            line.Append((char)next[0]);
        }
    }

    private static async Task FillAsync(IRespTestServer master)
    {
        using var connection = await RespConnection.OpenAsync(master.Port);
        for (var index = 0; index < KeyCount; index++)
        {
            string[] request = index % 4 == 0 ? ["SET", $"bulk:{index}", $"value {index}", "EX", "5000"] : ["SET", $"bulk:{index}", $"value {index}"];
            await connection.SendAsync(request);
        }

        for (var index = 0; index < KeyCount; index++)
        {
            Assert.False((await connection.ReceiveAsync()).IsError);
        }
    }

    private static async Task ChangeUntilAsync(IRespTestServer master, int seed, CancellationToken stop)
    {
        var random = new Random(seed);
        using var connection = await RespConnection.OpenAsync(master.Port);
        while (!stop.IsCancellationRequested)
        {
            const int together = 50;
            for (var index = 0; index < together; index++)
            {
                await connection.SendAsync(Change(random));
            }

            for (var index = 0; index < together; index++)
            {
                await connection.ReceiveAsync();
            }
        }
    }

    private static string[] Change(Random random)
    {
        var key = $"bulk:{random.Next(KeyCount)}";
        return random.Next(12) switch
        {
            0 => ["DEL", key],
            1 => ["RENAME", key, $"bulk:{random.Next(KeyCount)}"],
            2 => ["MOVE", key, "2"],
            3 => ["APPEND", key, "more"],
            4 => ["SETRANGE", key, "2", "xyz"],
            5 => ["PERSIST", key],
            6 => ["EXPIRE", key, "4000"],
            7 when random.Next(500) == 0 => ["FLUSHDB"],
            8 when random.Next(50) == 0 => ["SWAPDB", "0", "2"],
            9 => ["SET", $"new:{random.Next()}", "x"],
            _ => ["SET", key, new string('o', random.Next(50))],
        };
    }
}
