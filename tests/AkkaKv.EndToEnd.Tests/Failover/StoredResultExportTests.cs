using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Persistence;
using AkkaKv.EndToEnd.Tests.Replication;

namespace AkkaKv.EndToEnd.Tests.Failover;

/// <summary>The results that a shard stores for its routers are in its stream, files and backups, and reach no other server's data from there.</summary>
public sealed class StoredResultExportTests
{
    /// <summary>Without compression, a test can find the records in an RDB file.</summary>
    private static readonly string[] WithFiles =
    [
        "--set", "akkakv.sentinel.master-defaults.down-after=5s", "--set", "akkakv.router.park-timeout=15s",
        "--set", "akkakv.persistence.appendonly=on", "--set", "akkakv.persistence.rdbcompression=off",
    ];

    [RequiresProgram(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Redis_and_Valkey_get_equal_data_from_a_stream_and_from_files_with_results()
    {
        using LocalCluster cluster = await LocalCluster.StartAsync(sentinels: 1, arguments: WithFiles);
        using var load = new CheckedWriteLoad(cluster.RouterPort);
        await AwaitRecordingAsync(cluster);
        int master = await cluster.MasterPortAsync();
        string[] following = ["--replicaof", "127.0.0.1", $"{master}", "--replica-priority", "0"];
        using ReferenceRedisServer redis70 = new(ReferenceServer.Redis70, following), redis88 = new(ReferenceServer.Redis88, following);
        using ReferenceRedisServer valkey = new(ReferenceServer.Valkey, following);
        ReferenceRedisServer[] replicas = [redis70, redis88, valkey];
        await Task.WhenAll(replicas.Select(replica => Eventually.TrueAsync(
            $"the link of {replica.Peer.Server}", () => RespConnection.InfoHasAsync(replica.Port, "replication", "master_link_status:up"))));
        string? snapshots = await RespConnection.InfoAsync(master, "stats", "sync_full");

        // A busy link always has results, so a snapshot that is taken under load has some.
        await RespConnection.OnceAsync(master, "BGREWRITEAOF");
        Assert.Equal("ok", await AofFolder.RewrittenAsync(master));
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SAVE")).Text);
        await load.AwaitProgressAsync();
        await load.StopAsync();
        string folder = await FolderAsync(master);
        Assert.All((string[])["dump.rdb", "*.base.rdb", "*.incr.aof"], files => Assert.NotEmpty(RegistrationsWithResults(folder, files)));

        await using InProcessNode saved = await InProcessNode.StartWithFilesAsync(target => RedisDataExchangeTests.CopyRdb(folder, target));
        foreach (ReferenceRedisServer replica in replicas)
        {
            await ServerDataSetReader.AssertReplicatedAsync(master, replica.Port);
            Assert.Equal("0", await RespConnection.InfoAsync(replica.Port, "stats", "unexpected_error_replies"));
            await AssertLoadsAsync(replica.Peer, "yes", target => RedisDataExchangeTests.CopyAof(folder, target), master);
            await AssertLoadsAsync(replica.Peer, "no", target => RedisDataExchangeTests.CopyRdb(folder, target), saved.Port);
        }

        // Another snapshot would have hidden that a replica could not follow the stream.
        Assert.Equal(snapshots, await RespConnection.InfoAsync(master, "stats", "sync_full"));
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_restore_brings_back_the_keys_of_a_backup_and_none_of_its_results()
    {
        using var directory = new TestDirectory();
        string archive = Path.Combine(directory.FullName, "archive");
        using (LocalCluster source = await LocalCluster.StartAsync(sentinels: 1, arguments: WithFiles))
        using (var load = new CheckedWriteLoad(source.RouterPort))
        {
            await AwaitRecordingAsync(source);
            await BackupCommandRunner.RunAsync(0, "backup", "create", archive, "--from", $"127.0.0.1:{source.RouterPort}");
            await load.StopAsync();
        }

        string[] registrations = RegistrationsWithResults(archive, "base.rdb");
        Assert.NotEmpty(registrations);

        using LocalCluster target = await LocalCluster.StartAsync(sentinels: 1, arguments: WithFiles);
        await BackupCommandRunner.RunAsync(0, "restore", archive, "--to", $"127.0.0.1:{target.RouterPort}");
        int master = await target.MasterPortAsync();
        Assert.Equal(2, (await RespConnection.OnceAsync(master, "EXISTS", "{a}counter", "{a}calls")).Integer);

        // The snapshot has all that the master stores, and the append-only file all that it has stored meanwhile.
        Assert.Equal("OK", (await RespConnection.OnceAsync(master, "SAVE")).Text);
        string folder = await FolderAsync(master);
        string files = Read(folder, "dump.rdb") + Read(folder, "*.aof");
        Assert.DoesNotContain(registrations, registration => files.Contains(registration, StringComparison.Ordinal));
    }

    /// <summary>
    /// Waits until the router has registered at the master, which it must be sending writes to. The master then puts results into its stream, and its replicas
    /// run REPLCONF far more often than anything else makes them.
    /// </summary>
    private static Task AwaitRecordingAsync(LocalCluster cluster) => Eventually.TrueAsync("the router's registration", async () =>
    {
        int replica = int.Parse((await RespConnection.OnceAsync(await cluster.MasterPortAsync(), "ROLE"))[2][0][1].Text, null);
        string calls = (await RespConnection.InfoAsync(replica, "commandstats", "cmdstat_replconf"))!.Split('=', ',')[1];
        return long.Parse(calls, null) > 200;
    });

    private static async Task AssertLoadsAsync(ReferenceServer peer, string appendOnly, Action<string> fill, int equalServer)
    {
        using var directory = new TestDirectory();
        fill(directory.FullName);
        using var server = new ReferenceRedisServer(peer, "--dir", directory.FullName, "--appendonly", appendOnly);
        await Eventually.TrueAsync("the end of the load", async () => (await RespConnection.OnceAsync(server.Port, "PING")).Text == "PONG");
        ServerDataSetReader.AssertSame(ServerDataSetReader.Read(equalServer), server.Port);
    }

    private static async Task<string> FolderAsync(int port) => (await RespConnection.OnceAsync(port, "CONFIG", "GET", "dir"))[1].Text;

    private static string Read(string folder, string pattern) =>
        string.Concat(Directory.GetFiles(folder, pattern, SearchOption.AllDirectories).Select(file => Encoding.Latin1.GetString(File.ReadAllBytes(file))));

    /// <summary>The eight bytes of each registration that has a record of results in the files, of either kind in <c>records.proto</c>.</summary>
    private static string[] RegistrationsWithResults(string folder, string pattern)
    {
        const string Length = @"[\x80-\xFF]*[\x00-\x7F]";

        // Field 7, whose own first field is the registration.
        const string LinkResults = $@"\x3A{Length}\x09";

        // Field 16, whose first flags say that a registration follows.
        const string PackedResults = $@"\x82\x01{Length}[\x01\x03]";

        MatchCollection records = Regex.Matches(Read(folder, pattern), $"(?s)(?:akkakv-record..?|record:)(?:{LinkResults}|{PackedResults})(.{{8}})");
        return [.. records.Select(record => record.Groups[1].Value).Distinct()];
    }
}
