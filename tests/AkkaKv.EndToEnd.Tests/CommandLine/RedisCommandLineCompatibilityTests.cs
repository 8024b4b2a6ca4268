using System.Diagnostics;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>Called as redis-server or redis-sentinel, the executable accepts what Redis's programs accept, and rejects the rest with their messages.</summary>
public sealed class RedisCommandLineCompatibilityTests : IDisposable
{
    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RequiresProgram("redis-server")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task An_invalid_line_is_refused_with_the_same_message_as_in_redis_server()
    {
        string[] lines =
        [
            "port 6379 # the usual one", "port abc", "port 70000", "maxmemory 100 mb", "maxmemory-policy foo", "requirepass", "requirepass \"a",
            "appendonly maybe", "save 1", "save 0 1",
            "replicaof a b", "replicaof a 1 2", "slaveof 1.2.3.4 70000", "user", "user x on\nuser x off", "foo bar", "rename-command GET",
            "sentinel monitor a b 1 1", "dir /nowhere/x",
            "databases 0", "tcp-keepalive 1s", "hz", "timeout -1", "list-max-listpack-size x", "client-output-buffer-limit normal 1",
            "enable-debug-command maybe", "repl-timeout 0",
            "port 0", "timeout x\n'hz' '10", "timeout x\ninclude missing.conf", "rename-command GET a\nrename-command GET b", "rename-command GET SET",
            "proc-title-template {x}",
        ];
        foreach (string line in lines)
        {
            string file = _directory.Write("wrong.conf", line + "\n");
            (int code, string text) = await TestProcess.RunAsync("redis-server", file);
            (int ours, string said) = await RunAsync("redis-server", file);
            Assert.Equal((line, code), (line, ours));
            Assert.True(RedisStartupComparison.SaysTheSame(text, said), $"{line}:\n{said}\ninstead of\n{text}");
        }
    }

    [Theory]
    [InlineData("redis-server", "requirepass hush # the old one")]
    [InlineData("redis-server", "REQUIREPASS \"hush")]
    [InlineData("valkey-server", "primaryauth hush hush")]
    [InlineData("redis-server", "user ann on >hush\nuser ann on >hush")]
    [InlineData("redis-sentinel", "sentinel monitor m 127.0.0.1 1 1\nsentinel auth-pass m hush hush")]
    public async Task A_refused_line_is_quoted_without_its_password(string program, string lines)
    {
        (int code, string said) = await RunAsync(program, _directory.Write("wrong.conf", lines + "\n"));
        Assert.Equal(1, code);
        Assert.Contains("********'", said);
        Assert.DoesNotContain("hush", said);
    }

    [RequiresProgram("redis-server")]
    public async Task CONFIG_GET_matches_a_redis_server_with_the_same_file_and_options()
    {
        string file = _directory.Write("redis.conf", """
            bind 127.0.0.1
            tcp-backlog 511
            pidfile ""
            save 900 1
            save 300 10
            slave-priority 50
            maxmemory 100mb
            client-output-buffer-limit replica 256mb 64mb 60
            notify-keyspace-events Ex
            IO-threads 4
            requirepass "a b"
            """);
        string[] options = ["--save", "60", "1000", "--maxclients 500", "--appendonly", "yes", "--dbfilename", "x.rdb", "--masterauth", "a\\b \"c\""];
        ServerStartResult theirs = await StartAsync(arguments => TestProcess.Start("redis-server", arguments), file, options);
        ServerStartResult ours = await StartAsync(arguments => TestProcess.AkkaKv(["redis-server", .. arguments]), file, options);
        Assert.NotEmpty(theirs.Parameters);
        Assert.Empty(RedisStartupComparison.Differences(theirs, ours));
    }

    [Fact]
    public async Task A_daemon_detaches_writes_its_log_and_pid_file_and_is_running_when_the_command_returns()
    {
        int port = FreePorts.One();
        string folder = _directory.FullName;
        string file = _directory.Write("redis.conf", $"bind 127.0.0.1\nport {port}\ndaemonize yes\npidfile redis.pid\nlogfile redis.log\ndir {folder}\n");
        (int code, string said) = await RunAsync("redis-server", file);
        Assert.Equal((0, ""), (code, said));
        Assert.Equal("PONG", (await RespConnection.OnceAsync(port, "PING")).Text);
        int process = int.Parse(await File.ReadAllTextAsync(Path.Combine(folder, "redis.pid")));
        Assert.Contains($"{process}:M ", await File.ReadAllTextAsync(Path.Combine(folder, "redis.log")));

        TestProcess.Signal(process, "TERM");
        await Eventually.TrueAsync("its number is gone", () => Task.FromResult(!File.Exists(Path.Combine(folder, "redis.pid"))));
        await Eventually.TrueAsync("it has ended", () => Task.FromResult(!Process.GetProcesses().Any(one => one.Id == process)));
        Assert.True(File.Exists(Path.Combine(folder, "dump.rdb")));
    }

