using System.Diagnostics;
using System.Security.Authentication;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Tls;

/// <summary>The TLS port of a data node: data transfer and client authentication.</summary>
public sealed class TlsPortTests(TlsNode node) : IClassFixture<TlsNode>
{
    [Fact]
    public async Task Both_ports_serve_the_same_data()
    {
        Assert.Equal("OK", (await node.CallAsync("SET", "tls:shared", "value")).Text);
        Assert.Equal("value", (await node.Node.CallAsync("GET", "tls:shared")).Text);
        Assert.Contains($":{node.Port} ", (await node.CallAsync("CLIENT", "INFO")).Text);
    }

    [Fact]
    public async Task INFO_shows_listeners_certificates_and_the_event_loop()
    {
        var info = (await node.CallAsync("INFO")).Text.Split("\r\n").Select(line => line.Split(':', 2)).Where(pair => pair is [not "module", _])
            .ToDictionary(pair => pair[0], pair => pair[1]);
        Assert.Equal($"name=tcp,bind=127.0.0.1,port={node.Node.Port}", info["listener0"]);
        Assert.Equal($"name=tls,bind=127.0.0.1,port={node.Port}", info["listener2"]);
        Assert.Equal(node.Known().ClientCertificateContext!.TargetCertificate.SerialNumber.TrimStart('0'), info["tls_server_cert_serial"].TrimStart('0'));
        Assert.Equal("none", info["tls_client_cert_serial"]);
        Assert.InRange(Number("tls_server_cert_expires_in_seconds"), 9 * 86400, 10 * 86400);
        Assert.InRange(Number("tls_ca_cert_expires_in_seconds"), 29 * 86400, 30 * 86400);
        Assert.True(Number("eventloop_cycles") > 0);
        Assert.True(Number("eventloop_duration_sum") >= Number("turn_max_usec"));

        long Number(string field) => long.Parse(info[field], null);
    }

