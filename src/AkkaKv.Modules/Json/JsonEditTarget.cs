using System.Diagnostics;
using AkkaKv.Keyspace;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Locates a value to be edited in a JSON document, together with the enclosing arrays and objects whose stored lengths must be adjusted if its size changes.
/// </summary>
internal unsafe ref struct JsonEditTarget
{
    /// <summary>
    /// A large JSON array or object has one fixed-size cell per child. This points to the innermost such cell that holds or contains the edited value; null if
    /// the whole document is stored contiguously.
    /// </summary>
    public byte* Cell;

    /// <summary>
    /// The start of the contiguous JSON bytes that contain the edited <see cref="Value"/>, or are that value. These bytes are the value in <see cref="Cell"/>,
    /// or the whole document if it is stored contiguously.
    /// </summary>
    public byte* Outer;

    /// <summary>The address of the JSON value that the edit targets.</summary>
    public byte* Value;

    /// <summary>
    /// The child positions, one per nesting level, that lead from the enclosing JSON value <see cref="Outer"/> down to the edited value <see cref="Value"/>.
    /// </summary>
    public ReadOnlySpan<int> Steps;

    /// <summary>
    /// Finds the value in a JSON document at <paramref name="location"/>, a list of child positions with one per nesting level. The value must exist.
    /// </summary>
    public static JsonEditTarget Find(KeyValueMemoryBlock entry, ReadOnlySpan<int> location)
    {
        var cell = entry.ValueAddress;
        for (; !location.IsEmpty && JsonBinaryFormat.IsTable(cell); location = location[1..])
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)location[0], (uint)JsonContainerTableHeader.Of(cell)->Rows, nameof(location));
            cell = JsonContainerTableHeader.ValueCell(JsonContainerTableHeader.Of(cell), location[0]);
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
    /// Returns the address of the child at the given position in a contiguously stored JSON array or object; an object's member starts at its name. The
    /// position after the last child gives the container's end.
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
    /// After an edit has resized a JSON value, adds the growth to the stored length of each packed array or object around it. Returns the value's address. The
    /// bytes before the value must already be at their final address.
    /// </summary>
    /// <param name="outer">The current address of the packed JSON array or object that contains the edited value; see <see cref="Outer"/>.</param>
    /// <param name="growth">The number of bytes by which the edited JSON value has grown.</param>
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

    // The exception for a position that does not exist in the JSON document. Release builds check this too, because a stale position would overwrite the memory
    // of other keys.
    private static ArgumentOutOfRangeException NoSuchChild() => new("location", "The document has no value at this location.");
}
