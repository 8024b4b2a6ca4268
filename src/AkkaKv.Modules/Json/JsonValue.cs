using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Json;

/// <summary>
/// A view of a JSON value. One from a document is valid until the next change to its database, and one from a <see cref="JsonParser"/> until the parser is
/// reset. <c>default</c> means no value, on which only <see cref="Exists"/> may be read.
/// </summary>
public readonly unsafe struct JsonValue
{
    private readonly byte* _at;

    /// <param name="cell">
    /// The address of a JSON value stored as contiguous bytes, or of the fixed-size cell that holds one child of a large JSON array or object.
    /// </param>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal JsonValue(byte* cell)
    {
        _at = JsonBinaryFormat.Unbox(cell);
    }

    /// <summary>Whether this view refers to a JSON value.</summary>
    public bool Exists => _at != null;

    /// <summary>The kind of value, which determines the properties that may be read.</summary>
    public JsonKind Kind => *_at switch
    {
        <= JsonBinaryFormat.ShortStringMax or JsonBinaryFormat.String or (JsonBinaryFormat.String | JsonBinaryFormat.Wide) => JsonKind.String,
        < JsonBinaryFormat.Null or JsonBinaryFormat.Int16 or JsonBinaryFormat.Int32 or JsonBinaryFormat.Int64 => JsonKind.Integer,
        JsonBinaryFormat.Object or (JsonBinaryFormat.Object | JsonBinaryFormat.Wide) or JsonBinaryFormat.ObjectTable => JsonKind.Object,
        JsonBinaryFormat.Array or (JsonBinaryFormat.Array | JsonBinaryFormat.Wide) or JsonBinaryFormat.ArrayTable => JsonKind.Array,
        JsonBinaryFormat.Null => JsonKind.Null,
        JsonBinaryFormat.False or JsonBinaryFormat.True => JsonKind.Boolean,
        JsonBinaryFormat.UInt64 => JsonKind.Unsigned,
        _ => JsonKind.Float,
    };

    /// <summary>Whether the JSON value is an array or an object.</summary>
    public bool IsContainer => JsonBinaryFormat.IsPackedContainer(_at) || JsonBinaryFormat.IsTable(_at);

    /// <summary>Whether the JSON value is a number of any kind.</summary>
    public bool IsNumber => Kind is JsonKind.Integer or JsonKind.Unsigned or JsonKind.Float;

    /// <summary>The value of a <see cref="JsonKind.Boolean"/>.</summary>
    public bool Boolean => *_at == JsonBinaryFormat.True;

    /// <summary>The value of an <see cref="JsonKind.Integer"/>.</summary>
    public long Integer => *_at switch
    {
        JsonBinaryFormat.Int16 => JsonBinaryFormat.Read<short>(_at),
        JsonBinaryFormat.Int32 => JsonBinaryFormat.Read<int>(_at),
        JsonBinaryFormat.Int64 => JsonBinaryFormat.Read<long>(_at),
        _ => *_at - JsonBinaryFormat.SmallInteger,
    };

    /// <summary>The value of an <see cref="JsonKind.Unsigned"/>.</summary>
    public ulong Unsigned => JsonBinaryFormat.Read<ulong>(_at);

    /// <summary>The value of a JSON number of any kind, as a double.</summary>
    public double Float => *_at switch
    {
        JsonBinaryFormat.Float64 => JsonBinaryFormat.Read<double>(_at),
        JsonBinaryFormat.Float32 => (double)JsonBinaryFormat.Read<float>(_at),
        JsonBinaryFormat.UInt64 => (double)Unsigned,

        // The number is stored as an integer to be divided by a power of ten. Both are exact as doubles, so their quotient is the double nearest to the
        // original decimal number.
        >= JsonBinaryFormat.Decimal => JsonBinaryFormat.Read<int>(_at) / PowersOfTen[*_at - JsonBinaryFormat.Decimal],
        _ => (double)Integer,
    };

    /// <summary>The content of a <see cref="JsonKind.String"/>, without quotes and escapes.</summary>
    public ReadOnlySpan<byte> Text => JsonBinaryFormat.TextOf(_at);

    /// <summary>
    /// The number of elements of a JSON array or members of a JSON object; 0 for a scalar. In the packed form the count is not stored, so each call scans the
    /// value.
    /// </summary>
    public int Count
    {
        get
        {
            if (JsonBinaryFormat.IsTable(_at))
            {
                return JsonContainerTableHeader.Of(_at)->Count;
            }

            var count = 0;
            for (var children = GetEnumerator(); children.MoveNext();)
            {
                count++;
            }

            return count;
        }
    }

    /// <summary>The JSON value's nesting depth: 0 for a scalar. Computing it visits the whole value.</summary>
    public int Depth => JsonValueMetrics.DepthOf(this);

    /// <summary>
    /// An upper bound for the length of the JSON value's compact text: each float counts as 24 bytes, and each element or member with a comma. Computing it
    /// visits the whole value.
    /// </summary>
    public long TextSize => JsonValueMetrics.TextSizeOf(this);

    /// <summary>Bytes of memory that the JSON value takes. Computing it visits the whole value.</summary>
    public long MemoryUsage => JsonValueMetrics.MemoryOf(this);

    /// <summary>
    /// The address of the JSON value's bytes. For a large array or object, which is stored as a table of its children, it is the address of the reference to
    /// that table.
    /// </summary>
    internal byte* Address => _at;

    /// <summary>The binary form of a packed JSON value.</summary>
    internal ReadOnlySpan<byte> Packed
    {
        get
        {
            Debug.Assert(!JsonBinaryFormat.IsTable(_at));
            return new ReadOnlySpan<byte>(_at, JsonBinaryFormat.SizeOf(_at));
        }
    }

    private static ReadOnlySpan<double> PowersOfTen => [1, 1e1, 1e2, 1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9, 1e10, 1e11, 1e12, 1e13, 1e14, 1e15];

    /// <summary>Gets an element of a JSON array; <c>default</c> (no value) if the index is out of range.</summary>
    public JsonValue ElementAt(int index)
    {
        Debug.Assert(Kind == JsonKind.Array);
        if (*_at == JsonBinaryFormat.ArrayTable)
        {
            return (uint)index < (uint)JsonContainerTableHeader.Of(_at)->Count
                ? new JsonValue(JsonContainerTableHeader.ValueCell(JsonContainerTableHeader.Of(_at), index))
                : default;
        }

        var end = _at + JsonBinaryFormat.SizeOf(_at);
        var element = _at + JsonBinaryFormat.HeadSizeOf(_at);
        for (; index > 0 && element < end; index--)
        {
            element += JsonBinaryFormat.SizeOf(element);
        }

        return index == 0 && element < end ? new JsonValue(element) : default;
    }

    /// <summary>Finds a member of a JSON object by name.</summary>
    /// <param name="name">The member's name, without escapes.</param>
    /// <param name="position">The member's position in the object; see <see cref="JsonChild.Position"/>.</param>
    /// <param name="value">The value of the member that was found.</param>
    public bool TryGetMember(ReadOnlySpan<byte> name, out int position, out JsonValue value)
    {
        Debug.Assert(Kind == JsonKind.Object);
        if (*_at == JsonBinaryFormat.ObjectTable)
        {
            position = JsonContainerTableHeader.Find(JsonContainerTableHeader.Of(_at), name);
            value = position < 0 ? default : new JsonValue(JsonContainerTableHeader.ValueCell(JsonContainerTableHeader.Of(_at), position));
            return position >= 0;
        }

        var end = _at + JsonBinaryFormat.SizeOf(_at);
        var member = _at + JsonBinaryFormat.HeadSizeOf(_at);
        for (var index = 0; member < end; index++)
        {
            var candidate = JsonBinaryFormat.TextOf(member);
            member += JsonBinaryFormat.SizeOf(member);

            // Compare the last byte first: JSON member names of equal length often share a prefix, so a mismatch most likely shows at the end.
            if (candidate.Length == name.Length && (name.IsEmpty || (member[-1] == name[^1] && candidate.SequenceEqual(name))))
            {
                (position, value) = (index, new JsonValue(member));
                return true;
            }

            member += JsonBinaryFormat.SizeOf(member);
        }

        (position, value) = (-1, default);
        return false;
    }

    /// <summary>Gets the element or member at an existing position of a stored JSON array or object.</summary>
    internal JsonChild ChildAt(int position)
    {
        if (JsonBinaryFormat.IsTable(_at))
        {
            var table = JsonContainerTableHeader.Of(_at);
            return new JsonChild(
                position, table->HasNames ? JsonContainerTableHeader.Row(table, position) : null, JsonContainerTableHeader.ValueCell(table, position));
        }

        var start = JsonEditTarget.StartOf(_at, position);
        return *_at == JsonBinaryFormat.Object ? new JsonChild(position, start, start + JsonBinaryFormat.SizeOf(start)) : new JsonChild(position, null, start);
    }

    /// <summary>Enumerates a JSON array's elements or an object's members in order; nothing for a scalar.</summary>
    public JsonChildEnumerator GetEnumerator() => new(_at);

    /// <summary>Whether two JSON values have the same content, ignoring the order of object members.</summary>
    /// <param name="other">The JSON value to compare with. Pass a parsed value here, because its objects have no index and are only enumerated.</param>
    public bool DeepEquals(JsonValue other) => JsonValueMetrics.AreEqual(this, other);
}
