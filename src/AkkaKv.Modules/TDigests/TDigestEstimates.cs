namespace AkkaKv.Modules.TDigests;

/// <summary>
/// Estimates from a t-digest; NaN if it has no observations. As in Redis, ranks and values are interpolated between the means of neighbouring centroids, except
/// that single-observation centroids, the minimum and the maximum are exact.
/// </summary>
public static class TDigestEstimates
{
    /// <summary>Estimates a t-digest's quantile: the value below which the given fraction (0 to 1) of the observations lies.</summary>
    public static double Quantile(this TDigestView digest, double fraction)
    {
        var centroids = digest.Centroids;
        if (centroids.Length <= 1)
        {
            return centroids.IsEmpty ? double.NaN : centroids[0].Mean;
        }

        double total = digest.Observations;
        var rank = fraction * total;
        var (first, last) = (centroids[0], centroids[^1]);
        if (rank < 1)
        {
            return digest.Min;
        }

        if (rank < first.Middle)
        {
            return CentroidMerge.Between(digest.Min, first.Mean, (rank - 1) / (first.Middle - 1));
        }

        if (rank >= total - 1)
        {
            return digest.Max;
        }

        if (rank >= last.Middle)
        {
            return CentroidMerge.Between(last.Mean, digest.Max, (rank - last.Middle) / (total - 1 - last.Middle));
        }

        var next = CountWhile(centroids, rank, static (centroid, rank) => centroid.Middle <= rank);
        var (left, right) = (centroids[next - 1], centroids[next]);
        var (fromLeft, toRight) = (rank - left.Middle - ExactHalf(left), right.Middle - rank - ExactHalf(right));
        if (fromLeft < 0)
        {
            return left.Mean;
        }

        if (toRight <= 0)
        {
            return right.Mean;
        }

        var value = ((left.Mean * toRight) + (right.Mean * fromLeft)) / (toRight + fromLeft);
        return double.IsFinite(value)
            ? Math.Clamp(value, left.Mean, right.Mean)
            : CentroidMerge.Between(left.Mean, right.Mean, fromLeft / (toRight + fromLeft));
    }

    /// <summary>Estimates a t-digest's CDF: the fraction of observations below a value, plus half the fraction equal to it.</summary>
    public static double FractionBelow(this TDigestView digest, double value)
    {
        var centroids = digest.Centroids;
        if (centroids.IsEmpty)
        {
            return double.NaN;
        }

        if (value < digest.Min || value > digest.Max)
        {
            return value < digest.Min ? 0 : 1;
        }

        if (centroids.Length == 1)
        {
            return 0.5;
        }

        double total = digest.Observations;
        var (first, last) = (centroids[0], centroids[^1]);
        if (value < first.Mean)
        {
            return WeightInTail(value, digest.Min, first) / total;
        }

        if (value > last.Mean)
        {
            return 1 - (WeightInTail(value, digest.Max, last) / total);
        }

        var next = CountWhile(centroids, value, static (centroid, value) => centroid.Mean < value);
        var right = centroids[next];
        if (right.Mean == value)
        {
            if (next == centroids.Length - 1)
            {
                return 1 - (0.5 / total);
            }

            var lastEqual = centroids[CountWhile(centroids, value, static (centroid, value) => centroid.Mean <= value) - 1];
            return (right.Before + ((lastEqual.Before + lastEqual.Weight - right.Before) / 2)) / total;
        }

        var left = centroids[next - 1];
        var start = left.Middle + ExactHalf(left);
        return (start + Scale(right.Middle - ExactHalf(right) - start, left.Mean, value, right.Mean)) / total;
    }

    /// <summary>Estimates the mean of a t-digest's observations between a lower and an upper quantile.</summary>
    public static double TrimmedMean(this TDigestView digest, double lowFraction, double highFraction)
    {
        var centroids = digest.Centroids;
        if (centroids.Length <= 1)
        {
            return centroids.IsEmpty ? double.NaN : centroids[0].Mean;
        }

        var (low, high) = (Math.Floor(digest.Observations * lowFraction), Math.Ceiling(digest.Observations * highFraction));
        var (sum, weight) = (0.0, 0.0);
        foreach (var centroid in centroids)
        {
            var included = Math.Min(centroid.Before + centroid.Weight, high) - Math.Max(centroid.Before, low);
            if (included > 0)
            {
                (sum, weight) = (sum + (centroid.Mean * included), weight + included);
            }
        }

        return weight == 0 ? digest.Quantile(lowFraction) : sum / weight;
    }

    /// <summary>
    /// How far on either side of a t-digest centroid's middle rank its mean counts as exact and is not interpolated: 0.5 if the centroid has a single
    /// observation, otherwise 0.
    /// </summary>
    private static double ExactHalf(Centroid centroid) => centroid.Weight == 1 ? 0.5 : 0;

    /// <summary>
    /// Estimates how many observations lie between a t-digest's minimum (or maximum) and a value that is further out than the first (or last) centroid's mean.
    /// </summary>
    private static double WeightInTail(double value, double extreme, Centroid outermost) =>
        value == extreme ? 0.5 : 1 + Scale((outermost.Weight / 2) - 1, extreme, value, outermost.Mean);

    /// <summary>Linear interpolation: scales <paramref name="weight"/> by the relative position of a value between two others.</summary>
    private static double Scale(double weight, double from, double value, double to) => double.IsFinite(weight * (to - from))
        ? weight * (value - from) / (to - from)
        : weight * (((value / 2) - (from / 2)) / ((to / 2) - (from / 2)));

    /// <summary>Uses binary search to count how many centroids at the start of a t-digest satisfy a condition.</summary>
    private static int CountWhile(ReadOnlySpan<Centroid> centroids, double bound, Func<Centroid, double, bool> holds)
    {
        var (low, high) = (0, centroids.Length);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(centroids[middle], bound) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }
}
