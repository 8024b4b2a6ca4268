using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Vectors;

/// <summary>Options of <see cref="VectorSearchBenchmark"/>; see <see cref="Usage"/>.</summary>
internal sealed record VectorBenchmarkOptions(string AkkaKvProgram, string RedisProgram, int Count, int[] Dimensions, string Quantization, int Rounds)
{
    public const string Usage =
        """
        vectors [--akkakv PATH] [--redis PATH] [--count N] [--dimensions LIST] [--quantization NAME] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --redis PATH       a Redis with vector sets (redis-server-8.8)
          --count N          vectors in the set (100000)
          --dimensions LIST  components of a vector (128,768)
          --quantization NAME  Q8, NOQUANT or BIN (Q8); NOQUANT adds an index for FT.SEARCH
          --rounds N         turns of each server at the queries (15)
          --quick            one round, 2,000 vectors of 32 dimensions
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static VectorBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new VectorBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Text("--redis", ComparedServerExecutables.Redis),
            arguments.Number("--count", quick ? 2000 : 100_000),
            arguments.Numbers("--dimensions", quick ? [32] : [128, 768], max: 16_384), arguments.Text("--quantization", "Q8"),
            arguments.Number("--rounds", quick ? 1 : 15, max: 1000));
        arguments.End();
        return options;
    }
}
