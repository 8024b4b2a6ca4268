using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>Computations that traverse a whole JSON value: depth, sizes and equality.</summary>
internal static unsafe class JsonValueMetrics
{
    /// <summary>
    /// The text length assumed for every float in a JSON value: that of the longest, <c>-2.2250738585072014e-308</c>. Formatting each float only to measure it
    /// would be slow.
    /// </summary>
    public const int FloatTextSize = 24;

    public static int DepthOf(JsonValue value)
    {
        if (!value.IsContainer)
        {
            return 0;
        }

        var deepest = 0;
        foreach (var child in value)
        {
            deepest = Math.Max(deepest, DepthOf(child.Value));
        }

        return deepest + 1;
    }

    public static long TextSizeOf(JsonValue value)
    {
        var kind = value.Kind;
        switch (kind)
        {
            case JsonKind.String:
                return JsonEscapes.EscapedLength(value.Text) + 2;
            case JsonKind.Integer:
                return CanonicalInteger.LengthOf(value.Integer);
            case JsonKind.Float:
                return FloatTextSize;
            case JsonKind.Unsigned:
                return CanonicalInteger.MaxLength;
            case JsonKind.Null or JsonKind.Boolean:
                return "false".Length;
        }

        var size = 2L;
        foreach (var child in value)
        {
            size += TextSizeOfChild(child, kind == JsonKind.Object);
        }

        return size;
    }

    /// <summary>The bytes that an array element or object member adds to its parent's JSON text, including a separator and the member's name.</summary>
    public static long TextSizeOfChild(JsonChild child, bool isMember) => TextSizeOf(child.Value) + 1 + (isMember ? TextSizeOfName(child.Name) : 0);

    /// <summary>The text size of a JSON member name, including its quotes and colon.</summary>
    public static long TextSizeOfName(ReadOnlySpan<byte> name) => JsonEscapes.EscapedLength(name) + 3;

    public static long MemoryOf(JsonValue value) => JsonBinaryFormat.IsTable(value.Address) ? BlocksOf(value.Address) : value.Packed.Length;

    public static bool AreEqual(JsonValue left, JsonValue right)
    {
        if (left.Kind != right.Kind)
        {
            return false;
        }

        return left.Kind switch
        {
            JsonKind.Null => true,
            JsonKind.Boolean => left.Boolean == right.Boolean,
            JsonKind.Integer => left.Integer == right.Integer,
            JsonKind.Unsigned => left.Unsigned == right.Unsigned,
            JsonKind.Float => left.Float == right.Float,
            JsonKind.String => left.Text.SequenceEqual(right.Text),
            JsonKind.Array => AreEqualArrays(left, right),
            _ => AreEqualObjects(left, right),
        };
    }

    private static bool AreEqualArrays(JsonValue left, JsonValue right)
    {
        var others = right.GetEnumerator();
        foreach (var element in left)
        {
            if (!others.MoveNext() || !AreEqual(element.Value, others.Current.Value))
            {
                return false;
            }
        }

        return !others.MoveNext();
    }

    private static bool AreEqualObjects(JsonValue left, JsonValue right)
    {
        var count = 0;
        foreach (var member in right)
        {
            if (!left.TryGetMember(member.Name, out _, out var value) || !AreEqual(value, member.Value))
            {
                return false;
            }

            count++;
        }

        return count == left.Count;
    }

    private static long BlocksOf(byte* cell)
    {
        if (*cell != JsonBinaryFormat.Box && !JsonBinaryFormat.IsTable(cell))
        {
            return 0;
        }

        var bytes = NativeHeap.CostOf(JsonBinaryFormat.BlockOf(cell), JsonBinaryFormat.SizeClassOf(cell));
        if (*cell == JsonBinaryFormat.Box)
        {
            return bytes;
        }

        var table = JsonContainerTableHeader.Of(cell);
        for (var child = JsonContainerTableHeader.Row(table, 0); child < JsonContainerTableHeader.Row(table, table->Rows); child += JsonBinaryFormat.CellSize)
        {
            bytes += BlocksOf(child);
        }

        return bytes;
    }
}
