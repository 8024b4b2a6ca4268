using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Writes keys as the commands that make them on another server, where they are not there yet. What holds up a server that executes it, because it builds a table of many elements, comes in several
/// commands, and is whole when the last one was executed.
/// </summary>
/// <param name="output">Where the commands go.</param>
public sealed class KeyCommands(OutputBuffer output)
{
    /// <summary>Arguments and bytes after which a command that adds elements is followed by another one.</summary>
    private const int ArgumentsMax = 512;
    private const int ElementBytesMax = 64 * 1024;

    private const int GatheredBytesMax = 1024;

    private const int PayloadKept = 1024 * 1024;

    /// <summary>A stream of up to so many bytes comes as one payload: that is quicker, and holds up nobody for long.</summary>
    private const long StreamPayloadMax = 8 * 1024 * 1024;

    private readonly OutputBuffer _elements = new();
    private readonly OutputBuffer _expiries = new();
    private readonly OutputBuffer _strings = new();
    private ArrayBufferWriter<byte> _payload = new();
    private RdbOutput? _rdb;
    private ValueWriter? _values;
    private byte[] _key = [];
    private int _argumentCount;
    private int _expiryCount;
    private int _stringCount;
    private int _database = -1;
    private StreamCommands? _stream;
    private bool _isPayload;

    /// <summary>How many commands were written.</summary>
    public long Count { get; private set; }

    /// <summary>What follows the keys that were written, with the next <see cref="FlushStrings"/>.</summary>
    internal KeyAttributes Attributes { get; } = new();

    /// <summary>The next commands are for this database.</summary>
    public void Select(int database)
    {
        if (_database == database)
            return;
        FlushStrings();
        _database = database;
        Begin(2);
        RequestWriter.WriteArgument(output, "SELECT"u8);
        RequestWriter.WriteArgument(output, database);
    }

    /// <summary>A command as it is.</summary>
    public void Write(in Arguments request)
    {
        Count++;
        RequestWriter.Write(output, request);
    }

    /// <summary>The key is not there.</summary>
    public void Remove(ReadOnlySpan<byte> key)
    {
        Begin(2);
        RequestWriter.WriteArgument(output, "DEL"u8);
        RequestWriter.WriteArgument(output, key);
    }

    /// <summary>A key with its value and expiry; it may be there with another value.</summary>
    public void Write(Entry entry)
    {
        if (entry.Type == DataType.String)
        {
            var expires = entry.ExpireAtMs != Database.NoExpiry;
            Begin(expires ? 5 : 3);
            RequestWriter.WriteArgument(output, "SET"u8);
            RequestWriter.WriteArgument(output, entry.Key);
            RequestWriter.WriteArgument(output, entry.Block.Value);
            if (expires)
            {
                RequestWriter.WriteArgument(output, "PXAT"u8);
                RequestWriter.WriteArgument(output, entry.ExpireAtMs);
            }

            return;
        }

        BeginPayload();
        _rdb!.Byte(ValueWriter.TypeOf(entry));
        _values!.Write(entry);
        Restore(entry.Key, entry.ExpireAtMs);
    }

    /// <summary>The same for a key that no other command is about until <see cref="FlushStrings"/>: short strings go together, which takes the other server half the time.</summary>
    public void Gather(Entry entry)
    {
        if (entry.Type != DataType.String || entry.ExpireAtMs != Database.NoExpiry || entry.Block.Value.Length > GatheredBytesMax)
        {
            Write(entry);
            return;
        }

        RequestWriter.WriteArgument(_strings, entry.Key);
        RequestWriter.WriteArgument(_strings, entry.Block.Value);
        if (2 * ++_stringCount >= ArgumentsMax || _strings.Length >= ElementBytesMax)
            FlushStrings();
    }

    /// <summary>Writes what <see cref="Gather"/> has kept, and then the attributes of all keys so far.</summary>
    public void FlushStrings()
    {
        if (_stringCount > 0)
        {
            Begin(1 + (2 * _stringCount));
            RequestWriter.WriteArgument(output, "MSET"u8);
            _strings.MoveTo(output);
            _stringCount = 0;
        }

        if (Attributes.Batch.IsEmpty)
            return;
        Begin(2);
        RequestWriter.WriteArgument(output, "PING"u8);
        RequestWriter.WriteArgument(output, Attributes.Batch);
        Attributes.Clear();
    }

    /// <summary>A part of a large value.</summary>
    public void Write(in SnapshotPart part)
    {
        switch (part.Kind)
        {
            case SnapshotPartKind.Start:
                _key = part.Key.Key.ToArray();
                _isPayload = part.Key.Type == DataType.Stream && part.StreamBytes <= StreamPayloadMax;
                if (!_isPayload)
                    break;
                BeginPayload();
                _rdb!.Byte(ValueWriter.TypeOfElements(part.Key.Type, fieldsExpire: false));
                _values!.Write(part);
                break;
            case SnapshotPartKind.End when _isPayload:
                Restore(_key, part.Key.ExpireAtMs);
                break;
            case SnapshotPartKind.End:
                End(part.Key);
                break;
            case var _ when _isPayload:
                _values!.Write(part);
                break;
            case var _ when part.Key.Type == DataType.Stream:
                _stream ??= new StreamCommands(this, output);
                _stream.Write(_key, part);
                break;
            case SnapshotPartKind.Element when part.Key.Type == DataType.List:
                AddElements(part.Entries, part.EntryCount);
                break;
            default:
                AddElement(part.Key.Type, part.Element);
                break;
        }
    }

