namespace AkkaKv.Platform;

/// <summary>The result of reading a group of small files once. For each file it holds either the bytes or the reason why the file could not be read.</summary>
public sealed class FileGroupReadResult
{
    private const int MegabytesMax = 4;
    private const string Missing = "it does not exist";

    private readonly Dictionary<string, (byte[] Bytes, string? Problem)> _files = new(StringComparer.Ordinal);

    private FileGroupReadResult()
    {
    }

    /// <summary>Reads the files in the given order. A file that cannot be read fails only when its content is asked for.</summary>
    public static FileGroupReadResult Read(IDisk disk, IEnumerable<string> paths)
    {
        var contents = new FileGroupReadResult();
        foreach (var path in paths.Distinct())
        {
            contents._files[path] = ReadFile(disk, path);
        }

        return contents;
    }

    /// <summary>Whether the given file existed when this group of files was read, even if the file was unreadable.</summary>
    public bool Exists(string path) => _files[path].Problem != Missing;

    /// <summary>The bytes of the given file, as they were when the group was read.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public byte[] GetBytes(string path) =>
        _files[path].Problem is { } problem ? throw new IOException($"{path} cannot be read: {problem}") : _files[path].Bytes;

    /// <summary>Decodes the given file's bytes as text: as UTF-8, unless a byte order mark says otherwise.</summary>
    /// <exception cref="IOException">The file could not be read.</exception>
    public string GetText(string path)
    {
        using var reader = new StreamReader(new MemoryStream(GetBytes(path)));
        return reader.ReadToEnd();
    }

    /// <summary>
    /// Whether these files had the same contents when they were read another time: the same paths, each with the same bytes or the same read error.
    /// </summary>
    public bool IsSameAs(FileGroupReadResult? other) => other?._files.Count == _files.Count && _files.All(file =>
        other._files.TryGetValue(file.Key, out var theirs) && theirs.Problem == file.Value.Problem && theirs.Bytes.AsSpan().SequenceEqual(file.Value.Bytes));

    private static (byte[] Bytes, string? Problem) ReadFile(IDisk disk, string path)
    {
        try
        {
            // Check that the file exists before opening it, so that a missing optional file does not cause an exception at every poll.
            if (!disk.FileExists(path))
            {
                return ([], disk.DirectoryExists(path) ? "it is a directory" : Missing);
            }

            using var file = disk.Open(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            using var bytes = new MemoryStream();
            Span<byte> chunk = stackalloc byte[4096];
            while (file.Read(chunk, bytes.Length) is > 0 and var count)
            {
                if (bytes.Length + count > MegabytesMax << 20)
                {
                    return ([], $"it is larger than {MegabytesMax} MB");
                }

                bytes.Write(chunk[..count]);
            }

            return (bytes.ToArray(), null);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ([], e switch
            {
                FileNotFoundException or DirectoryNotFoundException => Missing,
                UnauthorizedAccessException => "access is denied",
                _ => e.Message,
            });
        }
    }
}
