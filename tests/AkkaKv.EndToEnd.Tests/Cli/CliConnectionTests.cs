using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.EndToEnd.Tests.Tls;

namespace AkkaKv.EndToEnd.Tests.Cli;

/// <summary>Logins, TLS and lost connections of <c>akkakv cli</c>, and the addresses of the other commands.</summary>
public sealed class CliConnectionTests(TlsNode server) : IClassFixture<TlsNode>
{
    private string Port => $"{server.Node.Port}";

    [Theory]
    [InlineData("--user ann -a wrong", "AUTH failed: WRONGPASS")]
    [InlineData("-n 99", "SELECT 99 failed")]
    public async Task No_command_runs_after_a_refused_login_or_database(string options, string message)
    {
        var (exitCode, output, errors) = await CliProcess.RunAsync(CliProcess.Ours, ["-p", Port, .. options.Split(' '), "set", "refused", "1"]);

        Assert.Equal((1, ""), (exitCode, output));
        Assert.Contains(message, errors, StringComparison.Ordinal);
        Assert.True((await server.Node.CallAsync("GET", "refused")).IsNull);
    }

    [Fact]
    public async Task A_password_for_a_server_without_one_is_only_a_warning()
    {
        using var cli = new CliProcess(CliProcess.Ours, ["-p", Port, "ping"], password: "sesame");

        Assert.Equal((0, "PONG\n", $"Warning: 127.0.0.1:{Port} has no password, and ignores the given one.\n"), await cli.EndAsync());
    }

    [Fact]
    public async Task A_command_whose_connection_is_lost_is_not_repeated_and_ends_the_pipe()
    {
        using var cli = new CliProcess(CliProcess.Ours, ["-p", Port]);
        await cli.TypeAsync("client id\nblpop nothing 0\nset after-loss 1");
        var id = await cli.ReadLinesAsync(1);
        await Eventually.TrueAsync("the blocked client", async () => (await server.Node.CallAsync("CLIENT", "LIST", "ID", id)).Text.Contains("cmd=blpop"));

        await server.Node.CallAsync("CLIENT", "KILL", "ID", id);

        Assert.Equal((1, "", $"127.0.0.1:{Port}: the connection was closed. The command may or may not have run\n"), await cli.EndAsync());
        Assert.True((await server.Node.CallAsync("GET", "after-loss")).IsNull);
    }

    [LinuxFact]
    public async Task An_argument_keeps_its_bytes_and_a_closed_output_ends_the_client() =>
        Assert.Equal((0, " ff fe 0a"), await TestProcess.RunAsync(
            "sh", "-c", "\"$0\" cli -p $1 -r -1 echo \"$(printf '\\377\\376')\" | head -n 1 | od -An -tx1", TestProcess.Program, Port));

    /// <summary>It runs with the members, because <c>akkakv ping</c> has fixed deadlines that an overloaded machine misses.</summary>
    [LinuxFact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Members)]
    public async Task Without_a_ca_file_rediss_needs_a_certificate_from_the_systems_authorities_that_names_the_host()
    {
        var (port, authority) = (FreePorts.One(), server.Authority);
        var (certFile, keyFile) = authority.Issue("other", host: "localhost");
        using var node = await DataNode.StartAsync(
            authority.Settings(port, "akkakv.tls.auth-clients=no", $"akkakv.tls.cert-file={certFile}", $"akkakv.tls.key-file={keyFile}"));
        var trusting = $"SSL_CERT_FILE={authority.CaFile}";

        Assert.Equal((0, "PONG"), await TestProcess.RunAsync("env", trusting, TestProcess.Program, "ping", $"rediss://localhost:{port}"));
        Assert.Contains("not for this host", (await TestProcess.RunAsync("env", trusting, TestProcess.Program, "ping", $"rediss://127.0.0.1:{port}")).Output);
        Assert.Contains("not trusted", (await TestProcess.RunAsync(TestProcess.Program, "cli", $"rediss://localhost:{port}", "ping")).Output);
    }

    [Fact]
    public async Task Every_command_logs_in_by_a_URL_or_the_variable()
    {
        using var node = await DataNode.StartAsync();
        using var archive = new TestDirectory();
        await node.CallAsync("ACL", "SETUSER", "ann", "on", ">a/b@c", "~*", "&*", "+@all");
        await node.CallAsync("CONFIG", "SET", "requirepass", "sesame");
        var url = $"redis://ann:a%2Fb@c@127.0.0.1:{node.Port}";

        Assert.Equal((0, "ann"), await RunAsync("wrong", "cli", "--no-auth-warning", "-u", url, "acl", "whoami"));
        Assert.Equal((0, "default"), await RunAsync("sesame", "cli", "-p", $"{node.Port}", "acl", "whoami"));
        Assert.Equal((0, "PONG"), await RunAsync("sesame", "ping", $"redis://127.0.0.1:{node.Port}"));
        Assert.Equal(0, (await RunAsync("stale", "ping", $"127.0.0.1:{node.Port}")).ExitCode);
        Assert.Equal(1, (await RunAsync("wrong", "status", url)).ExitCode);
        Assert.Contains("cluster support disabled", (await RunAsync("wrong", "cluster", "drain", url)).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("wrong", "backup", "create", Path.Combine(archive.FullName, "archive"), "--from", url)).ExitCode);
    }

    private static async Task<(int ExitCode, string Output)> RunAsync(string password, params string[] arguments)
    {
        using var process = TestProcess.AkkaKv(new Dictionary<string, string> { ["REDISCLI_AUTH"] = password }, arguments);
        return (await process.EndAsync(), process.Output);
    }
}
