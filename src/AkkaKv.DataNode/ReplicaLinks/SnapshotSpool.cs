using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Buffers the whole snapshot for a replica that needs its length in advance. The snapshot may be as large as the data, so it goes to a file. The file is
/// unlinked as soon as it is open, so nothing is left behind however the process ends.
/// </summary>
internal sealed class SnapshotSpool : IDisposable
{
    private const int PieceLength = 256 * 1024;

    private readonly IDiskFile _file;
    private long _readBytes;

    /// <param name="disk">The disk that holds the snapshot's temporary file.</param>
    /// <param name="directory">The directory in which the snapshot's temporary file is created.</param>
    /// <param name="number">A unique number for the name of the snapshot's temporary file.</param>
    /// <exception cref="IOException">The snapshot's temporary file cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission to create the snapshot's temporary file is denied.</exception>
    public SnapshotSpool(IDisk disk, string directory, long number)
    {
        disk.CreateDirectory(directory);
        var path = Path.Combine(directory, $"replica-{number}.rdb.tmp");
        _file = disk.Open(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Delete, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
        {
            disk.Delete(path);
        }
    }

    /// <summary>The number of snapshot bytes written so far.</summary>
    public long Length { get; private set; }

    /// <summary>Whether the whole snapshot has been read back.</summary>
    public bool IsAtEnd => _readBytes == Length;

    /// <summary>Appends the next piece of the snapshot to the temporary file, and empties the piece's buffer.</summary>
    /// <exception cref="IOException">The disk is full, or broken.</exception>
    public void Write(OutputBuffer piece)
    {
        foreach (var segment in piece)
        {
            _file.Write(segment.Span, Length);
            Length += segment.Length;
        }

        piece.Clear();
    }

    /// <summary>Reads the next piece of the snapshot from the temporary file.</summary>
    /// <exception cref="IOException">The snapshot's temporary file cannot be read.</exception>
    public void ReadTo(OutputBuffer output)
    {
        var count = _file.Read(output.GetSpan(PieceLength), _readBytes);
        output.Advance(count);
        _readBytes += count;
    }

    public void Dispose() => _file.Dispose();
}
