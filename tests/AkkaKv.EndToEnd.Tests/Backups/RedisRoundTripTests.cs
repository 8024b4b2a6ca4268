using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Takes the data of a real Redis through every tool and back. The tested build of Redis has no JSON, filters or search.</summary>
[Collection(WholeMachineCollection.Name)]
[Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
public sealed class RedisRoundTripTests : IDisposable
{
    private const string Archive = $"s3://{S3Server.Bucket}/shop";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    /// <summary>The last lengths before an encoding, an RDB length, or a listpack entry's header or back length changes.</summary>
    private static readonly int[] Lengths = [1, 20, 44, 63, 64, 125, 4_095, 8_192, 16_378, 16_383, 2_097_146];

    private readonly TestDirectory _directory = new();
    private readonly CopySource _redis = new(ReferenceServer.Redis88);

    public void Dispose()
    {
        _redis.Dispose();
        _directory.Dispose();
    }

    [RequiresProgram(ReferenceServer.Redis88Server, S3Server.Program)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Redis_returns_equal_values_after_a_copy_a_failover_a_backup_a_restore_and_an_export()
    {
        using var store = await S3Server.StartAsync();
        using var link = new SlowLink(store.Port);
        var variables = S3Server.VariablesFor(link.Endpoint);
        var source = await _redis.StartServerAsync();
        await FillAsync(source);

        List<string> expected;
        using (var first = await StartedCluster.StartAsync(members: 6))
        {
            expected = await CopyUnderWritesAsync(source, first);
            await (await first.MasterAsync()).KillAsync();
            var successor = await first.MasterAsync();
            await BackupCommandRunner.ResultAsync(variables, ["backup", "create", Archive, .. successor.ToolOptions("--from"), "--max-pause", "500ms"]);
        }

        // An archive does not depend on how its cluster was started.
        using var second = await LocalCluster.StartWithOneSentinelAsync(shards: 2, replicas: 0, "--set", "akkakv.sentinel.master-defaults.down-after=30s");
        await BackupCommandRunner.ResultAsync(variables, "restore", Archive, "--to", $"127.0.0.1:{second.RouterPort}");
        Assert.Equal("OK", (await RespConnection.OnceAsync(second.RouterPort, "AUTH", "shop", "secret")).Text);

        List<string> returned = [];
        foreach (var master in (int[])[second.DataPorts[0], second.DataPorts[0] + LocalCluster.ShardOffset])
        {
            var redis = await ExportAsync(second, master);
            returned.AddRange(ServerDataSetReader.Read(redis, databases: 1));
            Assert.Equal(42, (await RespConnection.OnceAsync(redis, "FCALL", "answer", "0")).Integer);
        }

        Assert.Equal(expected.Order(StringComparer.Ordinal), returned.Order(StringComparer.Ordinal));
    }

    private static async Task FillAsync(int port)
    {
        using var redis = await RespConnection.OpenAsync(port);
        await WriteAsync("FUNCTION", "LOAD", "#!lua name=shop\nredis.register_function('answer', function() return 42 end)");
        await WriteAsync("ACL", "SETUSER", "shop", "on", ">secret", "~*", "+@read");
        foreach (var length in Lengths.SelectMany(length => length > 1 << 20 ? [length] : (int[])[length - 1, length, length + 1]).Distinct())
        {
            await AddToEachTypeAsync($"length:{length}", "before", new string('v', length), "after");
            await WriteAsync("SET", $"length:{length}:string", new string('v', length));
        }

        foreach (var limit in ((int[])[7, 12, 15, 23, 31, 63]).Select(bits => Int128.One << bits))
        {
            await AddToEachTypeAsync($"within:{limit}", $"{-limit}", $"{limit - 1}");
            await AddToEachTypeAsync($"beyond:{limit}", $"{-limit - 1}", $"{limit}");
            await WriteAsync("MSET", $"within:{limit}:string", $"{limit - 1}", $"beyond:{limit}:string", $"{limit}");
        }

        foreach (var count in (int[])[128, 129, 512, 513])
        {
            await AddToEachTypeAsync($"count:{count}", [.. Enumerable.Range(0, count).Select(number => $"{number}")]);
        }

        await WriteAsync("ZADD", "scores", "-inf", "a", "inf", "b", "5e-324", "c", "1.7976931348623157e308", "d");
        foreach (var (form, number) in ((string[])["NOQUANT", "Q8", "BIN"]).SelectMany(form => Enumerable.Range(1, 20).Select(number => (form, number))))
        {
            await WriteAsync("VADD", $"vectors:{form}", "VALUES", "3", $"{number}", "-2.5", "7", $"item{number}", form, "SETATTR", $"{{\"n\":{number}}}");
        }

        async Task AddToEachTypeAsync(string name, params string[] values)
        {
            string[] pairs = [.. values.SelectMany((value, index) => (string[])[$"{index}", value])];
            await WriteAsync(["RPUSH", $"{name}:list", .. values]);
            await WriteAsync(["SADD", $"{name}:set", .. values]);
            await WriteAsync(["ZADD", $"{name}:zset", .. pairs]);
            await WriteAsync(["HSET", $"{name}:hash", .. pairs]);
            await WriteAsync(["HSETEX", $"{name}:expiring", "EX", "3600", "FIELDS", $"{values.Length}", .. pairs]);
            await WriteAsync(["XADD", $"{name}:stream", "*", .. pairs]);
        }

        async Task WriteAsync(params string[] request)
        {
            var reply = await redis.CallAsync(request);
            Assert.False(reply.IsError, reply.Text);
        }
    }

    /// <summary>Returns the source's data as of the cutover, after which its writes stay paused.</summary>
    private async Task<List<string>> CopyUnderWritesAsync(int source, StartedCluster target)
    {
        using var load = new CopySourceWriteLoad([source]);
        await load.MoreWritesAsync();
        using var copy = TestProcess.AkkaKv(
            ["copy", "--from", $"127.0.0.1:{source}", .. target.Members[0].ToolOptions("--to"), "--work-dir", _directory.FullName, "--json"]);
        await copy.LineAsync("\"phase\":\"following\"", Patience);
        await load.MoreWritesAsync();
        await copy.Input.WriteLineAsync("cutover");

        // A repair at the cutover would hide a bug in the replay.
        Assert.DoesNotContain("differ", await BackupCommandRunner.EndAsync(copy, 0));
        return ServerDataSetReader.Read(source, databases: 1);
    }

    /// <summary>Starts a Redis with one master's data, and returns its port.</summary>
    private async Task<int> ExportAsync(LocalCluster cluster, int master)
    {
        await Eventually.TrueAsync("a snapshot", async () => (await RespConnection.OnceAsync(master, "SAVE")).Text == "OK");
        var (saved, file) = (Path.Combine(cluster.Directory, $"data-{master}", "dump.rdb"), $"export-{master}.rdb");
        await BackupCommandRunner.RunAsync(0, "convert", "--for", "redis-8.8", saved, Path.Combine(_redis.Folder, file));
        var port = await _redis.StartServerAsync("--dbfilename", file);
        await Eventually.TrueAsync("the end of loading", async () => await RespConnection.InfoAsync(port, "persistence", "loading") == "0");
        return port;
    }
}
