using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Scripts;

/// <summary>Options of <see cref="ScriptBenchmark"/>; see <see cref="Usage"/>.</summary>
internal sealed record ScriptBenchmarkOptions(string AkkaKvProgram, string Before, string[] Peers, string Only, int Rounds, bool IsQuick)
{
    public const string Usage =
        """
        lua [--akkakv PATH] [--before PATH] [--peers A,B] [--only TEXT] [--rounds N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --before PATH      another akkakv program, to compare with
          --peers A,B        some of redis, valkey and garnet (all that are installed)
          --only TEXT        only the rows whose names contain this text
          --rounds N         turns of each server in each row (15)
          --quick            one round, without warming up
        """;

    /// <exception cref="FormatException">An argument is unknown or lacks its value.</exception>
    public static ScriptBenchmarkOptions Parse(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var quick = arguments.Flag("--quick");
        var options = new ScriptBenchmarkOptions(
            arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram), arguments.Text("--before", ""),
            arguments.Choices("--peers", ["redis", "valkey", "garnet"]), arguments.Text("--only", ""), arguments.Number("--rounds", quick ? 1 : 15, max: 1000),
            quick);
        arguments.End();
        return options;
    }
}
