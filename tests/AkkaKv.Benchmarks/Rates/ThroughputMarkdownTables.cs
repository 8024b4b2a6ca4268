using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>The result of a comparison as Markdown, with a table for each pipeline depth.</summary>
internal sealed class ThroughputMarkdownTables(List<ComparedServer> contenders, List<ThroughputCaseResult> cases, SideBySideBenchmarkOptions options)
{
    /// <summary>Formats a server's median measurements as thousands of requests per second, and microseconds of processor time per request.</summary>
    public static string Figures(ServerMeasurements series) =>
        $"{MarkdownTable.Number(series.Median(sample => sample.Rate) / 1000)}{(series.IsStarved ? "†" : "")} / "
            + $"{series.Median(sample => sample.ProcessorMicroseconds):F2}";

    public void Print()
    {
        Console.WriteLine(
            $"""
            Medians of {options.Rounds} rounds with {string.Join(" or ", options.Tests.Select(test => test.Connections).Distinct())} connections{(options.Tests.All(test => test.IsLarge) ? "" : $" over {options.Keys:N0} keys")}. Under each server: thousand requests a second / µs of processor time for one.
            {(options.SharesProcessors ? "The server and the load generator share all processors." : $"The load generator has one processor, and the server has {Environment.ProcessorCount - 1}.")}
            Ratios are ours divided by theirs, with {MedianWithConfidenceInterval.Bounds(options.Rounds)}.
            † The server was busy less than {ServerMeasurements.Saturated * 100:F0} % of the time, so the load generator or the machine limited its rate.
            """);
        if (!options.SharesProcessors && contenders.Any(contender => contender.Side == ComparedServerKind.Garnet))
        {
            Console.WriteLine("Garnet serves from several threads; on a machine with few processors, judge it with --shared.");
        }

        var columns = RatioColumns().Where(column => cases.Any(one => column.Ratio(one) is not null)).ToArray();
        foreach (var depth in cases.GroupBy(one => one.Pipeline))
        {
            MarkdownTable.Header([$"-P {depth.Key}", .. contenders.Select(contender => contender.Name), .. columns.Select(column => column.Title)]);
            foreach (var one in depth)
            {
                var figures = contenders.Select(
                    contender => one.Series.FirstOrDefault(series => series.Server == contender) is { } found ? Figures(found) : "–");
                MarkdownTable.Row([one.Test.Name, .. figures, .. columns.Select(column => column.Ratio(one)?.ToString() ?? "–")]);
            }
        }

        if (options.ShowsDetails)
        {
            PrintDetails();
        }
    }

    private IEnumerable<(string Title, Func<ThroughputCaseResult, MedianWithConfidenceInterval?> Ratio)> RatioColumns()
    {
        yield return ("rate / before", one => one.RateOver(ComparedServerKind.Before));
        yield return ("time / before", one => one.ProcessorOver(ComparedServerKind.Before));
        yield return ("rate / best peer", one => one.RateOver(ComparedServerKind.Peer));
        yield return ("time / best peer", one => one.ProcessorOver(ComparedServerKind.Peer));
        yield return ("rate / Garnet", one => one.RateOver(ComparedServerKind.Garnet));
        if (options.Tests.Any(test => test.IsLarge))
        {
            yield return ("p99 / best peer", one => one.CostOver(ComparedServerKind.Peer, sample => sample.P99Ms));
        }
    }

    private void PrintDetails()
    {
        Func<ThroughputRoundResult, double>[] figures = [it => it.P50Ms, it => it.P99Ms, it => it.MaxMs, it => it.ServerLoad, it => it.GeneratorLoad];
        MarkdownTable.Header("", "server", "p50, ms", "p99, ms", "max, ms", "server's load", "generator's load");
        foreach (var one in cases)
        {
            foreach (var series in one.Series)
            {
                MarkdownTable.Row([$"{one.Test.Name} -P {one.Pipeline}", series.Server.Name, .. figures.Select(figure => $"{series.Median(figure):F2}")]);
            }
        }
    }
}
