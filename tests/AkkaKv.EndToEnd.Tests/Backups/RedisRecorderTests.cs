using AkkaKv.Backup;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Servers;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Backups;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>The backup recorder against Redis and Valkey masters, which have no CHECKPOINT command.</summary>
public sealed class RedisRecorderTests : IDisposable
{
    /// <summary>The slot of key "b", which the first master has.</summary>
    private const int Slot = 3300;

    private readonly JobEventLoop _loop = new(MachineServices.Real, new SilentLog());
    private readonly ContractCheckingArchiveWriter _archive = new();
    private readonly CancellationTokenSource _stop = new();
    private Task _following = Task.CompletedTask;

    public void Dispose() => _loop.Post(_stop.Cancel);

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server, "yes")]
    [InlineData(ReferenceServer.Redis88Server, "no")]
    [InlineData(ReferenceServer.ValkeyServer, "yes")]
    public async Task A_master_is_recorded_across_a_broken_link_and_WAIT_does_not_count_the_recorder(string server, string isDiskless)
    {
        using var source = new CopySource(ReferenceServer.Of(server));
        var port = await source.StartServerAsync("--repl-diskless-sync", isDiskless);
        using var client = await RespConnection.OpenAsync(port);
        if (server != ReferenceServer.Redis70Server)
        {
            await CallAsync(port, "HSETEX", "hash", "EX", "1000", "FIELDS", "1", "field", "value");
        }

        await FollowAsync(port);

        await client.CallAsync("INCR", "counter");
        await AwaitPointAsync();
        Assert.Equal(0, (await client.CallAsync("WAIT", "1", "300")).Integer);
        await client.CallAsync("CLIENT", "KILL", "TYPE", "replica");
        await client.CallAsync("INCR", "counter");
        await client.CallAsync("flushall");
        var point = await AwaitPointAsync();

        Assert.Equal(2, await ReadAsync(() => _archive.Count(point, "counter")));
        Assert.Equal("FLUSHALL", await ReadAsync(() => Assert.Single(Assert.Single(_archive.Resumable).Events).Command));
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task Restore_points_are_recorded_after_migrations_and_in_a_pause_but_not_while_a_slot_is_split(string server)
    {
        using var source = new CopySource(ReferenceServer.Of(server));
        await source.StartClusterAsync();
        var (first, second) = (source.Ports[0], source.Ports[1]);
        var (firstId, secondId) = (await CallAsync(first, "CLUSTER", "MYID"), await CallAsync(second, "CLUSTER", "MYID"));
        await CallAsync(first, "SET", "{b}moved", "1");
        var before = await FollowAsync(first);

        await CallAsync(second, "CLUSTER", "SETSLOT", $"{Slot}", "IMPORTING", firstId);
        await CallAsync(first, "CLUSTER", "SETSLOT", $"{Slot}", "MIGRATING", secondId);
        await CallAsync(first, "MIGRATE", "127.0.0.1", $"{second}", "{b}moved", "0", "30000");
        await Eventually.TrueAsync("the key in a log", () => ReadAsync(() => _archive.HasLogged("moved")));
        await CallAsync(second, "CLUSTER", "SETSLOT", $"{Slot}", "NODE", secondId);
        await CallAsync(first, "CLUSTER", "SETSLOT", $"{Slot}", "NODE", secondId);

        Assert.NotEqual(OwnerAt(before), OwnerAt(await AwaitPointAsync()));
        Assert.False(await ReadAsync(() => _archive.Points.Exists(point => OwnerAt(point) == OwnerAt(before) && _archive.Count(point, "moved") > 0)));

        if (server != ReferenceServer.Redis70Server)
        {
            await (server == ReferenceServer.ValkeyServer
                ? CallAsync(second, "CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", $"{Slot}", $"{Slot}", "NODE", firstId)
                : CallAsync(first, "CLUSTER", "MIGRATION", "IMPORT", $"{Slot}", $"{Slot}"));
            await Eventually.TrueAsync("the atomic migration back", async () => OwnerAt(await AwaitPointAsync()) == OwnerAt(before));

            // The first master's recorded replication stream mentions the key twice: it was deleted when its hash slot moved away, and imported when the slot
            // moved back.
            Assert.Equal(2, await ReadAsync(() => _archive.Count(before with { Shards = [_archive.Points[^1].Shards[0]] }, "moved")));
        }

        await CallAsync(first, "CLIENT", "PAUSE", "600000", "WRITE");
        Assert.False((await AwaitPointAsync()).IsOrdered);
    }

    [RequiresProgram(ReferenceServer.ValkeyServer)]
    public async Task Valkey_changes_a_slot_without_waiting_for_the_recorder()
    {
        using var source = new CopySource(ReferenceServer.Of(ReferenceServer.ValkeyServer));
        var bus = FreePorts.Block(2);
        var master = await source.StartServerAsync("--cluster-enabled", "yes", "--cluster-port", $"{bus}", "--cluster-config-file", "master.conf");
        var replica = await source.StartServerAsync("--cluster-enabled", "yes", "--cluster-port", $"{bus + 1}", "--cluster-config-file", "replica.conf");
        await CallAsync(master, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");
        await CallAsync(replica, "CLUSTER", "MEET", "127.0.0.1", $"{master}", $"{bus}");
        var id = await CallAsync(master, "CLUSTER", "MYID");
        await Eventually.TrueAsync("the replica's consent", async () => !(await RespConnection.OnceAsync(replica, "CLUSTER", "REPLICATE", id)).IsError);
        await Eventually.TrueAsync(
            "the replica at its master", async () => (await RespConnection.OnceAsync(master, "CLUSTER", "REPLICAS", id)).Items.Count == 1);
        await Eventually.TrueAsync(
            "the replica's stream", async () => (await CallAsync(master, "INFO", "replication")).Contains("state=online", StringComparison.Ordinal));
        await FollowAsync(master);
        await Eventually.TrueAsync(
            "the recorder's stream", async () => (await CallAsync(master, "INFO", "replication")).Contains("port=0,state=online", StringComparison.Ordinal));

        // Make the replication stream non-empty first. Otherwise the master would consider the backup recorder, at offset 0, to be caught up already.
        await CallAsync(master, "FLUSHALL");
        Assert.Equal("OK", await CallAsync(master, "CLUSTER", "SETSLOT", $"{Slot}", "STABLE", "TIMEOUT", "8000"));
        await AwaitPointAsync();
    }

    private static string OwnerAt(RestorePoint point) => point.Shards.Single(shard => shard.Slots.Has(Slot)).ChainId;

    private static async Task<string> CallAsync(int port, params string[] command)
    {
        var reply = await RespConnection.OnceAsync(port, command);
        Assert.False(reply.IsError, reply.Text);
        return reply.Text;
    }

    private Task<RestorePoint> FollowAsync(int port)
    {
        var access = new ServerConnectionOptions { Address = new HostPort("127.0.0.1", port) };
        _following = ReadAsync(
            () => new ClusterBackupRecorder(_loop, new ClusterFinder(_loop, access), access, _archive, new(), new JobProgress()).FollowAsync(_stop.Token))
            .Unwrap();
        return AwaitPointAsync();
    }

    private Task<RestorePoint> AwaitPointAsync()
    {
        var nowMs = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        return Eventually.ResultAsync("a restore point", () =>
        {
            Assert.Null(_following.Exception);
            return ReadAsync(() => _archive.Points.Find(point => point.TimeMs > nowMs));
        });
    }

    private Task<T> ReadAsync<T>(Func<T> read) => _loop.RunAsync(() => Task.FromResult(read()));
}
