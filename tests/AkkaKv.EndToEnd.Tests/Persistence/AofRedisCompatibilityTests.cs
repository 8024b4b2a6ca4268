using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Persistence;

/// <summary>redis-server starts from AkkaKv's append-only file, and AkkaKv starts from redis-server's.</summary>
public sealed class AofRedisCompatibilityTests
{
    private static readonly string[] On = ["akkakv.persistence.appendonly=on", "akkakv.persistence.save="];

    [RequiresProgram("redis-server", "redis-check-aof")]
    public async Task Redis_and_AkkaKv_load_each_others_AOF_with_the_same_digest()
    {
        using var node = await DataNode.StartAsync(On);
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 6);
        await node.CallAsync("BGREWRITEAOF");
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 7);
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 8);
        var digest = await EndAsync(node);
        var (code, verdict) = await TestProcess.RunAsync("redis-check-aof", node.AofPath("appendonly.aof.manifest"));
        Assert.True(code == 0 && verdict.Contains("All AOF files and manifest are valid", StringComparison.Ordinal), verdict);

        using (var redis = await RedisAsync(node.Folder, "--aof-use-rdb-preamble", "no"))
        {
            Assert.Equal(digest, await AofFolder.DigestAsync(redis.Port));
            await AofFolder.WriteAllTypesAsync(redis.Port, seed: 9);
            await RespConnection.OnceAsync(redis.Port, "BGREWRITEAOF");
            await AofFolder.WriteAllTypesAsync(redis.Port, seed: 10);
            Assert.Equal("ok", await AofFolder.RewrittenAsync(redis.Port));
            digest = await redis.EndAsync();
        }

        // The AOF base file that redis-server wrote is in command format, not RDB format.
        Assert.Contains("appendonly.aof.3.base.aof", node.AofFiles());
        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 11);
        digest = await EndAsync(node);
        using (var redis = await RedisAsync(node.Folder))
        {
            Assert.Equal(digest, await AofFolder.DigestAsync(redis.Port));
            digest = await redis.EndAsync();
        }

        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
    }

    [RequiresProgram("redis-server", "redis-check-aof")]
    public async Task Redis_passes_over_typed_records_in_a_snapshot_in_the_stream_and_in_the_AOF()
    {
        using var cluster = await LocalCluster.StartAsync(replicas: 2, sentinels: 1, "--set", On[0], "--set", "akkakv.persistence.appendfsync=always");
        var master = await cluster.MasterPortAsync();
        await Eventually.TrueAsync(
            "the feature level", async () => await RespConnection.InfoAsync(master, "replication", "feature_level") == $"{FeatureLevels.Supported}");
        Task CountAsync(int step) => RespConnection.OnceAsync(cluster.RouterPort, "EVAL", $"return redis.call('INCRBY', KEYS[1], {step})", "1", "count");
        await CountAsync(1);
        await RespConnection.OnceAsync(master, "BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(master));

        using var replica = await RedisReplicationServer.StartAsync("--replica-priority", "0");
        await replica.FollowAsync(master);
        await CountAsync(10);
        await Eventually.TrueAsync("the write at the replica", async () => (await RespConnection.OnceAsync(replica.Port, "GET", "count")).Text == "11");
        Assert.Equal("0", await replica.InfoAsync("stats", "unexpected_error_replies"));

        var folder = (await RespConnection.OnceAsync(master, "CONFIG", "GET", "dir"))[1].Text!;
        var files = string.Concat(Directory.GetFiles(Path.Combine(folder, "appendonlydir")).Select(File.ReadAllText));
        Assert.Contains("akkakv-record", files);
        Assert.Contains("record:", files);
        var (code, verdict) = await TestProcess.RunAsync("redis-check-aof", Path.Combine(folder, "appendonlydir", "appendonly.aof.manifest"));
        Assert.True(code == 0, verdict);
        using var redis = await RedisAsync(folder);
        Assert.Equal("11", (await RespConnection.OnceAsync(redis.Port, "GET", "count")).Text);
    }

    [RequiresProgram("redis-server")]
    public async Task Redis_loads_the_AOF_left_by_an_interrupted_rewrite()
    {
        using var node = await DataNode.StartAsync(On);
        await AofFolder.WriteAllTypesAsync(node.Port, seed: 12);
        var digest = await EndAsync(node);

        // The files left by a crash during an AOF rewrite: two incremental files and a partial base file.
        File.WriteAllText(node.AofPath("appendonly.aof.2.incr.aof"), "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$5\r\nlater\r\n$1\r\n1\r\n");
        File.AppendAllText(node.AofPath("appendonly.aof.manifest"), "file appendonly.aof.2.incr.aof seq 2 type i\n");
        File.WriteAllText(node.AofPath("appendonly.aof.2.base.rdb.1.new"), "REDIS0010");
        using (var redis = await RedisAsync(node.Folder))
        {
            Assert.NotEqual(digest, digest = await AofFolder.DigestAsync(redis.Port));
            Assert.Equal("1", (await RespConnection.OnceAsync(redis.Port, "GET", "later")).Text);
            await redis.EndAsync();
        }

        await node.RestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
        await node.CallAsync("SET", "latest", "1");
        Assert.DoesNotContain("appendonly.aof.2.base.rdb.1.new", node.AofFiles());
        Assert.Equal(4, node.AofFiles().Length);
        await node.CallAsync("BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.3.incr.aof", "appendonly.aof.manifest"], node.AofFiles());
        digest = await AofFolder.DigestAsync(node.Port);
        await node.KillAndRestartAsync();
        Assert.Equal(digest, await AofFolder.DigestAsync(node.Port));
    }

    [Theory]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_single_file_of_an_older_Redis_becomes_the_base(bool withRdb)
    {
        using var node = await DataNode.StartAsync(On);
        await node.CallAsync("SET", "key", "value");
        await node.CallAsync("BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        node.Process.Kill();
        await node.Process.EndAsync();
        byte[] commands = [.. "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*3\r\n$3\r\nSET\r\n$5\r\nlater\r\n$1\r\n1\r\n"u8];
        var rdb = withRdb ? File.ReadAllBytes(node.AofPath("appendonly.aof.2.base.rdb")) : [];
        Directory.Delete(node.AofPath(), recursive: true);
        File.WriteAllBytes(Path.Combine(node.Folder, "appendonly.aof"), [.. rdb, .. commands]);
        await node.RestartAsync();
        Assert.Equal("1", (await node.CallAsync("GET", "later")).Text);
        Assert.Equal(withRdb ? "value" : "", (await node.CallAsync("GET", "key")).Text);
        Assert.Equal(["appendonly.aof", "appendonly.aof.1.incr.aof", "appendonly.aof.manifest"], node.AofFiles());
        Assert.False(File.Exists(Path.Combine(node.Folder, "appendonly.aof")));
        await node.CallAsync("BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(node.Port));
        Assert.Equal(["appendonly.aof.2.base.rdb", "appendonly.aof.2.incr.aof", "appendonly.aof.manifest"], node.AofFiles());
        await node.KillAndRestartAsync();
        Assert.Equal("1", (await node.CallAsync("GET", "later")).Text);
    }

    /// <summary>Stops a node cleanly; returns the digest of its data.</summary>
    private static async Task<string> EndAsync(DataNode node)
    {
        var digest = await AofFolder.DigestAsync(node.Port);
        node.Process.Signal("TERM");
        Assert.Equal(0, await node.Process.EndAsync());
        return digest;
    }

    private static async Task<RedisServerLoadingAof> RedisAsync(string folder, params string[] arguments)
    {
        var peer = new RedisServerLoadingAof(folder, arguments);
        await Eventually.TrueAsync("redis-server", async () => (await RespConnection.OnceAsync(peer.Port, "PING")).Text == "PONG");
        return peer;
    }

    /// <summary>A redis-server that runs on an AkkaKv node's data directory.</summary>
    private sealed class RedisServerLoadingAof : IDisposable
    {
        private readonly TestProcess _process;

        public RedisServerLoadingAof(string folder, string[] arguments) => _process = TestProcess.Start("redis-server", [
            "--port", $"{Port}", "--bind", "127.0.0.1", "--dir", folder, "--save", "", "--appendonly", "yes", "--enable-debug-command", "yes", .. arguments,
        ]);

        public int Port { get; } = FreePorts.One();

        public async Task<string> EndAsync()
        {
            var digest = await AofFolder.DigestAsync(Port);
            _process.Signal("TERM");
            await _process.EndAsync();
            return digest;
        }

        public void Dispose() => _process.Dispose();
    }
}
