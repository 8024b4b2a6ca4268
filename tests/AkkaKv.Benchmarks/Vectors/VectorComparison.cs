using System.Diagnostics;
using System.Runtime.InteropServices;
using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Vectors;

/// <summary>
/// A vector set in AkkaKv and in Redis, with the same vectors and the default M and EF of VADD. Each server is asked at the smallest EF at which it finds 95% of what its own exact
/// scan finds. Queries are pipelined and have NOTHREAD, which spares Redis a thread for each.
/// </summary>
internal static class VectorComparison
{
    private const int Queries = 500;
    private const int Neighbours = 10;
    private const double RecallGoal = 0.95;
    private const int EfMax = 2000;
    private const int ClusterSize = 1000;

    // Until .NET has optimized the commands' code.
    private const int WarmUpRounds = 50;

    public static int Execute(VectorOptions options)
    {
        var processors = new ProcessorSplit();
        Markdown.Header($"{options.Count:N0} vectors, {options.Quantization}", "server", "build, seconds", "resident bytes each (`used_memory`)", "EF", "recall@10", "queries a second");
        foreach (var dimensions in options.Dimensions)
        {
            var source = new ClusteredVectors(dimensions, Math.Max(1, options.Count / ClusterSize));
            var (vectors, queries) = (source.Take(options.Count), source.Take(Queries));
            processors.MoveToServers();
            using var ours = new Contestant(ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="), queries);
            using var redis = new Contestant(ServerProcess.StartPeer(options.RedisProgram), queries);
            processors.MoveToGenerator();
            Contestant[] both = [ours, redis];
            foreach (var server in both)
            {
                server.Build(vectors, options.Quantization);
                server.ChooseEf();
            }

            for (var round = 0; round < WarmUpRounds; round++)
                ours.MeasureRate();
            var rates = Enumerable.Range(0, options.Rounds).Select(_ => Array.ConvertAll(both, server => server.MeasureRate())).ToList();
            for (var index = 0; index < both.Length; index++)
                Markdown.Row([$"{dimensions} dimensions", .. both[index].Cells, Markdown.Number(Estimate.Of(rates.Select(round => round[index])).Median)]);
            Markdown.Row(
                $"{dimensions} dimensions", "ratio", $"{ours.BuildSeconds / redis.BuildSeconds:F2}", $"{ours.Resident / redis.Resident:F2} ({ours.Used / redis.Used:F2})", "", "",
                $"{Estimate.Of(rates.Select(round => round[0] / round[1]))}");
        }

        return 0;
    }

    private sealed class Contestant(ServerProcess server, float[][] queries) : IDisposable
    {
        private readonly RespConnection _connection = new(server.Port);
        private int _ef;
        private double _recall;

        public double BuildSeconds { get; private set; }

        public double Resident { get; private set; }

        public double Used { get; private set; }

        public string[] Cells => [server.Name, $"{BuildSeconds:F1}", $"{Resident:N0} ({Used:N0})", $"{_ef}", $"{_recall:F3}"];

        private long UsedMemory => _connection.InfoNumber("memory", "used_memory") ?? 0;

        public void Build(float[][] vectors, string quantization)
        {
            var (usedBefore, residentBefore) = (UsedMemory, server.ResidentBytes);
            var clock = Stopwatch.StartNew();
            _connection.SendMany(vectors.Length, (request, index) =>
                request.Add("VADD"u8).Add("set"u8).Add("FP32"u8).Add(MemoryMarshal.AsBytes<float>(vectors[index])).Add($"item:{index}").Add(quantization));
            BuildSeconds = clock.Elapsed.TotalSeconds;
            Used = (UsedMemory - usedBefore) / (double)vectors.Length;
            Resident = (server.ResidentBytes - residentBefore) / (double)vectors.Length;
        }

        public void ChooseEf()
        {
            var truth = new string[queries.Length][];
            Ask(Neighbours, "TRUTH", (index, reply) => truth[index] = reply.Split(' '));
            for (_ef = Neighbours; ; _ef += 1 + (_ef / 32))
            {
                var found = 0;
                Ask(_ef, "NOTHREAD", (index, reply) => found += reply.Split(' ').Count(truth[index].Contains));
                _recall = found / (double)truth.Sum(names => names.Length);
                if (_recall >= RecallGoal || _ef >= EfMax)
                    return;
            }
        }

        public double MeasureRate()
        {
            var clock = Stopwatch.StartNew();
            Ask(_ef, "NOTHREAD", read: null);
            return queries.Length / clock.Elapsed.TotalSeconds;
        }

        public void Dispose()
        {
            _connection.Dispose();
            server.Dispose();
        }

        private void Ask(int ef, string option, Action<int, string>? read) => _connection.SendMany(
            queries.Length,
            (request, index) => request.Add("VSIM"u8).Add("set"u8).Add("FP32"u8).Add(MemoryMarshal.AsBytes<float>(queries[index])).Add("EF"u8).Add($"{ef}").Add(option),
            read);
    }
}
