using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Sorting;

/// <summary>
/// Decides how SORT … STORE is replicated. The command is propagated unchanged, unless another server could refuse it or store a different list; in that case
/// its result is propagated.
/// </summary>
internal static class SortPropagation
{
    // The most elements in one propagated RPUSH, which keeps each command small however large the result is.
    private const int ElementsPerCommand = 512;

    /// <summary>
    /// Whether some Redis or Valkey version would refuse this SORT weight. That includes subnormal numbers, which strtod reports as out of range.
    /// </summary>
    public static bool IsNonPortable(ReadOnlySpan<byte> weight, double score) => !DoubleReader.IsPortable(weight) || double.IsSubnormal(score);

    /// <summary>
    /// Whether an element of SORT's result has the same sort weight as a neighbouring element. This is checked only for SORT with BY and ALPHA, the only case
    /// in which servers may break ties differently.
    /// </summary>
    public static bool HasTie(SortRequest request, SortItem[] sorted, (int First, int Count) window)
    {
        if (request.IsUnsorted || !request.IsAlphabetic || request.WeightPattern == 0)
        {
            return false;
        }

        for (int i = Math.Max(window.First, 1); i <= window.First + window.Count && i < sorted.Length; i++)
        {
            if (sorted[i - 1].Weight.Bytes.SequenceEqual(sorted[i].Weight.Bytes))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a BY or GET pattern of SORT may read a hash field that has an expiry. A Redis that replays the SORT after the field has expired would not find
    /// the field.
    /// </summary>
    public static bool MayReadExpiringField(CommandContext context, SortRequest request)
    {
        if (context.Database.ExpiringHashCount == 0)
        {
            return false;
        }

        bool namesField = request.WeightPattern > 0 && RefersToHashField(context.Args[request.WeightPattern]);
        foreach (int pattern in request.Gets)
        {
            namesField |= RefersToHashField(context.Args[pattern]);
        }

        return namesField;
    }

    /// <summary>Propagates the result of SORT … STORE as DEL and RPUSH.</summary>
    public static void PropagateResult(CommandContext context, ReadOnlySpan<byte> target, List<SortBufferSlice> results)
    {
        context.PropagateInstead("DEL"u8, target);
        for (int i = 0; i < results.Count; i++)
        {
            if (i % ElementsPerCommand == 0)
            {
                context.PropagateInstead(2 + Math.Min(ElementsPerCommand, results.Count - i));
                context.PropagateArgument("RPUSH"u8);
                context.PropagateArgument(target);
            }

            context.PropagateArgument(results[i].Bytes);
        }
    }

    private static bool RefersToHashField(ReadOnlySpan<byte> pattern) => pattern.IndexOf("->"u8) >= 0;
}
