namespace AkkaKv.Platform;

/// <summary>A small file in a process's directory that is always read and replaced as a whole.</summary>
/// <remarks>A failure is an <see cref="IOException"/> or an <see cref="UnauthorizedAccessException"/>.</remarks>
/// <param name="disk">The disk that holds the state file.</param>
/// <param name="directory">The state file's directory. The first write creates it if it is missing.</param>
/// <param name="name">The state file's name.</param>
public sealed class StateFile(IDisk disk, string directory, string name)
{
    /// <summary>What an operator does about a damaged file whose content the node cannot learn again.</summary>
    public const string JoinAgainRemedy =
        "move the whole data directory aside and join the cluster again with an empty one, or use akkakv recover if no other node has the data";

    private bool _isDirectoryDurable;

    /// <summary>The path of the state file.</summary>
    public string FilePath { get; } = Path.Combine(directory, name);

    /// <summary>Whether the state file exists.</summary>
    public bool Exists => disk.FileExists(FilePath);

    /// <summary>Reads the whole state file; null if it does not exist.</summary>
    public byte[]? Read() => Exists ? disk.ReadAllBytes(FilePath) : null;

    /// <summary>Replaces the state file's content atomically. When this returns, the new content survives a loss of power.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        EnsureDirectory();
        DurableFiles.Write(disk, FilePath, bytes);
    }

    /// <summary>Replaces the content without waiting for the disk. After a loss of power the file may be old, new or damaged.</summary>
    public void WriteWithoutSync(ReadOnlySpan<byte> bytes)
    {
        EnsureDirectory();
        disk.WriteAllBytes(FilePath + ".new", bytes);
        disk.Move(FilePath + ".new", FilePath, overwrite: true);
    }

    /// <summary>Deletes the state file and fsyncs its directory. This works even on a full disk.</summary>
    public void Delete()
    {
        if (!disk.DirectoryExists(directory))
        {
            return;
        }

        disk.Delete(FilePath);
        disk.SyncDirectory(directory);
    }

    private void EnsureDirectory()
    {
        // A directory that has vanished is not created again: it may come back, with the old file.
        if (_isDirectoryDurable)
        {
            return;
        }

        DurableFiles.CreateDirectory(disk, directory);
        _isDirectoryDurable = true;
    }
}
