using AkkaKv.Backup;
using AkkaKv.Backup.Servers;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Backups;

/// <summary>Tests <see cref="ClusterFinder"/> against real Redis and Valkey servers.</summary>
public sealed class RedisClusterFinderTests : IDisposable
{
    private const string Host = "127.0.0.1";

    private readonly TestDirectory _directory = new();
    private readonly List<TestProcess> _processes = [];
    private readonly JobEventLoop _loop = new(MachineServices.Real, new SilentLog());
    private readonly int _port = FreePorts.Block(8);

    public void Dispose()
    {
        _processes.ForEach(process => process.Dispose());
        _directory.Dispose();
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task An_unrelated_server_at_the_address_of_a_dead_master_is_skipped_for_the_promoted_replica(string server)
    {
        var master = await StartPairAsync(server);
        ClusterFinder[] finders = [FinderAt(_port), FinderAt(_port + 1)];
        foreach (var finder in finders)
        {
            Assert.Equal(_port, Assert.Single((await FindAsync(finder)).Masters).Address.Port);
        }

        await CallAsync(_port + 1, "CONFIG", "SET", "masterauth", "keeps-it-from-following-the-stranger");
        master.Kill();
        await master.EndAsync();
        await StartAsync(server, _port, "");
        Assert.True((await Assert.ThrowsAsync<BackupException>(() => FindAsync(finders[0]))).IsTransient);
        await CallAsync(_port + 1, "REPLICAOF", "NO", "ONE");

        foreach (var finder in finders)
        {
            Assert.Equal(_port + 1, Assert.Single((await FindAsync(finder)).Masters).Address.Port);
        }
    }

    [RequiresProgram(ReferenceServer.Redis70Server)]
    public async Task A_detached_replica_counts_as_the_new_master_only_when_the_old_master_follows_it()
    {
        var master = await StartPairAsync(ReferenceServer.Redis70Server);
        var finder = FinderAt(_port);
        await FindAsync(finder);
        await CallAsync(_port + 1, "REPLICAOF", "NO", "ONE");
        await CallAsync(_port + 1, "CONFIG", "SET", "repl-diskless-sync-delay", "0");

        // Repeat the discovery, because a single attempt does not wait long for the other servers once it has found the master.
        for (var search = 0; search < 10; search++)
        {
            await FindAsync(finder);
        }

        master.Kill();
        await master.EndAsync();
        Assert.True((await Assert.ThrowsAsync<BackupException>(() => FindAsync(finder))).IsTransient);
        await StartAsync(ReferenceServer.Redis70Server, _port, "");
        Assert.Equal(_port, Assert.Single((await FindAsync(finder)).Masters).Address.Port);

        await CallAsync(_port, "REPLICAOF", Host, $"{_port + 1}");
        await Eventually.TrueAsync("the new master", async () => (await FindAsync(finder)).Masters[0].Address.Port == _port + 1);
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server, "")]
    [InlineData(ReferenceServer.ValkeyServer, "for-sentinels")]
    public async Task A_sentinel_with_its_own_login_and_two_masters_needs_a_name(string server, string password)
    {
        await StartAsync(server, _port, "requirepass for-data");
        await StartAsync(server, _port + 1, "requirepass for-data");
        await StartAsync(
            server, _port + 2, $"requirepass \"{password}\"\nsentinel monitor one {Host} {_port} 1\nsentinel monitor two {Host} {_port + 1} 1", "--sentinel");

        Assert.Equal(_port + 1, Assert.Single((await FindAsync(Named("two"))).Masters).Address.Port);
        Assert.Equal(BackupFailureKind.Usage, (await Assert.ThrowsAsync<BackupException>(() => FindAsync(Named("")))).Failure);
        Assert.Equal(BackupFailureKind.Usage, (await Assert.ThrowsAsync<BackupException>(() => FindAsync(Named("three")))).Failure);
        Assert.Equal(BackupFailureKind.Denied, (await Assert.ThrowsAsync<BackupException>(() => FindAsync(FinderAt(_port + 2)))).Failure);

        ClusterFinder Named(string name) =>
            new(_loop,
                new ServerConnectionOptions { Address = new HostPort(Host, _port + 2), Password = "for-data", SentinelPassword = password, MasterName = name });
    }

