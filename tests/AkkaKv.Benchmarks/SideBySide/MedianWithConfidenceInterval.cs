namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>The median of several benchmark rounds, with an interval (<see cref="Bounds"/>) that assumes nothing about how the noise is distributed.</summary>
internal sealed record MedianWithConfidenceInterval(double Median, double Low, double High)
{
    /// <summary>
    /// The fewest rounds for a 95 % confidence interval of the median. With fewer, even the range from minimum to maximum has a lower confidence.
    /// </summary>
    private const int ConfidentRoundsMin = 6;

    /// <summary>
    /// Returns the name of the interval printed with a benchmark result: a 95 % confidence interval if there are enough rounds, otherwise the range.
    /// </summary>
    public static string Bounds(int rounds) => rounds >= ConfidentRoundsMin ? "the median's 95 % confidence interval" : "the range";

    public static MedianWithConfidenceInterval Of(IEnumerable<double> rounds)
    {
        double[] sorted = [.. rounds.Order()];
        var outside = Outside(sorted.Length);
        return new MedianWithConfidenceInterval((sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2, sorted[outside], sorted[^(outside + 1)]);
    }

    public override string ToString() => Low == High ? $"{Median:F2}" : $"{Median:F2} ({Low:F2} to {High:F2})";

    /// <summary>
    /// How many of the lowest benchmark results, and as many of the highest, lie outside the median's 95 % confidence interval. It uses the sign test: each
    /// result is below the median with probability 1/2.
    /// </summary>
    private static int Outside(int rounds)
    {
        var exactly = Math.Pow(0.5, rounds);
        var (count, atMost) = (0, exactly);
        while (true)
        {
            exactly *= (double)(rounds - count) / (count + 1);
            if ((atMost += exactly) > 0.025)
            {
                return count;
            }

            count++;
        }
    }
}
