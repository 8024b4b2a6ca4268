using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>
/// Tests TLS between cluster nodes: a process with a certificate from another certificate authority cannot join, even if it knows the cluster secret.
/// </summary>
public sealed class ClusterTlsTests
{
    [Fact]
    public async Task A_node_with_a_certificate_of_another_authority_is_refused_and_the_cluster_is_unaffected()
    {
        int port = FreePorts.Block(6);
        using var directory = new TestDirectory();
        using var ours = new TestCertificateAuthority();
        using var theirs = new TestCertificateAuthority();
        using TestProcess first = Node(directory, "first", port, seed: port + 1, ours);
        await first.LineAsync("Ready to accept connections");

        using TestProcess stranger = Node(directory, "stranger", port + 2, seed: port + 1, theirs);
        using TestProcess second = Node(directory, "second", port + 4, seed: port + 1, ours);

        await stranger.LineAsync("is not a node of this cluster: the certificate is not trusted");
        await first.LineAsync($"127.0.0.1:{port + 5} with roles data is in the cluster");
        Assert.DoesNotContain($"127.0.0.1:{port + 3} with roles", first.Output);
        Assert.Equal("PONG", (await RespConnection.OnceAsync(port, "PING")).Text);
    }

    private static TestProcess Node(TestDirectory directory, string name, int port, int seed, TestCertificateAuthority authority) => TestProcess.AkkaKv(
        "node",
        "--set", $"akkakv.name={name}",
        "--set", $"akkakv.data-dir={directory.FullName}",
        "--set", $"akkakv.gateway.port={port}",
        "--set", $"akkakv.replication.role-wait=0s",
        "--set", $"akkakv.tls.cert-file={authority.Node.CertFile}",
        "--set", $"akkakv.tls.key-file={authority.Node.KeyFile}",
        "--set", $"akkakv.tls.ca-file={authority.CaFile}",
        "--set", $"akkakv.cluster.tls=on",
        "--set", $"akkakv.cluster.port={port + 1}",
        "--set", $"akkakv.cluster.seeds=127.0.0.1:{seed}",
        "--set", $"akkakv.cluster.secret=known-to-everybody");
}