    /// <summary>Begins a command of so many arguments, its name included.</summary>
    internal void Begin(int argumentCount)
    {
        Count++;
        RequestWriter.WriteHeader(output, argumentCount);
    }

    private void BeginPayload()
    {
        if (_payload.Capacity > PayloadKept)
            _rdb = null;
        if (_rdb is null)
        {
            _payload = new ArrayBufferWriter<byte>();
            _rdb = new RdbOutput(_payload, checksum: true, compress: false);
            _values = new ValueWriter(_rdb);
        }

        _payload.ResetWrittenCount();
        _rdb.Restart();
    }

    private void Restore(ReadOnlySpan<byte> key, long expireAtMs)
    {
        DumpPayload.Finish(_rdb!, _payload);
        Begin(6);
        RequestWriter.WriteArgument(output, "RESTORE"u8);
        RequestWriter.WriteArgument(output, key);
        RequestWriter.WriteArgument(output, expireAtMs == Database.NoExpiry ? 0 : expireAtMs);
        RequestWriter.WriteArgument(output, _payload.WrittenSpan);
        RequestWriter.WriteArgument(output, "REPLACE"u8);
        RequestWriter.WriteArgument(output, "ABSTTL"u8);
    }

    private void AddElements(ReadOnlySpan<byte> entries, int count)
    {
        _values ??= new ValueWriter(new RdbOutput(_payload, checksum: false, compress: false));
        var pack = _values.ToListpack(entries, count);
        Span<byte> scratch = stackalloc byte[Element.ScratchSize];
        for (var at = Listpack.First(pack); at >= 0; at = Listpack.Next(pack, at))
            Add(DataType.List, Listpack.Get(pack, at).AsBytes(scratch));
    }

    private void AddElement(DataType type, Entry element)
    {
        switch (type)
        {
            case DataType.Hash:
                AddExpiry(element);
                Add(type, element.Key);
                Add(type, element.Block.Value);
                break;
            case DataType.ZSet:
                // Enough for the longest double in its shortest form that is exact.
                Span<byte> score = stackalloc byte[32];
                Utf8Formatter.TryFormat(BinaryPrimitives.ReadDoubleLittleEndian(element.Block.Value), score, out var length);
                Add(type, score[..length]);
                Add(type, element.Key);
                break;
            default:
                Add(type, element.Key);
                break;
        }
    }

    /// <summary>When a field expires is told behind the command that adds it.</summary>
    private void AddExpiry(Entry field)
    {
        if (field.ExpireAtMs == Database.NoExpiry)
            return;
        _expiryCount++;
        RequestWriter.WriteHeader(_expiries, 6);
        RequestWriter.WriteArgument(_expiries, "HPEXPIREAT"u8);
        RequestWriter.WriteArgument(_expiries, _key);
        RequestWriter.WriteArgument(_expiries, field.ExpireAtMs);
        RequestWriter.WriteArgument(_expiries, "FIELDS"u8);
        RequestWriter.WriteArgument(_expiries, "1"u8);
        RequestWriter.WriteArgument(_expiries, field.Key);
    }

    private void Add(DataType type, ReadOnlySpan<byte> argument)
    {
        RequestWriter.WriteArgument(_elements, argument);
        _argumentCount++;
        if ((_argumentCount >= ArgumentsMax || _elements.Length >= ElementBytesMax) && (_argumentCount % 2 == 0 || type is DataType.Set or DataType.List))
            Flush(type);
    }

    private void Flush(DataType type)
    {
        if (_argumentCount == 0)
            return;
        Begin(2 + _argumentCount);
        RequestWriter.WriteArgument(output, type switch { DataType.Hash => "HSET"u8, DataType.ZSet => "ZADD"u8, DataType.Set => "SADD"u8, _ => "RPUSH"u8 });
        RequestWriter.WriteArgument(output, _key);
        _elements.MoveTo(output);
        _expiries.MoveTo(output);
        Count += _expiryCount;
        (_argumentCount, _expiryCount) = (0, 0);
    }

    private void End(Entry key)
    {
        Flush(key.Type);
        if (key.ExpireAtMs == Database.NoExpiry)
            return;
        Begin(3);
        RequestWriter.WriteArgument(output, "PEXPIREAT"u8);
        RequestWriter.WriteArgument(output, key.Key);
        RequestWriter.WriteArgument(output, key.ExpireAtMs);
    }
}
