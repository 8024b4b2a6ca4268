namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>The location of a register in a HyperLogLog's sparse encoding. Offsets count from the end of the HyperLogLog's header.</summary>
/// <param name="At">The byte offset of the run that contains the HyperLogLog register.</param>
/// <param name="Previous">The byte offset of the preceding run of HyperLogLog registers; for the first run, its own offset.</param>
/// <param name="PreviousFirstRegister">The index of the first register in that preceding run.</param>
/// <param name="FirstRegister">The index of the first HyperLogLog register in the run of equal registers.</param>
/// <param name="Run">The run of equal values in the sparse HyperLogLog that contains the register.</param>
internal readonly record struct SparseRegisterLocation(int At, int Previous, int PreviousFirstRegister, int FirstRegister, SparseRegisterRun Run)
{
    /// <summary>
    /// Finds a register in a sparse HyperLogLog. Returns false if the run-length encoding is truncated, which means that the value is corrupt.
    /// </summary>
    public static bool TryFind(ReadOnlySpan<byte> runs, int register, out SparseRegisterLocation position) => TryFind(runs, register, 0, 0, out position);

    /// <summary>
    /// Finds another register after this one has been raised. That has changed no run before the preceding one, so the search for a higher register can start
    /// there.
    /// </summary>
    public bool TryFindNext(ReadOnlySpan<byte> runs, int register, out SparseRegisterLocation position) =>
        (TryFind(runs, register, Previous, PreviousFirstRegister, out position) && (position.At > Previous || Previous == 0))
        || TryFind(runs, register, out position);

    private static bool TryFind(ReadOnlySpan<byte> runs, int register, int at, int first, out SparseRegisterLocation position)
    {
        int previous = at;
        int previousFirst = first;
        while (at < runs.Length)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs, at);
            if (at + run.Size > runs.Length)
            {
                break;
            }

            if (register < first + run.Length)
            {
                position = new SparseRegisterLocation(at, previous, previousFirst, first, run);
                return true;
            }

            (previous, previousFirst) = (at, first);
            at += run.Size;
            first += run.Length;
        }

        position = default;
        return false;
    }
}
