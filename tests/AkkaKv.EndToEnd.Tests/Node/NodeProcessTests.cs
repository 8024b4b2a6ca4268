using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Node;

public sealed class NodeProcessTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Core)]
    public async Task A_node_without_files_is_a_standalone_server()
    {
        using DataNode node = await DataNode.StartAsync();
        Assert.Equal("OK", (await node.CallAsync("SET", "greeting", "hello")).Text);
        Assert.Equal("hello", (await node.CallAsync("GET", "greeting")).Text);
        Assert.Equal("master", await RespConnection.InfoAsync(node.Port, "replication", "role"));
    }

    [Theory]
    [InlineData("TERM")]
    [InlineData("INT")]
    public async Task A_signal_stops_it_cleanly(string signal)
    {
        using DataNode node = await DataNode.StartAsync();
        node.Process.Signal(signal);
        Assert.Equal(0, await node.Process.EndAsync());
        Assert.Contains("has stopped", node.Process.Output);
    }

    [Fact]
    public async Task It_outlives_the_terminal_that_it_was_started_from()
    {
        using DataNode node = await DataNode.StartAsync();
        node.Process.Signal("HUP");
        node.Process.Signal("HUP");
        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
        node.Process.Signal("TERM");
        Assert.Equal(0, await node.Process.EndAsync());
        Assert.Single(node.Process.Output.Split('\n'), line => line.Contains("was asked to stop", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Systemd_is_notified_when_it_is_ready_and_when_it_stops(bool isAbstract)
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        string path = isAbstract ? $"@akkakv-test-{Guid.NewGuid():N}" : Path.Combine(_directory.FullName, "notify");
        using var manager = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        manager.Bind(new UnixDomainSocketEndPoint(isAbstract ? "\0" + path[1..] : path));
        async Task<string> ToldAsync()
        {
            var message = new byte[200];
            using var deadline = new CancellationTokenSource(Eventually.DefaultDeadline);
            return Encoding.UTF8.GetString(message, 0, await manager.ReceiveAsync(message, deadline.Token));
        }

        using DataNode node = await DataNode.StartAsync(new Dictionary<string, string> { ["NOTIFY_SOCKET"] = path });
        Assert.Contains("READY=1\n", await ToldAsync());
        node.Process.Signal("TERM");
        Assert.Contains("STOPPING=1\n", await ToldAsync());
        Assert.Equal(0, await node.Process.EndAsync());
    }

    [Fact]
    public async Task The_memory_of_the_system_is_not_the_budget_of_the_garbage_collector()
    {
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        using DataNode node = await DataNode.StartAsync(new Dictionary<string, string> { ["DOTNET_GCHeapHardLimit"] = "0x10000000" });

        long bytes = long.Parse(
            (await RespConnection.InfoAsync(node.Port, "memory", "total_system_memory"))!, System.Globalization.CultureInfo.InvariantCulture);

        Assert.EndsWith($" {bytes / 1024} kB", File.ReadLines("/proc/meminfo").First());
    }

    [Fact]
    public async Task A_node_on_localhost_is_reached_by_all_its_addresses()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.gateway.host=localhost");
        using TestProcess ping = TestProcess.AkkaKv("ping", $"localhost:{node.Port}");
        Assert.Equal(0, await ping.EndAsync());
        foreach (IPAddress address in await Dns.GetHostAddressesAsync("localhost"))
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(address, node.Port);
        }
    }

    [Fact]
    public async Task A_ping_that_fails_names_the_host_and_the_reason()
    {
        int port = FreePorts.One();
        using TestProcess refused = TestProcess.AkkaKv("ping", $"localhost:{port}");
        Assert.Equal(1, await refused.EndAsync());
        Assert.Contains($"Connection refused: localhost:{port}", refused.Output);
    }

    [Fact]
    public async Task SHUTDOWN_stops_it_cleanly()
    {
        using DataNode node = await DataNode.StartAsync();
        using RespConnection client = await node.ConnectAsync();
        await client.SendAsync("SHUTDOWN", "NOSAVE");
        Assert.Equal(0, await node.Process.EndAsync());
    }

    [Fact]
    public async Task A_port_in_use_is_an_error_that_names_the_setting()
    {
        using DataNode node = await DataNode.StartAsync();
        using TestProcess second = TestProcess.AkkaKv(
            "node", "--set", $"akkakv.gateway.port={node.Port}", "--set", $"akkakv.data-dir={_directory.FullName}");
        Assert.Equal(1, await second.EndAsync());
        Assert.Contains("akkakv.gateway.port", second.Output);
        Assert.Contains($"127.0.0.1:{node.Port}", second.Output);
        Assert.Equal("PONG", (await node.CallAsync("PING")).Text);
    }

    [Fact]
    public async Task A_data_directory_that_cannot_be_made_is_an_error_that_names_the_setting()
    {
        string file = _directory.Write("file", "");
        using TestProcess process = TestProcess.AkkaKv(
            "node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", $"akkakv.data-dir={file}");
        Assert.Equal(1, await process.EndAsync());
        Assert.Contains("akkakv.data-dir:", process.Output);
    }

    [Fact]
    public async Task Two_processes_cannot_share_learned_state()
    {
        string[] Arguments() =>
        [
            "node", "--set", $"akkakv.gateway.port={FreePorts.One()}", "--set", "akkakv.name=same",
            "--set", $"akkakv.data-dir={_directory.FullName}",
        ];
        using TestProcess first = TestProcess.AkkaKv(Arguments());
        await Eventually.TrueAsync("the first one's lock", () => Task.FromResult(File.Exists(Path.Combine(_directory.FullName, "same", "lock"))));
        using TestProcess second = TestProcess.AkkaKv(Arguments());
        Assert.Equal(1, await second.EndAsync());
        Assert.Contains("is in use by another process", second.Output);
    }

    [Fact]
    public async Task A_wrong_setting_starts_nothing()
    {
        string file = _directory.Write("node.conf", "akkakv {\n  gateway.port = abc\n}");
        using TestProcess process = TestProcess.AkkaKv("node", file);
        Assert.Equal(2, await process.EndAsync());
        Assert.StartsWith($"{file}:2: akkakv.gateway.port:", process.Output);
    }

    [Fact]
    public async Task It_logs_in_Redis_form_by_default()
    {
        using DataNode node = await DataNode.StartAsync();
        node.Process.Signal("TERM");
        await node.Process.EndAsync();
        Assert.All(
            node.Process.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            line => Assert.Matches(@"^\d+:M \d\d [A-Z][a-z]{2} \d{4} \d\d:\d\d:\d\d\.\d{3} [.*#-] .+", line));
    }

    [Fact]
    public async Task It_logs_JSON_on_request()
    {
        using DataNode node = await DataNode.StartAsync("akkakv.log.format=json");
        node.Process.Signal("TERM");
        await node.Process.EndAsync();
        string[] lines = node.Process.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.NotEmpty(lines);
        Assert.All(lines, line =>
        {
            using var json = System.Text.Json.JsonDocument.Parse(line);
            Assert.Equal(["time", "level", "source", "pid", "message"], json.RootElement.EnumerateObject().Select(field => field.Name));
        });
    }

    [Fact]
    public async Task Its_sockets_run_on_few_threads_and_complete_inline()
    {
        if (!OperatingSystem.IsLinux())
        {
            return; // threads are told apart by their names in /proc
        }

        using DataNode node = await DataNode.StartAsync();
        int socketThreads = Directory.GetDirectories($"/proc/{node.Process.Id}/task")
            .Count(task => File.ReadAllText(Path.Combine(task, "comm")).StartsWith(".NET Sockets", StringComparison.Ordinal));
        bool isSet = int.TryParse(Environment.GetEnvironmentVariable("DOTNET_SYSTEM_NET_SOCKETS_THREAD_COUNT"), out int chosen);
        Assert.Equal(isSet ? chosen : Math.Clamp(Environment.ProcessorCount / 2, 1, 8), socketThreads);
    }

    [Fact]
    public async Task Ping_succeeds_where_a_node_answers()
    {
        using DataNode node = await DataNode.StartAsync();
        using TestProcess ping = TestProcess.AkkaKv("ping", string.Create(CultureInfo.InvariantCulture, $"127.0.0.1:{node.Port}"));
        Assert.Equal(0, await ping.EndAsync());
        Assert.Equal("PONG", ping.Output);
    }
}
