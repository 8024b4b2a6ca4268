using System.Buffers.Binary;
using System.Buffers.Text;
using System.Text;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Compression;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads an RDB file from chunks of any size as they arrive, and passes each complete RDB record to the sink. Only an incomplete record is buffered. The buffer
/// grows with the bytes actually received, never according to a length declared in the file.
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
    private readonly RdbValueReader _values = new(sink, limits ?? RdbLimits.Default);
    private readonly RdbKeyPrefetcher _lookahead = new(sink);
    private readonly RdbModuleDataSkipper _module = new(limits ?? RdbLimits.Default);
    private readonly RdbStringReader _first = new(limits ?? RdbLimits.Default);
    private readonly RdbStringReader _second = new(limits ?? RdbLimits.Default);

    private byte[] _carry = [];
    private int _carryLength;
    private long _needed;
    private ulong _crc;
    private int _version;
    private string _writer = "";
    private RdbReadStage _stage = RdbReadStage.Header;
    private RdbKeyMetadata _keyMetadata = RdbKeyMetadata.Plain;
    private string _moduleType = "";
    private bool _isNoEvict;
    private long _offset;

    /// <summary>Null unless the file is compressed as a whole.</summary>
    private IFrameDecoder? _frame;
    private long _compressedLength;

    private enum RdbReadStage
    {
        Header,

        /// <summary>The header has announced compression, so the next bytes belong to the frame.</summary>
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
    public bool IsFinished => _stage == RdbReadStage.Finished && _frame is null or { IsFinished: true };

    /// <summary>Bytes of the RDB consumed as complete records; where the next record starts. In a compressed file, all bytes consumed.</summary>
    public long Position => _frame is null ? _offset : _compressedLength;

    /// <summary>The number of keys read from the RDB, including those that were skipped because their collections are empty.</summary>
    public long KeyCount { get; private set; }

    /// <summary>How many keys were left out because their collections are empty, which Redis's old versions could write.</summary>
    public long EmptyKeyCount => _values.EmptyCount;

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
        var used = _frame is null ? FeedRecords(bytes) : 0;
        if (_stage == RdbReadStage.Frame)
        {
            (_stage, _crc, _offset, _compressedLength) = (RdbReadStage.Header, 0, 0, CompressionEnvelope.Length);
        }

        return _frame is null || used == bytes.Length ? used : used + FeedFrame(_frame, bytes[used..]);
    }

    /// <summary>Throws unless the whole RDB has been read. Call it when no more bytes will come.</summary>
    public void Complete()
    {
        if (!IsFinished)
        {
            throw Damaged("the file ends before its end-of-file record");
        }
    }

    private int FeedFrame(IFrameDecoder frame, ReadOnlySpan<byte> bytes)
    {
        var used = 0;
        try
        {
            for (var hasProgress = true; hasProgress && !frame.IsFinished;)
            {
                var consumed = frame.Decode(bytes[used..], out var records);
                (used, hasProgress) = (used + consumed, consumed > 0 || !records.IsEmpty);
                if (FeedRecords(records) < records.Length)
                {
                    throw Damaged("the compressed frame has extra bytes after the end of the data");
                }
            }
        }
        catch (RdbRefusedException refusal)
        {
            throw Damaged(refusal.Message);
        }

        _compressedLength += used;
        return used;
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

            if (LooksAhead && _stage == RdbReadStage.Records && !_values.IsInside && !_module.IsInside)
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
            throw new RdbFormatException($"{unknown.Message}; the file has {_writer}'s format version {_version}",
                _offset)
            { IsUnsupported = _version >= RdbWriter.NewestFormatVersion };
        }
        catch (RdbRefusedException refusal)
        {
            throw new RdbFormatException(refusal.Message, _offset) { IsUnsupported = refusal.IsUnsupported };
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

        if (_frame is null && envelope.StartsWith(CompressionEnvelope.Magic))
        {
            (_frame, _stage) = (CompressionEnvelope.Open(envelope), RdbReadStage.Frame);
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
        (_version, _writer, _values.IsValkey, _values.Version) = (version, isValkey ? "Valkey" : "Redis", isValkey, version);
        _stage = RdbReadStage.Records;
        return true;
    }

    /// <summary>Reads the next RDB record, or continues reading a large value or a module's data.</summary>
    private bool TryRecord(ref RdbCursor cursor)
    {
        if (_values.IsInside)
        {
            return _values.TryContinue(ref cursor);
        }

        if (_module.IsInside)
        {
            return TryContinueModule(ref cursor);
        }

        if (!cursor.TryByte(out var kind))
        {
            return false;
        }

        switch (kind)
        {
            case RdbOpcode.EndOfFile:
                _values.Changes.WriteTo(sink.Indexes);
                _stage = _version >= ChecksumVersion ? RdbReadStage.Checksum : RdbReadStage.Finished;
                return true;
            case RdbOpcode.SelectDatabase:
                return TrySelect(ref cursor);
            case RdbOpcode.ResizeDatabase:
                return TryResize(ref cursor);
            case RdbOpcode.SlotInfo:
                // Skip the RDB's slot info record: its key counts for a hash slot are only sizing hints.
                return cursor.TryNumber(out _) && cursor.TryNumber(out _) && cursor.TryNumber(out _);
            case RdbOpcode.Aux:
                return TryAux(ref cursor);
            case RdbOpcode.Function2:
                return TryFunctionLibrary(ref cursor);
            case RdbOpcode.FunctionPreGa:
                throw Damaged("a function library in a form that only previews of Redis 7 wrote");
            case RdbOpcode.ModuleAux:
                return TryModule(ref cursor);
            case RdbOpcode.KeyMetadata when !_values.IsValkey:
                if (!_module.TryBeginKeyMetadata(ref cursor))
                {
                    return false;
                }

                sink.OnModuleSkipped("key metadata");
                sink.Indexes?.AddLoss("The metadata that modules have attached to keys is left out");
                return true;
            case RdbOpcode.KeyMetadata:
                throw new RdbRefusedException(
                    "slots were being moved to the server that wrote the file, so their keys are incomplete: save it again after the move");
            case RdbOpcode.HashTemplate when _values.IsRedisFrom(NewerRdbFormats.TemplatesVersion):
                return _values.TryBeginTemplate(ref cursor);
            case RdbOpcode.HashTemplate when _values.IsValkey && _version >= NewerRdbFormats.PathHashesVersion:
                throw new RdbRefusedException("a command within the snapshot of a forkless synchronisation: switch that off at the master")
                {
                    IsUnsupported = true,
                };
            case RdbOpcode.NoEvict when _values.IsRedisFrom(NewerRdbFormats.TemplatesVersion):
                _isNoEvict = true;
                return true;
            default:
                return TryKeyAttribute(kind, ref cursor) ?? TryKey(kind, ref cursor);
        }
    }

    private bool TryKey(byte type, ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var key))
        {
            return false;
        }

        if (!_values.TryBegin(type, key, _keyMetadata, ref cursor))
        {
            return false;
        }

        if (_isNoEvict)
        {
            _values.Changes.AddNoEvictMark(key);
        }

        (_keyMetadata, _isNoEvict) = (RdbKeyMetadata.Plain, false);
        KeyCount++;
        return true;
    }

    private bool TryAux(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var name) || !_second.TryRead(ref cursor, out var value))
        {
            return false;
        }

        if (name.SequenceEqual(SavedIndexes.AuxName))
        {
            sink.Indexes?.ReadAux(value);
        }
        else if (name.SequenceEqual(RdbPreamble.LostWriteName))
        {
            sink.Indexes?.AddLoss(Encoding.UTF8.GetString(value[..Math.Min(value.Length, RdbPreamble.LostWriteLengthMax)]));
        }
        else if (name.SequenceEqual(RdbPreamble.RecordName))
        {
            sink.OnRecord(StreamRecords.Parse(value) ?? throw new RdbRefusedException(StreamRecords.Unreadable));
        }

        sink.OnAux(name, value);
        return true;
    }

    private bool TryFunctionLibrary(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var source))
        {
            return false;
        }

        sink.OnFunctionLibrary(source);
        return true;
    }

    private bool TryModule(ref RdbCursor cursor)
    {
        if (!_module.TryBegin(ref cursor, out var id))
        {
            return false;
        }

        _moduleType = RdbModuleTypeId.NameOf(id);
        if (sink.Indexes is { } indexes && indexes.TryBeginModule(_moduleType, RdbModuleTypeId.VersionOf(id), out var fields))
        {
            _module.CapturedFields = fields;
        }
        else
        {
            sink.OnModuleSkipped(_moduleType);
            sink.Indexes?.AddLoss($"The snapshot holds data of the module {_moduleType}, which is not loaded");
        }

        return true;
    }

    private bool TryContinueModule(ref RdbCursor cursor)
    {
        if (!_module.TryContinue(ref cursor))
        {
            return false;
        }

        if (_module is { IsInside: false, CapturedFields: { } fields })
        {
            _module.CapturedFields = null;
            sink.Indexes!.ReadModule(_moduleType, fields);
        }

        return true;
    }

    private bool TrySelect(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var index))
        {
            return false;
        }

        if (index > int.MaxValue)
        {
            throw Damaged($"database number {index}");
        }

        sink.OnSelectDatabase((int)index);
        return true;
    }

    private bool TryResize(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var keys) || !cursor.TryNumber(out var expiring))
        {
            return false;
        }

        sink.OnResize((long)Math.Min(keys, long.MaxValue), (long)Math.Min(expiring, long.MaxValue));
        return true;
    }

    /// <summary>Reads an RDB record that holds the next key's expiry, idle time or access frequency. Returns null if the record is of another kind.</summary>
    private bool? TryKeyAttribute(byte kind, ref RdbCursor cursor)
    {
        switch (kind)
        {
            case RdbOpcode.ExpireTimeMs:
                if (!cursor.TryInt64(out var milliseconds))
                {
                    return false;
                }

                _keyMetadata = _keyMetadata with { ExpireAtMs = Math.Max(0, milliseconds) };
                return true;
            case RdbOpcode.ExpireTime:
                if (!cursor.TryBytes(sizeof(int), out var seconds))
                {
                    return false;
                }

                _keyMetadata = _keyMetadata with { ExpireAtMs = Math.Max(0, BinaryPrimitives.ReadInt32LittleEndian(seconds)) * 1000L };
                return true;
            case RdbOpcode.Idle:
                if (!cursor.TryNumber(out var idleSeconds))
                {
                    return false;
                }

                _keyMetadata = _keyMetadata with { IdleSeconds = (long)Math.Min(idleSeconds, long.MaxValue) };
                return true;
            case RdbOpcode.Frequency:
                if (!cursor.TryByte(out var frequency))
                {
                    return false;
                }

                _keyMetadata = _keyMetadata with { Frequency = frequency };
                return true;
            default:
                return null;
        }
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
}
