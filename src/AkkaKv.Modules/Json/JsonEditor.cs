using System.Diagnostics;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Edits a JSON document in place. The caller must check <see cref="JsonLimits"/> first. The editor is valid until a key is added to or removed from the
/// database.
/// </summary>
/// <remarks>
/// A <i>location</i> identifies a JSON value by the <see cref="JsonChild.Position"/> of each child on the path from the root. An edit invalidates every
/// <see cref="JsonValue"/> of the document, and the locations inside the edited value; all other locations stay valid. New values must come from a
/// <see cref="JsonParser"/>.
/// </remarks>
public readonly unsafe struct JsonEditor
{
    private readonly StoredValueHandle _location;

    internal JsonEditor(StoredValueHandle stored)
    {
        _location = stored;
    }

    /// <summary>The root value of the JSON document.</summary>
    public JsonValue Root => new(_location.Address);

    private bool IsStructured => _location.Block.IsStructured;

    private JsonBlockAllocator Blocks => new(_location.Heap, LargeJsonHeader.Of(_location.Block));

    /// <summary>
    /// Whether the JSON document's <see cref="JsonValue.TextSize"/> can grow by <paramref name="textSize"/> without exceeding its limit. The document is
    /// traversed only if it may be close to the limit.
    /// </summary>
    public bool HasRoomFor(long textSize)
    {
        if (IsStructured)
        {
            return LargeJsonHeader.Of(_location.Block)->TextSize + textSize <= JsonLimits.TextSizeMax;
        }

        const long PackedTextSizeMax = JsonBinaryFormat.PackedMax * JsonValueMetrics.FloatTextSize;
        return PackedTextSizeMax + textSize <= JsonLimits.TextSizeMax || Root.TextSize + textSize <= JsonLimits.TextSizeMax;
    }

    /// <summary>Gets the JSON value at a location in the document.</summary>
    public JsonValue At(ReadOnlySpan<int> location) => new(JsonEditTarget.Find(_location.Block, location).Value);

    /// <summary>Replaces the JSON value at a location. An empty location replaces the whole document.</summary>
    public void Replace(ReadOnlySpan<int> location, JsonValue value)
    {
        JsonUndo.BeforeReplace(_location, location);
        if (location.IsEmpty)
        {
            ReplaceDocument(value);
            return;
        }

        var packed = value.Packed;
        var target = JsonEditTarget.Find(_location.Block, location);
        while (!target.Steps.IsEmpty && !Fits(target, packed.Length - JsonBinaryFormat.SizeOf(target.Value)))
        {
            target = Unpack(target, location);
        }

        var textGrowth = IsStructured ? value.TextSize - new JsonValue(target.Value).TextSize : 0;
        if (target.Steps.IsEmpty)
        {
            var successor = stackalloc byte[JsonBinaryFormat.CellSize];
            Blocks.Store(successor, value);
            Blocks.Replace(target.Cell, successor);
        }
        else
        {
            packed.CopyTo(new Span<byte>(Splice(target, 0, JsonBinaryFormat.SizeOf(target.Value), packed.Length), packed.Length));
        }

        CountText(textGrowth);
    }

    /// <summary>Appends a member to a JSON object, which must not have a member of that name.</summary>
    public void AddMember(ReadOnlySpan<int> location, ReadOnlySpan<byte> name, JsonValue value)
    {
        Debug.Assert(!At(location).TryGetMember(name, out _, out _));
        JsonUndo.BeforeAddMember(_location, location, name);
        var packed = value.Packed;
        var size = (long)JsonBinaryFormat.StringHeadSize(name.Length) + name.Length + packed.Length;
        var target = FindContainer(location, JsonKind.Object, size);
        if (JsonBinaryFormat.IsTable(target.Value))
        {
            var row = stackalloc byte[2 * JsonBinaryFormat.CellSize];
            var table = Blocks.MakeRoom(target.Cell, 1);
            Blocks.StoreMember(row, name, value);
            JsonContainerTableHeader.Append(table, row);
        }
        else
        {
            var text = JsonBinaryFormat.WriteStringHead(Splice(target, JsonBinaryFormat.SizeOf(target.Value), 0, (int)size), name.Length);
            name.CopyTo(new Span<byte>(text, name.Length));
            packed.CopyTo(new Span<byte>(text + name.Length, packed.Length));
        }

        if (IsStructured)
        {
            CountText(JsonValueMetrics.TextSizeOfName(name) + value.TextSize + 1);
        }
    }

    /// <summary>Inserts values into an array before the element at <paramref name="index"/>, or at its end if that is its length.</summary>
    public void Insert(ReadOnlySpan<int> location, int index, ReadOnlySpan<JsonValue> values)
    {
        JsonUndo.BeforeInsert(_location, location, index);
        var size = 0L;
        foreach (var value in values)
        {
            size += value.Packed.Length;
        }

        var target = FindContainer(location, JsonKind.Array, size);
        if (JsonBinaryFormat.IsTable(target.Value))
        {
            LargeJsonContainerEdits.Insert(Blocks, target.Cell, index, values);
        }
        else
        {
            var room = new Span<byte>(Splice(target, (int)(JsonEditTarget.StartOf(target.Value, index) - target.Value), 0, (int)size), (int)size);
            foreach (var value in values)
            {
                value.Packed.CopyTo(room);
                room = room[value.Packed.Length..];
            }
        }

        for (var added = 0; IsStructured && added < values.Length; added++)
        {
            CountText(values[added].TextSize + 1);
        }
    }

    /// <summary>Removes consecutive elements of an array.</summary>
    public void RemoveRange(ReadOnlySpan<int> location, int start, int count)
    {
        JsonUndo.BeforeRemoveRange(_location, location, start, count);
        var target = FindContainer(location, JsonKind.Array, 0);
        if (JsonBinaryFormat.IsTable(target.Value))
        {
            CountText(-LargeJsonContainerEdits.RemoveRange(Blocks, target.Cell, start, count));
        }
        else
        {
            RemovePacked(target, start, count);
        }
    }

    /// <summary>Removes the array elements or object members at the given positions, which must ascend strictly.</summary>
    public void RemoveChildren(ReadOnlySpan<int> location, ReadOnlySpan<int> positions)
    {
        JsonUndo.BeforeRemoveChildren(_location, location, positions);
        var target = JsonEditTarget.Find(_location.Block, location);
        if (JsonBinaryFormat.IsTable(target.Value))
        {
            CountText(-LargeJsonContainerEdits.Remove(Blocks, target.Cell, positions));
            return;
        }

        for (var end = positions.Length; end > 0;)
        {
            var first = end - 1;
            while (first > 0 && positions[first - 1] == positions[first] - 1)
            {
                first--;
            }

            RemovePacked(JsonEditTarget.Find(_location.Block, location), positions[first], end - first);
            end = first;
        }
    }

    /// <summary>Appends valid UTF-8 to a JSON string in the document.</summary>
    public void AppendText(ReadOnlySpan<int> location, ReadOnlySpan<byte> text)
    {
        JsonUndo.BeforeAppendText(_location, location);
        var target = JsonEditTarget.Find(_location.Block, location);
        ThrowIfNot(target, JsonKind.String);
        var oldLength = JsonBinaryFormat.TextOf(target.Value).Length;
        var oldHeadSize = JsonBinaryFormat.HeadSizeOf(target.Value);
        var length = checked(oldLength + text.Length);
        var headSize = JsonBinaryFormat.StringHeadSize(length);
        var growth = headSize - oldHeadSize + text.Length;

        // Only a JSON string that has its own allocation may grow to any length. If the string is embedded in a contiguously encoded array or object and would
        // exceed its size limit, split that container first.
        while ((target.Cell == null || !target.Steps.IsEmpty) && !Fits(target, growth))
        {
            target = Unpack(target, location);
        }

        var head = Splice(target, oldHeadSize + oldLength, 0, growth) - oldLength - oldHeadSize;
        if (headSize != oldHeadSize)
        {
            Buffer.MemoryCopy(head + oldHeadSize, head + headSize, oldLength, oldLength);
        }

        text.CopyTo(new Span<byte>(JsonBinaryFormat.WriteStringHead(head, length) + oldLength, text.Length));
        CountText(JsonEscapes.EscapedLength(text));
    }

    /// <summary>Moves the member that <see cref="AddMember"/> has just appended before the one at a position.</summary>
    internal void MoveLastMember(ReadOnlySpan<int> location, int position)
    {
        var container = At(location);
        if (JsonBinaryFormat.IsTable(container.Address))
        {
            LargeJsonContainerEdits.MoveLastMember(JsonContainerTableHeader.Of(container.Address), position);
            return;
        }

        var start = JsonEditTarget.StartOf(container.Address, position);
        var members = new Span<byte>(start, (int)(container.Address + container.Packed.Length - start));
        var othersSize = (int)(JsonEditTarget.StartOf(container.Address, container.Count - 1) - start);

        // Three reversals exchange two adjacent ranges.
        members[..othersSize].Reverse();
        members[othersSize..].Reverse();
        members.Reverse();
    }

    private static bool Fits(in JsonEditTarget target, long growth) => JsonBinaryFormat.SizeOf(target.Outer) + growth <= JsonBinaryFormat.PackedMax;

    private static void ThrowIfNot(in JsonEditTarget target, JsonKind kind)
    {
        if (new JsonValue(target.Value).Kind != kind)
        {
            throw new InvalidOperationException($"The value at this location is not of the kind {kind}.");
        }
    }

    /// <summary>
    /// Finds a JSON array or object that is about to grow. If it is encoded contiguously and the added bytes would exceed that encoding's size limit, it is
    /// converted to a layout with room for them.
    /// </summary>
    private JsonEditTarget FindContainer(ReadOnlySpan<int> location, JsonKind kind, long growth)
    {
        var target = JsonEditTarget.Find(_location.Block, location);
        ThrowIfNot(target, kind);
        while (!JsonBinaryFormat.IsTable(target.Value) && !Fits(target, growth))
        {
            target = Unpack(target, location);
        }

        return target;
    }

    /// <summary>
    /// Makes room for a JSON value to grow inside a contiguously encoded container. The container gets its own allocation or, if it already has one, is
    /// converted to a table with one row per child. Returns the edited value's new location.
    /// </summary>
    private JsonEditTarget Unpack(scoped in JsonEditTarget target, ReadOnlySpan<int> location)
    {
        if (target.Cell == null)
        {
            SetStructured(Root);
        }
        else
        {
            var successor = stackalloc byte[JsonBinaryFormat.CellSize];
            Blocks.StoreAsTable(successor, new JsonValue(target.Outer));
            Blocks.Replace(target.Cell, successor);
        }

        return JsonEditTarget.Find(_location.Block, location);
    }

    private void RemovePacked(in JsonEditTarget target, int start, int count)
    {
        var from = JsonEditTarget.StartOf(target.Value, start);
        var size = (int)(JsonEditTarget.StartOf(target.Value, start + count) - from);
        var textSize = 0L;
        if (IsStructured)
        {
            foreach (var child in new JsonValue(target.Value))
            {
                textSize += (uint)(child.Position - start) < (uint)count
                    ? JsonValueMetrics.TextSizeOfChild(child, *target.Value == JsonBinaryFormat.Object)
                    : 0;
            }
        }

        Splice(target, (int)(from - target.Value), size, 0);
        CountText(-textSize);
    }

    /// <summary>
    /// Resizes a range of bytes inside a contiguously encoded JSON value, and returns its address for the caller to fill. An <paramref name="offset"/> of 0
    /// replaces the whole value; any other offset is inside the value's content.
    /// </summary>
    private byte* Splice(in JsonEditTarget target, int offset, int removed, int added)
    {
        var growth = added - removed;
        if (growth == 0)
        {
            return target.Value + offset;
        }

        var size = JsonBinaryFormat.SizeOf(target.Outer);
        var start = (int)(target.Value - target.Outer) + offset;
        var tail = size - start - removed;
        var outer = growth > 0 ? Resize(target, size, size + growth) : target.Outer;
        Buffer.MemoryCopy(outer + start + removed, outer + start + added, tail, tail);
        var value = target.AdjustContainers(outer, growth);
        if (offset > 0 && JsonBinaryFormat.IsPackedContainer(value))
        {
            JsonEditTarget.Grow(value, growth);
        }

        return (growth > 0 ? outer : TryShrink(target, size + growth)) + start;
    }

    private byte* Resize(in JsonEditTarget target, int kept, int size)
    {
        if (target.Cell != null)
        {
            return Blocks.Resize(target.Cell, kept, size);
        }

        _location.Resize(size);
        return _location.Address;
    }

    private byte* TryShrink(in JsonEditTarget target, int size)
    {
        try
        {
            return Resize(target, size, size);
        }
        catch (OutOfMemoryException)
        {
            // There is no memory for a smaller allocation. The edit has already shifted the JSON document's bytes and cannot be abandoned, so keep the existing
            // allocation.
            if (target.Cell == null)
            {
                _location.Block.SetValueLength(size);
            }

            return target.Outer;
        }
    }

    private void ReplaceDocument(JsonValue value)
    {
        var wasStructured = IsStructured;
        var old = wasStructured ? *LargeJsonHeader.Of(_location.Block) : default;
        var packed = value.Packed;
        if (packed.Length > JsonBinaryFormat.PackedMax)
        {
            SetStructured(value);
        }
        else if (wasStructured)
        {
            _location.Convert(ValueLayout.Packed, packed);
        }
        else
        {
            packed.CopyTo(_location.Resize(packed.Length));
        }

        if (wasStructured)
        {
            new JsonBlockAllocator(_location.Heap, &old).Free(old.Cell);
        }
    }

    private void SetStructured(JsonValue value)
    {
        var root = new LargeJsonHeader { TextSize = value.TextSize };
        var blocks = new JsonBlockAllocator(_location.Heap, &root);
        blocks.Store(root.Cell, value);
        try
        {
            _location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeJsonHeader)));
        }
        catch (OutOfMemoryException)
        {
            blocks.Free(root.Cell);
            throw;
        }
    }

    private void CountText(long growth)
    {
        if (IsStructured)
        {
            LargeJsonHeader.Of(_location.Block)->TextSize += growth;
        }
    }
}
