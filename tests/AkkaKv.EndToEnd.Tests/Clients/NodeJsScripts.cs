using AkkaKv.EndToEnd.Tests.Harness;

namespace AkkaKv.EndToEnd.Tests.Clients;

/// <summary>The scripts under node-clients, run from the source tree, where npm has put the packages they need.</summary>
public static class NodeJsScripts
{
    private static readonly string[] Packages =
    [
        "@langchain/langgraph", "@langchain/langgraph-checkpoint-redis", "@langchain/redis", "@socket.io/redis-adapter",
        "bullmq", "ioredis", "redis", "redis-4", "redis-om", "redlock", "socket.io", "socket.io-client",
    ];

    private static readonly string? Folder = ClientSources.Folder is { } sources ? Path.Combine(sources, "node-clients") : null;

    /// <summary>The folder of the Node.js client scripts; null outside of the source tree.</summary>
    public static string? ScriptFolder => Folder;

    /// <summary>The reason to skip tests that run scripts; null if node and the packages are there.</summary>
    public static string? WhyMissing() =>
        InstalledPrograms.WhyMissing("node") is { } program ? program
        : Folder is null ? "needs the source tree, which is not above the tests' binaries"
        : Packages.All(package => Directory.Exists(Path.Combine(Folder, "node_modules", package))) ? null
        : "needs the packages of node-clients; run 'npm ci' in tests/AkkaKv.EndToEnd.Tests/node-clients";

    /// <summary>Starts a Node.js client script.</summary>
    public static TestProcess Start(string script, params object[] arguments) =>
        TestProcess.Start("node", [Path.Combine(Folder!, script), .. arguments.Select(argument => $"{argument}")]);

    /// <summary>Runs a script to its end and asserts that it reports success.</summary>
    public static async Task RunAsync(string script, params object[] arguments)
    {
        using TestProcess process = Start(script, arguments);
        int code = await process.EndAsync();
        Assert.True(code == 0, process.Output);
        Assert.EndsWith("done", process.Output);
    }
}

/// <summary>A test that runs a script under node-clients; skipped, with the reason, where node or the packages are missing.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class RequiresNodeJsFactAttribute : FactAttribute
{
    /// <summary>Skips the test unless Node.js and the npm packages are installed.</summary>
    public RequiresNodeJsFactAttribute() => Skip = NodeJsScripts.WhyMissing();
}

/// <summary>As <see cref="RequiresNodeJsFactAttribute"/>, for theories.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class NodeTheoryAttribute : TheoryAttribute
{
    /// <summary>Skips the theory unless Node.js and the npm packages are installed.</summary>
    public NodeTheoryAttribute() => Skip = NodeJsScripts.WhyMissing();
}