    [RequiresProgram("redis-server")]
    public async Task It_finds_the_files_of_the_redis_server_that_it_replaces()
    {
        int port = FreePorts.One();
        string[] options = ["--port", $"{port}", "--bind", "127.0.0.1", "--dir", _directory.FullName, "--appendonly", "yes"];
        using (TestProcess redis = TestProcess.Start("redis-server", options))
        {
            await Eventually.TrueAsync("redis answers", async () => (await RespConnection.OnceAsync(port, "SET", "a", "1")).Text == "OK");
            redis.Signal("TERM");
            await redis.EndAsync();
        }

        // A symlink named redis-server works like passing that name as the first argument.
        string link = Path.Combine(_directory.FullName, "redis-server");
        File.CreateSymbolicLink(link, TestProcess.Program);
        using TestProcess node = TestProcess.Start(link, options);
        await Eventually.TrueAsync("the node has the data", async () => (await RespConnection.OnceAsync(port, "GET", "a")).Text == "1");
    }

    [Fact]
    [System.Runtime.Versioning.UnsupportedOSPlatform("windows")]
    public async Task CONFIG_REWRITE_changes_the_file_that_it_was_started_with()
    {
        int port = FreePorts.One();
        string file = _directory.Write("redis.conf", $"# Ours.\nbind 127.0.0.1\nport {port}\nmaxmemory 5mb\n");
        const UnixFileMode mode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead;
        File.SetUnixFileMode(file, mode);
        using (TestProcess.AkkaKv("redis-server", file, "--dir", _directory.FullName))
        {
            await Eventually.TrueAsync("it serves", async () => (await RespConnection.OnceAsync(port, "CONFIG", "SET", "maxmemory", "6mb", "hz", "20",
                "activedefrag", "yes", "repl-diskless-sync-delay", "0")).Text == "OK");
            Assert.Equal("OK", (await RespConnection.OnceAsync(port, "CONFIG", "REWRITE")).Text);
        }

        string[] lines = await File.ReadAllLinesAsync(file);
        Assert.Equal(["# Ours.", "bind 127.0.0.1", $"port {port}", "maxmemory 6mb"], lines[..4]);
        Assert.Contains("hz 20", lines);

        // CONFIG REWRITE must write these two values although they are AkkaKv's defaults, because a redis.conf file is read with Redis's defaults.
        Assert.Contains("activedefrag yes", lines);
        Assert.Contains("repl-diskless-sync-delay 0", lines);
        Assert.DoesNotContain("enable-debug-command no", lines);
        Assert.Equal(mode, File.GetUnixFileMode(file));
        using TestProcess again = TestProcess.AkkaKv("redis-server", file);
        await Eventually.TrueAsync(
            "it serves with what was kept", async () => (await RespConnection.OnceAsync(port, "CONFIG", "GET", "hz")).Items is [_, { Text: "20" }]);
    }

    [Fact]
    public async Task Obsolete_directives_without_effect_are_accepted()
    {
        string[] shown = ["loglevel verbose", "tcp-backlog 0", "unixsocketperm 700", "rdbchecksum no", "tls-cert-file /gone/redis.crt",
            "tls-ca-cert-file /gone/ca.crt", "tls-ciphers HIGH:!aNULL", "tls-protocols TLSv1.1"];
        int port = FreePorts.One();
        using TestProcess node = await StartServingAsync(
            string.Join('\n', (string[])[.. shown, "list-max-ziplist-entries 512", "list-max-ziplist-value 64", "lua-replicate-commands yes"]), port);
        foreach (string line in shown)
        {
            Assert.Equal(line.Split(' '), (await RespConnection.OnceAsync(port, "CONFIG", "GET", line.Split(' ')[0])).Items.Select(item => item.Text));
        }
    }

