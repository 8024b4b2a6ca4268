namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses consecutive frames from chunks of any size, with bounded memory.</summary>
internal interface IFrameDecoder
{
    /// <summary>Whether the last byte that was consumed ended a frame, whose checksum, if it has one, was right.</summary>
    bool IsAtFrameEnd { get; }

    /// <summary>The byte with which every frame begins that is not skippable.</summary>
    byte FirstByte { get; }

    /// <summary>Consumes some input and returns its length. If neither that nor the output has any bytes, the decoder needs more input.</summary>
    /// <param name="input">The next compressed bytes; may be empty.</param>
    /// <param name="output">The next decompressed bytes, valid until the next call.</param>
    /// <exception cref="RdbRefusedException">The frame is damaged, or needs too much memory.</exception>
    int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output);
}
