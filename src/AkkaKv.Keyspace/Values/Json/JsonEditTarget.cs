using System.Diagnostics;

namespace AkkaKv.Keyspace.Values.Json;

/// <summary>The location of a value in a document, with the enclosing data that must be adjusted when its size changes.</summary>
internal unsafe ref struct JsonEditTarget
{
    /// <summary>
    /// The innermost cell (the fixed-size holder of one child of a large array or object) on the path to the edited JSON value. It is null if the whole
    /// document is stored as one contiguous byte sequence.
    /// </summary>
    public byte* Cell;

    /// <summary>
    /// The JSON value in <see cref="Cell"/>, or the whole document if that is packed. It is either the edit's target, <see cref="Value"/>, or a packed array or
    /// object that contains the target.
    /// </summary>
    public byte* Outer;

    /// <summary>The address of the JSON value that the edit targets.</summary>
    public byte* Value;

    /// <summary>
    /// The child positions, one per nesting level, that lead from the enclosing JSON value <see cref="Outer"/> down to the edited value <see cref="Value"/>.
    /// </summary>
    public ReadOnlySpan<int> Steps;

    /// <summary>Resolves a location, which must exist, to its value in a JSON document.</summary>
    public static JsonEditTarget Find(EntryBlock entry, ReadOnlySpan<int> location)
    {
        var cell = entry.ValueAddress;
        for (; !location.IsEmpty && JsonBinaryFormat.IsTable(cell); location = location[1..])
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)location[0], (uint)JsonTable.Of(cell)->Rows, nameof(location));
            cell = JsonTable.ValueCell(JsonTable.Of(cell), location[0]);
        }

        var outer = JsonBinaryFormat.Unbox(cell);
        var value = outer;
        foreach (var position in location)
        {
            value = ValueAt(value, position);
        }

        if (*value == JsonBinaryFormat.Vacant)
        {
            throw NoSuchChild();
        }

        return new JsonEditTarget { Cell = entry.IsStructured ? cell : null, Outer = outer, Value = value, Steps = location };
    }

    /// <summary>
    /// The address at which a child of a packed JSON array or object begins, including a member's name. For the position after the last child, it is the
    /// container's end.
    /// </summary>
    public static byte* StartOf(byte* container, int position)
    {
        if (*container is not (JsonBinaryFormat.Array or JsonBinaryFormat.Object) || position < 0)
        {
            throw NoSuchChild();
        }

        var end = container + JsonBinaryFormat.SizeOf(container);
        var child = container + JsonBinaryFormat.NarrowHeadSize;
        for (var left = *container == JsonBinaryFormat.Object ? 2 * position : position; left > 0; left--)
        {
            child += child < end ? JsonBinaryFormat.SizeOf(child) : throw NoSuchChild();
        }

        return child;
    }

    /// <summary>
    /// Increases the stored length of each packed array or object that encloses the edited value, and returns the value's address. The bytes before the value
    /// must already be at their final address.
    /// </summary>
    /// <param name="outer">The current address of the enclosing packed value, <see cref="Outer"/>.</param>
    /// <param name="growth">Bytes that the value has gained.</param>
    public readonly byte* AdjustContainers(byte* outer, int growth)
    {
        var container = outer;
        foreach (var position in Steps)
        {
            Grow(container, growth);
            container = ValueAt(container, position);
        }

        return container;
    }

    /// <summary>Increases the stored length of one packed JSON array or object.</summary>
    public static void Grow(byte* container, int growth)
    {
        Debug.Assert(*container is JsonBinaryFormat.Array or JsonBinaryFormat.Object);
        JsonBinaryFormat.Write(container, *container, checked((ushort)(JsonBinaryFormat.Read<ushort>(container) + growth)));
    }

    private static byte* ValueAt(byte* container, int position)
    {
        var child = StartOf(container, position);
        if (child == container + JsonBinaryFormat.SizeOf(container))
        {
            throw NoSuchChild();
        }

        return *container == JsonBinaryFormat.Object ? child + JsonBinaryFormat.SizeOf(child) : child;
    }

    // Checked in every build, because a stale location would write to memory of other keys.
    private static ArgumentOutOfRangeException NoSuchChild() => new("location", "The document has no value at this location.");
}
