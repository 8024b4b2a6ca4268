namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>The location of a register in the sparse encoding. Offsets count from the end of the header.</summary>
/// <param name="At">The offset of the run that holds the register.</param>
/// <param name="Previous">The offset of the previous run; for the first run, its own offset.</param>
/// <param name="FirstRegister">The first register of the run.</param>
/// <param name="Run">The run of equal registers that contains the register.</param>
internal readonly record struct SparseRegisterLocation(int At, int Previous, int FirstRegister, SparseRegisterRun Run)
{
    /// <summary>Finds a register. Returns false if the runs are truncated, which means that the value is corrupt.</summary>
    public static bool TryFind(ReadOnlySpan<byte> runs, int register, out SparseRegisterLocation position)
    {
        int at = 0;
        int previous = 0;
        int first = 0;
        while (at < runs.Length)
        {
            SparseRegisterRun run = SparseRegisterRun.Read(runs, at);
            if (at + run.Size > runs.Length)
            {
                break;
            }

            if (register < first + run.Length)
            {
                position = new SparseRegisterLocation(at, previous, first, run);
                return true;
            }

            previous = at;
            at += run.Size;
            first += run.Length;
        }

        position = default;
        return false;
    }
}
