using System.Buffers.Binary;
using System.Buffers.Text;
using AkkaKv.Persistence.Rdb.Compression;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads an RDB file from chunks of any size as they arrive, checks its header and checksum, and gives the rest to <see cref="RdbRecordReader"/>.
/// Only an incomplete record is buffered. The buffer grows with the bytes actually received, never according to a length declared in the file.
/// </summary>
/// <remarks>
/// Once <see cref="Feed"/> has thrown, the reader is of no further use. In a file that is compressed as a whole, an error's offset counts decompressed bytes.
/// </remarks>
public sealed class RdbReader(IRdbSink sink, RdbLimits? limits = null)
{
    /// <summary>The length of an RDB's header, which is a name and a version: REDIS0012, VALKEY080.</summary>
    private const int MagicLength = 9;

    /// <summary>The first RDB format version whose files end in a checksum.</summary>
    private const int ChecksumVersion = 5;

    /// <summary>
    /// The buffer for an incomplete RDB record is freed after use if it has grown beyond this many bytes, because such large records are rare.
    /// </summary>
    private const int LargestKeptCarry = 1 << 20;

    private readonly RdbLimits _limits = limits ?? RdbLimits.Default;
    private readonly RdbRecordReader _records = new(sink, limits ?? RdbLimits.Default);
    private readonly RdbKeyPrefetcher _lookahead = new(sink);

    private byte[] _carry = [];
    private int _carryLength;
    private long _needed;
    private ulong _crc;
    private int _version;
    private string _writer = "";
    private RdbReadStage _stage = RdbReadStage.Header;
    private long _offset;

    /// <summary>Null unless the file is compressed as a whole.</summary>
    private CompressedRdbInput? _compressed;

    private enum RdbReadStage
    {
        Header,

        /// <summary>The header has announced compression, so the next bytes belong to a frame.</summary>
        Frame,
        Records,
        Checksum,
        Finished,
    }

    private static ReadOnlySpan<byte> RedisName => "REDIS"u8;

    private static ReadOnlySpan<byte> ValkeyName => "VALKEY"u8;

    /// <summary>Whether the bytes begin an RDB rather than a file of commands.</summary>
    public static bool StartsWithMagic(ReadOnlySpan<byte> bytes) =>
        bytes.StartsWith(RedisName) || bytes.StartsWith(ValkeyName) || bytes.StartsWith(CompressionEnvelope.Magic);

    /// <summary>True once the end of the file was read and its checksum found right.</summary>
    public bool IsFinished => _stage == RdbReadStage.Finished && _compressed is null or { IsAtFrameEnd: true };

    /// <summary>Bytes of the RDB consumed as complete records; where the next record starts. In a compressed file, all bytes consumed.</summary>
    public long Position => _compressed?.Position ?? _offset;

    /// <summary>The number of keys read from the RDB, including those that were skipped because their collections are empty.</summary>
    public long KeyCount => _records.KeyCount;

    /// <summary>How many keys were left out because their collections are empty, which Redis's old versions could write.</summary>
    public long EmptyKeyCount => _records.EmptyKeyCount;

    /// <summary>
    /// Whether the RDB reader announces upcoming keys through <see cref="IRdbSink.OnKeyAhead"/>, which costs a second pass over the RDB's records.
    /// </summary>
    public bool LooksAhead { get; init; } = true;

    /// <summary>The format version in the RDB's header; 0 until the header is read.</summary>
    public int Version => _version;

    private bool ExpectsRecord => _stage is not (RdbReadStage.Finished or RdbReadStage.Frame);

    /// <summary>
    /// Parses the next chunk of input and returns how many of its bytes belong to the RDB. That is all of them, unless the RDB ends inside the chunk.
    /// </summary>
    /// <exception cref="RdbFormatException">The bytes are damaged, or hold something that cannot be loaded.</exception>
    public int Feed(ReadOnlySpan<byte> bytes)
    {
        var used = _compressed is null ? FeedRecords(bytes) : 0;
        if (_stage == RdbReadStage.Frame)
        {
            (_stage, _crc, _offset) = (RdbReadStage.Header, 0, 0);
        }

        try
        {
            return _compressed is null || used == bytes.Length ? used : used + _compressed.Feed(bytes[used..]);
        }
        catch (RdbRefusedException refusal)
        {
            throw Locate(refusal);
        }
    }

    /// <summary>Throws unless the whole RDB has been read. Call it when no more bytes will come.</summary>
    public void Complete()
    {
        if (!IsFinished)
        {
            throw Damaged("the file ends before its end-of-file record");
        }
    }

    private int FeedRecords(ReadOnlySpan<byte> bytes)
    {
        var total = bytes.Length;
        while (bytes.Length > 0 && ExpectsRecord)
        {
            if (_carryLength == 0)
            {
                var consumed = ReadRecords(bytes);
                bytes = bytes[consumed..];
                if (!ExpectsRecord)
                {
                    break;
                }

                Carry(bytes);
                return total;
            }

            // Buffer only as many bytes as the incomplete RDB record is known to need, so that the buffer never includes the beginning of the next record.
            var wanted = Math.Max(_needed - _carryLength, 1);
            var taken = (int)Math.Min(wanted, bytes.Length);
            Carry(bytes[..taken]);
            bytes = bytes[taken..];
            if (_carryLength < _needed)
            {
                continue;
            }

            var isSummed = _stage != RdbReadStage.Checksum;
            if (!TryReadRecord(_carry.AsSpan(0, _carryLength), out _))
            {
                continue;
            }

            if (isSummed)
            {
                UpdateChecksum(_carry.AsSpan(0, _carryLength));
            }

            DropCarry();
        }

        return total - bytes.Length;
    }

