using AkkaKv.Benchmarks.Rates;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Vectors;

/// <summary>
/// Compares vector search on the same vectors in AkkaKv's vector set, Redis's vector set and, without quantization, an AkkaKv search index. Each is queried at
/// the smallest EF that gives 95% recall against an exact scan of its own stored vectors.
/// </summary>
internal static class VectorSearchBenchmark
{
    private const int Queries = 500;
    private const int ClusterSize = 1000;

    public static int Execute(VectorBenchmarkOptions options)
    {
        var processors = new CpuAffinityAssignment();
        var isFloat = options.Quantization.Equals("NOQUANT", StringComparison.OrdinalIgnoreCase);
        List<(string, double)> rateRatios = [], costRatios = [];
        MarkdownTable.Header($"{options.Count:N0} vectors, {options.Quantization}", "server", "build, seconds", "resident bytes each (`used_memory`)", "EF",
            "recall@10", "queries a second");
        foreach (var dimensions in options.Dimensions)
        {
            var source = new ClusteredVectors(dimensions, Math.Max(1, options.Count / ClusterSize));
            var (vectors, queries) = (source.Take(options.Count), source.Take(Queries));
            processors.MoveToServers();
            using var redis = new VectorSetBenchmarkServer(ServerProcess.StartPeer(options.RedisProgram), queries, options.Quantization);
            using var set = new VectorSetBenchmarkServer(StartOurs(), queries, options.Quantization);
            using var index = isFloat ? new VectorIndexBenchmarkServer(StartOurs(), queries) : null;
            processors.MoveToGenerator();
            VectorBenchmarkServer[] ours = index is null ? [set] : [set, index];
            VectorBenchmarkServer[] all = [redis, .. ours];
            foreach (var contestant in all)
            {
                contestant.Build(vectors);
            }

            redis.ChooseEf(redis.Scan());
            var truth = set.Scan();
            foreach (var contestant in ours)
            {
                contestant.ChooseEf(truth);
                contestant.WarmUp();
            }

            var rates = Enumerable.Range(0, options.Rounds)
                .Select(_ => all.ToDictionary(contestant => contestant, contestant => contestant.MeasureRate())).ToList();
            foreach (var contestant in all)
            {
                MarkdownTable.Row(
                    [$"{dimensions} dimensions", .. contestant.Cells,
                        MarkdownTable.Number(MedianWithConfidenceInterval.Of(rates.Select(round => round[contestant])).Median)]);
            }

            foreach (var contestant in ours)
            {
                var (build, resident) = (contestant.BuildSeconds / redis.BuildSeconds, contestant.Resident / redis.Resident);
                var rate = MedianWithConfidenceInterval.Of(rates.Select(round => round[contestant] / round[redis]));
                MarkdownTable.Row(
                    $"{dimensions} dimensions", $"{contestant.Command} / Redis", $"{build:F2}", $"{resident:F2} ({contestant.Used / redis.Used:F2})",
                    "", "", $"{rate}");
                rateRatios.Add(($"{contestant.Command}, {dimensions}", rate.Median));
                costRatios.Add(($"time for {contestant.Command}, {dimensions}", build));
                if (contestant == set)
                {
                    costRatios.Add(($"memory, {dimensions}", resident));
                }
            }
        }

        (isFloat ? PerformanceGoal.FloatRate : PerformanceGoal.Q8Rate).Record(rateRatios);
        (isFloat ? PerformanceGoal.FloatCosts : PerformanceGoal.Q8Costs).Record(costRatios);
        return 0;

        ServerProcess StartOurs() => ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save=");
    }
}
