using System.Buffers.Binary;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads RDB values of the supported types, as Redis 3.2 to 8.12 and Valkey up to 9.2 write them, and passes them to the sink. A collection is read one unit
/// at a time, so that only an incomplete unit must be buffered. A unit is the header (key, type and count), an element or a node.
/// </summary>
/// <remarks>
/// A read method returns false if the input is incomplete. It has then passed nothing to the sink, and must be called again with more bytes. Damaged input
/// throws <see cref="RdbRefusedException"/>.
/// </remarks>
internal sealed class RdbValueReader(IRdbValueSink sink, RdbLimits limits)
{
    private const byte NotANumber = 253;
    private const byte PositiveInfinity = 254;
    private const byte NegativeInfinity = 255;
    private const int PlainNode = 1;
    private const int PackedNode = 2;

    private readonly RdbStringReader _first = new(limits);
    private readonly RdbStringReader _second = new(limits);
    private readonly PackedValueReader _packed = new(sink);
    private readonly StreamValueReader _stream = new(sink, limits);

    private ModuleValueReader? _module;
    private HashTemplateReader? _templates;
    private byte _type;
    private ulong _remaining;
    private long _expiryBaseMs;

    /// <summary>Whether Valkey wrote the values. It gives other meanings to the type numbers that Redis has added since the fork.</summary>
    public bool IsValkey { get; set; }

    /// <summary>The format version of the file or payload.</summary>
    public int Version { get; set; }

    /// <summary>The keys that did not arrive exactly as they were saved.</summary>
    public ChangedKeyReport Changes => field ??= new ChangedKeyReport();

    /// <summary>Whether an RDB value has been only partly read, so that <see cref="TryContinue"/> must be called next.</summary>
    public bool IsInside { get; private set; }

    /// <summary>
    /// The number of keys that were skipped because their collection was empty. Old versions of Redis could write such keys, and Redis skips them too.
    /// </summary>
    public long EmptyCount { get; private set; }

    private HashTemplateReader Templates => _templates ??= new HashTemplateReader(sink, limits);

    /// <summary>Whether Redis wrote the values, in the given format version or a later one.</summary>
    public bool IsRedisFrom(int version) => !IsValkey && Version >= version;

    /// <summary>Begins to read the definition of a hash template, after its opcode.</summary>
    public bool TryBeginTemplate(ref RdbCursor cursor) => IsInside = Templates.TryBeginDefinition(ref cursor);

