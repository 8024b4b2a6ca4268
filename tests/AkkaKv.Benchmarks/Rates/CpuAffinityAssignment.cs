using System.Runtime.InteropServices;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>
/// Gives the last processor to the load generator and the others to the servers. Left alone, the scheduler puts a client and its server on one processor in
/// some rounds and not in others, which changes the figures more than servers differ.
/// </summary>
internal sealed partial class CpuAffinityAssignment
{
    private const int MaskBytes = 128;
    private const int CallingThread = 0;

    private readonly int[] _allowed;

    public CpuAffinityAssignment()
    {
        var mask = new byte[MaskBytes];
        Check(GetAffinity(CallingThread, MaskBytes, mask));
        _allowed = [.. Enumerable.Range(0, MaskBytes * 8).Where(processor => (mask[processor / 8] & (1 << (processor % 8))) != 0)];
    }

    /// <summary>Processes that this thread starts from now on inherit the servers' processors, and size their thread pools for them.</summary>
    public void MoveToServers()
    {
        // Turn off .NET's tenfold delay before it optimises hot code on a single processor, because the delay would only lengthen the warm-up.
        Environment.SetEnvironmentVariable("DOTNET_TC_DelaySingleProcMultiplier", "1");
        MoveTo(_allowed[..^1]);
    }

    public void MoveToGenerator() => MoveTo(_allowed[^1..]);

    private static void MoveTo(int[] processors)
    {
        var mask = new byte[MaskBytes];
        foreach (var processor in processors)
        {
            mask[processor / 8] |= (byte)(1 << (processor % 8));
        }

        Check(SetAffinity(CallingThread, MaskBytes, mask));
    }

    private static void Check(int result)
    {
        if (result != 0)
        {
            throw new InvalidOperationException($"Processors cannot be assigned ({Marshal.GetLastPInvokeErrorMessage()}); use --shared.");
        }
    }

    [LibraryImport("libc", EntryPoint = "sched_getaffinity", SetLastError = true)]
    private static partial int GetAffinity(int thread, nint size, Span<byte> mask);

    [LibraryImport("libc", EntryPoint = "sched_setaffinity", SetLastError = true)]
    private static partial int SetAffinity(int thread, nint size, ReadOnlySpan<byte> mask);
}