    [Theory]
    [InlineData("shutdown-on-sigterm nosave", "TERM", false)]
    [InlineData("shutdown-on-sigterm nosave", "INT", true)]
    [InlineData("save \"\"\nshutdown-on-sigint save now", "INT", true)]
    [InlineData("save \"\"", "TERM", false)]
    public async Task A_signal_saves_the_data_if_the_file_says_so(string lines, string signal, bool isSaved)
    {
        using TestProcess node = await StartServingAsync(lines);
        node.Signal(signal);
        Assert.Equal(0, await node.EndAsync());
        Assert.Equal(isSaved, File.Exists(Path.Combine(_directory.FullName, "dump.rdb")));
    }

    [Fact]
    public async Task A_signal_configured_to_force_shutdown_stops_the_server_even_if_saving_fails()
    {
        using TestProcess node = await StartServingAsync("shutdown-on-sigterm force");
        // Make the final save fail by creating a directory named dump.rdb, which the saved file cannot replace.
        Directory.CreateDirectory(Path.Combine(_directory.FullName, "dump.rdb", "taken"));
        node.Signal("TERM");
        Assert.Equal(0, await node.EndAsync());
        Assert.Contains("Forced shutdown", node.Output);
    }

    [Fact]
    public async Task A_replica_connects_from_the_address_that_its_file_names()
    {
        using DataNode master = await DataNode.StartAsync();
        using TestProcess replica = await StartServingAsync($"replicaof 127.0.0.1 {master.Port}\nreplica-read-only no\nbind-source-addr 127.0.0.2");
        await Eventually.TrueAsync("the master sees that address",
            async () => (await RespConnection.InfoAsync(master.Port, "replication", "slave0"))?.StartsWith("ip=127.0.0.2,", StringComparison.Ordinal) == true);
    }

    [Fact]
    public async Task Standard_input_is_a_configuration_too()
    {
        int port = FreePorts.One();
        using TestProcess node = TestProcess.AkkaKv("redis-server", "-", "--bind", "127.0.0.1", "--save", "--dir", _directory.FullName);
        await node.Input.WriteAsync($"port {port}\nmaxmemory 5mb\n");
        node.Input.Close();
        await Eventually.TrueAsync(
            "it serves", async () => (await RespConnection.OnceAsync(port, "CONFIG", "GET", "maxmemory")).Items is [_, { Text: "5242880" }]);
        Assert.Equal("", (await RespConnection.OnceAsync(port, "CONFIG", "GET", "save")).Items[1].Text);
    }

    [Theory]
    [InlineData("--version", 0, "v=7.0.15")]
    [InlineData("--help", 0, "Usage: redis-server")]
    [InlineData("--test-memory", 1, "memtester")]
    [InlineData("/nowhere/redis.conf", 1, "can't open config file '/nowhere/redis.conf': No such file or directory")]
    public async Task The_redis_server_command_gives_Redis_style_output_and_exit_codes(string argument, int expected, string text)
    {
        (int code, string said) = await RunAsync("redis-server", argument);
        Assert.Equal(expected, code);
        Assert.Contains(text, said);
    }

    /// <summary>Starts a server with these configuration lines, and writes one key to it.</summary>
    private async Task<TestProcess> StartServingAsync(string lines, int port = 0)
    {
        port = port == 0 ? FreePorts.One() : port;
        TestProcess node = TestProcess.AkkaKv(
            "redis-server", _directory.Write("redis.conf", $"bind 127.0.0.1\nport {port}\ndir {_directory.FullName}\n{lines}\n"));
        await Eventually.TrueAsync("it serves", async () => (await RespConnection.OnceAsync(port, "SET", "a", "1")).Text == "OK");
        return node;
    }

    private static async Task<(int Code, string Said)> RunAsync(params string[] arguments)
    {
        using TestProcess process = TestProcess.AkkaKv(arguments);
        process.Input.Close();
        int code = await process.EndAsync();
        return (code, process.Output);
    }

    private Task<ServerStartResult> StartAsync(Func<string[], TestProcess> start, string file, string[] options)
    {
        int port = FreePorts.One();
        string folder = Directory.CreateDirectory(Path.Combine(_directory.FullName, $"{port}")).FullName;
        return RedisStartupComparison.StartAsync(() => start([file, "--port", $"{port}", "--dir", folder, .. options]), port, "a b");
    }
}
