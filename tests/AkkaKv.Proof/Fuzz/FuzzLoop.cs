using AkkaKv.Proof.Fuzz.Coverage;

namespace AkkaKv.Proof.Fuzz;

/// <summary>A failure that one input caused.</summary>
/// <param name="Input">The failing input, shrunk as far as possible.</param>
/// <param name="What">A description of the failure: the exception, or the amount of memory allocated.</param>
internal sealed record FuzzFinding(byte[] Input, string What);

/// <summary>Runs fuzz inputs through a fuzz target in this process. Hangs and crashes are detected by the supervising process.</summary>
internal static class FuzzLoop
{
    /// <summary>The most bytes that the code under test may allocate for one fuzz input. All inputs are small, so more indicates a defect.</summary>
    public const long AllocatedMax = 512L * 1024 * 1024;

    private const int ShrinkTriesMax = 2_000;

    /// <summary>
    /// Fuzzes a target until there is a finding or <paramref name="isOver"/> returns true. Returns the number of inputs run, and any finding.
    /// </summary>
    /// <param name="target">The fuzz target that gets the inputs.</param>
    /// <param name="inputs">The source of fuzz inputs.</param>
    /// <param name="isOver">Called before each input with the number of inputs run so far; true ends the fuzzing.</param>
    /// <param name="map">The branch coverage, by which inputs that reach new branches are kept for further mutation; null to fuzz without coverage.</param>
    /// <param name="announce">Called with each fuzz input before it runs, so that the input can be identified if it crashes the process.</param>
    public static (long Count, FuzzFinding? Finding) Run(
        IFuzzTarget target, FuzzInputs inputs, Func<long, bool> isOver, BranchCoverageMap? map = null, Action<byte[]>? announce = null)
    {
        for (long count = 0; ; count++)
        {
            if (isOver(count))
            {
                return (count, null);
            }

            byte[] input = inputs.Next();
            announce?.Invoke(input);
            map?.Clear();
            if (Try(target, input) is { } what)
            {
                return (count + 1, Shrink(target, input, what, announce));
            }

            if (map?.TakeNewCoverage() == true)
            {
                inputs.Keep(input);
            }
        }
    }

    /// <summary>Runs one input; returns a description of the failure, or null.</summary>
    public static string? Try(IFuzzTarget target, byte[] input)
    {
        long before = GC.GetAllocatedBytesForCurrentThread();
        try
        {
            target.Run(input);
        }
        catch (Exception e)
        {
            return e.ToString();
        }
        long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
        return allocated > AllocatedMax ? $"{input.Length} bytes of input made it allocate {allocated / 1024 / 1024} MB" : null;
    }

    /// <summary>Removes parts of a failing input for as long as it still fails in the same way.</summary>
    private static FuzzFinding Shrink(IFuzzTarget target, byte[] input, string what, Action<byte[]>? announce)
    {
        string kind = Kind(what);
        int tries = 0;
        for (int size = input.Length / 2; size > 0 && tries < ShrinkTriesMax; size /= 2)
        {
            for (int at = 0; at + size <= input.Length && tries < ShrinkTriesMax; tries++)
            {
                byte[] smaller = [.. input.AsSpan(0, at), .. input.AsSpan(at + size)];
                announce?.Invoke(smaller);
                if (Try(target, smaller) is { } still && Kind(still) == kind)
                {
                    (input, what) = (smaller, still);
                }
                else
                {
                    at += size;
                }
            }
        }
        return new FuzzFinding(input, what);
    }

    /// <summary>Identifies a failure by the exception's type and origin.</summary>
    private static string Kind(string what)
    {
        string[] lines = what.Split('\n');
        string at = lines.FirstOrDefault(line => line.TrimStart().StartsWith("at ", StringComparison.Ordinal)) ?? "";
        return lines[0].Split(':')[0] + at.Split(" in ")[0];
    }
}
