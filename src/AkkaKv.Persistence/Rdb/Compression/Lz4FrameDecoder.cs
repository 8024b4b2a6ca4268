using System.Buffers.Binary;
using System.IO.Hashing;
using K4os.Compression.LZ4;

namespace AkkaKv.Persistence.Rdb.Compression;

/// <summary>Splits LZ4 frames into their blocks, has the library decompress them, and verifies the checksums. A block has at most 4 MB.</summary>
/// <remarks>The library's own reader of frames pulls its input from a stream, but a snapshot's chunks are pushed to us as they arrive.</remarks>
internal sealed class Lz4FrameDecoder : IFrameDecoder
{
    private const uint Magic = 0x184D2204;

    /// <summary>A frame without content, which decoders skip. The lowest four bits are free.</summary>
    private const uint SkippableMagic = 0x184D2A50;
    private const int HeadLength = sizeof(uint) + 2;
    private const uint StoredBit = 1u << 31;

    /// <summary>How far a block may refer back into the blocks before it.</summary>
    private const int HistoryLength = 64 * 1024;

    private readonly XxHash32 _contentHash = new();

    /// <summary>Collects the part of the frame that <see cref="_stage"/> names, until it has <see cref="_partLength"/> bytes.</summary>
    private byte[] _part = new byte[HeadLength + sizeof(ulong) + 1];
    private int _partLength = HeadLength;
    private int _collected;
    private Stage _stage;
    private FrameFlags _flags;
    private int _blockLengthMax;
    private bool _isStored;
    private ulong _declaredLength;
    private ulong _contentLength;
    private byte[] _window = [];
    private int _windowLength;
    private uint _bytesToSkip;

    private enum Stage
    {
        Head,
        Descriptor,
        BlockLength,
        Block,
        ContentChecksum,
        SkippedLength,
        Skipped,
    }

    [Flags]
    private enum FrameFlags
    {
        Dictionary = 1 << 0,
        ContentChecksum = 1 << 2,
        ContentLength = 1 << 3,
        BlockChecksums = 1 << 4,
        IndependentBlocks = 1 << 5,
        Version1 = 1 << 6,
        Options = ContentChecksum | ContentLength | BlockChecksums | IndependentBlocks,
    }

    public bool IsAtFrameEnd => _stage == Stage.Head && _collected == 0;

    public byte FirstByte => (byte)(Magic & 0xFF);

    public int Decode(ReadOnlySpan<byte> input, out ReadOnlySpan<byte> output)
    {
        output = default;
        if (_stage == Stage.Skipped)
        {
            var skipped = (int)Math.Min((uint)input.Length, _bytesToSkip);
            Skip(_bytesToSkip - (uint)skipped);
            return skipped;
        }

        var taken = Math.Min(input.Length, _partLength - _collected);
        input[..taken].CopyTo(_part.AsSpan(_collected));
        _collected += taken;
        if (_collected < _partLength)
        {
            return taken;
        }

        var part = _part.AsSpan(0, _partLength);
        switch (_stage)
        {
            case Stage.Head:
                ReadHead(part);
                break;
            case Stage.Descriptor:
                ReadDescriptor(part[sizeof(uint)..]);
                break;
            case Stage.BlockLength:
                ReadBlockLength(BinaryPrimitives.ReadUInt32LittleEndian(part));
                break;
            case Stage.Block:
                output = ReadBlock(part);
                break;
            case Stage.SkippedLength:
                Skip(BinaryPrimitives.ReadUInt32LittleEndian(part[sizeof(uint)..]));
                break;
            default:
                Require(BinaryPrimitives.ReadUInt32LittleEndian(part) == _contentHash.GetCurrentHashAsUInt32(), "a wrong checksum");
                Expect(Stage.Head, HeadLength);
                break;
        }

        return taken;
    }

    private static void Require(bool isSound, string problem)
    {
        if (!isSound)
        {
            throw new RdbRefusedException($"an LZ4 frame with {problem}");
        }
    }

    private bool Has(FrameFlags flag) => (_flags & flag) != 0;

    private void Expect(Stage stage, int length) => (_stage, _partLength, _collected) = (stage, length, 0);

