using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TopK;

/// <summary>
/// When an item is added to a top-k list, decays the counts of the buckets that other items occupy. Each unit of the item's increment is one attempt, which
/// lowers the bucket's count by one with probability decay^count.
/// </summary>
/// <remarks>
/// The random numbers are seeded from the item and the top-k list's count of additions, which is saved with the list. A replica therefore draws the same
/// numbers, whenever its snapshot was taken, and the command can be replicated unchanged. The count grows even if no bucket changes, so adding the same item
/// again draws new numbers.
/// </remarks>
internal struct BucketDecay(double decay, uint additions, uint fingerprint)
{
    // The most bucket decrements per addition that are simulated with random numbers. Further decrements use their expected number of tries, which bounds the
    // time of a large increment. The error is small, because a sum of many random draws varies little.
    private const int DrawnDecrementsMax = 16;

    // The number of bits needed for the largest increment of a top-k item's count.
    private const int IncrementBits = 17;

    // Below this probability p, 1 - p loses too many digits, so -p is used for log(1 - p).
    private const double TinyProbability = 1e-8;

    private ulong _state = ((ulong)additions << 32) | fingerprint;

    /// <summary>
    /// Decays a top-k bucket's count with up to <paramref name="tries"/> random attempts. If the count reaches zero, the new item takes over the bucket, and
    /// the method returns that item's initial count: the attempts left, including the one that emptied the bucket. Otherwise it returns 0.
    /// </summary>
    public uint Apply(ref uint count, uint tries)
    {
        for (var drawn = 0; drawn < DrawnDecrementsMax; drawn++)
        {
            var needed = DrawTries(PortableMath.Power(decay, count), tries);
            if (needed > tries)
            {
                return 0;
            }

            tries -= (uint)needed;
            if (--count == 0)
            {
                return tries + 1;
            }

            if (tries == 0)
            {
                return 0;
            }
        }

        return ApplyExpected(ref count, tries);
    }

    /// <summary>
    /// Draws from the geometric distribution how many tries it takes to lower a top-k bucket's count by one. Returns infinity if that is clearly more than
    /// <paramref name="available"/>.
    /// </summary>
    private double DrawTries(double probability, uint available)
    {
        var uniform = NextUniform();
        if (uniform < probability)
        {
            return 1;
        }

        if (uniform >= probability * available)
        {
            return double.PositiveInfinity;
        }

        var logOfFailure = probability < TinyProbability ? -probability : PortableMath.Log(1 - probability);
        return Math.Floor(PortableMath.Log(1 - uniform) / logOfFailure) + 1;
    }

    private readonly uint ApplyExpected(ref uint count, double tries)
    {
        // Lowering a top-k bucket's count by n is expected to take (1 + decay + … + decay^(n-1)) / decay^count tries. Precompute the numerator for n = 1, 2, 4,
        // …
        Span<double> sums = stackalloc double[IncrementBits];
        var (sum, power) = (1.0, decay);
        for (var bit = 0; bit < IncrementBits; bit++, sum *= 1 + power, power *= power)
        {
            sums[bit] = sum;
        }

        for (var bit = IncrementBits - 1; bit >= 0; bit--)
        {
            var needed = 1u << bit <= count ? sums[bit] / PortableMath.Power(decay, count) : double.PositiveInfinity;
            if (needed <= tries)
            {
                (count, tries) = (count - (1u << bit), tries - needed);
            }
        }

        return count == 0 ? (uint)tries + 1 : 0;
    }

    /// <summary>Draws a uniform random number from 0 to below 1, using SplitMix64.</summary>
    private double NextUniform()
    {
        var bits = _state += 0x9E3779B97F4A7C15;
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D049BB133111EB;
        return (long)((bits ^ (bits >> 31)) >> 11) / (double)(1L << 53);
    }
}
