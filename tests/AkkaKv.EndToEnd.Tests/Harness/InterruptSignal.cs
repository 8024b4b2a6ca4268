using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.EndToEnd.Tests.Harness;

/// <summary>
/// Lets the processes that the tests start receive SIGINT. A shell script starts its background jobs with that signal ignored, which all their descendants
/// inherit, and .NET does not handle a signal that was ignored at its start.
/// </summary>
internal static partial class InterruptSignal
{
    private const int SigInt = 2;
    private const nint DefaultAction = 0;

    [ModuleInitializer]
    internal static void RestoreDefaultAction()
    {
        if (!OperatingSystem.IsWindows())
        {
            SetAction(SigInt, DefaultAction);
        }
    }

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int signal, nint action);
}
