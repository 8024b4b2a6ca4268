namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>
/// Compares two throughput rates whose difference is smaller than the variation in the machine's speed over time. The two are measured alternately, and each
/// round yields one ratio.
/// </summary>
/// <param name="First">The median of the first rate.</param>
/// <param name="Second">The median of the second rate.</param>
/// <param name="Ratio">
/// The median ratio of the second rate to the first, with its <see cref="MedianWithConfidenceInterval.Bounds"/>, formatted for a results table.
/// </param>
internal sealed record PairedThroughputResult(double First, double Second, string Ratio)
{
    /// <summary>Measures two rates with <see cref="InTurn"/>, and summarises the rounds.</summary>
    public static PairedThroughputResult Measure(int rounds, Func<double> first, Func<double> second) => Of(InTurn(rounds, first, second));

    /// <summary>Runs two measurements once to warm up, and then once per round, alternating which goes first.</summary>
    public static List<(T First, T Second)> InTurn<T>(int rounds, Func<T> first, Func<T> second)
    {
        return Enumerable.Range(0, rounds + 1).Select(Round).ToList()[1..];

        (T First, T Second) Round(int round)
        {
            if (round % 2 == 0)
            {
                return (first(), second());
            }

            var early = second();
            return (first(), early);
        }
    }

    /// <summary>Summarises the rounds' pairs of rates as two medians and a ratio.</summary>
    public static PairedThroughputResult Of(List<(double First, double Second)> pairs) => new(
        Median([.. pairs.Select(pair => pair.First)]), Median([.. pairs.Select(pair => pair.Second)]),
        MedianWithConfidenceInterval.Of(pairs.Select(pair => pair.Second / pair.First)).ToString());

    /// <summary>The median; for an even count, the larger of the two middle values.</summary>
    public static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);
}
