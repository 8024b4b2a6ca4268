using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// Reads the hashes of Redis 8.10 that share their field names through a template, and passes them on as ordinary hashes. A file defines its templates before
/// its keys, which refer to them by id. A DUMP payload has the names before the values.
/// </summary>
/// <remarks>Reads one name or value at a time, by the rules of <see cref="RdbValueReader"/>. No memory is reserved for a declared count.</remarks>
internal sealed class HashTemplateReader(IRdbValueSink sink, RdbLimits limits)
{
    private const ulong PackedNames = 0;
    private const ulong SeparateNames = 1;

    /// <summary>About the memory of a name or a template besides the names' bytes.</summary>
    private const int OverheadBytes = 48;

    private readonly RdbStringReader _strings = new(limits);
    private readonly Dictionary<ulong, List<byte[]>> _templates = [];
    private long _templateBytes;
    private List<byte[]> _names = [];
    private long _nameBytes;
    private ulong _namesLeft;
    private int _nextValue;

    /// <summary>The type of the value being read, or <see cref="RdbOpcode.HashTemplate"/> for a definition.</summary>
    private byte _type;

    /// <summary>Whether <see cref="TryContinue"/> must be called next.</summary>
    public bool IsInside { get; private set; }

    /// <summary>Begins a template's definition, after its opcode.</summary>
    public bool TryBeginDefinition(ref RdbCursor cursor)
    {
        if (!cursor.TryNumber(out var id) || !cursor.TryNumber(out var count))
        {
            return false;
        }

        BeginNames(count);
        if (!_templates.TryAdd(id, _names))
        {
            throw new RdbRefusedException("a hash template that occurs twice");
        }

        (_type, IsInside) = (RdbOpcode.HashTemplate, true);
        return true;
    }

    /// <summary>Begins a hash, after its key.</summary>
    public bool TryBegin(byte type, scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        (_type, _nextValue) = (type, 0);
        if (type == NewerRdbFormats.TemplateListpack)
        {
            return TryWholeHash(key, facts, ref cursor);
        }

        if (!cursor.TryNumber(out var idOrForm))
        {
            return false;
        }

        if (type == NewerRdbFormats.TemplateArray)
        {
            _names = Find(idOrForm);
        }
        else if (!TryBeginOwnNames(idOrForm, ref cursor))
        {
            return false;
        }

        sink.BeginHash(key, _names.Count + (long)_namesLeft, facts);
        IsInside = true;
        return true;
    }

    /// <summary>Reads the next name, the next value, or the listpack of all values.</summary>
    public bool TryContinue(ref RdbCursor cursor)
    {
        if (!_strings.TryRead(ref cursor, out var bytes))
        {
            return false;
        }

        if (_namesLeft > 0)
        {
            AddName(bytes);
            if (_namesLeft == 0 && _type == RdbOpcode.HashTemplate)
            {
                (_templateBytes, IsInside) = (_templateBytes + _nameBytes, false);
            }

            return true;
        }

        if (_type == NewerRdbFormats.TemplateListpackWithNames)
        {
            ReadPackedId(ref bytes, out var count);
            CheckValueCount(count);
            AddPackedValues(bytes);
        }
        else
        {
            sink.OnField(_names[_nextValue++], bytes);
        }

        if (_nextValue == _names.Count)
        {
            IsInside = false;
            sink.EndValue();
        }

        return true;
    }

    /// <summary>Validates a listpack of values, and returns the template's id, which precedes them.</summary>
    private static ulong ReadPackedId(ref ReadOnlySpan<byte> listpack, out int valueCount)
    {
        valueCount = PackedValueReader.CheckListpack(ref listpack) - 1;
        return valueCount >= 0 && Listpack.Get(listpack, Listpack.First(listpack)).TryGetInteger(out var id)
            ? (ulong)id
            : throw new RdbRefusedException("a hash without the id of its template");
    }

    private bool TryWholeHash(scoped ReadOnlySpan<byte> key, in RdbKeyMetadata facts, ref RdbCursor cursor)
    {
        if (!_strings.TryRead(ref cursor, out var listpack))
        {
            return false;
        }

        _names = Find(ReadPackedId(ref listpack, out var count));
        CheckValueCount(count);
        sink.BeginHash(key, count, facts);
        AddPackedValues(listpack);
        sink.EndValue();
        return true;
    }

    private bool TryBeginOwnNames(ulong form, ref RdbCursor cursor)
    {
        if (form == SeparateNames)
        {
            if (!cursor.TryNumber(out var count))
            {
                return false;
            }

            BeginNames(count);
            return true;
        }

        if (form != PackedNames)
        {
            throw new RdbRefusedException($"a hash template of the unknown form {form}");
        }

        if (!_strings.TryRead(ref cursor, out var listpack))
        {
            return false;
        }

        BeginNames((ulong)PackedValueReader.CheckListpack(ref listpack));
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.First(listpack); at >= 0; at = Listpack.Next(listpack, at))
        {
            AddName(Listpack.Get(listpack, at).AsBytes(scratch));
        }

        return true;
    }

    private void BeginNames(ulong count)
    {
        if (count == 0)
        {
            throw new RdbRefusedException("a hash template without fields");
        }

        _nameBytes = 0;
        Count(((long)Math.Min(count, int.MaxValue) + 1) * OverheadBytes);
        (_names, _namesLeft) = ([], count);
    }

    private void AddName(ReadOnlySpan<byte> name)
    {
        Count(name.Length);
        _names.Add(name.ToArray());
        _namesLeft--;
    }

    /// <summary>The names are kept until the file ends, so together they get the limit of one string.</summary>
    private void Count(long bytes)
    {
        _nameBytes += bytes;
        if (_templateBytes + _nameBytes > limits.StringLengthMax)
        {
            throw new RdbRefusedException($"hash templates whose names take more than {limits.StringLengthMax} bytes");
        }
    }

    private List<byte[]> Find(ulong id) =>
        _templates.GetValueOrDefault(id) ?? throw new RdbRefusedException($"a hash of the template {id}, which is not defined");

    private void CheckValueCount(int count)
    {
        if (count != _names.Count)
        {
            throw new RdbRefusedException($"a hash with {count} values for a template of {_names.Count} fields");
        }
    }

    private void AddPackedValues(ReadOnlySpan<byte> listpack)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        for (var at = Listpack.Next(listpack, Listpack.First(listpack)); at >= 0; at = Listpack.Next(listpack, at))
        {
            sink.OnField(_names[_nextValue++], Listpack.Get(listpack, at).AsBytes(scratch));
        }
    }
}
