using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Platform;

/// <summary>
/// The file calls of libc that .NET lacks, or whose errors it hides: its <c>Flush(true)</c> and <c>FlushToDisk</c> return normally when fsync fails.
/// </summary>
public static partial class UnixFiles
{
    /// <summary>An alias for libc that only this class uses, so that its DllImport resolver does not affect the assembly's other libc calls.</summary>
    private const string Library = "libc-files";

    private const int NotPermitted = 1;
    private const int Interrupted = 4;
    private const int BadDescriptor = 9;
    private const int AccessDenied = 13;
    private const int IsDirectory = 21;
    private const int InvalidArgument = 22;

    // Resolves libc symbols as a C program does, so that a preloaded library that replaces fsync (for fault injection or a user-space file system) also
    // intercepts this class's calls.
    static UnixFiles() => NativeLibrary.SetDllImportResolver(
        typeof(UnixFiles).Assembly,
        static (name, assembly, search) => name != Library ? 0 : OperatingSystem.IsLinux()
            ? NativeLibrary.GetMainProgramHandle()
            : NativeLibrary.Load("libc", assembly, search));

    /// <summary>
    /// Whether an error of fsync means that this file system cannot sync directories (CIFS, some of FUSE). Redis ignores the same two errors.
    /// </summary>
    public static bool IsUnsupported(int error) => error is BadDescriptor or InvalidArgument;

    internal static bool TryLink(string source, string target) => Link(source, target) == 0;

    internal static void Sync(SafeFileHandle file)
    {
        var isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            if (SyncDescriptor((int)file.DangerousGetHandle()) is not 0 and var error)
            {
                throw new IOException($"fsync failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
        }
        finally
        {
            if (isHeld)
            {
                file.DangerousRelease();
            }
        }
    }

    internal static void SyncDirectory(string directory)
    {
        const int OpenReadOnly = 0;
        var descriptor = Open(directory, OpenReadOnly);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == IsDirectory)
        {
            return;
        }

        if (descriptor < 0 && Marshal.GetLastPInvokeError() is AccessDenied or NotPermitted)
        {
            throw new UnauthorizedAccessException($"Cannot open {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        if (descriptor < 0)
        {
            throw new IOException($"Cannot open {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        try
        {
            if (Fsync(descriptor) != 0 && !IsUnsupported(Marshal.GetLastPInvokeError()))
            {
                throw new IOException($"Cannot fsync {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
            }
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <summary>Fsyncs a file descriptor. Returns errno, or 0 on success.</summary>
    private static int SyncDescriptor(int descriptor)
    {
        // macOS's plain fsync leaves the data in the drive's cache, so use F_FULLFSYNC there. Fall back to fsync on file systems that do not support it.
        const int FullFsync = 51;
        const int NotATerminal = 25;
        const int NotSupportedOnMac = 45;
        var isFull = OperatingSystem.IsMacOS();
        while ((isFull ? Control(descriptor, FullFsync) : Fsync(descriptor)) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (isFull && error is InvalidArgument or NotATerminal or NotSupportedOnMac)
            {
                isFull = false;
            }
            else if (error != Interrupted)
            {
                return error;
            }
        }

        return 0;
    }

    [LibraryImport(Library, EntryPoint = "fcntl", SetLastError = true)]
    private static partial int Control(int descriptor, int command);

    [LibraryImport(Library, EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport(Library, EntryPoint = "fsync", SetLastError = true)]
    private static partial int Fsync(int descriptor);

    [LibraryImport(Library, EntryPoint = "close", SetLastError = true)]
    private static partial int Close(int descriptor);

    [LibraryImport(Library, EntryPoint = "link", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Link(string source, string target);
}
