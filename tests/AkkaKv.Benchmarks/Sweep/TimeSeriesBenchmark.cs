using System.Text;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Sweep;

/// <summary>The cost of time series on one node. The packaged Redis has none, so TS.ADD is compared with SET, and the memory with the chunks' size.</summary>
internal static class TimeSeriesBenchmark
{
    public const string Usage =
        """
        series [--akkakv PATH] [--samples N] [--quick]
          --akkakv PATH      the akkakv program; by default the one that src/AkkaKv.Server was built to
          --samples N        samples of the larger series (1000000)
          --quick            20,000 samples
        """;

    private const int Rounds = 10;
    private const int PipelineLength = 500;
    private const int ChunkBytes = 4096;

    private const string CountChunks =
        "local info = redis.call('TS.INFO', KEYS[1]) for i = 1, #info, 2 do if (info[i].ok or info[i]) == 'chunkCount' then return info[i + 1] end end";

    public static int Execute(ReadOnlySpan<string> given)
    {
        var arguments = new BenchmarkArguments(given, Usage);
        var isQuick = arguments.Flag("--quick");
        var program = arguments.Text("--akkakv", SideBySideBenchmarkOptions.BuiltProgram);
        var samples = arguments.Number("--samples", isQuick ? 20_000 : 1_000_000);
        arguments.End();
        using var server = ServerProcess.StartAkkaKv(program, "akkakv.persistence.save=");
        using var runner = new ShapeRunner(server, new ShapeGroup("", [], []), samples);
        using var connection = new RespConnection(server.Port);
        var (perRound, random) = (samples / Rounds, new Random(1));
        MarkdownTable.Header($"{samples:N0} samples", "compared with", "measured", "the other", "ratio");
        Compare("`TS.ADD`, µs", "`SET` of one key", perRound, index => Add("large", index), index => $"SET key {index * 1000L}.{index % 100}");
        Microseconds(0, perRound, index => Add("small", index));
        Compare("`TS.RANGE` of 100 samples, µs", "a tenth of the samples", perRound / 50, _ => Range("large", samples), _ => Range("small", perRound));

        var chunks = double.Parse(connection.Call("EVAL", CountChunks, "1", "large").TrimStart(':')) * ChunkBytes;
        var bytes = double.Parse(connection.Call("MEMORY USAGE large").TrimStart(':'));
        MarkdownTable.Row("bytes of a sample", "its chunks, as in Redis", $"{bytes / samples:N2}", $"{chunks / samples:N2}", $"{bytes / chunks:N2}");
        return 0;

        static string Add(string key, int index) => $"TS.ADD {key} {index * 1000L} {20 + (index % 7)}.5";

        string Range(string key, int length)
        {
            var from = random.Next(length - 100) * 1000L;
            return $"TS.RANGE {key} {from} {from + 99_000}";
        }

        void Compare(string name, string otherName, int count, Func<int, string> measured, Func<int, string> other)
        {
            // .NET optimises the code during the first rounds.
            var all = Enumerable.Range(0, Rounds).Select(round => (Microseconds(round * count, count, measured), Microseconds(round * count, count, other)));
            var rounds = all.ToList()[(Rounds * 4 / 10)..];
            MarkdownTable.Row(name, otherName, MarkdownTable.Median(rounds.Select(pair => pair.Item1)), MarkdownTable.Median(rounds.Select(pair => pair.Item2)),
                $"{MedianWithConfidenceInterval.Of(rounds.Select(pair => pair.Item1 / pair.Item2))}");
        }

        double Microseconds(int first, int count, Func<int, string> command)
        {
            var before = server.ProcessorTime - server.CompilerTime;
            foreach (var pipeline in Enumerable.Range(first, count).Select(index => command(index).Split(' ')).Chunk(PipelineLength))
            {
                var requests = pipeline.Select(words => $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}");
                if (!runner.Run(Encoding.ASCII.GetBytes(string.Concat(requests))))
                {
                    throw new InvalidOperationException($"{server.Name} refuses {string.Join(' ', pipeline[0])}.");
                }
            }

            return (server.ProcessorTime - server.CompilerTime - before).TotalMicroseconds / count;
        }
    }
}
