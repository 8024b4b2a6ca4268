using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

/// <summary>Tests a node that listens on several addresses, and a node that listens only on a Unix socket.</summary>
public sealed class ListenAddressBindingTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    private string SocketPath => Path.Combine(_directory.FullName, "akkakv.sock");

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task A_node_listens_on_all_its_addresses_and_goes_on_without_one_that_may_be_missing()
    {
        if (!OperatingSystem.IsLinux())
        {
            return; // Other systems have only one loopback address.
        }

        using DataNode node = await DataNode.StartAsync("akkakv.gateway.host=127.0.0.1 -240.0.0.1 127.0.0.2");
        using var second = new TcpClient();
        await second.ConnectAsync("127.0.0.2", node.Port);
        Assert.Equal("127.0.0.1 -240.0.0.1 127.0.0.2", (await node.CallAsync("CONFIG", "GET", "bind")).Items[1].Text);
    }

    [RequiresProgramTheory("redis-cli")]
    [InlineData("0")]
    [InlineData("1")]
    public async Task A_node_without_a_port_serves_its_unix_socket_with_and_without_portable_sockets(string portable)
    {
        using TestProcess node = Start(new() { ["DOTNET_AKKAKV_PORTABLE_SOCKETS"] = portable });
        await node.LineAsync($"Ready to accept connections on {SocketPath}");
        await Eventually.TrueAsync("an answer", async () => await CliAsync("PING") == "PONG");
        Assert.DoesNotContain("127.0.0.1:", node.Output);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(SocketPath));
        }

        Assert.Equal("OK", await CliAsync("SET", "a", new string('x', 100_000)));
        Assert.Equal("100000", await CliAsync("STRLEN", "a"));
        var client = await CliAsync("CLIENT", "INFO");
        Assert.Contains($" addr={SocketPath}:0 laddr={SocketPath}:0 ", client);
        Assert.Contains(" flags=U ", client);
        Assert.Equal("0", await CliAsync("CLIENT", "KILL", "ADDR", $"{SocketPath}:0"));
        Assert.Equal($"unixsocket\n{SocketPath}\nunixsocketperm\n600", await CliAsync("CONFIG", "GET", "unixsocket", "unixsocketperm"));
        Assert.Contains("tcp_port:0", await CliAsync("INFO", "server"));

        // The socket file that SIGKILL leaves behind must not keep the next node from starting.
        node.Kill();
        await node.EndAsync();
        Assert.True(File.Exists(SocketPath));
        using TestProcess next = Start([]);
        await Eventually.TrueAsync("an answer", async () => await CliAsync("PING") == "PONG");
        next.Signal("TERM");
        Assert.Equal(0, await next.EndAsync());
        Assert.False(File.Exists(SocketPath));
    }

    [Fact]
    public async Task A_unix_socket_that_cannot_be_created_fails_startup_with_an_error_that_names_the_setting()
    {
        using TestProcess node = Start([], Path.Combine(_directory.FullName, "none", "akkakv.sock"));
        Assert.NotEqual(0, await node.EndAsync());
        Assert.Contains($"akkakv.gateway.unix-socket: cannot listen on {_directory.FullName}/none/akkakv.sock: there is no directory", node.Output);
    }

    [LinuxFact]
    public async Task A_unix_socket_gets_its_group()
    {
        string group = Environment.IsPrivilegedProcess ? "daemon" : (await TestProcess.RunAsync("id", "-G")).Output.Trim().Split(' ')[^1];
        using TestProcess node = TestProcess.AkkaKv(
            "valkey-server", "--port", "0", "--dir", _directory.FullName, "--unixsocket", SocketPath, "--unixsocketgroup", group);
        await node.LineAsync($"Ready to accept connections on {SocketPath}");
        Assert.Contains(group, (await TestProcess.RunAsync("stat", "-c", "%G %g", SocketPath)).Output.Trim().Split(' '));
    }

    /// <summary>
    /// Starts a node that listens only on a Unix socket. Its host is 0.0.0.0, so protected mode refuses clients that are not known to be local.
    /// </summary>
    private TestProcess Start(Dictionary<string, string> environment, string? path = null) => TestProcess.AkkaKv(
        environment, "node", "--set", $"akkakv.data-dir={_directory.FullName}", "--set", "akkakv.gateway.port=0", "--set", "akkakv.gateway.host=0.0.0.0",
        "--set", $"akkakv.gateway.unix-socket={path ?? SocketPath}", "--set", "akkakv.gateway.unix-socket-permissions=600");

    private async Task<string> CliAsync(params string[] request) => (await TestProcess.RunAsync("redis-cli", ["-s", SocketPath, .. request])).Output.Trim();
}
