using AkkaKv.Persistence.Files;
using Microsoft.Win32.SafeHandles;

namespace AkkaKv.Persistence.Aof;

/// <summary>A file of commands on the disk.</summary>
public sealed class AofFile : IAofFile
{
    private readonly SafeFileHandle _handle;
    private long _length;
    private bool _isTorn;

    private AofFile(string path, FileMode mode)
    {
        FilePath = path;
        _handle = File.OpenHandle(path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        _length = RandomAccess.GetLength(_handle);
    }

    /// <inheritdoc/>
    public string FilePath { get; }

    /// <inheritdoc/>
    public long Length => Volatile.Read(ref _length);

    /// <summary>A new file, in the place of one of that name.</summary>
    /// <exception cref="IOException">It cannot be made.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static AofFile Create(string path) => new(path, FileMode.Create);

    /// <summary>A file that is there, to be continued.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public static AofFile Open(string path) => new(path, FileMode.Open);

    /// <inheritdoc/>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        // What a failed write has left must be gone first: bytes behind half a command would be read as a part of it.
        if (_isTorn)
            Truncate(_length);
        try
        {
            RandomAccess.Write(_handle, bytes, _length);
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
    public void Force() => DurableFiles.Force(_handle);

    /// <inheritdoc/>
    public void Truncate(long length)
    {
        RandomAccess.SetLength(_handle, length);
        Volatile.Write(ref _length, length);
        _isTorn = false;
    }

    /// <inheritdoc/>
    public void Dispose() => _handle.Dispose();

    private void TryTruncate()
    {
        try
        {
            Truncate(_length);
        }
        catch (IOException)
        {
            // Before the next write.
        }
    }
}
