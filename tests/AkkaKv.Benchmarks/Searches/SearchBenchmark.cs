using System.Diagnostics;
using AkkaKv.Benchmarks.Replication;
using AkkaKv.Benchmarks.Report;
using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Searches;

/// <summary>
/// Measures how the time of selective queries grows with the index size, how long slow search operations delay other clients, and how much an index slows down
/// writes.
/// </summary>
internal static class SearchBenchmark
{
    private static readonly (string Name, Func<int, string> Query)[] SelectiveQueries =
    [
        ("a tag", first => $"@tag:{{t{first / SampleIndex.Matches}}}"),
        ("a numeric range", first => $"@number:[{first} {first + SampleIndex.Matches - 1}]"),
    ];

    private static readonly (string Name, string Request)[] LongQueries =
    [
        ("sorting all documents", "FT.SEARCH docs * SORTBY number DESC LIMIT 0 1000 TIMEOUT 0"),
        ("scoring a prefix", "FT.SEARCH docs word1* WITHSCORES TIMEOUT 0"),
        ("grouping all documents", "FT.AGGREGATE docs * TIMEOUT 0 GROUPBY 1 @tag REDUCE SUM 1 @number AS sum SORTBY 2 @sum DESC MAX 10"),
    ];

    public static int Execute(SearchBenchmarkOptions options)
    {
        // Do not pin the servers to one CPU. A PING would then have to wait for the JIT's background optimisation thread.
        using var small = Start(options, options.Count);
        using var large = Start(options, 10 * options.Count);
        using var plain = Start(options, options.Count);
        small.Build();
        MeasureStalls(large);
        MeasureQueries(small, large, options.Rounds);

        MarkdownTable.Header($"{small.Count:N0} documents", "without an index, µs", "with it, µs", "ratio");
        Compare("HSET of three fields", plain, small, index => index.MeasureWrite(), options.Rounds);
        return 0;
    }

    private static SampleIndex Start(SearchBenchmarkOptions options, int count) =>
        new(ServerProcess.StartAkkaKv(options.AkkaKvProgram, "akkakv.persistence.save="), count);

    private static void MeasureStalls(SampleIndex index)
    {
        // Warm up by running each request once, so that JIT compilation is not measured as a stall.
        index.Call("HSET warm:0 tag a number 1 text word1");
        index.Call("FT.CREATE warm PREFIX 1 warm: SCHEMA tag TAG number NUMERIC text TEXT");
        index.Call("FT.INFO warm");
        foreach (var (_, request) in LongQueries)
        {
            index.Call(request.Replace(" docs ", " warm ", StringComparison.Ordinal));
        }

        MarkdownTable.Header($"{index.Count:N0} documents", "ms", "longest PING meanwhile, ms");
        List<(string, double)> stalls = [Stall("building the index", index.Build)];
        index.Call("FT.DROPINDEX warm DD");
        foreach (var (name, request) in LongQueries)
        {
            stalls.Add(Stall(name, () => index.Call(request)));
        }

        PerformanceGoal.QueryStall.Record(stalls);

        (string, double) Stall(string name, Action work)
        {
            using var probe = new PingLatencySampler(index.Server.Port);
            var clock = Stopwatch.StartNew();
            work();
            var (workMs, longestMs) = (clock.Elapsed.TotalMilliseconds, probe.End());
            MarkdownTable.Row(name, MarkdownTable.Number(workMs), MarkdownTable.Number(longestMs));
            return (name, longestMs);
        }
    }

    private static void MeasureQueries(SampleIndex small, SampleIndex large, int rounds)
    {
        MarkdownTable.Header("query", $"{small.Count:N0} documents, µs", $"{large.Count:N0} documents, µs", "ratio");
        PerformanceGoal.SelectiveQuery.Record(
            [.. SelectiveQueries.Select(one => (one.Name, Compare(one.Name, small, large, index => index.MeasureQuery(one.Query), rounds)))]);
    }

    /// <summary>Times an operation on two indexes, prints a table row, and returns the median ratio of the second index's time to the first's.</summary>
    private static double Compare(string name, SampleIndex first, SampleIndex second, Func<SampleIndex, double> measure, int rounds)
    {
        first.Server.WarmUp(() => measure(first));
        second.Server.WarmUp(() => measure(second));
        var times = Enumerable.Range(0, rounds).Select(_ => (First: measure(first), Second: measure(second))).ToList();
        var ratio = MedianWithConfidenceInterval.Of(times.Select(round => round.Second / round.First));
        MarkdownTable.Row(name, MarkdownTable.Number(MedianWithConfidenceInterval.Of(times.Select(round => round.First)).Median),
            MarkdownTable.Number(MedianWithConfidenceInterval.Of(times.Select(round => round.Second)).Median), $"{ratio}");
        return ratio.Median;
    }
}
