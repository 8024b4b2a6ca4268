using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Persistence.Files;

/// <summary>What .NET has no call for to make files survive a loss of power.</summary>
public static class DurableFiles
{
    private const int Interrupted = 4;
    private const int BadDescriptor = 9;
    private const int IsDirectory = 21;
    private const int InvalidArgument = 22;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    // Looked up as a C program does it, so that a preloaded library that replaces fsync (fault injection, a user-space file system) also sees these calls.
    static DurableFiles() => NativeLibrary.SetDllImportResolver(
        typeof(DurableFiles).Assembly, static (name, _, _) => name == "libc" && OperatingSystem.IsLinux() ? NativeLibrary.GetMainProgramHandle() : 0);

    /// <summary>When this returns, what was written to the file survives a loss of power. Every fsync of a file goes through here.</summary>
    /// <remarks>On Unix, .NET's own <c>Flush(true)</c> and <c>FlushToDisk</c> return normally when fsync fails, so libc is called directly.</remarks>
    /// <exception cref="IOException">The disk may not have it. A later call that succeeds proves nothing about these bytes.</exception>
    public static void Force(SafeFileHandle file)
    {
        if (OperatingSystem.IsWindows())
        {
            RandomAccess.FlushToDisk(file);
            return;
        }

        var isHeld = false;
        try
        {
            file.DangerousAddRef(ref isHeld);
            if (ForceDescriptor((int)file.DangerousGetHandle()) is not 0 and var error)
                throw new IOException($"fsync failed: {Marshal.GetPInvokeErrorMessage(error)}", error);
        }
        finally
        {
            if (isHeld)
                file.DangerousRelease();
        }
    }

    /// <summary>Copies a file and forces the copy to the disk. The caller forces its directory.</summary>
    /// <exception cref="IOException">It could not be done.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void Copy(string source, string target)
    {
        File.Copy(source, target, overwrite: true);
        Force(target);
    }

    /// <summary>Forces a file that the caller does not have open.</summary>
    /// <exception cref="IOException">The disk may not have it.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void Force(string path)
    {
        // Only Windows needs write access for this, and a backup may be read-only.
        using var file = File.OpenHandle(path, FileMode.Open, OperatingSystem.IsWindows() ? FileAccess.Write : FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        Force(file);
    }

    /// <summary>Creates a directory and its missing parents, so that their names survive a loss of power.</summary>
    /// <exception cref="IOException">It could not be done.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void CreateDirectory(string path)
    {
        path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Directory.Exists(path) || Path.GetDirectoryName(path) is not { } parent)
            return;
        CreateDirectory(parent);
        Directory.CreateDirectory(path);
        ForceDirectory(parent);
    }

    /// <summary>Puts a file in another's place, at once and durably: a rename is durable when the directory is.</summary>
    /// <exception cref="IOException">
    /// It could not be done: the old file is still there, or the new one has its place and nobody knows which of them survives a loss of power.
    /// </exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void Replace(string temporary, string path)
    {
        File.Move(temporary, path, overwrite: true);
        ForceDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }

    /// <summary>Gives a small file new bytes, at once and durably. Nobody but this user may read it: it can hold passwords.</summary>
    /// <exception cref="IOException">It could not be done; the old file is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void Write(string path, ReadOnlySpan<byte> bytes) => Write(path, path + ".new", bytes, OwnerOnly);

    /// <summary>Does the same with a file of the user's, which may be a link to it: whoever could read the old one can read the new one.</summary>
    /// <exception cref="IOException">It could not be done; the old file is still there.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static void Rewrite(string path, ReadOnlySpan<byte> bytes)
    {
        var exists = File.Exists(path);
        var target = (exists ? File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName : null) ?? path;

        // Several processes may share a file of the user's.
        Write(target, $"{target}.{Environment.ProcessId}.new", bytes, OperatingSystem.IsWindows() || !exists ? OwnerOnly : File.GetUnixFileMode(target));
    }

    private static void Write(string path, string temporary, ReadOnlySpan<byte> bytes, UnixFileMode mode)
    {
        var options = new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = mode;
        var file = new FileStream(temporary, options);
        try
        {
            using (file)
            {
                file.Write(bytes);
                Force(file.SafeFileHandle);
            }

            Replace(temporary, path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            TryDelete(temporary);
            throw;
        }
    }

    /// <summary>Deletes a file that nothing reads any more; an error is of no consequence.</summary>
    public static void TryDelete(string path)
    {
        try
        {
            File.Delete(path);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It is in nobody's way.
        }
    }

    /// <summary>What the system says is wrong, in its own words, which clients know; without a path.</summary>
    public static string Reason(Exception error)
    {
        // On Unix the result of an IOException is errno, as far as it comes from the system.
        const int ErrnoMax = 4095;
        return !OperatingSystem.IsWindows() && error is IOException { HResult: > 0 and <= ErrnoMax } ? Marshal.GetPInvokeErrorMessage(error.HResult) : error.Message;
    }

    /// <summary>Forces a directory's entries to the disk.</summary>
    public static void ForceDirectory(string directory)
    {
        if (OperatingSystem.IsWindows())
            return;
        const int OpenReadOnly = 0;
        var descriptor = Open(directory, OpenReadOnly);
        if (descriptor < 0 && Marshal.GetLastPInvokeError() == IsDirectory)
            return;
        if (descriptor < 0)
            throw new IOException($"Cannot open {directory}: {Marshal.GetLastPInvokeErrorMessage()}");
        try
        {
            if (Synchronize(descriptor) != 0 && !IsUnneeded(Marshal.GetLastPInvokeError()))
                throw new IOException($"Cannot force {directory} to the disk: {Marshal.GetLastPInvokeErrorMessage()}");
        }
        finally
        {
            _ = Close(descriptor);
        }
    }

    /// <summary>
    /// Whether an error of fsync says that directories are not forced on this file system (CIFS, some of FUSE): it keeps names safe by itself, or nobody can. Redis takes the same two for that.
    /// </summary>
    public static bool IsUnneeded(int error) => error is BadDescriptor or InvalidArgument;

    /// <summary>Returns errno, or 0.</summary>
    private static int ForceDescriptor(int descriptor)
    {
        // On macOS, fsync leaves the data in the drive's cache. Some file systems there support nothing better.
        const int FullFsync = 51;
        const int NotATerminal = 25;
        const int NotSupportedOnMac = 45;
        var isFull = OperatingSystem.IsMacOS();
        while ((isFull ? Control(descriptor, FullFsync) : Synchronize(descriptor)) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (isFull && error is InvalidArgument or NotATerminal or NotSupportedOnMac)
                isFull = false;
            else if (error != Interrupted)
                return error;
        }

        return 0;
    }

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    private static extern int Control(int descriptor, int command);

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    private static extern int Synchronize(int descriptor);

    [DllImport("libc", EntryPoint = "close", SetLastError = true)]
    private static extern int Close(int descriptor);
}
