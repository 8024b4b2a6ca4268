using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TDigests;

/// <summary>Merges a batch of new centroids into a merging t-digest (Dunning and Ertl), with the same limit on centroid size as Redis.</summary>
internal static class CentroidMerge
{
    /// <summary>The maximum number of centroids that can be merged into the t-digest in the next batch.</summary>
    public static int BatchLimit(in TDigestHeader head, int count) => Math.Max(1, head.Capacity - 1 - count);

    /// <summary>Merges a sorted batch into a t-digest's centroids, and returns the new number of centroids.</summary>
    /// <param name="head">The digest's header, which is brought up to date.</param>
    /// <param name="centroids">The t-digest's centroids, followed by free space for exactly the number of centroids in <paramref name="batch"/>.</param>
    /// <param name="batch">The centroids to add, ordered by mean; not empty.</param>
    public static int Add(ref TDigestHeader head, Span<Centroid> centroids, ReadOnlySpan<Centroid> batch)
    {
        var added = Interleave(centroids, batch);
        head.Weight += added;
        head.Min = Math.Min(head.Min, batch[0].Mean);
        head.Max = Math.Max(head.Max, batch[^1].Mean);

        double total = head.Weight;
        var scale = head.Compression / (2 * Math.PI * total * PortableMath.Log(total));
        var count = Combine(centroids, total, scale);

        // With a tiny t-digest compression parameter and a huge total weight, more centroids can remain than Redis could load. Merge more aggressively until
        // they fit.
        while (count >= head.Capacity - 1)
        {
            count = Combine(centroids[..count], total, scale /= 2);
        }

        if (count < centroids.Length)
        {
            (head.Compressions, head.UnmergedCount, head.UnmergedWeight) = (head.Compressions + 1, 0, 0);
        }
        else
        {
            (head.UnmergedCount, head.UnmergedWeight) = (head.UnmergedCount + batch.Length, head.UnmergedWeight + added);
        }

        return count;
    }

    /// <summary>
    /// Interpolates linearly between two numbers, at the fraction <paramref name="share"/>. It works even if their difference would overflow a double.
    /// </summary>
    public static double Between(double low, double high, double share) => Math.Clamp((low * (1 - share)) + (high * share), low, high);

    /// <summary>Merges a sorted batch into the centroids from the back, which needs no extra memory. Returns the weight of the batch.</summary>
    private static long Interleave(Span<Centroid> centroids, ReadOnlySpan<Centroid> batch)
    {
        var remaining = centroids.Length - batch.Length;
        var weight = 0L;
        for (var index = batch.Length - 1; index >= 0; index--)
        {
            var end = remaining;
            while (remaining > 0 && centroids[remaining - 1].Mean > batch[index].Mean)
            {
                remaining--;
            }

            centroids[remaining..end].CopyTo(centroids[(remaining + index + 1)..]);
            centroids[remaining + index] = batch[index];
            weight += (long)batch[index].Weight;
        }

        return weight;
    }

    /// <summary>
    /// Merges neighbouring t-digest centroids from left to right. Two are merged if their combined weight times <paramref name="scale"/> is at most q(1 - q),
    /// for the quantile q at each edge of the merged centroid. This keeps centroids small near the extremes, and the first and last are never merged.
    /// </summary>
    private static int Combine(Span<Centroid> centroids, double total, double scale)
    {
        var count = 0;
        var (mean, weight, before) = (centroids[0].Mean, centroids[0].Weight, 0.0);
        foreach (var next in centroids[1..])
        {
            var joined = weight + next.Weight;
            var size = joined * scale;
            if (size <= SizeLimit(before / total) && size <= SizeLimit((before + joined) / total))
            {
                var moved = mean + ((next.Mean - mean) * next.Weight / joined);
                mean = double.IsFinite(moved) ? Math.Min(moved, next.Mean) : Between(mean, next.Mean, next.Weight / joined);
                weight = joined;
            }
            else
            {
                centroids[count++] = new Centroid(mean, weight, before);
                (mean, weight, before) = (next.Mean, next.Weight, before + weight);
            }
        }

        centroids[count] = new Centroid(mean, weight, before);
        return count + 1;
    }

    private static double SizeLimit(double quantile) => quantile * (1 - quantile);
}
