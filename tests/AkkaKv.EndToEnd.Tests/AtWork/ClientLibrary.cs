using AkkaKv.EndToEnd.Tests.Clients;
using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.AtWork;

/// <summary>A client library under test: the script that adds and processes jobs with it, and the script's requirements.</summary>
/// <param name="Name">The client library's name.</param>
/// <param name="Program">The interpreter that runs the library's script.</param>
/// <param name="Script">The path of the library's test script, in the folder node-clients or clients-at-work.</param>
/// <param name="Probe">
/// Arguments with which the program fails if the library is missing; none for Node.js, whose packages npm has put beside the script.
/// </param>
public sealed record ClientLibrary(string Name, string Program, string Script, params string[] Probe)
{
    /// <summary>All client libraries under test. Debian's packages need Debian's own Python, whatever else comes first in PATH.</summary>
    public static IReadOnlyList<ClientLibrary> All { get; } =
    [
        new("ioredis", "node", "node-clients/at-work.mjs"),
        new("node-redis", "node", "node-clients/at-work.mjs"),
        new("bullmq", "node", "node-clients/at-work.mjs"),
        new("redis-py", "/usr/bin/python3", "clients-at-work/at_work.py", "-c", "import redis"),
        new("rq", "/usr/bin/python3", "clients-at-work/at_work.py", "-c", "import redis, rq"),
        new("celery", "/usr/bin/python3", "clients-at-work/at_work.py", "-c", "import redis, celery"),
        new("sidekiq", "ruby", "clients-at-work/at_work.rb", "-e", "require 'sidekiq'"),
        new("phpredis", "php", "clients-at-work/at_work.php", "-r", "exit(class_exists('Redis') ? 0 : 1);"),
    ];

    /// <summary>The libraries that support Redis Cluster, with the scripts that a <see cref="ClusterCounterClient"/> drives.</summary>
    public static IReadOnlyList<ClientLibrary> OfClusters { get; } =
    [
        new("ioredis", "node", "node-clients/counter.mjs"),
        new("iovalkey", "node", "node-clients/counter.mjs"),
        new("node-redis", "node", "node-clients/counter.mjs"),
        new("valkey-glide", "node", "node-clients/counter.mjs"),
        new("redis-py", "/usr/bin/python3", "clients-at-work/counter.py", "-c", "import redis.cluster"),
        new("redis-rb", "ruby", "clients-at-work/counter.rb", "-e", "require 'redis/cluster'"),
        new("phpredis", "php", "clients-at-work/counter.php", "-r", "exit(class_exists('RedisCluster') ? 0 : 1);"),
        new("predis", "php", "clients-at-work/counter.php", "-r", "require 'Predis/Autoloader.php';"),
    ];

    /// <summary>The full path of the library's script.</summary>
    public string ScriptPath => Path.Combine(ClientSources.Folder!, Script);

    /// <summary>The reason to skip the library; null if it can run on this machine.</summary>
    public string? WhyMissing()
    {
        if (Probe.Length == 0)
        {
            return NodeJsScripts.WhyMissing();
        }

        if (ClientSources.Folder is null)
        {
            return "needs the source tree, which is not above the tests' binaries";
        }

        if (!File.Exists(Program) && InstalledPrograms.WhyMissing(Program) is { } missing)
        {
            return missing;
        }

        return TestProcess.RunAsync(Program, Probe).GetAwaiter().GetResult().ExitCode == 0
            ? null
            : $"needs {Name} for {Program}, which this machine does not have";
    }

    /// <summary>Starts the library's script, which connects through the router or by sentinels.</summary>
    public TestProcess Start(string way, IEnumerable<int> ports)
    {
        string[] name = Script.EndsWith(".mjs", StringComparison.Ordinal) || Script.EndsWith(".py", StringComparison.Ordinal) ? [Name] : [];
        return TestProcess.Start(Program, [ScriptPath, .. name, way, .. ports.Select(port => $"{port}")]);
    }

    /// <summary>
    /// Waits until the client library's test script has completed a newly added job. Returns a description of the failure, or null on success.
    /// </summary>
    public static async Task<string?> GoOnAsync(TestProcess program, int round, string kind, TimeSpan patience)
    {
        try
        {
            await program.Input.WriteLineAsync($"{round} {kind}");
            await program.Input.FlushAsync();
            await program.LineAsync($"{round}: working", patience);
            return kind == "planned" && !program.Output.Contains($"{round}: missing 0, twice 0", StringComparison.Ordinal)
                ? "jobs were lost, or done twice"
                : null;
        }
        catch (Exception e) when (e is TimeoutException or IOException or Xunit.Sdk.XunitException)
        {
            return $"it did not go on: {e.Message}";
        }
    }
}

/// <summary>A test of one client library; skipped, with the reason, where the library cannot run.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ClientLibraryTheoryAttribute : TheoryAttribute
{
    /// <summary>Skips the test if the named client library cannot run here. Without a name, checks only the requirements that all libraries share.</summary>
    public ClientLibraryTheoryAttribute(string? library = null) =>
        Skip = LibraryFailoverFixture.WhyOff ?? ClientLibrary.All.SingleOrDefault(one => one.Name == library)?.WhyMissing();
}
