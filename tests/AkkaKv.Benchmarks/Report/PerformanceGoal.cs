namespace AkkaKv.Benchmarks.Report;

/// <summary>
/// A performance goal, shown as a row of the benchmark report's first table. The benchmark that measures it appends its result to a file chosen by the report
/// generator.
/// </summary>
/// <param name="What">The name of the measured figure.</param>
/// <param name="Limit">The goal's threshold: the worst measured value that still meets it.</param>
/// <param name="IsMinimum">Whether the goal's limit is a minimum, so that higher values are better.</param>
internal sealed record PerformanceGoal(string What, double Limit, bool IsMinimum = false)
{
    /// <summary>The environment variable with the path of the file for goal results. If it is unset, nothing is recorded.</summary>
    public const string FileVariable = "BENCH_GOALS_FILE";

    public static readonly PerformanceGoal RequestTime = new("processor time per request without pipelining / best peer", 0.95);
    public static readonly PerformanceGoal RateAt16 = new("rate at -P 16 / best peer", 1.3, IsMinimum: true);
    public static readonly PerformanceGoal RateAt64 = new("rate at -P 64 / best peer", 1.5, IsMinimum: true);
    public static readonly PerformanceGoal RateOverGarnet = new("rate at -P 16 and 64 / Garnet", 1.2, IsMinimum: true);
    public static readonly PerformanceGoal BytesPerKey = new("resident bytes per key / best peer", 0.88);
    public static readonly PerformanceGoal EmptyNode = new("an empty node, resident MB", 50);
    public static readonly PerformanceGoal LocalProcessor = new("`akkakv local` at rest, % of a core", 6);
    public static readonly PerformanceGoal LocalMemory = new("`akkakv local` at rest, resident MB", 500);
    public static readonly PerformanceGoal Sentinel = new("a sentinel of a hundred shards, % of a core", 5);
    public static readonly PerformanceGoal QuorumWrite = new("one client's SET with a quorum, µs of processor time on three nodes", 120);
    public static readonly PerformanceGoal QuorumFailover = new("`kill -9` to the next acknowledged write with a quorum, median ms", 50);
    public static readonly PerformanceGoal AsynchronousFailover = new("the same with asynchronous replication", 50);
    public static readonly PerformanceGoal Pause = new("longest garbage-collector pause of a data node under load, ms", 5);
    public static readonly PerformanceGoal JsonRate = new("rate of JSON.GET and JSON.SET of a field in 1 KB / HGET and HSET", 0.7, IsMinimum: true);
    public static readonly PerformanceGoal LargeJsonRate = new("the same in 1 MB / in 1 KB", 0.34, IsMinimum: true);
    public static readonly PerformanceGoal JsonMemory = new("resident bytes of a 1 KB document / its text", 1.3);
    public static readonly PerformanceGoal BloomRate = new("rate of BF.ADD / SADD", 1, IsMinimum: true);
    public static readonly PerformanceGoal Q8Rate = new("rate of VSIM with Q8 at a recall@10 of 0.95 / Redis", 1.2, IsMinimum: true);
    public static readonly PerformanceGoal Q8Costs = new("build time and resident memory of that set / Redis", 1);
    public static readonly PerformanceGoal FloatRate = new(
        "rate of VSIM with NOQUANT and of FT.SEARCH with FLOAT32 at that recall / Redis's VSIM", 1.2, IsMinimum: true);
    public static readonly PerformanceGoal FloatCosts = new("build time and resident memory of that set, and build time of that index / Redis's set", 1);
    public static readonly PerformanceGoal SelectiveQuery = new("time of a selective query with ten times the documents / before", 2);
    public static readonly PerformanceGoal QueryStall = new("longest PING during a long query or an index build, ms", 5);

    public static readonly PerformanceGoal[] All =
    [
        RequestTime, RateAt16, RateAt64, RateOverGarnet, BytesPerKey, EmptyNode, LocalProcessor, LocalMemory, Sentinel, QuorumWrite, QuorumFailover,
        AsynchronousFailover, Pause,
        JsonRate, LargeJsonRate, JsonMemory, BloomRate, Q8Rate, Q8Costs, FloatRate, FloatCosts, SelectiveQuery, QueryStall,
    ];

    private string RowStart => $"| {What} | {(IsMinimum ? "at least" : "at most")} {Limit} |";

    /// <summary>Returns this performance goal's row of the report table from the recorded results, or a "not measured" row if there is none.</summary>
    public string RowIn(IEnumerable<string> recorded) =>
        recorded.FirstOrDefault(row => row.StartsWith(RowStart, StringComparison.Ordinal)) ?? $"{RowStart} not measured | |";

    public void Record(double value) => Write(MarkdownTable.Number(value), IsMetBy(value) ? "yes" : "no");

    /// <summary>Records the results of several benchmark cases, all of which must meet this performance goal.</summary>
    public void Record(IEnumerable<(string Name, double Value)> cases)
    {
        var sorted = cases.Where(one => double.IsFinite(one.Value)).OrderBy(one => one.Value).ToArray();
        if (sorted.Length == 0)
        {
            return;
        }

        var met = sorted.Count(one => IsMetBy(one.Value));
        Write(
            $"{sorted[0].Value:F2} ({sorted[0].Name}) to {sorted[^1].Value:F2} ({sorted[^1].Name})",
            met == sorted.Length ? $"yes, in all {met} cases" : $"only in {met} of {sorted.Length} cases");
    }

    private bool IsMetBy(double value) => IsMinimum ? value >= Limit : value <= Limit;

    private void Write(string measured, string verdict)
    {
        if (Environment.GetEnvironmentVariable(FileVariable) is { } file)
        {
            File.AppendAllLines(file, [$"{RowStart} {measured} | {verdict} |"]);
        }
    }
}
