using System.Buffers;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses a Zstandard frame.</summary>
/// <remarks>The library's native memory is freed at the frame's end or first damage. If the reader is abandoned earlier, a finalizer frees it.</remarks>
internal sealed class ZstandardFrameDecoder : IFrameDecoder
{
    /// <summary>A window of 128 MB, which the highest compression level uses. The library checks a frame's header against it before it allocates.</summary>
    private const int WindowBitsMax = 27;

    private readonly Decompressor _library = new();
    private readonly byte[] _output = new byte[128 * 1024];

    public ZstandardFrameDecoder() => _library.SetParameter(ZSTD_dParameter.ZSTD_d_windowLogMax, WindowBitsMax);

    public bool IsFinished { get; private set; }

    public int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output)
    {
        var status = _library.UnwrapStream(input, _output, out var consumed, out var written);
        IsFinished = status == OperationStatus.Done;
        if (status is OperationStatus.Done or OperationStatus.InvalidData)
        {
            _library.Dispose();
        }

        output = status != OperationStatus.InvalidData
            ? _output.AsSpan(0, written)
            : throw new RdbRefusedException("a Zstandard frame that is damaged, or has a window above 128 MB");
        return consumed;
    }
}
