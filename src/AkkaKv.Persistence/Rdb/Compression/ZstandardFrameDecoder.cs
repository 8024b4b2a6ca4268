using System.Buffers;
using ZstdSharp;
using ZstdSharp.Unsafe;

namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses Zstandard frames. The library goes on after a frame's end, so it takes other bytes after the last frame for damage.</summary>
/// <remarks>The library's native memory is freed on disposal or at the first damage. If the reader is abandoned earlier, a finalizer frees it.</remarks>
internal sealed class ZstandardFrameDecoder : IFrameDecoder, IDisposable
{
    /// <summary>A window of 128 MB, which the highest compression level uses. The library checks a frame's header against it before it allocates.</summary>
    private const int WindowBitsMax = 27;

    private readonly byte[] _output = new byte[128 * 1024];

    /// <summary>Created on demand, because another frame may arrive after the disposal at the RDB's end.</summary>
    private Decompressor? _library;

    public bool IsAtFrameEnd { get; private set; }

    public byte FirstByte => 0x28;

    public int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output)
    {
        if (_library is null)
        {
            _library = new Decompressor();
            _library.SetParameter(ZSTD_dParameter.ZSTD_d_windowLogMax, WindowBitsMax);
        }

        var status = _library.UnwrapStream(input, _output, out var consumed, out var written);
        if (status == OperationStatus.InvalidData)
        {
            Dispose();
            throw new RdbRefusedException("a Zstandard frame that is damaged, or has a window above 128 MB");
        }

        IsAtFrameEnd = status == OperationStatus.Done;
        output = _output.AsSpan(0, written);
        return consumed;
    }

    public void Dispose()
    {
        _library?.Dispose();
        _library = null;
    }
}
