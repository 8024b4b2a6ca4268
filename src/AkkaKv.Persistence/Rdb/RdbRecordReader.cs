using System.Buffers.Binary;
using System.Text;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Persistence.Rdb.Indexes;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Reads the records between an RDB's header and its checksum, and passes them to the sink. An incomplete record has no effect.</summary>
internal sealed class RdbRecordReader(IRdbSink sink, RdbLimits limits)
{
    private readonly RdbValueReader _values = new(sink, limits);
    private readonly RdbModuleDataSkipper _module = new(limits);
    private readonly RdbStringReader _first = new(limits);
    private readonly RdbStringReader _second = new(limits);
    private RdbKeyMetadata _keyMetadata = RdbKeyMetadata.Plain;
    private string _moduleType = "";
    private bool _isNoEvict;

    /// <summary>Whether the end-of-file record was read.</summary>
    public bool HasEnded { get; private set; }

    /// <summary>Whether the next bytes continue a large value or a module's data.</summary>
    public bool IsInsideRecord => _values.IsInside || _module.IsInside;

    /// <inheritdoc cref="RdbReader.KeyCount"/>
    public long KeyCount { get; private set; }

    /// <inheritdoc cref="RdbReader.EmptyKeyCount"/>
    public long EmptyKeyCount => _values.EmptyCount;

    /// <summary>Takes what the header says, on which the meaning of some opcodes and types depends.</summary>
    public void Begin(bool isValkey, int version) => (_values.IsValkey, _values.Version) = (isValkey, version);

    /// <summary>Reads the next RDB record, or continues reading a large value or a module's data.</summary>
    public bool TryRead(ref RdbCursor cursor)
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
                HasEnded = true;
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
                throw new RdbRefusedException("a function library in a form that only previews of Redis 7 wrote")
                {
                    IsUnsupported = true,
                    Remedy = "Delete the library at the server that wrote the file, save the file again, and add the library here with FUNCTION LOAD.",
                };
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
                throw new RdbRefusedException("slots were being moved to the server that wrote the file, so their keys are incomplete")
                {
                    IsUnsupported = true,
                    Remedy = "Save the file again after the move.",
                };
            case RdbOpcode.HashTemplate when _values.IsRedisFrom(NewerRdbFormats.TemplatesVersion):
                return _values.TryBeginTemplate(ref cursor);
            case RdbOpcode.HashTemplate when _values.IsValkey && _values.Version >= NewerRdbFormats.PathHashesVersion:
                throw new RdbRefusedException("a command within the snapshot of a forkless synchronisation: switch that off at the master")
                {
                    IsUnsupported = true,
                    Remedy = "Use a file from SAVE or BGSAVE instead.",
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
            sink.OnRecord(StreamRecords.Parse(value) ?? throw new RdbRefusedException(StreamRecords.Unreadable)
            {
                Remedy = "Use the version of AkkaKv that wrote the file. If this one did, the file is damaged: restore a backup.",
            });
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
            throw new RdbRefusedException($"database number {index}");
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
}