    [RequiresProgram(ReferenceServer.Redis70Server)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_sentinel_discovered_through_the_master_overrules_that_master()
    {
        await StartPairAsync(ReferenceServer.Redis70Server);
        await CallAsync(_port, "ACL", "SETUSER", "default", "-slaveof", "-replicaof");
        await StartAsync(ReferenceServer.Redis70Server, _port + 2, $"sentinel monitor one {Host} {_port} 1", "--sentinel");
        await AwaitAsync("1]", _port, "PUBSUB", "NUMSUB", "__sentinel__:hello");
        var finder = FinderAt(_port);
        await FindAsync(finder);

        await AwaitAsync("OK", _port + 2, "SENTINEL", "FAILOVER", "one");

        await Eventually.TrueAsync("the new master", async () => (await FindAsync(finder)).Masters[0].Address.Port == _port + 1);
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task The_shards_of_a_cluster_keep_their_names_when_the_given_master_dies(string server)
    {
        for (var port = _port; port < _port + 3; port++)
        {
            await StartAsync(server, port, $"cluster-enabled yes\ncluster-port {port + 4}\ncluster-config-file nodes-{port}.conf\ncluster-node-timeout 2000");
            await CallAsync(port, "CLUSTER", "SET-CONFIG-EPOCH", $"{port}");
            await CallAsync(port, "CLUSTER", "MEET", Host, $"{_port}", $"{_port + 4}");
        }

        await CallAsync(_port, "CLUSTER", "ADDSLOTSRANGE", "0", "99");
        await CallAsync(_port + 1, "CLUSTER", "ADDSLOTSRANGE", "100", "16383");
        await AwaitAsync("cluster_slots_assigned:16384", _port + 2, "CLUSTER", "INFO");
        await CallAsync(_port + 2, "CLUSTER", "REPLICATE", await CallAsync(_port, "CLUSTER", "MYID"));
        await AwaitAsync("slave", _port, "CLUSTER", "NODES");
        var finder = FinderAt(_port);
        var before = (await FindAsync(finder)).Masters;

        _processes[0].Kill();
        await _processes[0].EndAsync();
        await CallAsync(_port + 2, "CLUSTER", "FAILOVER", "TAKEOVER");
        await StartAsync(server, _port, $"cluster-enabled yes\ncluster-port {_port + 7}\ncluster-config-file stranger.conf");
        await CallAsync(_port, "CLUSTER", "SET-CONFIG-EPOCH", "100000");
        await CallAsync(_port, "CLUSTER", "ADDSLOTSRANGE", "0", "16383");

        Assert.Equal(["0-99", "100-16383"], before.OrderBy(master => master.Address.Port).Select(master => master.Slots.ToString()));
        Assert.Equal(before.Select(master => master.Address.Port == _port ? master with { Address = new HostPort(Host, _port + 2) } : master),
            (await FindAsync(finder)).Masters);
    }

    private static async Task<string> CallAsync(int port, params string[] command)
    {
        var reply = await RespConnection.OnceAsync(port, command);
        Assert.False(reply.IsError, reply.Text);
        return reply.Text;
    }

    private static Task AwaitAsync(string text, int port, params string[] command) =>
        Eventually.TrueAsync(
            $"'{text}' from {port}", async () => (await RespConnection.OnceAsync(port, command)).ToString().Contains(text, StringComparison.Ordinal));

    private ClusterFinder FinderAt(int port) => new(_loop, new ServerConnectionOptions { Address = new HostPort(Host, port) });

    private Task<ClusterLayout> FindAsync(ClusterFinder finder) => _loop.RunAsync(() => finder.FindAsync(CancellationToken.None));

    private async Task<TestProcess> StartPairAsync(string server)
    {
        var master = await StartAsync(server, _port, "repl-diskless-sync-delay 0");
        await StartAsync(server, _port + 1, $"replicaof {Host} {_port}\ndbfilename replica.rdb");
        await AwaitAsync("master_link_status:up", _port + 1, "INFO", "replication");
        return master;
    }

    private async Task<TestProcess> StartAsync(string server, int port, string settings, params string[] options)
    {
        var process = TestProcess.Start(
            server, [_directory.Write($"{port}.conf", $"port {port}\nbind {Host}\ndir {_directory.FullName}\n{settings}\n"), .. options]);
        _processes.Add(process);
        await AwaitAsync("", port, "PING");
        return process;
    }
}
