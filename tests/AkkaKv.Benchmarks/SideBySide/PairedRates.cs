namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>Two rates that differ by less than the machine's speed does from minute to minute: they are measured in turn, and each round has a ratio of its own.</summary>
/// <param name="First">The median of the one.</param>
/// <param name="Second">The median of the other.</param>
/// <param name="Ratio">The median of second / first with its <see cref="Bounds"/>, for a table.</param>
internal sealed record PairedRates(double First, double Second, string Ratio)
{
    /// <summary>With fewer rounds even their whole range holds the median less often than 95 times in 100.</summary>
    private const int ConfidentRoundsMin = 6;

    /// <summary>What stands behind a ratio, in words.</summary>
    public static string Bounds(int rounds) => rounds >= ConfidentRoundsMin ? "the median's 95 % confidence interval" : "the range";

    /// <summary>Measures both <see cref="InTurn"/>, and sums the rounds up.</summary>
    public static PairedRates Measure(int rounds, Func<double> first, Func<double> second) => Of(InTurn(rounds, first, second));

    /// <summary>Measures both once to warm up, and then so many times. Each goes first in every second round.</summary>
    public static List<(T First, T Second)> InTurn<T>(int rounds, Func<T> first, Func<T> second)
    {
        return Enumerable.Range(0, rounds + 1).Select(Round).ToList()[1..];

        (T First, T Second) Round(int round)
        {
            if (round % 2 == 0)
                return (first(), second());
            var early = second();
            return (first(), early);
        }
    }

    /// <summary>Sums up the two figures of each round.</summary>
    public static PairedRates Of(List<(double First, double Second)> pairs)
    {
        double[] ratios = [.. pairs.Select(pair => pair.Second / pair.First).Order()];
        var outside = Outside(pairs.Count);
        return new PairedRates(
            Median([.. pairs.Select(pair => pair.First)]), Median([.. pairs.Select(pair => pair.Second)]),
            $"{Median(ratios):F2} ({ratios[outside]:F2} to {ratios[^(outside + 1)]:F2})");
    }

    /// <summary>The middle one; of an even number, the larger of the two.</summary>
    public static double Median(double[] values) => values.Order().ElementAt(values.Length / 2);

    /// <summary>How many ratios at each end lie outside of the interval, by the sign test: each round falls below the median as a coin shows heads.</summary>
    private static int Outside(int rounds)
    {
        var exactly = Math.Pow(0.5, rounds);
        var (count, atMost) = (0, exactly);
        while (true)
        {
            exactly *= (double)(rounds - count) / (count + 1);
            if ((atMost += exactly) > 0.025)
                return count;
            count++;
        }
    }
}
