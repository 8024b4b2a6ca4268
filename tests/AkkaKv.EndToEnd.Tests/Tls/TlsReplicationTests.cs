using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Replication;
using static AkkaKv.EndToEnd.Tests.Replication.ReplicationTestHelpers;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>
/// Tests replication over TLS (tls-replication), between AkkaKv nodes and between AkkaKv and a real redis-server. The plaintext ports are used only to compare
/// the data.
/// </summary>
public sealed class TlsReplicationTests : IDisposable
{
    private readonly TestCertificateAuthority _authority = new();
    private readonly int _masterPort = FreePorts.One();
    private readonly int _replicaPort = FreePorts.One();

    public void Dispose() => _authority.Dispose();

    [Fact]
    public async Task Our_replica_resynchronises_fully_and_partially_from_our_master()
    {
        await using var master = await OursAsync(_masterPort);
        await using var replica = await OursAsync(_replicaPort);
        using var link = new CuttableLink(_masterPort);
        await FollowAndCutAsync(master, replica, link);
        Assert.Equal("1", await master.InfoAsync("stats", "sync_full"));
        Assert.NotEqual("0", await master.InfoAsync("stats", "sync_partial_ok"));
        Assert.StartsWith($"ip=127.0.0.1,port={_replicaPort},state=online", await master.InfoAsync("replication", "slave0"));
    }

    [RequiresProgram("redis-server")]
    public async Task Our_replica_resynchronises_fully_and_partially_from_a_redis()
    {
        using var master = await RedisAsync(_masterPort);
        await using var replica = await OursAsync(_replicaPort);
        using var link = new CuttableLink(_masterPort);
        await FollowAndCutAsync(master, replica, link);
        Assert.NotEqual("0", await master.InfoAsync("stats", "sync_partial_ok"));
        Assert.StartsWith($"ip=127.0.0.1,port={_replicaPort},state=online", await master.InfoAsync("replication", "slave0"));
    }

    [RequiresProgram("redis-server")]
    public async Task A_redis_resynchronises_fully_and_partially_from_our_master()
    {
        await using var master = await OursAsync(_masterPort);
        using var replica = await RedisAsync(_replicaPort);
        using var link = new CuttableLink(_masterPort);
        await FollowAndCutAsync(master, replica, link);
        Assert.NotEqual("0", await master.InfoAsync("stats", "sync_partial_ok"));
        Assert.StartsWith($"ip=127.0.0.1,port={_replicaPort},state=online", await master.InfoAsync("replication", "slave0"));
    }

    [Fact]
    public async Task A_link_changes_to_TLS_at_run_time()
    {
        await using var master = await OursAsync(_masterPort);
        await using var replica = await OursAsync(_replicaPort, "akkakv.replication.tls=off");
        await replica.CallAsync("REPLICAOF", "127.0.0.1", $"{_masterPort}");
        await Eventually.TrueAsync("a link that plain bytes do not open", async () => await replica.InfoAsync("replication", "master_link_status") == "down");
        Assert.Equal("OK", await replica.CallAsync("CONFIG", "SET", "tls-replication", "yes"));
        await replica.WaitLinkAsync();
    }

    [Fact]
    public async Task MIGRATE_speaks_TLS_where_replication_does()
    {
        await using var source = await OursAsync(_masterPort);
        await using var target = await OursAsync(_replicaPort);
        var value = new string('v', 300_000);
        await source.CallAsync("SET", "key", value);
        Assert.Equal("OK", await source.CallAsync("MIGRATE", "127.0.0.1", $"{_replicaPort}", "key", "0", "10000"));
        Assert.Equal(value, await target.CallAsync("GET", "key"));
    }

    [Fact]
    public async Task A_master_of_another_authority_is_not_followed_and_the_log_says_why()
    {
        using var other = new TestCertificateAuthority();
        await using var master = await OursAsync(_masterPort);
        using var replica = await DataNode.StartAsync(
            other.Settings(_replicaPort, "akkakv.replication.tls=on", $"akkakv.replication.replicaof=127.0.0.1:{_masterPort}"));
        await replica.Process.LineAsync("the certificate is not trusted");
        Assert.Equal("down", await RespConnection.InfoAsync(replica.Port, "replication", "master_link_status"));
    }

    [Fact]
    public async Task Host_names_are_verified_when_verify_names_is_on()
    {
        var (certFile, keyFile) = _authority.Issue("elsewhere", host: "elsewhere.example");
        await using var master = await InProcessNode.StartAsync(
            _authority.Settings(_masterPort, $"akkakv.tls.cert-file={certFile}", $"akkakv.tls.key-file={keyFile}"));
        using var replica = await DataNode.StartAsync(
            _authority.Settings(
                _replicaPort, "akkakv.replication.tls=on", "akkakv.tls.verify-names=on", $"akkakv.replication.replicaof=127.0.0.1:{_masterPort}"));
        await replica.Process.LineAsync("the certificate is not for this host");
        await using var careless = await OursAsync(FreePorts.One());
        await careless.FollowAsync(_masterPort);
    }

    private static async Task FollowAndCutAsync(IRespTestServer master, IRespTestServer replica, CuttableLink link)
    {
        await master.WriteAsync(1, 2000);
        await master.CallAsync("SET", "large", new string('z', 3_000_000));
        await replica.FollowAsync(link.Port);
        await AssertSameAsync(master, replica);
        for (var round = 2; round < 5; round++)
        {
            var writing = master.WriteAsync(round, 2000);
            link.Cut();
            await writing;
            await AssertSameAsync(master, replica);
        }
    }

    private Task<InProcessNode> OursAsync(int tlsPort, params string[] sets) =>
        InProcessNode.StartAsync(_authority.Settings(tlsPort, ["akkakv.replication.tls=on", .. sets]));

    private Task<RedisReplicationServer> RedisAsync(int tlsPort) => RedisReplicationServer.StartAsync(
        "--tls-port", $"{tlsPort}", "--tls-replication", "yes", "--tls-ca-cert-file", _authority.CaFile,
        "--tls-cert-file", _authority.Node.CertFile, "--tls-key-file", _authority.Node.KeyFile);
}
