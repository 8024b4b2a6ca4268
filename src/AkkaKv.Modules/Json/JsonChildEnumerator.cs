using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Json;

/// <summary>An element of an array or a member of an object.</summary>
public readonly unsafe struct JsonChild
{
    private readonly byte* _name;

    internal JsonChild(int position, byte* name, byte* value)
    {
        Position = position;
        _name = name;
        Value = new JsonValue(value);
    }

    /// <summary>
    /// The position of an element or member in its JSON array or object; <see cref="JsonEditor"/> locates a value by a sequence of such positions. For an array
    /// element it is the index. Positions of object members ascend, but may have gaps.
    /// </summary>
    public int Position { get; }

    /// <summary>The name of a JSON object member; empty for an array element.</summary>
    public ReadOnlySpan<byte> Name => _name == null ? default : NameValue.Text;

    /// <summary>The value of the JSON array element or object member.</summary>
    public JsonValue Value { get; }

    internal JsonValue NameValue => new(_name);
}

/// <summary>Enumerates the elements of a JSON array or the members of a JSON object.</summary>
public unsafe struct JsonChildEnumerator
{
    private readonly byte* _end;
    private readonly bool _isTable;
    private readonly bool _hasNames;
    private byte* _next;
    private byte* _name;
    private byte* _value;
    private int _position;

    internal JsonChildEnumerator(byte* parent)
    {
        _position = -1;
        if (JsonBinaryFormat.IsPackedContainer(parent))
        {
            _hasNames = (*parent & ~JsonBinaryFormat.Wide) == JsonBinaryFormat.Object;
            _next = parent + JsonBinaryFormat.HeadSizeOf(parent);
            _end = parent + JsonBinaryFormat.SizeOf(parent);
        }
        else if (JsonBinaryFormat.IsTable(parent))
        {
            var table = JsonContainerTableHeader.Of(parent);
            _isTable = true;
            _hasNames = table->HasNames;
            _next = JsonContainerTableHeader.Row(table, 0);
            _end = JsonContainerTableHeader.Row(table, table->Rows);
        }
    }

    /// <summary>The current JSON array element or object member, as reached by <see cref="MoveNext"/>.</summary>
    public readonly JsonChild Current => new(_position, _name, _value);

    /// <summary>Advances to the next array element or object member; false at the end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool MoveNext()
    {
        while (_next < _end)
        {
            _position++;
            if (_hasNames)
            {
                _name = Take();
            }

            _value = Take();
            if (*_value != JsonBinaryFormat.Vacant)
            {
                return true;
            }
        }

        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private byte* Take()
    {
        var taken = _next;
        _next += _isTable ? JsonBinaryFormat.CellSize : JsonBinaryFormat.SizeOf(taken);
        return taken;
    }
}
