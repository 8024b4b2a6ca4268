using System.Runtime.InteropServices;

namespace AkkaKv.Platform;

/// <summary>
/// Linux may back any 2 MB of a process with one huge page. That makes unused and returned pages resident, and stalls the thread that touches one first.
/// </summary>
public static partial class TransparentHugePages
{
    // PR_SET_THP_DISABLE
    private const int SetDisabled = 41;

    /// <summary>Turns huge pages off for this process. If a sandbox forbids that, the process runs with the system's setting.</summary>
    public static void Refuse()
    {
        if (OperatingSystem.IsLinux())
        {
            _ = ControlProcess(SetDisabled, 1, 0, 0, 0);
        }
    }

    [LibraryImport("libc", EntryPoint = "prctl")]
    private static partial int ControlProcess(int option, nuint second, nuint third, nuint fourth, nuint fifth);
}