    [Theory]
    [InlineData(SslProtocols.Tls12)]
    [InlineData(SslProtocols.Tls13)]
    public async Task Both_TLS_versions_are_supported(SslProtocols version)
    {
        var client = node.Known();
        client.EnabledSslProtocols = version;
        using var connection = await node.ConnectAsync(client);
        Assert.Equal("PONG", (await connection.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task Large_values_and_deep_pipelines_arrive_whole()
    {
        using var connection = await node.ConnectAsync();
        var large = new string('x', 5_000_000);
        Assert.Equal("OK", (await connection.CallAsync("SET", "tls:large", large)).Text);
        const int Count = 20_000;
        var requests = new StringBuilder();
        for (var index = 0; index < Count; index++)
        {
            requests.Append($"*2\r\n$4\r\nECHO\r\n$5\r\n{index:00000}\r\n");
        }

        var sending = connection.SendRawAsync(requests + "*2\r\n$3\r\nGET\r\n$9\r\ntls:large\r\n");
        for (var index = 0; index < Count; index++)
        {
            Assert.Equal($"{index:00000}", (await connection.ReceiveAsync()).Text);
        }

        await sending;
        Assert.Equal(large, (await connection.ReceiveAsync()).Text);
    }

    [Fact]
    public async Task Replies_wait_for_a_client_that_does_not_read()
    {
        using var connection = await node.ConnectAsync();
        var value = new string('y', 1_000_000);
        await connection.CallAsync("SET", "tls:slow", value);
        for (var index = 0; index < 40; index++)
        {
            await connection.SendAsync("GET", "tls:slow");
        }

        await Eventually.TrueAsync("replies that wait", async () =>
            (await node.Node.CallAsync("CLIENT", "LIST")).Text.Split('\n').Any(line => line.Contains($":{node.Port} ") && !line.Contains(" omem=0 ")));
        for (var index = 0; index < 40; index++)
        {
            Assert.Equal(value.Length, (await connection.ReceiveAsync()).Text.Length);
        }
    }

    [Fact]
    public async Task Messages_reach_a_subscriber_that_only_waits()
    {
        using var subscriber = await node.ConnectAsync();
        await subscriber.CallAsync("SUBSCRIBE", "tls:news");
        for (var index = 0; index < 100; index++)
        {
            Assert.Equal(1, (await node.Node.CallAsync("PUBLISH", "tls:news", $"{index}")).Integer);
            Assert.Equal($"{index}", (await subscriber.ReceiveAsync())[2].Text);
        }
    }

    [Fact]
    public async Task A_blocked_client_is_served_when_its_list_gets_an_element()
    {
        using var connection = await node.ConnectAsync();
        await connection.SendAsync("BLPOP", "tls:list", "0");
        await Eventually.TrueAsync("the blocked client", async () => (await RespConnection.InfoAsync(node.Node.Port, "clients", "blocked_clients")) == "1");
        await node.CallAsync("RPUSH", "tls:list", "element");
        Assert.Equal("element", (await connection.ReceiveAsync())[1].Text);
    }

    [Fact]
    public async Task A_client_without_a_certificate_is_not_served()
    {
        await AssertRefusedAsync(node.Authority.Client());
        await Eventually.TrueAsync("the reason in the log", () => Task.FromResult(node.Node.Process.Output.Contains("has shown no certificate")));
    }

    [Fact]
    public async Task A_client_with_another_authoritys_certificate_is_not_served()
    {
        using var other = new TestCertificateAuthority();
        await AssertRefusedAsync(node.Authority.Client(other.Node));
    }

    [Fact]
    public async Task A_client_with_an_expired_certificate_is_not_served() =>
        await AssertRefusedAsync(node.Authority.Client(node.Authority.Issue("expired-client", daysLeft: -1)));

    [Theory]
    [InlineData("PING\r\n")]
    [InlineData("*1\r\n$4\r\nPING\r\n")]
    [InlineData("GET / HTTP/1.1\r\n\r\n")]
    [InlineData("\u0016\u0003\u0001\u00ff\u00ffgarbage")]
    [InlineData("\u0080\u002e\u0001\0\u0002")]
    public async Task Bytes_that_are_not_TLS_do_not_affect_other_clients(string bytes)
    {
        using (var plain = await RespConnection.OpenAsync(node.Port))
        {
            await plain.SendRawAsync(bytes);
            await AssertEndsAsync(plain);
        }

        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task An_unfinished_handshake_times_out()
    {
        var clock = Stopwatch.StartNew();
        using var silent = await RespConnection.OpenAsync(node.Port);
        using var slow = await RespConnection.OpenAsync(node.Port);
        await slow.SendRawAsync("\u0016\u0003\u0001");
        await AssertEndsAsync(silent);
        await AssertEndsAsync(slow);
        Assert.InRange(clock.ElapsedMilliseconds, 4_000, 30_000);
        await Eventually.TrueAsync("nobody is left", async () =>
            !(await node.Node.CallAsync("CLIENT", "LIST")).Text.Contains($":{node.Port} "));
    }

    [Fact]
    public async Task Connections_that_come_and_go_leave_nothing_behind()
    {
        await Parallel.ForEachAsync(Enumerable.Range(0, 60), new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (index, _) =>
        {
            using var connection = await node.ConnectAsync();
            Assert.Equal($"{index}", (await connection.CallAsync("ECHO", $"{index}")).Text);
            if (index % 3 == 0)
            {
                await connection.SendAsync("GET", "tls:nobody-reads-this");
            }
        });
        await Eventually.TrueAsync("nobody is left", async () =>
            !(await node.Node.CallAsync("CLIENT", "LIST")).Text.Contains($":{node.Port} "));
    }

    [Fact]
    public async Task QUIT_ends_the_connection_cleanly()
    {
        using var connection = await node.ConnectAsync();
        Assert.Equal("OK", (await connection.CallAsync("QUIT")).Text);
        await Assert.ThrowsAsync<EndOfStreamException>(connection.ReceiveAsync);
    }

    [RequiresProgram("redis-cli")]
    public async Task Redis_cli_connects_to_the_TLS_port()
    {
        var (code,
            output) = await TestProcess.RunAsync("redis-cli", ["-h", "localhost", "-p", $"{node.Port}", .. node.Authority.RedisCli, "INCR", "tls:counter"]);
        Assert.Equal((0, "1"), (code, output));
        (_, output) = await TestProcess.RunAsync("redis-cli", ["-p", $"{node.Port}", "--tls", "--cacert", node.Authority.CaFile, "PING"]);
        Assert.DoesNotContain("PONG", output);
    }

    private static async Task AssertEndsAsync(RespConnection connection)
    {
        try
        {
            // The server may send a TLS alert first, which does not count as a reply.
            await connection.ReceiveAsync();
            Assert.Fail("the server has answered");
        }
        catch (Exception e) when (e is IOException or InvalidDataException)
        {
        }
    }

    /// <summary>With TLS 1.3 a client learns only after its handshake that it was refused.</summary>
    private async Task AssertRefusedAsync(System.Net.Security.SslClientAuthenticationOptions client)
    {
        var error = await Record.ExceptionAsync(async () =>
        {
            using var connection = await node.ConnectAsync(client);
            await connection.CallAsync("PING");
        });
        Assert.True(error is IOException or AuthenticationException, $"{error}");
    }
}
