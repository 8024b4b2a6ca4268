namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses one frame from chunks of any size, with bounded memory.</summary>
internal interface IFrameDecoder
{
    /// <summary>Whether the frame has ended, and its checksum, if it has one, was right.</summary>
    bool IsFinished { get; }

    /// <summary>Consumes some input and returns its length. If neither that nor the output has any bytes, the decoder needs more input.</summary>
    /// <param name="input">The next bytes of the frame; may be empty.</param>
    /// <param name="output">The next decompressed bytes, valid until the next call.</param>
    /// <exception cref="RdbRefusedException">The frame is damaged, or needs too much memory.</exception>
    int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output);
}
