using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;
using AkkaKv.Node.Health;

namespace AkkaKv.EndToEnd.Tests.Operations;

/// <summary>The status of real machines, and the advice that the simulator cannot follow.</summary>
[Collection(WholeMachineCollection.Name)]
public sealed class MachineStatusTests
{
    private const int HttpPort = 8419;

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_status_lists_machines_without_their_own_traffic_and_its_commands_work()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync(options: new() { Settings = [$"akkakv.http.port={HttpPort}"] });
        ClusterMember master = await cluster.MasterAsync();
        ClusterMember[] others = [.. cluster.Members.Except([master])];

        // The command's own login is a request, and stays in the rate for 1.6 s.
        string text = await AwaitTextAsync(others[0].Host, master, " 0 requests/s, 0 clients", interval: TimeSpan.FromSeconds(3));
        Assert.All(cluster.Members, member => Assert.Matches($@"\n{member.Host} +ok +(master|replica) +shard1 +yes ", text));
        Assert.DoesNotMatch("(?i)sentinel|node|:6380", text);

        // The page's list of clients is these two replies.
        using RespConnection client = await master.ConnectAsync();
        await Eventually.TrueAsync("one client", async () => (await client.CallAsync("CLIENT", "LIST", "TYPE", "normal")).Text.Trim().Split('\n').Length == 1);
        Assert.Empty((await client.CallAsync("CLIENT", "LIST", "TYPE", "pubsub")).Text);
        using var http = new HttpClient();
        var metrics = MetricsReader.Read(await http.GetStringAsync($"http://{master.Host}:{HttpPort}/metrics"));
        Assert.Equal(new DriveInfo(master.Directory).TotalSize, metrics["akkakv_disk_size_bytes"]);
        Assert.InRange(metrics["akkakv_disk_free_bytes"], 1, metrics["akkakv_disk_size_bytes"] - 1);
        Assert.Equal(1, metrics[$"akkakv_machine_up{{machine=\"{others[1].Host}\"}}"]);

        cluster.ExpectFaults();
        await master.CallAsync("SETRANGE", "large", "20000000", "x");
        await master.CallAsync(ClusterMember.DataPort, "CONFIG", "SET", "maxmemory", "10mb");
        HealthProblem full = await ExpectAsync(master, "memory_full", "command raises the limit");
        await RunAsync(full.Command!.Replace("DIR", others[0].Directory, StringComparison.Ordinal).Split(' ')[1..]);
        await cluster.AwaitHealthyAsync();

        await master.KillAsync();
        text = await AwaitTextAsync(others[0].Host, master, $"degraded   A machine is down: {master.Host}.");
        Assert.Contains("$ akkakv start --data-dir DIR --no-new-cluster", text, StringComparison.Ordinal);

        await others[1].KillAsync();
        await AwaitTextAsync($"{others[0].Host}:{ClusterMember.SentinelPort}", master, "2 machines are down, and too few are left to serve");
        await Task.WhenAll(master.RestartAsync(), others[1].RestartAsync());
        await cluster.AwaitHealthyAsync();
    }

    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task The_advice_for_a_restore_an_unchecked_login_and_certificates_leads_to_a_healthy_cluster()
    {
        using StartedCluster cluster = await StartedCluster.StartAsync();
        ClusterMember master = await cluster.MasterAsync();
        ClusterMember[] others = [.. cluster.Members.Except([master])];
        await master.CallAsync("SET", "akkakv:restore-incomplete:{3560}", "1");
        await ExpectAsync(master, "restore_incomplete", "akkakv copy --promote --force");
        await RunAsync(["copy", "--promote", "--force", .. master.ToolOptions("--to")]);
        await cluster.AwaitHealthyAsync();

        // The router soon closes its port, but keeps this client until its park-timeout.
        using RespConnection client = await RespConnection.OpenAsync(others[0].Host, ClusterMember.ClientPort, null);
        await Task.WhenAll(master.KillAsync(), others[1].KillAsync());
        await ExpectAsync(client, "login_unchecked", "port 26379");
        await AwaitTextAsync($"{others[0].Host}:{ClusterMember.SentinelPort}", master, master.Host);

        using var authority = new TestCertificateAuthority();
        var (certFile, keyFile) = authority.Issue("machine", daysLeft: 1, daysOld: 30);
        await Task.WhenAll(
            master.RestartAsync(), others[1].RestartAsync(null, $"akkakv.tls.application-cert-file={certFile}", $"akkakv.tls.application-key-file={keyFile}"));
        Assert.Contains(others[1].Host, (await ExpectAsync(master, "certificate_expiring", "Replace the files")).Text, StringComparison.Ordinal);
        await WriteShortLivedCertificateAsync(certFile, keyFile);
        await ExpectAsync(master, "certificate_expired", "Replace the files");
        await File.WriteAllTextAsync(certFile, "not a certificate");
        await ExpectAsync(master, "reload_failed", "Correct the files");
        authority.Issue("machine");
        await cluster.AwaitStatusAsync(
            "sound certificates", status => status.Health == HealthLevel.Healthy && !status.Problems.Any(IsAboutCertificates), master);

        static bool IsAboutCertificates(HealthProblem problem) => problem.Kind is "certificate_expiring" or "reload_failed";
    }

    /// <summary>Waits for a problem whose advice has the given words. MachineAdviceCoverageTests looks for these calls.</summary>
    private static async Task<HealthProblem> ExpectAsync(ClusterMember member, string kind, string advice)
    {
        using RespConnection connection =
            await Eventually.ResultAsync<RespConnection>("an open port", async () => await member.ConnectAsync(ClusterMember.SentinelPort));
        return await ExpectAsync(connection, kind, advice);
    }

    private static Task<HealthProblem> ExpectAsync(RespConnection connection, string kind, string advice) => Eventually.ResultAsync(kind, async () =>
    {
        string reply = (await connection.CallAsync("INFO", "akkakv_status")).Text;
        return StatusJson.TryRead(reply[(reply.IndexOf(':') + 1)..])?.Problems
            .FirstOrDefault(problem => problem.Kind == kind && problem.Advice.Contains(advice, StringComparison.Ordinal));
    }, StartedCluster.Patience);

    private static Task<string> AwaitTextAsync(string address, ClusterMember owner, string part, TimeSpan? interval = null) =>
        Eventually.ResultAsync(part, async () =>
        {
            var (_, text) = await TestProcess.RunAsync(TestProcess.Program, "status", address, "--password-file", owner.PathOf("password"));
            return text.Contains(part, StringComparison.Ordinal) ? text : throw new IOException(text);
        }, StartedCluster.Patience, interval);

    /// <summary>A machine does not load a certificate that has expired already.</summary>
    private static Task WriteShortLivedCertificateAsync(string certFile, string keyFile)
    {
        using var key = ECDsa.Create();
        key.ImportFromPem(File.ReadAllText(keyFile));
        using X509Certificate2 certificate = new CertificateRequest("CN=machine", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddSeconds(20));
        return File.WriteAllTextAsync(certFile, certificate.ExportCertificatePem());
    }

    private static async Task RunAsync(string[] arguments)
    {
        var (exitCode, output) = await TestProcess.RunAsync(TestProcess.Program, arguments);
        Assert.True(exitCode == 0, output);
    }
}
