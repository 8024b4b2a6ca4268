using System.Security.Authentication;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>The settings of TLS: at the start, in CONFIG GET, and changed while the node runs.</summary>
public sealed class TlsSettingsTests : IDisposable
{
    private readonly TestCertificateAuthority _authority = new();
    private readonly int _port = FreePorts.One();

    public void Dispose() => _authority.Dispose();

    [Fact]
    public async Task CONFIG_GET_shows_the_current_settings_but_no_password()
    {
        var encrypted = _authority.Issue("encrypted", "the-key-password");
        using var node = await DataNode.StartAsync(
            $"akkakv.gateway.tls-port={_port}", $"akkakv.tls.cert-file={encrypted.CertFile}", $"akkakv.tls.key-file={encrypted.KeyFile}",
            "akkakv.tls.key-password=the-key-password", "akkakv.tls.auth-clients=no", "akkakv.tls.protocols=TLSv1.3");
        var shown = (await node.CallAsync("CONFIG", "GET", "tls-*")).Items.Select(item => item.Text).Chunk(2).ToDictionary(pair => pair[0], pair => pair[1]);
        Assert.Equal($"{_port}", shown["tls-port"]);
        Assert.Equal(encrypted.CertFile, shown["tls-cert-file"]);
        Assert.Equal(encrypted.KeyFile, shown["tls-key-file"]);
        Assert.Equal("********", shown["tls-key-file-pass"]);
        Assert.Equal("no", shown["tls-auth-clients"]);
        Assert.Equal("TLSv1.3", shown["tls-protocols"]);
        Assert.Equal("no", shown["tls-replication"]);
        Assert.Equal("PONG", (await RespConnection.OnceAsync(_port, _authority.Client(), "PING")).Text);
        var old = _authority.Client();
        old.EnabledSslProtocols = SslProtocols.Tls12;
        await Assert.ThrowsAnyAsync<Exception>(() => RespConnection.OnceAsync(_port, old, "PING"));
        Assert.DoesNotContain("the-key-password", node.Process.Output);
    }

