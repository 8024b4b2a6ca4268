using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Reads ahead in an append-only file that is being replayed, to find where its data really end and to find the checksum of a block of commands.
/// </summary>
internal sealed class AofFileReader
{
    private readonly IDiskFile _file;
    private readonly byte[] _chunk = new byte[64 * 1024];

    /// <param name="file">The append-only file that is being replayed.</param>
    /// <param name="from">The file position of the first command.</param>
    /// <param name="size">The size of the append-only file in bytes.</param>
    /// <exception cref="IOException">The append-only file cannot be read.</exception>
    public AofFileReader(IDiskFile file, long from, long size)
    {
        _file = file;
        for (End = size; End > from;)
        {
            var start = Math.Max(from, End - _chunk.Length);
            var last = Read(start, End - start).LastIndexOfAnyExcept((byte)0);
            End = start + last + 1;
            if (last >= 0)
            {
                break;
            }
        }
    }

    /// <summary>
    /// The append-only file's size without the zeros at its end. After a loss of power a file can be longer than the data that reached the disk; every complete
    /// command and line ends with a line feed.
    /// </summary>
    public long End { get; }

    /// <summary>The offset in the append-only file at which the next checksum line is expected; null if this part of the file may have no checksums.</summary>
    public long? NextBlockAt { get; set; }

    /// <summary>
    /// Whether the append-only file's checksummed block at this offset was only partly written: it is the file's last block or may not have been fsynced,
    /// and one of its disk sectors is missing.
    /// </summary>
    /// <exception cref="IOException">The append-only file cannot be read.</exception>
    public bool IsTornAt(long offset, bool mayBeUnsynced) => offset == NextBlockAt && TornBlockDetector.IsAt(_file, offset, mayBeUnsynced);

    /// <summary>Computes the checksum of a part of the append-only file.</summary>
    /// <param name="offset">The file position of the bytes to checksum.</param>
    /// <param name="length">The number of bytes to checksum.</param>
    /// <param name="known">The bytes that the caller has already read from <paramref name="offset"/> on.</param>
    /// <exception cref="IOException">The append-only file cannot be read.</exception>
    public AofChecksum ComputeChecksum(long offset, long length, ReadOnlySpan<byte> known)
    {
        var checksum = default(AofChecksum).With(known[..(int)Math.Min(known.Length, length)]);
        while (checksum.Length < length && Read(offset + checksum.Length, length - checksum.Length) is { IsEmpty: false } piece)
        {
            checksum = checksum.With(piece);
        }

        return checksum;
    }

    private ReadOnlySpan<byte> Read(long offset, long lengthMax) =>
        _chunk.AsSpan(0, _file.Read(_chunk.AsSpan(0, (int)Math.Min(_chunk.Length, lengthMax)), offset));
}
