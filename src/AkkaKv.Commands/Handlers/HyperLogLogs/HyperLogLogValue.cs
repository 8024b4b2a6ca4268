using AkkaKv.Commands.Handlers.Strings;
using AkkaKv.Keyspace;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>Looks up and validates HyperLogLog values, and reads their registers in either encoding.</summary>
internal static class HyperLogLogValue
{
    /// <summary>The error for a HyperLogLog whose registers are corrupt.</summary>
    public static ReadOnlySpan<byte> Damaged => "INVALIDOBJ Corrupted HLL object detected"u8;

    /// <summary>Looks up a key for reading; it may be missing. If it is not a HyperLogLog, writes the error and returns false.</summary>
    public static bool TryRead(CommandContext context, ReadOnlySpan<byte> key, out KeyValueEntry entry) =>
        context.TryReadString(key, out entry) && IsValidOrMissing(context, entry);

    /// <summary>Looks up a key for writing; it may be missing. If it is not a HyperLogLog, writes the error and returns false.</summary>
    public static bool TryWrite(CommandContext context, ReadOnlySpan<byte> key, out KeyValueEntry entry) =>
        context.TryWriteString(key, out entry) && IsValidOrMissing(context, entry);

    /// <summary>
    /// Merges the value's registers into <paramref name="maxima"/> (one byte per register), keeping the greater of each. Returns false if the value is corrupt.
    /// </summary>
    public static bool TryMergeInto(ReadOnlySpan<byte> value, Span<byte> maxima)
    {
        ReadOnlySpan<byte> registers = value[HyperLogLogFormat.HeaderSize..];
        if (!HyperLogLogFormat.IsDense(value))
        {
            return SparseRegisters.TryMergeInto(registers, maxima);
        }

        DenseRegisters.MergeInto(registers, maxima);
        return true;
    }

    /// <summary>Estimates a HyperLogLog's cardinality from its registers. Returns false if the value is corrupt.</summary>
    public static bool TryEstimate(ReadOnlySpan<byte> value, out long estimate)
    {
        ReadOnlySpan<byte> registers = value[HyperLogLogFormat.HeaderSize..];
        if (HyperLogLogFormat.IsDense(value))
        {
            estimate = EstimateOfDense(registers);
            return true;
        }

        Span<int> histogram = stackalloc int[CardinalityEstimate.ValueCount];
        histogram.Clear();
        bool isIntact = SparseRegisters.TryCountValues(registers, histogram);
        estimate = isIntact ? CardinalityEstimate.Of(histogram) : 0;
        return isIntact;
    }

    /// <summary>Estimates the cardinality from HyperLogLog registers that are stored as one byte each.</summary>
    public static long EstimateOf(ReadOnlySpan<byte> maxima)
    {
        Span<int> histogram = stackalloc int[CardinalityEstimate.ValueCount];
        histogram.Clear();

        // Registers have few different values, so a vectorised count of each value is faster than one pass that increments a counter for every register.
        for (int value = 0, left = maxima.Length; left > 0; value++)
        {
            histogram[value] = maxima.Count((byte)value);
            left -= histogram[value];
        }

        return CardinalityEstimate.Of(histogram);
    }

    private static long EstimateOfDense(ReadOnlySpan<byte> registers)
    {
        Span<byte> values = stackalloc byte[HyperLogLogFormat.RegisterCount];
        values.Clear();
        DenseRegisters.MergeInto(registers, values);
        return EstimateOf(values);
    }

    private static bool IsValidOrMissing(CommandContext context, KeyValueEntry entry)
    {
        if (!entry.Exists || HyperLogLogFormat.IsValid(entry.StringValue))
        {
            return true;
        }

        return context.Refuse("WRONGTYPE Key is not a valid HyperLogLog string value."u8);
    }
}