    [Fact]
    public async Task A_new_certificate_is_used_for_new_connections_and_a_bad_one_is_never_used()
    {
        using var node = await DataNode.StartAsync(
            _authority.Settings(_port, "akkakv.tls.auth-clients=optional", "akkakv.gateway.users.default.rules=on nopass ~* &* +@all"));
        using var before = await RespConnection.OpenAsync(_port, _authority.Client());
        Assert.Equal("node", await SubjectAsync());

        var fresh = _authority.Issue("fresh", "secret-of-the-key");
        Assert.Equal("OK", (await node.CallAsync(
            "CONFIG", "SET", "tls-cert-file", fresh.CertFile, "tls-key-file", fresh.KeyFile, "tls-key-file-pass", "secret-of-the-key")).Text);
        Assert.Equal("fresh", await SubjectAsync());
        Assert.Equal("PONG", (await before.CallAsync("PING")).Text);
        Assert.DoesNotContain("secret-of-the-key", (await node.CallAsync("CONFIG", "GET", "*")).Items.Select(item => item.Text));

        // CONFIG SET must refuse each of these certificate files: one that does not match the private key, a missing file, and a file that holds no
        // certificate.
        foreach (var wrong in (string[])[_authority.Node.CertFile, Path.Combine(_authority.Folder, "missing"), fresh.KeyFile])
        {
            var error = await node.CallAsync("CONFIG", "SET", "timeout", "77", "tls-cert-file", wrong);
            Assert.StartsWith("ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') - Unable to update TLS configuration", error.Text);
        }

        Assert.Equal("fresh", await SubjectAsync());
        Assert.Equal(fresh.CertFile, (await node.CallAsync("CONFIG", "GET", "tls-cert-file"))[1].Text);
        Assert.Equal("0", (await node.CallAsync("CONFIG", "GET", "timeout"))[1].Text);

        // Overwrite the certificate files in place, as renewal tools do. CONFIG SET with the same path must then reload them.
        var replaced = _authority.Issue("replaced");
        File.Copy(replaced.CertFile, fresh.CertFile, overwrite: true);
        File.Copy(replaced.KeyFile, fresh.KeyFile, overwrite: true);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "tls-cert-file", fresh.CertFile)).Text);
        Assert.Equal("replaced", await SubjectAsync());

        // The node reloads a renewed certificate by itself, whatever Valkey's reload interval setting says.
        var renewed = _authority.Issue("renewed");
        File.Copy(renewed.CertFile, fresh.CertFile, overwrite: true);
        File.Copy(renewed.KeyFile, fresh.KeyFile, overwrite: true);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "tls-auto-reload-interval", "3600")).Text);
        await Eventually.TrueAsync("the renewed certificate is shown", async () => await SubjectAsync() == "renewed");

        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "tls-auth-clients", "yes")).Text);
        await Assert.ThrowsAnyAsync<Exception>(() => RespConnection.OnceAsync(_port, _authority.Client(), "PING"));
    }

    [RequiresProgram("mkfifo")]
    public async Task Only_the_caller_waits_for_a_certificate_file_and_other_settings_read_none()
    {
        using var node = await DataNode.StartAsync(_authority.Settings(_port, "akkakv.tls.auth-clients=no"));
        var (fresh, pipe) = (_authority.Issue("fresh"), Path.Combine(_authority.Folder, "pipe"));
        Assert.Equal(0, (await TestProcess.RunAsync("mkfifo", pipe)).ExitCode);
        using var administrator = await RespConnection.OpenAsync(node.Port);
        var change = administrator.CallAsync("CONFIG", "SET", "tls-cert-file", pipe, "tls-key-file", fresh.KeyFile);

        // Opening the pipe returns when the node has opened it too. Its read then hangs, as on a stalled disk.
        await using (var writer = await Task.Run(() => new FileStream(pipe, FileMode.Open, FileAccess.Write, FileShare.ReadWrite)))
        {
            Assert.Equal("OK", (await node.CallAsync("SET", "key", "value")).Text);
            Assert.False(change.IsCompleted);
            await writer.WriteAsync(await File.ReadAllBytesAsync(fresh.CertFile));
        }

        Assert.Equal("OK", (await change).Text);
        Assert.Equal("OK", (await node.CallAsync("CONFIG", "SET", "tls-protocols", "TLSv1.3")).Text);
        Assert.Equal("fresh", await SubjectAsync());
    }

    [Fact]
    public async Task A_transaction_can_change_the_authorities_in_steps()
    {
        using var node = await DataNode.StartAsync(_authority.Settings(_port, "akkakv.gateway.users.default.rules=on nopass ~* &* +@all"));
        var directory = Directory.CreateDirectory(Path.Combine(_authority.Folder, "authorities")).FullName;
        File.Copy((await node.CallAsync("CONFIG", "GET", "tls-ca-cert-file"))[1].Text, Path.Combine(directory, "ca.crt"));
        using var client = await RespConnection.OpenAsync(node.Port);
        await client.CallAsync("MULTI");
        await client.CallAsync("CONFIG", "SET", "tls-ca-cert-dir", directory);
        await client.CallAsync("CONFIG", "SET", "tls-ca-cert-file", "");

        Assert.Equal(["OK", "OK"], (await client.CallAsync("EXEC")).Items.Select(item => item.Text));
        Assert.Equal("PONG", (await RespConnection.OnceAsync(_port, _authority.Client(_authority.Node), "PING")).Text);
    }

    [Fact]
    public async Task The_plain_port_can_be_off()
    {
        using var directory = new TestDirectory();
        using var process = TestProcess.AkkaKv([
            "node", .. _authority.Settings(_port, "akkakv.gateway.port=0", $"akkakv.data-dir={directory.FullName}").SelectMany(set => new[] { "--set", set }),
        ]);
        var client = _authority.Client(_authority.Node);
        await Eventually.TrueAsync("the TLS port", async () => (await RespConnection.OnceAsync(_port, client, "PING")).Text == "PONG");
        Assert.Equal("0", (await RespConnection.OnceAsync(_port, client, "CONFIG", "GET", "port"))[1].Text);
        Assert.Contains($"tcp_port:{_port}\r\n", (await RespConnection.OnceAsync(_port, client, "INFO", "server")).Text);
        Assert.Single(process.Output.Split('\n'), line => line.Contains("Ready to accept connections"));
    }

    [Theory]
    [InlineData("akkakv.tls.cert-file=/nowhere/node.crt", "akkakv.tls.cert-file: /nowhere/node.crt cannot be read")]
    [InlineData("akkakv.tls.key-file=", "akkakv.tls.key-file: expected a file, because akkakv.gateway.tls-port is set")]
    [InlineData("akkakv.tls.ca-file=", "akkakv.tls.ca-file: expected a file, or a directory in akkakv.tls.ca-dir, because akkakv.tls.auth-clients is not no")]
    [InlineData("akkakv.tls.protocols=SSLv3", "akkakv.tls.protocols: Invalid tls-protocols specified")]
    [InlineData("akkakv.tls.ciphers=HIGH:!aNULL", "akkakv.tls.ciphers: 'HIGH' is not the name of a cipher")]
    [InlineData("akkakv.tls.auth-clients=sometimes", "akkakv.tls.auth-clients: expected one of yes, no, optional, found 'sometimes'")]
    public async Task An_invalid_setting_fails_startup_with_an_error_that_names_it(string set, string expected)
    {
        using var directory = new TestDirectory();
        using var process = TestProcess.AkkaKv([
            "node", .. _authority.Settings(_port, $"akkakv.gateway.port={FreePorts.One()}", $"akkakv.data-dir={directory.FullName}", set)
                .SelectMany(given => new[] { "--set", given }),
        ]);
        Assert.NotEqual(0, await process.EndAsync());
        Assert.Contains(expected, process.Output);
    }

    [Fact]
    public async Task Chosen_ciphers_are_the_ones_that_are_used()
    {
        using var node = await DataNode.StartAsync(
            _authority.Settings(
                _port, "akkakv.tls.ciphers=ECDHE-ECDSA-AES128-GCM-SHA256", "akkakv.tls.ciphersuites=TLS_AES_128_GCM_SHA256", "akkakv.tls.auth-clients=no"));
        Assert.Equal("PONG", (await RespConnection.OnceAsync(_port, _authority.Client(), "PING")).Text);
        var other = _authority.Client();
#pragma warning disable CA1416 // The tests run where OpenSSL is.
        other.CipherSuitesPolicy = new([System.Net.Security.TlsCipherSuite.TLS_AES_256_GCM_SHA384]);
#pragma warning restore CA1416
        await Assert.ThrowsAnyAsync<Exception>(() => RespConnection.OnceAsync(_port, other, "PING"));
    }

    /// <summary>The name in the certificate that a new connection is shown.</summary>
    private async Task<string> SubjectAsync()
    {
        using var tcp = new System.Net.Sockets.TcpClient();
        await tcp.ConnectAsync("127.0.0.1", _port);
        using var stream = new System.Net.Security.SslStream(tcp.GetStream());
        await stream.AuthenticateAsClientAsync(_authority.Client());
        return stream.RemoteCertificate!.Subject["CN=".Length..];
    }
}