    /// <summary>
    /// Begins to read an RDB value. Most types are read whole; <see cref="TryContinue"/> reads the remaining elements or nodes of the others.
    /// </summary>
    /// <param name="type">The value's RDB type byte.</param>
    /// <param name="key">The name of the key whose value is read.</param>
    /// <param name="facts">The key's expiry and LRU or LFU data.</param>
    /// <param name="cursor">The cursor, positioned after the key.</param>
    public bool TryBegin(byte type, scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (IsValkey && type == NewerRdbFormats.PathHash && Version >= NewerRdbFormats.PathHashesVersion)
        {
            throw new RdbMissingFeatureException(key, "is a path hash");
        }

        if (IsValkey && type > RdbValueType.StreamListpacks3)
        {
            type = type == RdbValueType.HashMetadataOld
                ? RdbValueType.ValkeyHash
                : throw new RdbUnknownTypeException($"the key {IncompatibleKey.Quote(key)} of value type {type} cannot be loaded");
        }

        _type = type;
        switch (type)
        {
            case RdbValueType.String:
                if (!_first.TryRead(ref cursor, out var text))
                {
                    return false;
                }

                sink.OnString(key, text, facts);
                return true;
            case RdbValueType.List or RdbValueType.Set or RdbValueType.Hash or RdbValueType.SortedSet or RdbValueType.SortedSet2
                or RdbValueType.ListQuicklist or RdbValueType.ListQuicklist2 or RdbValueType.ValkeyHash:
                return TryBeginCounted(key, facts, ref cursor);
            case RdbValueType.HashMetadataOld:
                // In this hash format the field expiries are absolute, not relative to the earliest one.
                _expiryBaseMs = 1;
                return TryBeginCounted(key, facts, ref cursor);
            case RdbValueType.HashMetadata:
                return cursor.TryInt64(out _expiryBaseMs) && TryBeginCounted(key, facts, ref cursor);
            case RdbValueType.HashListpackExpiry:
                return cursor.TryInt64(out _) && TryPacked(key, facts, ref cursor);
            case RdbValueType.HashZipmap or RdbValueType.ListZiplist or RdbValueType.SetIntset or RdbValueType.SortedSetZiplist
                or RdbValueType.HashZiplist or RdbValueType.HashListpack or RdbValueType.HashListpackExpiryOld or RdbValueType.SortedSetListpack
                or RdbValueType.SetListpack:
                return TryPacked(key, facts, ref cursor);
            case RdbValueType.StreamListpacks or RdbValueType.StreamListpacks2 or RdbValueType.StreamListpacks3 or RdbValueType.StreamListpacks4
                or RdbValueType.StreamListpacks5:
                IsInside = _stream.TryBegin(type, key, facts, ref cursor);
                return IsInside;
            case RdbValueType.Module:
                return TryBeginModule(key, facts, ref cursor);
            case RdbValueType.Array when sink is IArrayValueSink arrays:
                var isRead = ArrayValueReader.TryBegin(arrays, key, facts, ref cursor, out _remaining);
                IsInside = isRead && _remaining > 0;
                EmptyCount += isRead && _remaining == 0 ? 1 : 0;
                return isRead;
            case >= NewerRdbFormats.TemplateListpackWithNames and <= NewerRdbFormats.TemplateArray when IsRedisFrom(NewerRdbFormats.TemplatesVersion):
                var isBegun = Templates.TryBegin(type, key, facts, ref cursor);
                IsInside = Templates.IsInside;
                return isBegun;
            case NewerRdbFormats.Bitmap when IsRedisFrom(NewerRdbFormats.BitmapsVersion):
                return TryBitmap(key, facts, ref cursor);
            case NewerRdbFormats.ExpiringSetListpack or NewerRdbFormats.ExpiringSet when IsRedisFrom(NewerRdbFormats.ExpiringSetsVersion):
                // Loaded without their times, the members would stay for ever, and those that have expired would be back.
                throw new RdbMissingFeatureException(key, "is a set with expiring members");
            default:
                throw new RdbUnknownTypeException($"the key {IncompatibleKey.Quote(key)} of value type {type} ({RdbValueType.NameOf(type)}) cannot be loaded")
                {
                    Remedy = type == RdbValueType.ModuleOld ? RdbMissingFeatureException.ConvertKey : null,
                };
        }
    }

    /// <summary>Reads the next part of the current RDB value: one element, or one packed group of elements such as a listpack.</summary>
    public bool TryContinue(ref RdbCursor cursor)
    {
        if (_templates is { IsInside: true })
        {
            var isRead = _templates.TryContinue(ref cursor);
            IsInside = _templates.IsInside;
            return isRead;
        }

        if (_module is not null)
        {
            if (!_module.TryContinue(ref cursor))
            {
                return false;
            }

            if (_module.IsComplete)
            {
                (_module, IsInside) = (null, false);
            }

            return true;
        }

        if (_type is RdbValueType.StreamListpacks or RdbValueType.StreamListpacks2 or RdbValueType.StreamListpacks3 or RdbValueType.StreamListpacks4
            or RdbValueType.StreamListpacks5)
        {
            if (!_stream.TryContinue(ref cursor))
            {
                return false;
            }

            if (_stream.IsComplete)
            {
                End();
            }

            return true;
        }

        if (!TryElement(ref cursor))
        {
            return false;
        }

        if (--_remaining == 0)
        {
            End();
        }

        return true;
    }

