using AkkaKv.Platform;

namespace AkkaKv.Persistence.Aof;

/// <summary>
/// Recognises a torn write in the last block of an append-only file: after a loss of power, later sectors are present but earlier ones are missing. A disk
/// writes the sectors of an unsynced block in any order, and unwritten sectors read as zeros.
/// </summary>
/// <remarks>
/// With <c>appendfsync always</c>, each checksummed block of the append-only file is fsynced before the next is written. A missing sector in any block but the
/// last may have held acknowledged writes, so it counts as corruption.
/// </remarks>
public static class TornBlockDetector
{
    /// <summary>The smallest sector that disks have. Larger sectors and pages are multiples of it.</summary>
    private const int SectorLength = 512;

    private const int ChunkLength = 128 * SectorLength;

    /// <summary>The polynomial of CRC-32C, with its bits reversed.</summary>
    private const uint Polynomial = 0x82F63B78;

    /// <summary>
    /// Whether the checksummed block at the given offset is the last one in the append-only file and contains a disk sector that was never written.
    /// </summary>
    /// <param name="file">The increment file to examine.</param>
    /// <param name="offset">The file offset at which a checksum line should begin.</param>
    /// <param name="mayBeUnsynced">Whether later blocks may have been written before this one was fsynced. It need not be the last one then.</param>
    /// <exception cref="IOException">The disk reported an I/O error.</exception>
    public static bool IsAt(IDiskFile file, long offset, bool mayBeUnsynced = false)
    {
        var start = Read(file, offset, new byte[AofChecksum.LineLengthMax]);
        var line = start[..(start.IndexOf((byte)'\n') + 1)];
        if (AofChecksum.TryRead(line, offset, out var expected))
        {
            var end = offset + line.Length + expected.Length;
            return (end == file.Length || (mayBeUnsynced && end < file.Length)) && LacksSector(file, offset + line.Length, expected);
        }

        return LacksLine(file, offset, start) && (mayBeUnsynced || !HasLineAfter(file, offset));
    }

    private static bool LacksSector(IDiskFile file, long from, AofChecksum expected)
    {
        var (buffer, actual, hasZeroSector) = (new byte[SectorLength], default(AofChecksum), false);
        for (var at = from; actual.Length < expected.Length && RestOfSector(file, at, buffer) is { IsEmpty: false } sector; at += sector.Length)
        {
            actual = actual.With(sector[..(int)Math.Min(sector.Length, expected.Length - actual.Length)]);
            hasZeroSector |= at % SectorLength == 0 && !sector.ContainsAnyExcept((byte)0);
        }

        // An all-zero sector may be legitimate data. If one flipped bit explains the checksum mismatch, treat it as corruption rather than a torn write.
        return hasZeroSector && actual != expected && !DifferByOneBit(actual, expected);
    }

    /// <summary>A CRC is linear: a flipped bit changes it by a value that depends only on the bit's distance from the end.</summary>
    private static bool DifferByOneBit(AofChecksum actual, AofChecksum expected)
    {
        var change = 1u;
        for (var bits = expected.Length * 8; bits > 0; bits--)
        {
            change = (change >> 1) ^ ((change & 1) * Polynomial);
            if (change == (actual.Crc ^ expected.Crc))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether a checksum line in the append-only file is missing or cut short because a disk sector was never written. The unwritten sector may be the line's
    /// first or its second.
    /// </summary>
    private static bool LacksLine(IDiskFile file, long offset, ReadOnlySpan<byte> start)
    {
        var present = start.IndexOf((byte)0);
        if (present < 0 || (present > 0 && (start[0] != '#' || start[..present].Contains((byte)'\n') || (offset + present) % SectorLength != 0)))
        {
            return false;
        }

        return !RestOfSector(file, offset + present, new byte[SectorLength]).ContainsAnyExcept((byte)0);
    }

    private static bool HasLineAfter(IDiskFile file, long offset)
    {
        var buffer = new byte[ChunkLength + AofChecksum.LineLengthMax];
        for (var at = offset; Read(file, at, buffer) is { IsEmpty: false } chunk; at += ChunkLength)
        {
            for (var index = 0; index < chunk.Length; index++)
            {
                if (!AofChecksum.Begins(chunk[index..]))
                {
                    continue;
                }

                var rest = chunk[index..];
                if (AofChecksum.TryRead(rest[..(rest.IndexOf((byte)'\n') + 1)], at + index, out _))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static ReadOnlySpan<byte> RestOfSector(IDiskFile file, long offset, byte[] buffer) =>
        Read(file, offset, buffer.AsSpan((int)(offset % SectorLength)));

    private static ReadOnlySpan<byte> Read(IDiskFile file, long offset, Span<byte> buffer) => buffer[..file.Read(buffer, offset)];
}
