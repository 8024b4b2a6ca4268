using AkkaKv.Platform;

namespace AkkaKv.Persistence.Aof;

/// <summary>An increment of the append-only file: a file of logged commands on the disk.</summary>
public sealed class AofFile : IAofFile
{
    private readonly IDiskFile _file;
    private long _length;
    private bool _isTorn;

    private AofFile(IDisk disk, string path, FileMode mode)
    {
        _file = disk.Open(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        _length = _file.Length;
    }

    /// <inheritdoc/>
    public long Length => Volatile.Read(ref _length);

    /// <summary>Creates a file, overwriting any existing one of that name.</summary>
    /// <exception cref="IOException">The file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public static AofFile Create(IDisk disk, string path) => new(disk, path, FileMode.Create);

    /// <summary>Opens an existing file for appending.</summary>
    /// <exception cref="IOException">The file cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission is denied.</exception>
    public static AofFile Open(IDisk disk, string path) => new(disk, path, FileMode.Open);

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        // First remove the remains of a failed write: bytes after half a command would be read as a part of it.
        if (_isTorn)
        {
            Truncate(_length);
        }

        try
        {
            _file.Write(bytes, _length);
        }
        catch (IOException)
        {
            _isTorn = true;
            TryTruncate();
            throw;
        }

        Volatile.Write(ref _length, _length + bytes.Length);
    }

    /// <inheritdoc/>
    public void Fsync() => _file.Sync();

    /// <inheritdoc/>
    public void Truncate(long length)
    {
        _file.SetLength(length);
        Volatile.Write(ref _length, length);
        _isTorn = false;
    }

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    private void TryTruncate()
    {
        try
        {
            Truncate(_length);
        }
        catch (IOException)
        {
            // A failed truncation of the file can be ignored here, because it is retried before the next write.
        }
    }
}
