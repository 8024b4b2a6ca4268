using System.Buffers;
using System.IO.Compression;

namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Decompresses Zstandard frames with .NET's decoder, which stops at the end of each frame until it is reset.</summary>
/// <remarks>The decoder's native memory is freed on disposal or at the first damage. If the reader is abandoned earlier, a finalizer frees it.</remarks>
internal sealed class ZstandardFrameDecoder : IFrameDecoder, IDisposable
{
    /// <summary>A window of 128 MB, which the highest compression level uses. The decoder checks a frame's header against it before it allocates.</summary>
    private const int WindowBitsMax = 27;

    private readonly byte[] _output = new byte[128 * 1024];

    /// <summary>Created on demand, because another frame may arrive after the disposal at the RDB's end.</summary>
    private ZstandardDecoder? _decoder;

    public bool IsAtFrameEnd { get; private set; }

    public byte FirstByte => 0x28;

    public int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output)
    {
        _decoder ??= new ZstandardDecoder(WindowBitsMax);
        if (IsAtFrameEnd)
        {
            if (input.IsEmpty)
            {
                output = default;
                return 0;
            }

            _decoder.Reset();
        }

        OperationStatus status;
        int consumed, written;
        try
        {
            status = _decoder.Decompress(input, _output, out consumed, out written);
        }
        catch (Exception error) when (error is IOException or InvalidDataException)
        {
            // The decoder throws for a window that is too large and for a missing dictionary. Other damage is a status.
            throw Refuse();
        }

        if (status == OperationStatus.InvalidData)
        {
            throw Refuse();
        }

        IsAtFrameEnd = status == OperationStatus.Done;
        output = _output.AsSpan(0, written);
        return consumed;
    }

    public void Dispose()
    {
        _decoder?.Dispose();
        _decoder = null;
    }

    private RdbRefusedException Refuse()
    {
        Dispose();
        return new RdbRefusedException("a Zstandard frame that is damaged, or has a window above 128 MB");
    }
}
