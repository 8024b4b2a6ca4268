using AkkaKv.Benchmarks.SideBySide;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>
/// The measurements of one benchmark round on one server. Processor time is per request, summed over all threads; loads are fractions of one processor.
/// </summary>
internal sealed record ThroughputRoundResult(
    double Seconds, double Rate, double ProcessorMicroseconds, double GeneratorLoad, double P50Ms, double P99Ms, double MaxMs)
{
    public double ServerLoad => ProcessorMicroseconds * Rate / 1e6;
}

/// <summary>The measurements from all rounds of one benchmark case on one server.</summary>
internal sealed record ServerMeasurements(ComparedServer Server, List<ThroughputRoundResult> Rounds)
{
    /// <summary>
    /// The CPU load, as a fraction of one processor, at which a server counts as saturated. A lower load means that the server spent time waiting for requests.
    /// </summary>
    public const double Saturated = 0.9;

    /// <summary>Whether the measured throughput was limited by the load generator or the machine rather than by the server.</summary>
    public bool IsStarved => Median(sample => sample.ServerLoad) < Saturated;

    public double Median(Func<ThroughputRoundResult, double> figure) => MedianWithConfidenceInterval.Of(Rounds.Select(figure)).Median;
}

/// <summary>The results of one throughput test at one pipeline depth, for all servers that took part.</summary>
internal sealed record ThroughputCaseResult(ThroughputTestCase Test, int Pipeline, ServerMeasurements[] Series)
{
    /// <summary>The ratio of AkkaKv's throughput to that of the fastest compared server of the given kind; null if no such server was measured.</summary>
    public MedianWithConfidenceInterval? RateOver(ComparedServerKind side) =>
        Over(On(side).MaxBy(series => series.Median(sample => sample.Rate)), sample => sample.Rate);

    /// <summary>The ratio of AkkaKv's processor time to that of the most CPU-efficient compared server of the given kind.</summary>
    public MedianWithConfidenceInterval? ProcessorOver(ComparedServerKind side) => CostOver(side, sample => sample.ProcessorMicroseconds);

    /// <summary>
    /// The ratio of AkkaKv's cost to the cost of the cheapest compared server of the given kind. That server is chosen once, by median cost, because picking
    /// the cheapest in each round would turn noise into an advantage for the other servers.
    /// </summary>
    public MedianWithConfidenceInterval? CostOver(ComparedServerKind side, Func<ThroughputRoundResult, double> cost) =>
        Over(On(side).MinBy(series => series.Median(cost)), cost);

    public IEnumerable<ServerMeasurements> On(ComparedServerKind side) => Series.Where(series => series.Server.Side == side);

    private MedianWithConfidenceInterval? Over(ServerMeasurements? other, Func<ThroughputRoundResult, double> figure) =>
        other is not null && On(ComparedServerKind.Ours).SingleOrDefault() is { } ours
        ? MedianWithConfidenceInterval.Of(ours.Rounds.Zip(other.Rounds, (mine, theirs) => figure(mine) / figure(theirs)))
        : null;
}
