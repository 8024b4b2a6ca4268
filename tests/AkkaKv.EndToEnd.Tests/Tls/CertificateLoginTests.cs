using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>Login by client certificate, with <c>tls-auth-clients-user</c>.</summary>
public sealed class CertificateLoginTests : IDisposable
{
    private const string NoLogin = "NOAUTH Authentication required.";

    private readonly TestCertificateAuthority _authority = new();
    private readonly TestDirectory _directory = new();
    private readonly int _port = FreePorts.One();

    public void Dispose()
    {
        _authority.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task A_client_is_the_enabled_user_that_its_certificate_names()
    {
        using TestProcess node = TestProcess.AkkaKv("valkey-server", Conf("node", _port, "requirepass x"));
        await AssertLoginsAsync();

        // The first request exceeds both limits for unauthenticated clients: the argument count and the argument length.
        Assert.Equal("OK", await AskAsync("node", ["MSET", .. Enumerable.Repeat(new string('x', 20_000), 12)]));
        Assert.Contains("unauthenticated multibulk", await AskAsync("unknown", ["MSET", .. Enumerable.Repeat("x", 12)]));
        Assert.Contains("acl_access_denied_tls_cert:3\r", await AskAsync("node", "INFO", "stats"));

        using RespConnection client = await RespConnection.OpenAsync(_port, _authority.Client(_authority.Node));
        await client.CallAsync("CONFIG", "SET", "tls-auth-clients-user", "URI");
        Assert.Equal("spiffe://test/app", await AskAsync("app", "ACL", "WHOAMI"));
        Assert.Equal(NoLogin, await AskAsync("node", "PING"));
        await client.CallAsync("CONFIG", "SET", "tls-auth-clients", "no");
        Assert.Equal(NoLogin, await AskAsync("app", "PING"));
        await client.CallAsync("CONFIG", "SET", "tls-auth-clients", "yes", "tls-auth-clients-user", "off");
        Assert.Equal(NoLogin, await AskAsync("app", "PING"));
        await client.CallAsync("RESET");
        Assert.Equal(NoLogin, (await client.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task A_sentinel_also_logs_clients_in_by_certificate()
    {
        using TestProcess sentinel = TestProcess.AkkaKv("valkey-sentinel", Conf("sentinel", _port, "requirepass x"));
        await AssertLoginsAsync();
    }

    [Fact]
    public async Task The_clients_of_a_router_do_not_inherit_the_user_of_its_certificate()
    {
        (int nodePort, int sentinelPort) = (FreePorts.One(), FreePorts.One());
        using TestProcess node = TestProcess.AkkaKv("valkey-server", Conf("node", nodePort, "requirepass x"));
        using TestProcess sentinel = TestProcess.AkkaKv(
            "valkey-sentinel", Conf("sentinel", sentinelPort, $"tls-replication yes\nsentinel monitor mymaster 127.0.0.1 {nodePort} 1"));
        string[] settings = _authority.Settings(
            0, "akkakv.roles=gateway", $"akkakv.data-dir={_directory.FullName}", $"akkakv.router.port={_port}", "akkakv.router.tls-links=on",
            $"akkakv.router.sentinels=127.0.0.1:{sentinelPort}");
        using TestProcess router = TestProcess.AkkaKv(["node", .. settings.SelectMany(set => new[] { "--set", set })]);
        await Eventually.TrueAsync("the router reaches the master", async () => (await RespConnection.OnceAsync(_port, "AUTH", "x")).Text == "OK");
        Assert.Equal(NoLogin, (await RespConnection.OnceAsync(_port, "SET", "a", "b")).Text);
    }

    private async Task AssertLoginsAsync()
    {
        await Eventually.TrueAsync("it serves", async () => await AskAsync("node", "PING") == "PONG");
        Assert.Equal("node", await AskAsync("node", "ACL", "WHOAMI"));
        Assert.Equal(NoLogin, await AskAsync("disabled", "PING"));
        Assert.Equal(NoLogin, await AskAsync("unknown", "PING"));
        var log = await RespConnection.OnceAsync(_port, _authority.Client(_authority.Node), "ACL", "LOG");
        Assert.Equal(["tls-cert unknown", "tls-cert disabled"], log.Items.Select(entry => $"{entry[3].Text} {entry[9].Text}"));
    }

    private async Task<string> AskAsync(string name, params string[] request) =>
        (await RespConnection.OnceAsync(_port, _authority.Client(name == "node" ? _authority.Node : _authority.Issue(name)), request)).Text;

    private string Conf(string name, int port, string more) => _directory.Write($"{name}.conf", $"""
        bind 127.0.0.1
        port 0
        dir {Directory.CreateDirectory(Path.Combine(_directory.FullName, name)).FullName}
        tls-port {port}
        tls-cert-file {_authority.Node.CertFile}
        tls-key-file {_authority.Node.KeyFile}
        tls-ca-cert-file {_authority.CaFile}
        tls-auth-clients-user CN
        user node on ~* &* +@all
        user disabled off +@all
        user spiffe://test/app on +@all
        {more}
        """);
}
