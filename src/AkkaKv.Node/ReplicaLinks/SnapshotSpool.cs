using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Node.ReplicaLinks;

/// <summary>
/// The whole snapshot for a replica that must be told its length before it gets any of it. It may be as large as the data, so it waits in a file. The file loses its name
/// as soon as it is open: nothing is left behind, however the process ends.
/// </summary>
internal sealed class SnapshotSpool : IDisposable
{
    private const int PieceLength = 256 * 1024;

    private readonly IDiskFile _file;
    private long _readBytes;

    /// <param name="disk">The disk.</param>
    /// <param name="directory">Where the file is made.</param>
    /// <param name="number">A number that no other one has.</param>
    /// <exception cref="IOException">It cannot be made.</exception>
    /// <exception cref="UnauthorizedAccessException">This user may not.</exception>
    public SnapshotSpool(IDisk disk, string directory, long number)
    {
        disk.CreateDirectory(directory);
        var path = Path.Combine(directory, $"replica-{number}.rdb.tmp");
        _file = disk.Open(path, FileMode.Create, FileAccess.ReadWrite, FileShare.Delete, FileOptions.DeleteOnClose);
        if (!OperatingSystem.IsWindows())
            disk.Delete(path);
    }

    /// <summary>Bytes of the snapshot so far.</summary>
    public long Length { get; private set; }

    /// <summary>Whether everything was read again.</summary>
    public bool IsAtEnd => _readBytes == Length;

    /// <summary>Adds the next piece, which is empty afterwards.</summary>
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

    /// <summary>The snapshot is complete and is read from its beginning.</summary>
    public void Rewind() => _readBytes = 0;

    /// <summary>Reads the next piece.</summary>
    /// <exception cref="IOException">The disk is broken.</exception>
    public void ReadTo(OutputBuffer output)
    {
        var count = _file.Read(output.GetSpan(PieceLength), _readBytes);
        output.Advance(count);
        _readBytes += count;
    }

    public void Dispose() => _file.Dispose();
}