    private int ReadRecords(ReadOnlySpan<byte> bytes)
    {
        // The checksum is computed over as many bytes at once as possible, but must be up to date before it is compared with the one stored in the RDB.
        var consumed = 0;
        var summed = 0;
        while (ExpectsRecord)
        {
            if (_stage == RdbReadStage.Checksum)
            {
                UpdateChecksum(bytes[summed..consumed]);
                summed = consumed;
            }

            if (LooksAhead && _stage == RdbReadStage.Records && !_records.IsInsideRecord)
            {
                _lookahead.Prefetch(bytes[consumed..]);
            }

            if (!TryReadRecord(bytes[consumed..], out var length))
            {
                break;
            }

            consumed += length;
        }

        if (ExpectsRecord)
        {
            UpdateChecksum(bytes[summed..consumed]);
        }

        return consumed;
    }

    private bool TryReadRecord(ReadOnlySpan<byte> bytes, out int length)
    {
        var cursor = new RdbCursor(bytes);
        bool complete;
        try
        {
            complete = _stage switch
            {
                RdbReadStage.Header => TryHeader(ref cursor),
                RdbReadStage.Records => TryRecord(ref cursor),
                _ => TryChecksum(ref cursor),
            };
        }
        catch (RdbUnknownTypeException unknown)
        {
            // In an RDB of an older format version, an unknown value type can only be damage.
            var isNewer = _version >= RdbWriter.NewestFormatVersion;
            throw new RdbFormatException($"{unknown.Message}; the file has {_writer}'s format version {_version}", _offset)
            {
                IsUnsupported = isNewer,
                Remedy = isNewer ? RdbUnknownTypeException.RemedyForNewerFile : unknown.Remedy,
            };
        }
        catch (RdbRefusedException refusal)
        {
            throw Locate(refusal);
        }

        length = cursor.Position;
        if (!complete)
        {
            _needed = cursor.Needed;
            return false;
        }

        _offset += length;
        return true;
    }

    private bool TryHeader(ref RdbCursor cursor)
    {
        var start = cursor;
        if (!cursor.TryBytes(CompressionEnvelope.Length, out var envelope))
        {
            return false;
        }

        if (_compressed is null && envelope.StartsWith(CompressionEnvelope.Magic))
        {
            _compressed = new CompressedRdbInput(CompressionEnvelope.Open(envelope), FeedRecords, () => IsFinished);
            _stage = RdbReadStage.Frame;
            return true;
        }

        cursor = start;
        if (!cursor.TryBytes(MagicLength, out var magic))
        {
            return false;
        }

        var isValkey = magic.StartsWith(ValkeyName);
        var number = isValkey ? magic[ValkeyName.Length..] : magic[RedisName.Length..];
        if (!(isValkey || magic.StartsWith(RedisName))
            || !Utf8Parser.TryParse(number, out int version, out var used) || used != number.Length || version == 0)
        {
            throw Damaged("wrong signature, this is not an RDB file");
        }

        // A type number never changes its meaning, so a newer file is read up to the first unknown type.
        (_version, _writer, _stage) = (version, isValkey ? "Valkey" : "Redis", RdbReadStage.Records);
        _records.Begin(isValkey, version);
        return true;
    }

    private bool TryRecord(ref RdbCursor cursor)
    {
        var isComplete = _records.TryRead(ref cursor);
        if (_records.HasEnded)
        {
            _stage = _version >= ChecksumVersion ? RdbReadStage.Checksum : RdbReadStage.Finished;
        }

        return isComplete;
    }

    private bool TryChecksum(ref RdbCursor cursor)
    {
        if (!cursor.TryBytes(sizeof(ulong), out var stored))
        {
            return false;
        }

        var expected = BinaryPrimitives.ReadUInt64LittleEndian(stored);
        if (_limits.VerifyChecksum && expected != 0 && expected != _crc)
        {
            throw Damaged($"wrong checksum, the file says {expected:x16} and its content gives {_crc:x16}");
        }

        _stage = RdbReadStage.Finished;
        return true;
    }

    private void UpdateChecksum(ReadOnlySpan<byte> bytes)
    {
        if (_limits.VerifyChecksum)
        {
            _crc = Crc64.Append(_crc, bytes);
        }
    }

    private void Carry(ReadOnlySpan<byte> bytes)
    {
        var length = _carryLength + bytes.Length;
        if (length > _carry.Length)
        {
            var grown = new byte[(int)Math.Min(Math.Max(length, Math.Max(256L, _carry.Length * 2L)), Array.MaxLength)];
            _carry.AsSpan(0, _carryLength).CopyTo(grown);
            _carry = grown;
        }

        bytes.CopyTo(_carry.AsSpan(_carryLength));
        _carryLength = length;
    }

    private void DropCarry()
    {
        _carryLength = 0;
        _needed = 0;
        if (_carry.Length > LargestKeptCarry)
        {
            _carry = [];
        }
    }

    private RdbFormatException Damaged(string problem) => new(problem, _offset);

    private RdbFormatException Locate(RdbRefusedException refusal) =>
        new(refusal.Message, _offset) { IsUnsupported = refusal.IsUnsupported, Remedy = refusal.Remedy };
}
