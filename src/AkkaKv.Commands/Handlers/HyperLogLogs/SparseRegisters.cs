namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>
/// The sparse encoding of a HyperLogLog with few elements, which stores its registers as runs of equal values (<see cref="SparseRegisterRun"/>). Runs are split
/// and merged exactly as in Redis, so the same elements give the same bytes. The methods work on the bytes after the header.
/// </summary>
/// <remarks>A value whose last run is cut off gets INVALIDOBJ. Redis reads past its end.</remarks>
internal static class SparseRegisters
{
    /// <summary>The size in bytes of an empty HyperLogLog's sparse registers.</summary>
    public const int EmptySize = 2;

    /// <summary>
    /// The most bytes by which raising one register can grow a sparse HyperLogLog. In the worst case a long run of zeros is split into zeros, the value, and
    /// zeros.
    /// </summary>
    public const int MaxGrowth = 3;

    // The maximum size in bytes of the up to three runs that result from splitting one run of a sparse HyperLogLog.
    private const int MaxSplitBytes = 5;

    // How many runs of a sparse HyperLogLog are checked for merging after a register has changed.
    private const int RunsCheckedForMerge = 5;

    /// <summary>Writes the sparse registers of an empty HyperLogLog.</summary>
    public static void WriteEmpty(Span<byte> runs) => SparseRegisterRun.WriteZeros(runs, HyperLogLogFormat.RegisterCount);

    /// <summary>
    /// Raises the HyperLogLog register at <paramref name="position"/> to the higher <paramref name="value"/>, and returns the new length of the sparse
    /// encoding. If that would exceed <paramref name="maxLength"/>, changes nothing and returns -1; the HyperLogLog must then be converted to the dense
    /// encoding.
    /// </summary>
    /// <param name="buffer">The run-length encoded registers, followed by <see cref="MaxGrowth"/> spare bytes.</param>
    /// <param name="length">The current length in bytes of the HyperLogLog's run-length encoded registers.</param>
    /// <param name="position">Where the register is in the run-length encoding of the HyperLogLog.</param>
    /// <param name="register">The index of the register to raise.</param>
    /// <param name="value">The new value, at most <see cref="SparseRegisterRun.MaxValue"/>.</param>
    /// <param name="maxLength">The maximum length in bytes of the run-length encoded registers.</param>
    public static int Raise(Span<byte> buffer, int length, in SparseRegisterLocation position, int register, byte value, long maxLength)
    {
        SparseRegisterRun run = position.Run;
        Span<byte> divided = stackalloc byte[MaxSplitBytes];
        int before = register - position.FirstRegister;
        int behind = run.Length - 1 - before;
        int size = WriteRun(divided, run.Value, before);
        size += SparseRegisterRun.WriteValue(divided[size..], value, 1);
        size += WriteRun(divided[size..], run.Value, behind);
        int growth = size - run.Size;
        if (growth > 0 && length + growth > maxLength)
        {
            return -1;
        }

        int rest = position.At + run.Size;
        buffer[rest..length].CopyTo(buffer[(rest + growth)..]);
        divided[..size].CopyTo(buffer[position.At..]);
        return Join(buffer, length + growth, position.Previous);
    }

    /// <summary>
    /// Converts a sparse HyperLogLog's registers to the dense encoding in <paramref name="dense"/>, which must be zeroed. Returns false if the sparse runs do
    /// not cover all registers exactly.
    /// </summary>
    public static bool TryWriteDense(ReadOnlySpan<byte> runs, Span<byte> dense)
    {
        int register = 0;
        for (int at = 0; at < runs.Length;)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs, at);
            if (run.Length > HyperLogLogFormat.RegisterCount - register)
            {
                return false;
            }

            for (int i = 0; run.Value != 0 && i < run.Length; i++)
            {
                DenseRegisters.Set(dense, register + i, run.Value);
            }

            register += run.Length;
            at += run.Size;
        }

        return register == HyperLogLogFormat.RegisterCount;
    }

    /// <summary>
    /// Merges a sparse HyperLogLog into <paramref name="maxima"/> (one byte per register), keeping the greater value of each register. Returns false unless the
    /// sparse runs cover all registers exactly.
    /// </summary>
    public static bool TryMergeInto(ReadOnlySpan<byte> runs, Span<byte> maxima)
    {
        int register = 0;
        for (int at = 0; at < runs.Length;)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs, at);
            if (run.Length > HyperLogLogFormat.RegisterCount - register)
            {
                return false;
            }

            for (int i = 0; run.Value != 0 && i < run.Length; i++)
            {
                maxima[register + i] = Math.Max(maxima[register + i], run.Value);
            }

            register += run.Length;
            at += run.Size;
        }

        return register == HyperLogLogFormat.RegisterCount;
    }

    /// <summary>Builds a histogram of the register values of a sparse HyperLogLog. Returns false if its runs do not cover all registers exactly.</summary>
    public static bool TryCountValues(ReadOnlySpan<byte> runs, Span<int> histogram)
    {
        long register = 0;
        for (int at = 0; at < runs.Length;)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs, at);
            histogram[run.Value] += run.Length;
            register += run.Length;
            at += run.Size;
        }

        return register == HyperLogLogFormat.RegisterCount;
    }

    private static int WriteRun(Span<byte> bytes, byte value, int length) =>
        value == 0 ? SparseRegisterRun.WriteZeros(bytes, length) : SparseRegisterRun.WriteValue(bytes, value, length);

    /// <summary>
    /// Merges adjacent runs of HyperLogLog registers with equal values near a changed register, up to the maximum run length. Returns the new length of the
    /// encoding in bytes.
    /// </summary>
    private static int Join(Span<byte> runs, int length, int from)
    {
        int at = from;
        for (int left = RunsCheckedForMerge; left > 0 && at < length; left--)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs[..length], at);
            if (run.Value != 0 && at + 1 < length)
            {
                SparseRegisterRun next = SparseRegisterRun.Read(runs[..length], at + 1);
                if (next.Value == run.Value && run.Length + next.Length <= SparseRegisterRun.MaxValueLength)
                {
                    // Do not advance, because the merged run of HyperLogLog registers may also merge with the run after it.
                    SparseRegisterRun.WriteValue(runs[(at + 1)..], run.Value, run.Length + next.Length);
                    runs[(at + 1)..length].CopyTo(runs[at..]);
                    length--;
                    continue;
                }
            }

            at += run.Size;
        }

        return length;
    }
}
