namespace AkkaKv.Platform;

/// <summary>Helper methods for common sequences of <see cref="IDisk"/> calls. None of them fsyncs.</summary>
public static class DiskExtensions
{
    private const int ChunkLength = 4096;

    /// <summary>Whether a file or a directory has this path.</summary>
    public static bool Exists(this IDisk disk, string path) => disk.FileExists(path) || disk.DirectoryExists(path);

    /// <summary>The length of a file in bytes.</summary>
    /// <exception cref="FileNotFoundException">There is no such file.</exception>
    public static long GetLength(this IDisk disk, string path) =>
        disk.GetStatus(path)?.Length ?? throw new FileNotFoundException($"Could not find file '{path}'.", path);

    /// <summary>Opens an existing file for reading.</summary>
    public static IDiskFile OpenRead(this IDisk disk, string path) => disk.Open(path, FileMode.Open, FileAccess.Read);

    /// <summary>Reads a small file to its end. It may be a pipe, which has no length.</summary>
    public static byte[] ReadAllBytes(this IDisk disk, string path)
    {
        using var file = disk.OpenRead(path);
        using var bytes = new MemoryStream();
        Span<byte> chunk = stackalloc byte[ChunkLength];
        while (file.Read(chunk, bytes.Length) is > 0 and var count)
        {
            bytes.Write(chunk[..count]);
        }

        return bytes.ToArray();
    }

    /// <summary>Reads a small text file: as UTF-8, unless a byte order mark says otherwise.</summary>
    public static string ReadAllText(this IDisk disk, string path)
    {
        using var reader = new StreamReader(new MemoryStream(disk.ReadAllBytes(path)));
        return reader.ReadToEnd();
    }

    /// <summary>Creates or overwrites a file.</summary>
    public static void WriteAllBytes(this IDisk disk, string path, ReadOnlySpan<byte> bytes)
    {
        using var file = disk.Open(path, FileMode.Create, FileAccess.Write);
        file.Write(bytes, offset: 0);
    }
}
