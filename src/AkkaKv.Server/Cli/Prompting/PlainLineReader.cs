using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>Reads lines in a terminal that <see cref="LineEditor"/> cannot draw in. The operating system does the editing.</summary>
internal sealed partial class PlainLineReader : ILineReader
{
    // On Unix, .NET's console would edit the line itself, and cannot erase a character without moving the cursor.
    private readonly StandardInput _input = new(
        OperatingSystem.IsWindows() ? Console.OpenStandardInput() : new FileStream(new SafeFileHandle(0, ownsHandle: false), FileAccess.Read, bufferSize: 0));

    public Task<byte[]?> ReadLineAsync(string label)
    {
        var screen = Console.IsOutputRedirected ? Console.Error : Console.Out;
        screen.Write(label);
        var line = _input.ReadLine();
        screen.Write(line is null ? "\n" : "");
        return Task.FromResult(line);
    }

    public void DiscardTypedAhead()
    {
        if (OperatingSystem.IsWindows())
        {
            EditorConsole.DiscardWaitingKeys();
        }
        else
        {
            _ = FlushTerminal(0, OperatingSystem.IsLinux() ? 0 : 1); // TCIFLUSH
        }
    }

    [LibraryImport("libc", EntryPoint = "tcflush")]
    private static partial int FlushTerminal(int descriptor, int queue);
}
