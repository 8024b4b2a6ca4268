using AkkaKv.Configuration;
using AkkaKv.EndToEnd.Tests.Harness;
using AkkaKv.Platform;
using AkkaKv.Server.RedisConf;

namespace AkkaKv.EndToEnd.Tests.CommandLine;

/// <summary>
/// Gives every redis.conf parameter many values. AkkaKv must accept those that redis-server 7.0 accepts, and reject the others with the same message.
/// </summary>
public sealed class RedisDirectivesTests : IDisposable
{
    /// <summary>An invalid directive that ends each test redis.conf. If a server's error is about this line, it has accepted the line under test.</summary>
    private const string Stop = "stop-here 1";

    /// <summary>Parameters that depend on the machine's files, or whose differences docs/reference/compatibility.md lists.</summary>
    private static readonly HashSet<string> Own =
    [
        "dir", "logfile", "aclfile", "bind", "unixsocket", "cluster-enabled", "replicaof", "ignore-warnings", "tls-port", "port", "hz",
        "tls-protocols", "tls-session-caching", "tls-key-file-pass", "tls-client-key-file-pass", "activedefrag", "oom-score-adj-values",
    ];

    /// <summary>
    /// The redis.conf lines that are not compared with redis-server 7.0: useless values that only one server rejects, and notify-keyspace-events values that
    /// happen to be valid flags in Redis 8.
    /// </summary>
    private static readonly HashSet<string> Odd =
    [
        "dbfilename \"\"", "tls-replication yes", "notify-keyspace-events local", "notify-keyspace-events no",
    ];

    /// <summary>Test lines for redis.conf that go beyond one parameter with one value, or that are spelled unusually.</summary>
    private static readonly string[] Special =
    [
        "save \"900 1\"", "save \"900\"", "save", "save 5 1 # c", "save 5 1x", "client-output-buffer-limit \"normal 0 0 0\"", "client-output-buffer-limit",
        "client-output-buffer-limit normal 0 0 -1",
        "latency-tracking-info-percentiles \"50 99\"", "latency-tracking-info-percentiles", "latency-tracking-info-percentiles nan",
        "oom-score-adj-values \"0 1 2\"",
        "oom-score-adj-values a b c", "shutdown-on-sigint \"nosave now\"", "shutdown-on-sigint nosave now", "shutdown-on-sigint nosave save",
        "shutdown-on-sigint default now", "shutdown-on-sigint",
        "watchdog-period 5", "rdb-key-save-delay 1", "key-load-delay 1", "use-exit-on-panic yes", "loading-process-events-interval-bytes 5000",
        "list-max-ziplist-entries 5", "list-max-ziplist-value 5",
        "list-max-ziplist-entries", "lua-replicate-commands yes", "lua-replicate-commands", "lua-replicate-commands 1 2", "replicaof", "replicaof a",
        "replicaof no one x", "replicaof a \" 5\"",
        "user", "include", "include a b", "loadmodule", "a.b", "rename-command", "rename-command GET", "rename-command GET GET", "rename-command GET SET",
        "rename-command NOSUCH x", "rename-command GET \"\"\nrename-command GET x",
        "rename-command GET x\nrename-command x y", "\"\" 1", "\"\"", "sentinel", "sentinel x", "dir", "notify-keyspace-events K E",
        "proc-title-template \"{title\"", "proc-title-template {title}", "proc-title-template {{title}",
        "proc-title-template \"{title} {tls-port} {unixsocket} {config-file} {port}\"", "proc-title-template {port}{", "cluster-announce-hostname a.b-c",
        "cluster-announce-hostname a_b", "unixsocketperm 0770", "unixsocketperm 1000", "unixsocketperm 8",
        "timeout \"5 \"", "timeout 05", "timeout +5", "timeout -0", "maxmemory \" 5\"", "maxmemory 1.5gb", "maxmemory 1tb", "maxmemory 5B", "maxmemory 1Gb",
        "maxmemory-clients 101%", "maxmemory-clients %",
        "maxmemory-clients 05%", "maxmemory-clients 0%", "port \"\"", "bind", "bind \"\"", "syslog-facility daemon", "syslog-facility LOCAL3", "hz 501",
        "loglevel verbose", "dbfilename a/b",
    ];

    private readonly TestDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [RequiresProgram("redis-server")]
    [Trait(TestSuiteTraits.Name, TestSuiteTraits.Long)]
    public async Task A_parameter_takes_the_values_that_it_takes_in_redis_server()
    {
        var differences = new List<string>();
        var lines = Redis70Parameters.All.Where(parameter => !Own.Contains(parameter.Name))
            .SelectMany(parameter => SampleRedisConfValues.Usual.Select(value => $"{parameter.Name} {value}")).Where(line => !Odd.Contains(line))
            .Concat(Special);
        var files = lines.Select((line, number) => (Line: line, Path: _directory.Write($"{number}.conf", $"{line}\n{Stop}\n"))).ToList();

        // Start the thousands of redis-server processes from a shell, which is many times faster than starting them from .NET.
        using var shell = TestProcess.Start("sh", "-c", """for file in "$0"/*.conf; do redis-server "$file" >"$file.said" 2>&1; done""", _directory.FullName);
        await shell.EndAsync(TimeSpan.FromMinutes(5));
        foreach (var (line, file) in files)
        {
            string theirs = File.ReadLines($"{file}.said").Last(said => said.Length > 0);
            string ours = Refusal(file);
            if (!ours.StartsWith(theirs, StringComparison.Ordinal))
            {
                differences.Add($"{line}: '{ours}' instead of '{theirs}'");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences.Order(StringComparer.Ordinal)));
    }

    private static string Refusal(string file)
    {
        TranslatedSettings settings = RedisConfTranslator.Translate(RedisConfReader.ReadFile(file), isSentinel: false);
        using var text = new StringWriter();
        settings.Errors[0].Write(text);
        string reason = text.ToString().TrimEnd().Split('\n')[4];
        if (settings.Errors.Count > 1)
        {
            return reason;
        }

        // Only the deliberately invalid last line of the redis.conf was rejected. Check that the settings translated from the other lines can also be loaded.
        LoadedConfiguration loaded = ConfigurationLoader.Load(SystemDisk.Instance, settings.Defaults, settings.Layer, new Dictionary<string, string>());
        return loaded.Problems is [var problem, ..] ? problem : reason;
    }
}