    private void End()
    {
        IsInside = false;
        sink.EndValue();
    }

    private bool TryBitmap(scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var length))
        {
            return false;
        }

        var lengthMax = Math.Min(limits.StringLengthMax, Database.MaxLength);
        if (length > (ulong)lengthMax)
        {
            throw new RdbMissingFeatureException(key, $"is a compressed bitmap of {length} bytes, above a string's limit of {lengthMax}");
        }

        if (!_first.TryReadNode(ref cursor, out var serialized))
        {
            return false;
        }

        sink.OnString(key, RoaringBitmapDecoder.Expand(serialized, (int)length), facts);
        Changes.AddBitmap(key);
        return true;
    }

    private bool TryBeginModule(scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var id))
        {
            return false;
        }

        var (name, version) = (RdbModuleTypeId.NameOf(id), RdbModuleTypeId.VersionOf(id));
        if (sink is not IModuleValueSink modules || modules.FindModule(name) is not { } type)
        {
            throw new RdbRefusedException($"{Describe(key, name)}, which cannot be loaded")
            {
                IsUnsupported = true,
                Remedy = RdbMissingFeatureException.ConvertKey,
            };
        }

        if (version > type.Version && name == NewerRdbFormats.CountMinModuleType)
        {
            throw new RdbMissingFeatureException(key, $"is a count-min sketch in the newer format {version}");
        }

        if (version > type.Version)
        {
            throw new RdbRefusedException($"{Describe(key, name)} in version {version}; the latest that can be loaded is {type.Version}")
            {
                IsUnsupported = true,
                Remedy = RdbMissingFeatureException.ConvertKey,
            };
        }

        if (version < type.OldestVersion)
        {
            throw new RdbRefusedException($"{Describe(key, name)} in version {version}; the oldest that can be loaded is {type.OldestVersion}")
            {
                IsUnsupported = true,
                Remedy = "Load the file into a server with a newer version of that module, and save it again.",
            };
        }

        _module = new ModuleValueReader(modules, type, key.ToArray(), facts, version, _first);
        IsInside = true;
        return true;
    }

    private static string Describe(ReadOnlySpan<byte> key, string module) =>
        $"the key {IncompatibleKey.Quote(key)} has a value of the module type \"{module}\"";

    private bool TryBeginCounted(scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out _remaining))
        {
            return false;
        }

        if (_remaining == 0)
        {
            EmptyCount++;
            return true;
        }

        var count = (long)Math.Min(_remaining, long.MaxValue);
        switch (_type)
        {
            case RdbValueType.Set:
                sink.BeginSet(key, count, facts);
                break;
            case RdbValueType.Hash or RdbValueType.HashMetadata or RdbValueType.HashMetadataOld or RdbValueType.ValkeyHash:
                sink.BeginHash(key, count, facts);
                break;
            case RdbValueType.SortedSet or RdbValueType.SortedSet2:
                sink.BeginSortedSet(key, count, facts);
                break;
            default:
                sink.BeginList(key, facts);
                break;
        }

        IsInside = true;
        return true;
    }

    private bool TryPacked(scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var bytes))
        {
            return false;
        }

        if (!_packed.Read(_type, bytes, key, facts))
        {
            EmptyCount++;
        }

        return true;
    }

    private bool TryElement(ref RdbCursor cursor)
    {
        switch (_type)
        {
            case RdbValueType.List:
                if (!_first.TryRead(ref cursor, out var element))
                {
                    return false;
                }

                sink.OnElement(element);
                return true;
            case RdbValueType.Set:
                if (!_first.TryRead(ref cursor, out var member))
                {
                    return false;
                }

                sink.OnMember(member);
                return true;
            case RdbValueType.Hash:
                if (!_first.TryRead(ref cursor, out var field) || !_second.TryRead(ref cursor, out var value))
                {
                    return false;
                }

                sink.OnField(field, value);
                return true;
            case RdbValueType.HashMetadata or RdbValueType.HashMetadataOld:
                return TryExpiringField(ref cursor);
            case RdbValueType.ValkeyHash:
                return TryValkeyField(ref cursor);
            case RdbValueType.Array:
                return ArrayValueReader.TryElement((IArrayValueSink)sink, _first, ref cursor);
            case RdbValueType.SortedSet:
                if (!_first.TryRead(ref cursor, out var ranked) || !TryTextScore(ref cursor, out var score))
                {
                    return false;
                }

                sink.OnScored(ranked, score);
                return true;
            case RdbValueType.SortedSet2:
                if (!_first.TryRead(ref cursor, out ranked) || !TryBinaryScore(ref cursor, out score))
                {
                    return false;
                }

                sink.OnScored(ranked, score);
                return true;
            case RdbValueType.ListQuicklist:
                if (!_first.TryRead(ref cursor, out var ziplist))
                {
                    return false;
                }

                _packed.AddZiplistToList(ziplist);
                return true;
            default:
                return TryQuicklistNode(ref cursor);
        }
    }

    private bool TryQuicklistNode(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var container))
        {
            return false;
        }

        switch (container)
        {
            case PlainNode:
                if (!_first.TryRead(ref cursor, out var element))
                {
                    return false;
                }

                sink.OnElement(element);
                return true;
            case PackedNode:
                if (!_first.TryReadNode(ref cursor, out var node))
                {
                    return false;
                }

                _packed.AddListpackToList(node);
                return true;
            default:
                throw new RdbRefusedException($"a list's node of the unknown kind {container}");
        }
    }

    private bool TryExpiringField(ref RdbCursor cursor)
    {
        // A hash field's expiry is stored as 1 plus its distance from the hash's earliest field expiry. 0 means that the field does not expire.
        if (!cursor.TryNumber(out var expiry) || !_first.TryRead(ref cursor, out var field) || !_second.TryRead(ref cursor, out var value))
        {
            return false;
        }

        if (expiry == 0)
        {
            sink.OnField(field, value);
            return true;
        }

        var expireAtMs = unchecked(_expiryBaseMs + (long)expiry - 1);
        PackedValueReader.CheckFieldExpiry(expireAtMs);
        sink.OnExpiringField(field, value, expireAtMs);
        return true;
    }

    private bool TryValkeyField(ref RdbCursor cursor)
    {
        if (!_first.TryRead(ref cursor, out var field) || !_second.TryRead(ref cursor, out var value) || !cursor.TryInt64(out var expireAtMs))
        {
            return false;
        }

        // An expiry of -1 means that the hash field does not expire.
        if (expireAtMs < 0)
        {
            sink.OnField(field, value);
            return true;
        }

        PackedValueReader.CheckFieldExpiry(expireAtMs);
        sink.OnExpiringField(field, value, expireAtMs);
        return true;
    }

    private bool TryTextScore(ref RdbCursor cursor, out double score)
    {
        score = 0;
        if (!cursor.TryByte(out var length))
        {
            return false;
        }

        switch (length)
        {
            case NotANumber:
                throw new RdbRefusedException("a sorted set with a score that is not a number");
            case PositiveInfinity:
                score = double.PositiveInfinity;
                return true;
            case NegativeInfinity:
                score = double.NegativeInfinity;
                return true;
        }

        if (!cursor.TryBytes(length, out var text))
        {
            return false;
        }

        if (!SortedSetScoreParser.TryParse(text, out score))
        {
            throw new RdbRefusedException("a sorted set with a score that is not a number");
        }

        return true;
    }

    private static bool TryBinaryScore(ref RdbCursor cursor, out double score)
    {
        score = 0;
        if (!cursor.TryBytes(sizeof(double), out var bytes))
        {
            return false;
        }

        score = BinaryPrimitives.ReadDoubleLittleEndian(bytes);
        if (double.IsNaN(score))
        {
            throw new RdbRefusedException("a sorted set with a score that is not a number");
        }

        return true;
    }
}
