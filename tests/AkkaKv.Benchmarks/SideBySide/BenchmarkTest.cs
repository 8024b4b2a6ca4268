namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>A test for the modes that drive their servers with redis-benchmark.</summary>
/// <param name="Name">What a table shows.</param>
/// <param name="Arguments">The arguments that make redis-benchmark run it.</param>
internal sealed record BenchmarkTest(string Name, string[] Arguments)
{
    /// <summary>The number of keys from which it draws.</summary>
    public const int KeySpace = 100_000;

    public const int Clients = 50;

    /// <summary>redis-benchmark's own test of a command.</summary>
    public static BenchmarkTest Of(string command) => new(command, ["-t", command.ToLowerInvariant()]);
}
