using AkkaKv.Persistence.Aof;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.Saving.Aof;

/// <summary>
/// Appends blocks of propagated commands to the append-only file, each preceded by its <see cref="AofChecksum"/> line. A block is written completely or not at
/// all. Used by one thread at a time.
/// </summary>
/// <param name="scout">A cursor on the replication stream that only this class uses, to read a block's bytes ahead of writing them.</param>
internal sealed class AofBlockWriter(ReplicationCursor scout)
{
    /// <summary>The size limit in bytes up to which a block of the append-only file and its checksum line are written with a single system call.</summary>
    private const int GatheredMax = 64 * 1024;

    private readonly byte[] _gathered = new byte[AofChecksum.LineLengthMax + GatheredMax];
    private long? _validLength;

    /// <summary>
    /// Appends the next bytes of the replication stream to the append-only file, and advances the cursor <paramref name="next"/> past them. The bytes must end
    /// at a command boundary.
    /// </summary>
    /// <exception cref="IOException">The disk is full or broken. The cursor in the replication stream has not been advanced.</exception>
    public void Write(IAofFile file, ReplicationCursor next, long length)
    {
        CutOffInvalid(file);
        var start = file.Length;
        try
        {
            WritePieces(file, next, length, ComputeChecksum(next, length).Write(_gathered, start));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            RollBack(file, start);
            throw;
        }

        next.GoTo(scout);
    }

    /// <summary>Truncates the append-only file to the given length. If the truncation fails, it is retried before the next write.</summary>
    public void RollBack(IAofFile file, long length)
    {
        _validLength = length;
        try
        {
            CutOffInvalid(file);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Ignore a failed truncation: the caller reports the write error that made it necessary.
        }
    }

    private void CutOffInvalid(IAofFile file)
    {
        if (_validLength is { } length)
        {
            file.Truncate(length);
        }

        _validLength = null;
    }

    private AofChecksum ComputeChecksum(ReplicationCursor from, long length)
    {
        AofChecksum checksum = default;
        for (scout.GoTo(from); checksum.Length < length;)
        {
            var piece = Peek(length - checksum.Length);
            checksum = checksum.With(piece);
            scout.Advance(piece.Length);
        }

        return checksum;
    }

    private void WritePieces(IAofFile file, ReplicationCursor from, long length, int gathered)
    {
        for (scout.GoTo(from); length > 0;)
        {
            if (gathered == _gathered.Length)
            {
                file.Write(_gathered);
                gathered = 0;
            }

            var piece = Peek(Math.Min(length, _gathered.Length - gathered));
            piece.CopyTo(_gathered.AsSpan(gathered));
            scout.Advance(piece.Length);
            (gathered, length) = (gathered + piece.Length, length - piece.Length);
        }

        file.Write(_gathered.AsSpan(0, gathered));
    }

    private ReadOnlySpan<byte> Peek(long lengthMax)
    {
        var piece = scout.Peek().Span;
        return piece.IsEmpty ? throw new InvalidOperationException("The block ends after the stream.") : piece[..(int)Math.Min(piece.Length, lengthMax)];
    }
}
