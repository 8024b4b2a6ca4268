namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A test case for the benchmarks that generate their load with redis-benchmark.</summary>
/// <param name="Name">The test's label in result tables.</param>
/// <param name="Arguments">The redis-benchmark arguments that run the test.</param>
internal sealed record RedisBenchmarkCase(string Name, string[] Arguments)
{
    /// <summary>The number of distinct keys that redis-benchmark draws from.</summary>
    public const int KeySpace = 100_000;

    public const int Clients = 50;

    /// <summary>Creates a benchmark case that runs redis-benchmark's built-in test for a command.</summary>
    public static RedisBenchmarkCase Of(string command) => new(command, ["-t", command.ToLowerInvariant()]);
}