    private void Skip(uint length)
    {
        _bytesToSkip = length;
        Expect(length == 0 ? Stage.Head : Stage.Skipped, HeadLength);
    }

    private void ReadHead(ReadOnlySpan<byte> head)
    {
        if ((BinaryPrimitives.ReadUInt32LittleEndian(head) & ~0xFu) == SkippableMagic)
        {
            (_stage, _partLength) = (Stage.SkippedLength, 2 * sizeof(uint));
            return;
        }

        (_flags, var sizeCode) = ((FrameFlags)head[^2], head[^1]);
        Require(BinaryPrimitives.ReadUInt32LittleEndian(head) == Magic, "a wrong signature");
        if (Has(FrameFlags.Dictionary))
        {
            throw new RdbRefusedException("an LZ4 frame that needs a dictionary") { IsUnsupported = true, Remedy = CompressionEnvelope.Remedy };
        }

        Require((_flags & ~FrameFlags.Options) == FrameFlags.Version1 && sizeCode is 0x40 or 0x50 or 0x60 or 0x70, "unknown options");
        _blockLengthMax = 1 << (8 + (2 * (sizeCode >> 4)));

        // The head stays in the buffer, because the descriptor's checksum covers its options.
        (_stage, _partLength) = (Stage.Descriptor, HeadLength + (Has(FrameFlags.ContentLength) ? sizeof(ulong) : 0) + 1);
    }

    private void ReadDescriptor(ReadOnlySpan<byte> descriptor)
    {
        Require(descriptor[^1] == (byte)(XxHash32.HashToUInt32(descriptor[..^1]) >> 8), "a wrong checksum of its header");
        _declaredLength = Has(FrameFlags.ContentLength) ? BinaryPrimitives.ReadUInt64LittleEndian(descriptor[2..]) : 0;
        if (_part.Length < _blockLengthMax)
        {
            _part = new byte[_blockLengthMax + sizeof(uint)];

            // With twice the history, a run of tiny blocks does not move it once for each.
            _window = new byte[(2 * HistoryLength) + _blockLengthMax];
        }

        (_windowLength, _contentLength) = (0, 0);
        _contentHash.Reset();
        Expect(Stage.BlockLength, sizeof(uint));
    }

    private void ReadBlockLength(uint word)
    {
        if (word == 0)
        {
            Require(_declaredLength == 0 || _declaredLength == _contentLength, "another length than it declares");
            Expect(Has(FrameFlags.ContentChecksum) ? Stage.ContentChecksum : Stage.Head, Has(FrameFlags.ContentChecksum) ? sizeof(uint) : HeadLength);
            return;
        }

        var length = (int)(word & ~StoredBit);
        Require(length <= _blockLengthMax, "a block above its own limit");
        _isStored = (word & StoredBit) != 0;
        length += Has(FrameFlags.BlockChecksums) ? sizeof(uint) : 0;
        Expect(length == 0 ? Stage.BlockLength : Stage.Block, length == 0 ? sizeof(uint) : length);
    }

    private ReadOnlySpan<byte> ReadBlock(ReadOnlySpan<byte> block)
    {
        if (Has(FrameFlags.BlockChecksums))
        {
            var stored = BinaryPrimitives.ReadUInt32LittleEndian(block[^sizeof(uint)..]);
            block = block[..^sizeof(uint)];
            Require(stored == XxHash32.HashToUInt32(block), "a wrong checksum of a block");
        }

        if (_windowLength > 2 * HistoryLength)
        {
            _window.AsSpan(_windowLength - HistoryLength, HistoryLength).CopyTo(_window);
            _windowLength = HistoryLength;
        }

        var target = _window.AsSpan(_windowLength, _blockLengthMax);
        var length = block.Length;
        if (_isStored)
        {
            block.CopyTo(target);
        }
        else
        {
            var history = Has(FrameFlags.IndependentBlocks) ? 0 : Math.Min(_windowLength, HistoryLength);
            length = LZ4Codec.Decode(block, target, _window.AsSpan(_windowLength - history, history));
            Require(length >= 0, "a block that does not decompress");
        }

        _contentHash.Append(target[..length]);
        _contentLength += (ulong)length;
        _windowLength += length;
        Expect(Stage.BlockLength, sizeof(uint));
        return target[..length];
    }
}
