using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Server.Local;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>Certificates and the cluster's secret change in all roles while a client writes.</summary>
public sealed class ClusterCredentialRotationTests
{
    private const string DownAfter = "akkakv.sentinel.master-defaults.down-after=5s";

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(120);

    private long _writes;

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_authority_and_the_certificates_are_replaced_without_an_error_and_a_failover_follows()
    {
        using var next = new TestCertificateAuthority();
        string[] sets = Sets(DownAfter);
        using var cluster = await LocalCluster.StartAsync(arguments: ["--tls", .. sets]);
        var files = LocalCertificates.In(cluster.Directory);
        var oldClient = next.Client((files.CertFile, files.KeyFile));
        oldClient.CertificateChainPolicy!.CustomTrustStore.ImportFromPemFile(files.CaFile);
        using var writer = await OpenWriterAsync(cluster, oldClient);

        File.AppendAllLines(files.CaFile, ["", File.ReadAllText(next.CaFile)]);
        await WriteUntilAllLogAsync(cluster, writer, "Reloaded the TLS", times: 1);
        File.Copy(next.Node.CertFile, files.CertFile, overwrite: true);
        await WriteUntilAllLogAsync(cluster, writer, "Cannot reload the TLS", times: 1);
        await AwaitMetricAsync(cluster, "akkakv_tls_reload_failed 1");
        File.Copy(next.Node.KeyFile, files.KeyFile, overwrite: true);
        await WriteUntilAllLogAsync(cluster, writer, "Reloaded the TLS", times: 2);
        File.Copy(next.CaFile, files.CaFile, overwrite: true);
        await WriteUntilAllLogAsync(cluster, writer, "Reloaded the TLS", times: 3);

        using var certificate = X509CertificateLoader.LoadCertificateFromFile(files.CertFile);
        await AwaitMetricAsync(
            cluster, $"akkakv_tls_certificate_expiry_timestamp_seconds{{kind=\"server\"}} {new DateTimeOffset(certificate.NotAfter).ToUnixTimeSeconds()}");
        await AwaitMetricAsync(cluster, "akkakv_tls_reload_failed 0");
        foreach (var port in PortsOf(cluster))
        {
            Assert.Equal("PONG", (await RespConnection.OnceAsync(port, next.Client(next.Node), "PING")).Text);
            await Assert.ThrowsAnyAsync<Exception>(() => RespConnection.OnceAsync(port, oldClient, "PING"));
        }

        await RestartAndFailOverAsync(cluster, writer, next.Client(next.Node), sets);
    }

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_secret_is_replaced_by_its_files_without_an_error_and_a_failover_follows()
    {
        using var directory = new TestDirectory();
        string[] sets = Sets(DownAfter, "akkakv.cluster.secret=", $"akkakv.cluster.secret-file={directory.Write("secret", "the-old-secret")}");
        using var cluster = await LocalCluster.StartAsync(arguments: sets);
        using var writer = await OpenWriterAsync(cluster, null);

        var previous = directory.Write("secret.previous", "the-old-secret");
        directory.Write("secret", "the-new-secret");
        await WriteUntilAllLogAsync(cluster, writer, "with a previous secret", times: 1);
        File.Delete(previous);
        await WriteUntilAllLogAsync(cluster, writer, "without a previous secret", times: 1);

        await RestartAndFailOverAsync(cluster, writer, null, sets);
        Assert.DoesNotMatch("cookies differ|has another akkakv.cluster.secret|the-(old|new)-secret", string.Concat(LogsOf(cluster)));
    }

    private static string[] Sets(params string[] settings) => [.. settings.SelectMany(setting => new[] { "--set", setting })];

    private static int[] PortsOf(LocalCluster cluster) => [cluster.RouterPort, .. cluster.DataPorts, .. cluster.SentinelPorts];

    private static IEnumerable<string> LogsOf(LocalCluster cluster) =>
        PortsOf(cluster).Select(port => File.ReadAllText(Path.ChangeExtension(cluster.ConfigurationFile(port), "log")));

    private static async Task<RespConnection> OpenWriterAsync(LocalCluster cluster, SslClientAuthenticationOptions? client)
    {
        await RespConnection.SetOnReplicasAsync(cluster.RouterPort, "writes", "0", replicas: 2, client);
        return await RespConnection.OpenAsync(cluster.RouterPort, client);
    }

    private static async Task AwaitMetricAsync(LocalCluster cluster, string line)
    {
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (var port in PortsOf(cluster))
        {
            await Eventually.TrueAsync(
                line, async () => (await http.GetStringAsync($"http://127.0.0.1:{port + LocalClusterOptions.HttpOffset}/metrics")).Contains(line));
        }
    }

    private static async Task KillAsync(int port, SslClientAuthenticationOptions? client)
    {
        var info = (await RespConnection.OnceAsync(port, client, "INFO", "server")).Text;
        TestProcess.Signal(int.Parse(info.Split("process_id:")[1].Split('\r')[0], CultureInfo.InvariantCulture), "KILL");
    }

    private Task WriteUntilAllLogAsync(LocalCluster cluster, RespConnection writer, string text, int times) =>
        Eventually.TrueAsync($"{times} times '{text}'", async () =>
    {
        var reply = await writer.CallAsync("INCR", "writes");
        Assert.Equal((false, ++_writes), (reply.IsError, reply.Integer));
        return LogsOf(cluster).All(log => log.Split(text).Length > times);
    });

    /// <summary>
    /// Restarts a replica and then kills the master. Existing connections survive a rotation of certificates or the secret, so only a restart shows that new
    /// connections work. The failover needs the restarted replica for its quorum.
    /// </summary>
    private async Task RestartAndFailOverAsync(LocalCluster cluster, RespConnection writer, SslClientAuthenticationOptions? client, string[] sets)
    {
        var address = await RespConnection.OnceAsync(cluster.SentinelPorts[0], client, "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster");
        var master = int.Parse(address[1].Text, CultureInfo.InvariantCulture);
        var replica = cluster.DataPorts.Last(port => port != master);
        await KillAsync(replica, client);
        using var restarted = TestProcess.AkkaKv(["node", cluster.ConfigurationFile(replica), .. sets]);
        await restarted.LineAsync("with roles sentinel is in the cluster", Patience);
        await RespConnection.SetOnReplicasAsync(cluster.RouterPort, "restarted", "yes", replicas: 2, client);

        await KillAsync(master, client);

        await Eventually.TrueAsync("a write at the new master", async () => (await writer.CallAsync("SET", "after", "yes")).Text == "OK", Patience);
        Assert.Equal($"{_writes}", (await writer.CallAsync("GET", "writes")).Text);
    }
}
