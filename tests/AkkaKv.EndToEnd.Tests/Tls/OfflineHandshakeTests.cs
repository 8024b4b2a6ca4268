using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using AkkaKv.EndToEnd.Tests.Backups;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Network.Tls;
using TlsContext = AkkaKv.Network.Tls.TlsContext;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>Company certificates name URLs for their issuer, OCSP and revocation list. No handshake may call them, whether it succeeds or not.</summary>
public sealed class OfflineHandshakeTests : IDisposable
{
    private readonly TcpListener _issuer = new(IPAddress.Loopback, 0);
    private readonly TestCertificateAuthority _company;
    private readonly TestCertificateAuthority _other = new();

    public OfflineHandshakeTests()
    {
        _issuer.Start();
        _company = new TestCertificateAuthority(url: $"http://{_issuer.LocalEndpoint}");
    }

    public void Dispose()
    {
        _issuer.Dispose();
        _company.Dispose();
        _other.Dispose();
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task The_cluster_port_downloads_nothing(bool clientTrusts, bool serverTrusts)
    {
        using var deadline = new CancellationTokenSource(Eventually.DefaultDeadline);
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var server = await listener.AcceptTcpClientAsync();

        var accepting = NodeTls.AcceptAsync(server.GetStream(), Context(serverTrusts), deadline.Token);
        var failure = await Record.ExceptionAsync(() => NodeTls.ConnectAsync(client.GetStream(), Context(clientTrusts), deadline.Token));

        Assert.Equal(clientTrusts ? null : typeof(AuthenticationException), failure?.GetType());
        if (clientTrusts)
        {
            Assert.Equal(serverTrusts, (await accepting).Refusal is null);
        }

        Assert.False(_issuer.Pending());
    }

    /// <summary>Replicas, routers and sentinels connect with the same options as <c>akkakv ping</c>.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_client_port_and_its_clients_download_nothing(bool serverTrusts)
    {
        var port = FreePorts.One();
        using var node = await DataNode.StartAsync(_company.Settings(port, $"akkakv.tls.ca-file={CaFile(serverTrusts)}"));

        foreach (var clientTrusts in (bool[])[true, false])
        {
            var (code, output) = await TestProcess.RunAsync(TestProcess.Program,
                "ping", $"127.0.0.1:{port}", "--ca-file", CaFile(clientTrusts), "--cert-file", _company.Node.CertFile, "--key-file", _company.Node.KeyFile);
            Assert.True(serverTrusts && clientTrusts ? code == 0 : code != 0, output);
        }

        Assert.False(_issuer.Pending());
    }

    [LinuxFact]
    public async Task Https_to_a_store_or_a_status_page_downloads_nothing()
    {
        using var bucket = new MockBucket();
        using var certificate = X509Certificate2.CreateFromPemFile(_company.Node.CertFile, _company.Node.KeyFile);
        using var link = new SlowLink(bucket.Port, SslStreamCertificateContext.Create(certificate, null, offline: true));

        await RunAsync(trusts: true, 0, "backup", "list", MockBucket.Url);
        Assert.Contains("SSL_CERT_FILE", await RunAsync(trusts: false, 4, "backup", "list", MockBucket.Url));
        Assert.Contains("404", await RunAsync(trusts: true, 3, "status", $"{link.Endpoint}/bucket"));
        Assert.Contains("SSL", await RunAsync(trusts: false, 3, "status", $"{link.Endpoint}/bucket"));

        Assert.False(_issuer.Pending());

        async Task<string> RunAsync(bool trusts, int exitCode, params string[] arguments)
        {
            var variables = new Dictionary<string, string>(S3Server.VariablesFor(link.Endpoint)) { ["SSL_CERT_FILE"] = CaFile(trusts) };
            using var process = TestProcess.AkkaKv(variables, arguments);
            return await BackupCommandRunner.EndAsync(process, exitCode);
        }
    }

    private string CaFile(bool trusts) => (trusts ? _company : _other).CaFile;

    private TlsContext Context(bool trusts) =>
        new(new TlsSettings { CertFile = _company.Node.CertFile, KeyFile = _company.Node.KeyFile, CaFile = CaFile(trusts) });
}
