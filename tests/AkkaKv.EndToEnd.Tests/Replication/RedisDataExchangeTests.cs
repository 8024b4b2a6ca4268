using AkkaKv.EndToEnd.Tests.Differential;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Persistence.Files;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;

namespace AkkaKv.EndToEnd.Tests.Replication;

/// <summary>
/// Tests that random data transfers correctly between AkkaKv and Redis or Valkey in both directions, through replication and through data files.
/// </summary>
public sealed class RedisDataExchangeTests
{
    private const string AofDirectory = "appendonlydir";
    private const string AppendOnly = "akkakv.persistence.appendonly=on";

    /// <summary>
    /// The seed for the random data. Some seeds other than the default trigger the Redis and Valkey bugs that docs/reference/exchanging-data.md
    /// lists under "As their replica".
    /// </summary>
    private static int Seed => DifferentialTestHelpers.Setting("PEER_DATA_SEED", 1);

    [RequiresProgramTheory(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task An_AkkaKv_replica_gets_the_data_of_a_Redis_or_Valkey_master(string server)
    {
        using var master = new ReferenceRedisServer(ReferenceServer.Of(server));
        await using var ours = await InProcessNode.StartAsync();
        await ReplicateUnderLoadAsync(master.Peer, master.Port, ours.Port);
        Assert.Equal("0", await ours.InfoAsync("stats", "unexpected_error_replies"));
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task A_Redis_or_Valkey_replica_gets_the_data_of_an_AkkaKv_master(string server)
    {
        await using var ours = await InProcessNode.StartAsync();
        using var replica = new ReferenceRedisServer(ReferenceServer.Of(server));
        await ReplicateUnderLoadAsync(replica.Peer, ours.Port, replica.Port);
        Assert.Equal("1", await ours.InfoAsync("stats", "sync_full"));
    }

    [RequiresProgramTheory(ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis88Server, "yes")]
    [InlineData(ReferenceServer.Redis88Server, "no")]
    [InlineData(ReferenceServer.ValkeyServer, "yes")]
    [InlineData(ReferenceServer.ValkeyServer, "no")]
    public async Task AkkaKv_loads_Redis_and_Valkey_files(string server, string preamble)
    {
        using var theirs = new TestDirectory();
        using var peer = new ReferenceRedisServer(
            ReferenceServer.Of(server), "--dir", theirs.FullName, "--appendonly", "yes", "--aof-use-rdb-preamble", preamble);
        var load = new RandomCommandWorkload(peer.Peer, Seed);
        await load.RoundAsync(peer.Port);
        await RewriteAsync(peer.Port);
        await load.RoundAsync(peer.Port);
        var expected = ServerDataSetReader.Read(peer.Port);
        Assert.Equal("OK", (await RespConnection.OnceAsync(peer.Port, "SAVE")).Text);

        await using (var ours = await InProcessNode.StartWithFilesAsync(target => CopyAof(theirs.FullName, target), AppendOnly))
        {
            ServerDataSetReader.AssertSame(expected, ours.Port);
        }

        if (preamble == "no")
        {
            return;
        }

        await using (var ours = await InProcessNode.StartWithFilesAsync(target => CopyRdb(theirs.FullName, target)))
        {
            ServerDataSetReader.AssertSame(expected, ours.Port);
        }
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server, ReceiverFormatSupport.Redis70)]
    [InlineData(ReferenceServer.Redis88Server, ReceiverFormatSupport.Redis88)]
    [InlineData(ReferenceServer.ValkeyServer, ReceiverFormatSupport.Valkey9)]
    public async Task Redis_and_Valkey_load_AkkaKv_files(string server, ReceiverFormatSupport dialect)
    {
        var peer = ReferenceServer.Of(server);
        await using var ours = await InProcessNode.StartAsync(AppendOnly);
        var load = new RandomCommandWorkload(peer, Seed);
        await load.RoundAsync(ours.Port);

        // Valkey can load AkkaKv's incremental AOF files, but not a base file with expiring hash fields.
        if (peer != ReferenceServer.Valkey)
        {
            await RewriteAsync(ours.Port);
        }

        await load.RoundAsync(ours.Port);
        var expected = ServerDataSetReader.Read(ours.Port);
        Assert.Equal(1, (await RespConnection.OnceAsync(ours.Port, "WAITAOF", "1", "0", "0"))[0].Integer);
        Assert.Equal("OK", await ours.CallAsync("SAVE"));

        var folder = Path.Combine(ours.Folder, $"127.0.0.1-{ours.Port}");
        var rdb = Path.Combine(folder, "dump.rdb");
        var conversion = new RdbConversion(SystemDisk.Instance, SystemClock.Instance, SystemBackgroundWorkRunner.Instance, ServerDataSetReader.Databases);
        await AssertLoadsAsync("yes", target => CopyAof(folder, target));
        await AssertLoadsAsync("yes", target => Assert.Null(conversion.Convert(rdb, Path.Combine(target, AofDirectory), dialect, "appendonly.aof")));
        await AssertLoadsAsync("no", target => Assert.Null(conversion.Convert(rdb, Path.Combine(target, "dump.rdb"), dialect, appendFileName: null)));
        if (peer != ReferenceServer.Valkey)
        {
            await AssertLoadsAsync("no", target => CopyRdb(folder, target));
        }

        async Task AssertLoadsAsync(string appendOnly, Action<string> fill)
        {
            using var directory = new TestDirectory();
            fill(directory.FullName);
            using var theirs = new ReferenceRedisServer(peer, "--dir", directory.FullName, "--appendonly", appendOnly);
            await Eventually.TrueAsync("the end of the load", async () => (await RespConnection.OnceAsync(theirs.Port, "PING")).Text == "PONG");
            ServerDataSetReader.AssertSame(expected, theirs.Port);
        }
    }

    /// <summary>Sends one round of random writes before the replica attaches, one while it attaches, and one afterwards.</summary>
    private static async Task ReplicateUnderLoadAsync(ReferenceServer peer, int master, int replica)
    {
        var load = new RandomCommandWorkload(peer, Seed);
        await load.RoundAsync(master);
        await Task.WhenAll(RespConnection.OnceAsync(replica, "REPLICAOF", "127.0.0.1", $"{master}"), load.RoundAsync(master));
        await Eventually.TrueAsync("the link", async () => await RespConnection.InfoAsync(replica, "replication", "master_link_status") == "up");
        await load.RoundAsync(master);
        await ServerDataSetReader.AssertReplicatedAsync(master, replica);
    }

    private static async Task RewriteAsync(int port)
    {
        Assert.False((await RespConnection.OnceAsync(port, "BGREWRITEAOF")).IsError);
        await Eventually.TrueAsync("the end of the rewrite", async () =>
            (await RespConnection.OnceAsync(port, "INFO", "persistence")).Text is var info
            && info.Contains("aof_rewrite_in_progress:0", StringComparison.Ordinal) && info.Contains("aof_rewrite_scheduled:0", StringComparison.Ordinal));
    }

    internal static void CopyRdb(string from, string to) =>
        File.Copy(Path.Combine(from, "dump.rdb"), Path.Combine(Directory.CreateDirectory(to).FullName, "dump.rdb"));

    internal static void CopyAof(string from, string to)
    {
        var target = Directory.CreateDirectory(Path.Combine(to, AofDirectory));
        foreach (var file in new DirectoryInfo(Path.Combine(from, AofDirectory)).GetFiles())
        {
            file.CopyTo(Path.Combine(target.FullName, file.Name));
        }
    }
}
