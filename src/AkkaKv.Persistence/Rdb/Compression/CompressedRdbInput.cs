namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses the frames that follow a <see cref="CompressionEnvelope"/>, including empty and skippable ones after the RDB's end.</summary>
/// <param name="decoder">The decoder of the frames.</param>
/// <param name="feed">Takes decompressed bytes, and returns how many belong to the RDB.</param>
/// <param name="isFinished">Whether both the RDB and the current frame have ended.</param>
internal sealed class CompressedRdbInput(IFrameDecoder decoder, Func<ReadOnlySpan<byte>, int> feed, Func<bool> isFinished)
{
    /// <summary>The first byte of a skippable frame in both formats. Its lowest four bits are free.</summary>
    private const byte SkippableFirstByte = 0x50;

    private bool _hasEnded;

    /// <inheritdoc cref="IFrameDecoder.IsAtFrameEnd"/>
    public bool IsAtFrameEnd => decoder.IsAtFrameEnd;

    /// <summary>The bytes of the file that were consumed.</summary>
    public long Position { get; private set; } = CompressionEnvelope.Length;

    /// <inheritdoc cref="RdbReader.Feed" path="/summary"/>
    public int Feed(ReadOnlySpan<byte> bytes)
    {
        var used = 0;
        for (var hasProgress = true; hasProgress && (!isFinished() || BeginsFrame(bytes[used..]));)
        {
            var consumed = decoder.Decode(bytes[used..], out var records);
            (used, hasProgress) = (used + consumed, consumed > 0 || !records.IsEmpty);
            if (feed(records) < records.Length)
            {
                throw new RdbRefusedException("the compressed frame has extra bytes after the end of the data");
            }
        }

        if (isFinished())
        {
            (decoder as IDisposable)?.Dispose();
        }

        Position += used;
        return used;
    }

    /// <summary>One byte decides, because bytes cannot be given back to the caller later. No command of an append-only file begins like a frame.</summary>
    private bool BeginsFrame(ReadOnlySpan<byte> rest)
    {
        _hasEnded |= rest is [var first, ..] && first != decoder.FirstByte && (first & 0xF0) != SkippableFirstByte;
        return !_hasEnded && !rest.IsEmpty;
    }
}
