using System.Text.RegularExpressions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Protocol;
using AkkaKv.Settings.RedisConf;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// Tests that AkkaKv starts as a data node or sentinel from the configuration files that Redis 7.0, Redis 8.8 and Valkey 9.1 ship or have rewritten.
/// </summary>
public sealed class RedisAndValkeyConfigFileTests : IDisposable
{
    private readonly TestDirectory _directory = new();
    private readonly int _port = FreePorts.One();
    private readonly int _deadPort = FreePorts.One();

    /// <summary>The redis.conf lines that confine a server to the test's own directory and port.</summary>
    private string IsolationLines =>
        $"port {_port}\nbind 127.0.0.1\ndir {_directory.FullName}\npidfile {_directory.FullName}/pid\ndaemonize no\nlogfile \"\"\n";

    public void Dispose() => _directory.Dispose();

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server)]
    [InlineData(ReferenceServer.Redis88Server)]
    [InlineData(ReferenceServer.ValkeyServer)]
    public async Task A_node_starts_from_a_shipped_file_even_with_every_parameter_or_after_Redis_or_Valkey_has_rewritten_it(string server)
    {
        string shipped = Shipped(server, "redis.conf", "redis.conf", "valkey.conf");
        string file = _directory.Write("redis.conf", shipped + IsolationLines);
        string[] all;
        using (TestProcess theirs = TestProcess.Start(server, file))
        {
            string[] hidden = [.. ConfigTable.All.Where(parameter => parameter.Is(SettingTraits.Hidden)).Select(parameter => parameter.Name)];
            all = [.. (await AskAsync(theirs, ["CONFIG", "GET", "*", .. hidden])).Items.Chunk(2).Where(pair => pair[0].Text is not ("replicaof" or "slaveof"))
                .Select(pair => $"{pair[0].Text} {RedisConfText.Quote(pair[1].Text)}")];
            await AskAsync(theirs, "ACL", "SETUSER", "app", "on", ">secret", "~app:*", "+@read", "-keys");
            await AskAsync(theirs, "CONFIG", "SET", "masterauth", "hush");
            await AskAsync(theirs, "CONFIG", "REWRITE");
        }

        // The configuration file begins with the unchanged one that Redis or Valkey ships, so starting AkkaKv with it also tests the shipped configuration.
        using (TestProcess ours = TestProcess.AkkaKv(ProgramOf(server, "server"), _directory.Write("all.conf", $"{shipped}{string.Join('\n', all)}\n")))
        {
            Assert.Contains("redis_version:7.0.15", (await AskAsync(ours, "INFO", "server")).Text);
        }

        using TestProcess node = TestProcess.AkkaKv(ProgramOf(server, "server"), file, "--redis-version", "8.8");
        Assert.Contains("redis_version:8.8.0", (await AskAsync(node, "INFO", "server")).Text);
        Assert.Equal("hush", (await AskAsync(node, "CONFIG", "GET", "primaryauth")).Items[1].Text);
        Assert.Equal("OK", (await AskAsync(node, "ACL", "DRYRUN", "app", "GET", "app:1")).Text);
        Assert.NotEqual("OK", (await AskAsync(node, "ACL", "DRYRUN", "app", "KEYS", "*")).Text);
    }

    [RequiresProgramTheory(ReferenceServer.Redis70Server, ReferenceServer.Redis88Server, ReferenceServer.ValkeyServer)]
    [InlineData(ReferenceServer.Redis70Server, "master")]
    [InlineData(ReferenceServer.Redis88Server, "master")]
    [InlineData(ReferenceServer.ValkeyServer, "primary")]
    public async Task A_sentinel_starts_from_a_shipped_file_even_after_Redis_or_Valkey_has_rewritten_it(string server, string word)
    {
        string shipped = Shipped(server, "sentinel.conf", "redis-sentinel.conf", "sentinel.conf")
            + $"{IsolationLines}sentinel monitor mymaster 127.0.0.1 {_deadPort} 2\nSENTINEL {word}-reboot-down-after-period mymaster 0\n";
        string file = _directory.Write("sentinel.conf", shipped);
        using (TestProcess theirs = TestProcess.Start(server, file, "--sentinel"))
        {
            await AskAsync(theirs, "SENTINEL", "SET", "mymaster", $"{word}-reboot-down-after-period", "7000");
            await AskAsync(theirs, "SENTINEL", "FLUSHCONFIG");
        }

        using (TestProcess ours = TestProcess.AkkaKv(ProgramOf(server, "sentinel"), file))
        {
            Assert.Equal($"{_deadPort}", (await AskAsync(ours, "SENTINEL", $"GET-{word}-ADDR-BY-NAME", "mymaster")).Items[1].Text);
            Assert.Contains("redis_version:7.0.15", (await AskAsync(ours, "INFO")).Text);
        }

        using TestProcess sentinel = TestProcess.AkkaKv(ProgramOf(server, "sentinel"), _directory.Write("shipped.conf", shipped), "--redis-version", "8.8");
        Assert.Contains("redis_version:8.8.0", (await AskAsync(sentinel, "INFO")).Text);
        Assert.Equal("8.8.0", (await AskAsync(sentinel, "HELLO", "2")).Items[3].Text);
    }

    private static string ProgramOf(string server, string role) => server == ReferenceServer.ValkeyServer ? $"valkey-{role}" : $"redis-{role}";

    /// <summary>
    /// Returns the default configuration file of a Redis or Valkey server, without its address and path settings. Valkey's package ships none, so a file kept
    /// with the tests is used. Returns an empty string if Debian's Redis 7.0 file cannot be read.
    /// </summary>
    private static string Shipped(string server, string inDebian, string inConda, string ofValkey)
    {
        string program = InstalledPrograms.Find(server)!;
        string path = server == ReferenceServer.Redis70Server ? Path.Combine("/etc/redis", inDebian)
            : server == ReferenceServer.ValkeyServer ? Path.Combine(AppContext.BaseDirectory, "CommandLine", "Valkey", ofValkey)
            : Path.Combine(Path.GetDirectoryName(File.ResolveLinkTarget(program, returnFinalTarget: true)?.FullName ?? program)!, "..", "etc", inConda);
        try
        {
            return Regex.Replace(File.ReadAllText(path), "^(port|bind|dir|pidfile|daemonize|logfile|sentinel monitor) .*", "", RegexOptions.Multiline) + "\n";
        }
        catch (Exception e) when (server == ReferenceServer.Redis70Server && e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    private async Task<RespValue> AskAsync(TestProcess process, params string[] request)
    {
        await Eventually.TrueAsync("it serves or has ended", async () => process.HasEnded || (await RespConnection.OnceAsync(_port, "PING")).Text == "PONG");
        Assert.False(process.HasEnded, process.Output);
        RespValue reply = await RespConnection.OnceAsync(_port, request);
        Assert.False(reply.IsError, reply.ToString());
        return reply;
    }
}
