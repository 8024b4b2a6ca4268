namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Valkey 9.2's header of a file that is compressed as a whole: <c>VCS</c>, a version, the codec, flags and the content's kind.</summary>
internal static class CompressionEnvelope
{
    public const int Length = 7;
    public const string Remedy = "Save the file without compression.";

    private const byte Lz4 = 1;
    private const byte Zstandard = 2;
    private const byte RdbKind = 1;

    public static ReadOnlySpan<byte> Magic => "VCS"u8;

    /// <summary>Returns the decoder for the frames that follow a header.</summary>
    public static IFrameDecoder Open(ReadOnlySpan<byte> header) => header[Magic.Length..] switch
    {
        [1, Lz4, 0, RdbKind] => new Lz4FrameDecoder(),
        [1, Zstandard, 0, RdbKind] => new ZstandardFrameDecoder(),
        var unknown => throw new RdbRefusedException(
            $"an unknown form of compression (version {unknown[0]}, codec {unknown[1]}, flags {unknown[2]}, kind {unknown[3]})")
        {
            IsUnsupported = true,
            Remedy = Remedy,
        },
    };
}
