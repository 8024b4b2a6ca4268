using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary><c>akkakv local --tls</c>: a router, data nodes and sentinels that only speak TLS.</summary>
public sealed class TlsTopologyTests
{
    /// <summary>The time limit for the topology, which starts seven processes, possibly on a busy machine.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_killed_master_is_replaced_and_the_router_goes_on()
    {
        using var directory = new TestDirectory();
        var basePort = FreePorts.Block(60);
        using var process = TestProcess.AkkaKv(
            "local", "--tls", "--base-port", $"{basePort}", "--data-dir", directory.FullName, "--set", "akkakv.sentinel.master-defaults.down-after=5s");
        await process.LineAsync("Ready after", Patience);
        var client = Client(directory.FullName);
        await RespConnection.SetOnReplicasAsync(basePort, "key", "value", replicas: 2, client);
        var master = await MasterAsync(basePort + 12, client);
        await Assert.ThrowsAnyAsync<Exception>(() => RespConnection.OnceAsync(basePort, "PING"));

        var (code, _) = await TestProcess.RunAsync(
            TestProcess.Program, "ping", $"127.0.0.1:{basePort + 11}", "--ca-file", Path.Combine(directory.FullName, "ca.crt"),
            "--cert-file", Path.Combine(directory.FullName, "node.crt"), "--key-file", Path.Combine(directory.FullName, "node.key"));
        Assert.Equal(0, code);

        var info = (await RespConnection.OnceAsync(master, client, "INFO", "server")).Text;
        var pid = int.Parse(info.Split("process_id:")[1].Split('\r')[0], CultureInfo.InvariantCulture);
        TestProcess.Signal(pid, "KILL");
        await Eventually.TrueAsync("a sentinel that names another master", async () => await MasterAsync(basePort + 12, client) != master, Patience);
        await Eventually.TrueAsync(
            "the router's new master", async () => (await RespConnection.OnceAsync(basePort, client, "SET", "after", "1")).Text == "OK", Patience);
        Assert.Equal("value", (await RespConnection.OnceAsync(basePort, client, "GET", "key")).Text);

        await Eventually.TrueAsync(
            "the other replica follows",
            async () => (await RespConnection.OnceAsync(await MasterAsync(basePort + 12, client), client, "INFO", "replication")).Text.Contains("state=online"),
            Patience);
        process.Signal("TERM");
        Assert.Equal(0, await process.EndAsync());
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task Busy_clients_of_two_shards_get_correct_counter_values()
    {
        using var directory = new TestDirectory();
        var basePort = FreePorts.Block(160);
        using var process = TestProcess.AkkaKv(
            "local", "--tls", "--shards", "2", "--replicas", "0", "--base-port", $"{basePort}", "--data-dir", directory.FullName, "--set",
            "akkakv.sentinel.master-defaults.down-after=10s");
        await process.LineAsync("Ready after", Patience);
        var client = Client(directory.FullName);
        await Eventually.TrueAsync("the router serves", async () => (await RespConnection.OnceAsync(basePort, client, "SET", "a", "0")).Text == "OK", Patience);

        // Several clients use the router's links to the masters at once.
        await Task.WhenAll(Enumerable.Range(0, 6).Select(async _ =>
        {
            using RespConnection connection = await RespConnection.OpenAsync(basePort, client);
            for (var i = 0; i < 400; i++)
            {
                Assert.False((await connection.CallAsync("INCR", i % 2 == 0 ? "a" : "b")).IsError);
            }
        }));
        Assert.Equal(["1200", "1200"], (await RespConnection.OnceAsync(basePort, client, "MGET", "a", "b")).Items.Select(item => item.Text));
    }

    private static async Task<int> MasterAsync(int sentinelPort, SslClientAuthenticationOptions client)
    {
        RespValue address = await RespConnection.OnceAsync(sentinelPort, client, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
        return int.Parse(address[1].Text, CultureInfo.InvariantCulture);
    }

    private static SslClientAuthenticationOptions Client(string folder) => new()
    {
        TargetHost = "localhost",
        ClientCertificateContext = SslStreamCertificateContext.Create(
            X509Certificate2.CreateFromPemFile(Path.Combine(folder, "node.crt"), Path.Combine(folder, "node.key")), null, offline: true),
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(Path.Combine(folder, "ca.crt")) },
            RevocationMode = X509RevocationMode.NoCheck,
        },
    };
}
