using System.ComponentModel;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Platform;

/// <summary>Gives files on Windows the behaviour that <see cref="IDisk"/> promises, which is that of POSIX.</summary>
[SupportedOSPlatform("windows")]
internal static unsafe partial class WindowsFiles
{
    private const string Library = "kernel32.dll";

    private const int InvalidFunction = 1;
    private const int AccessDenied = 5;
    private const int InvalidHandle = 6;
    private const int SharingViolation = 32;
    private const int NotSupported = 50;
    private const int InvalidParameter = 87;

    private const uint AddFileAccess = 0x2;
    private const uint AddDirectoryAccess = 0x4;
    private const uint DeleteAccess = 0x10000;

    private const int PathLengthMax = 32768;
    private const int Attempts = 20;
    private const int RetryIntervalMs = 50;

    /// <summary>On Unix only <see cref="FileShare.None"/> keeps others out. Windows would also refuse to write, rename or delete a file in use.</summary>
    public static FileShare Widen(FileShare share) => share == FileShare.None ? share : FileShare.ReadWrite | FileShare.Delete;

    /// <summary>Repeats a rename or a deletion for a second while the file is in use. Virus scanners and indexers open new files for a moment.</summary>
    public static void Retry(Action change)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                change();
                return;
            }
            catch (Exception e) when (attempt < Attempts && (e.HResult == ToHResult(AccessDenied) || e.HResult == ToHResult(SharingViolation)))
            {
                Thread.Sleep(RetryIntervalMs);
            }
        }
    }

    /// <summary>Renames a file. <see cref="File.Move(string, string, bool)"/> alone cannot replace an open file, however that is shared.</summary>
    public static void Move(string source, string target, bool overwrite)
    {
        try
        {
            File.Move(source, target, overwrite);
        }
        catch (UnauthorizedAccessException) when (overwrite)
        {
            if (!TryReplaceOpenFile(source, target))
            {
                throw;
            }
        }
    }

    public static bool TryLink(string source, string target) => CreateHardLink(WithoutLengthLimit(target), WithoutLengthLimit(source), 0);

    /// <summary>Flushes a directory, unless the user may not add to it or the file system cannot do that.</summary>
    public static void SyncDirectory(string path)
    {
        // A flush needs one of the two rights. In the root of a drive, users have only the second.
        var error = Flush(path, AddFileAccess);
        error = error == AccessDenied ? Flush(path, AddDirectoryAccess) : error;
        if (error is not (0 or AccessDenied or SharingViolation or InvalidFunction or InvalidHandle or NotSupported or InvalidParameter))
        {
            throw new IOException($"Cannot flush {path}: {new Win32Exception(error).Message}", ToHResult(error));
        }
    }

    /// <summary>The root of the volume that holds a directory, behind any links and mounted folders. Null if it cannot be found.</summary>
    public static string? FindVolume(string directory)
    {
        using var handle = Open(directory, access: 0);
        var (path, root) = (new char[PathLengthMax], new char[PathLengthMax]);
        fixed (char* pathStart = path, rootStart = root)
        {
            return !handle.IsInvalid && GetFinalPath(handle, pathStart, PathLengthMax, 0) is > 0 and < PathLengthMax
                && GetVolumePath(pathStart, rootStart, PathLengthMax)
                ? new string(rootStart)
                : null;
        }
    }

    private static int Flush(string directory, uint access)
    {
        using var handle = Open(directory, access);
        return !handle.IsInvalid && FlushFileBuffers(handle) ? 0 : Marshal.GetLastPInvokeError();
    }

    /// <summary>Renames with POSIX semantics, which NTFS has since Windows 10 and Windows Server 2016.</summary>
    private static bool TryReplaceOpenFile(string source, string target)
    {
        const int FileRenameInfoEx = 22;
        const uint ReplaceIfExists = 0x1;
        const uint PosixSemantics = 0x2;

        var name = WithoutLengthLimit(target);
        var request = new byte[sizeof(RenameRequest) + (name.Length * sizeof(char))];
        using var file = Open(source, DeleteAccess);
        fixed (byte* start = request)
        {
            var header = (RenameRequest*)start;
            *header = new RenameRequest { Flags = ReplaceIfExists | PosixSemantics, RootDirectory = 0, NameBytes = name.Length * sizeof(char) };
            name.CopyTo(new Span<char>(&header->Name, name.Length));
            return !file.IsInvalid && SetFileInformation(file, FileRenameInfoEx, start, request.Length);
        }
    }

    private static SafeFileHandle Open(string path, uint access)
    {
        // FILE_FLAG_BACKUP_SEMANTICS, without which a directory cannot be opened.
        const uint AlsoDirectories = 0x02000000;
        return CreateFile(WithoutLengthLimit(path), access, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, AlsoDirectories, 0);
    }

    /// <summary>Without this prefix, Windows takes paths of at most 260 characters.</summary>
    private static string WithoutLengthLimit(string path) => Path.GetFullPath(path) switch
    {
        ['\\', '\\', '?' or '.', ..] full => full,
        ['\\', '\\', .. var onServer] => @"\\?\UNC\" + onServer,
        var full => @"\\?\" + full,
    };

    private static int ToHResult(int error) => unchecked((int)0x80070000) | error;

    [LibraryImport(Library, EntryPoint = "CreateFileW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFile(string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);

    [LibraryImport(Library, EntryPoint = "CreateHardLinkW", StringMarshalling = StringMarshalling.Utf16)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool CreateHardLink(string link, string existing, nint security);

    [LibraryImport(Library, SetLastError = true)]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool FlushFileBuffers(SafeFileHandle file);

    [LibraryImport(Library, EntryPoint = "SetFileInformationByHandle")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool SetFileInformation(SafeFileHandle file, int kind, byte* information, int length);

    [LibraryImport(Library, EntryPoint = "GetFinalPathNameByHandleW")]
    private static partial int GetFinalPath(SafeFileHandle file, char* path, int length, uint flags);

    [LibraryImport(Library, EntryPoint = "GetVolumePathNameW")]
    [return: MarshalAs(UnmanagedType.Bool)]
    private static partial bool GetVolumePath(char* path, char* root, int length);

    /// <summary><c>FILE_RENAME_INFO</c>. The name continues behind the structure.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct RenameRequest
    {
        public uint Flags;
        public nint RootDirectory;
        public int NameBytes;
        public char Name;
    }
}
