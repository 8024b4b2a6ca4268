using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.Json;

/// <summary>Saves and restores the values that an edit changes in a large document.</summary>
/// <remarks>
/// A record's bytes are a path followed by packed values. Putting a child back moves all later ones, so the document is copied after many removals in one run.
/// </remarks>
internal static unsafe class JsonUndo
{
    private const byte Replaced = 0;
    private const byte MemberAdded = 1;
    private const byte MemberRemoved = 2;
    private const byte Inserted = 3;
    private const byte Removed = 4;
    private const byte TextAppended = 5;

    public static void BeforeReplace(StoredValueHandle document, ReadOnlySpan<int> location) => document.BeginPartialChange()?.SaveValue(document, location);

    public static void BeforeAddMember(StoredValueHandle document, ReadOnlySpan<int> location, ReadOnlySpan<byte> name) =>
        SaveUnlessLarge(document, location, slowParts: 0, out _)?.Add(MemberAdded, document, location, before: default, name);

    public static void BeforeInsert(StoredValueHandle document, ReadOnlySpan<int> location, int index) =>
        SaveUnlessLarge(document, location, slowParts: 0, out var array)?.Add(Inserted, document, location, new Before(array.Count, index));

    public static void BeforeAppendText(StoredValueHandle document, ReadOnlySpan<int> location) =>
        SaveUnlessLarge(document, location, slowParts: 1, out var value)?.Add(TextAppended, document, location, new Before(value.Text.Length));

    public static void BeforeRemoveRange(StoredValueHandle document, ReadOnlySpan<int> location, int start, int count) =>
        SaveUnlessLarge(document, location, slowParts: 1, out var array)?.SaveElements(document, location, new Before(array.Count, start, count));

    public static void BeforeRemoveChildren(StoredValueHandle document, ReadOnlySpan<int> location, ReadOnlySpan<int> positions)
    {
        var undo = SaveUnlessLarge(document, location, positions.Length, out var container);
        for (var removed = 0; undo is not null && removed < positions.Length; removed++)
        {
            // Members are put back from the last to the first, because each needs its successor. Elements need those before them.
            if (container.Kind == JsonKind.Object)
            {
                undo.SaveMember(document, location, container, positions[removed]);
            }
            else
            {
                undo.SaveElements(document, location, new Before(container.Count - removed, positions[^(removed + 1)], Count: 1));
            }
        }
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var (document, before) = (database.EditJson(entry), record.State<Before>());
        var location = Resolve(document.Root, record.Bytes[..before.PathLength]);
        var value = document.At(location);
        switch (record.Operation)
        {
            case Replaced:
                document.Replace(location, new JsonValue(ValuesOf(record)));
                break;
            case MemberAdded when value.TryGetMember(record.Name, out var position, out _):
                document.RemoveChildren(location, [position]);
                break;
            case MemberRemoved when !value.TryGetMember(record.Name, out _, out _):
                RestoreMember(document, location, record.Name, ReadValues(record));
                break;
            case Inserted when value.Count > before.Length:
                document.RemoveRange(location, before.Index, value.Count - before.Length);
                break;
            case Removed when value.Count < before.Length:
                document.Insert(location, before.Index, ReadValues(record));
                break;
            case TextAppended:
                RestoreText(document, location, value.Text[..before.Length]);
                break;
        }
    }

    private static void RestoreMember(JsonEditor document, ReadOnlySpan<int> location, ReadOnlySpan<byte> name, JsonValue[] saved)
    {
        document.AddMember(location, name, saved[0]);
        if (saved is [_, var successor] && document.At(location).TryGetMember(successor.Text, out var position, out _))
        {
            document.MoveLastMember(location, position);
        }
    }

    private static void RestoreText(JsonEditor document, ReadOnlySpan<int> location, ReadOnlySpan<byte> text)
    {
        using var buffer = new PooledBuffer<byte>(JsonBinaryFormat.WideHeadSize + text.Length);
        fixed (byte* packed = buffer.Span)
        {
            JsonPacker.WriteString(packed, text);
            document.Replace(location, new JsonValue(packed));
        }
    }

    /// <summary>Saves a small value whole. Returns the log if the caller must record its change of a large one.</summary>
    private static UndoLog? SaveUnlessLarge(StoredValueHandle document, ReadOnlySpan<int> location, int slowParts, out JsonValue value)
    {
        value = default;
        if (document.BeginPartialChange() is not { } undo)
        {
            return null;
        }

        value = new JsonEditor(document).At(location);
        if (!JsonBinaryFormat.IsTable(value.Address) && value.Packed.Length <= JsonBinaryFormat.PackedMax)
        {
            undo.SaveValue(document, location);
            return null;
        }

        if (!undo.AllowsSlowParts(slowParts))
        {
            document.BeginChange();
            return null;
        }

        return undo;
    }

    private static void SaveValue(this UndoLog undo, StoredValueHandle document, ReadOnlySpan<int> location)
    {
        var value = new JsonEditor(document).At(location);
        JsonPacker.Write(ValuesOf(undo.Add(Replaced, document, location, before: default, valuesSize: JsonPacker.SizeMaxOf(value))), value);
    }

    private static void SaveElements(this UndoLog undo, StoredValueHandle document, ReadOnlySpan<int> location, Before before)
    {
        var array = new JsonEditor(document).At(location);
        var size = 0;
        for (var index = before.Index; index < before.Index + before.Count; index++)
        {
            size = checked(size + JsonPacker.SizeMaxOf(array.ElementAt(index)));
        }

        var target = ValuesOf(undo.Add(Removed, document, location, before, valuesSize: size));
        for (var index = before.Index; index < before.Index + before.Count; index++)
        {
            target = JsonPacker.Write(target, array.ElementAt(index));
        }
    }

    /// <summary>Saves a member's value and, to mark its place, the name of the next member if there is one.</summary>
    private static void SaveMember(this UndoLog undo, StoredValueHandle document, ReadOnlySpan<int> location, JsonValue container, int position)
    {
        var table = JsonContainerTableHeader.Of(container.Address);
        var next = position + 1;
        while (next < table->Rows && *JsonContainerTableHeader.Row(table, next) == JsonBinaryFormat.Vacant)
        {
            next++;
        }

        var member = container.ChildAt(position);
        var successor = next < table->Rows ? new JsonValue(JsonContainerTableHeader.Row(table, next)).Packed : default;
        var before = new Before(container.Count, Count: successor.IsEmpty ? 1 : 2);
        var record = undo.Add(MemberRemoved, document, location, before, member.Name, JsonPacker.SizeMaxOf(member.Value) + successor.Length);
        successor.CopyTo(new Span<byte>(JsonPacker.Write(ValuesOf(record), member.Value), successor.Length));
    }

    private static UndoRecord Add(this UndoLog undo, byte operation, StoredValueHandle document, ReadOnlySpan<int> location, Before before,
        ReadOnlySpan<byte> name = default, int valuesSize = 0)
    {
        var root = new JsonValue(document.Address);
        var pathLength = WritePath(root, location, path: default);
        var record = undo.ReservePart(operation, before with { PathLength = pathLength }, name, checked(pathLength + valuesSize));
        WritePath(root, location, record.Bytes);
        return record;
    }

    /// <summary>Records never move, so the address stays valid.</summary>
    private static byte* ValuesOf(UndoRecord record) =>
        (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(record.Bytes)) + record.State<Before>().PathLength;

    private static JsonValue[] ReadValues(UndoRecord record)
    {
        var values = new JsonValue[record.State<Before>().Count];
        var packed = ValuesOf(record);
        for (var index = 0; index < values.Length; index++)
        {
            values[index] = new JsonValue(packed);
            packed += JsonBinaryFormat.SizeOf(packed);
        }

        return values;
    }

    /// <summary>
    /// Returns the length of a location's path, and writes the path unless there is no buffer. A step is an index, or a member's name after its length, because
    /// the positions of members change when their table is rebuilt.
    /// </summary>
    private static int WritePath(JsonValue value, ReadOnlySpan<int> location, Span<byte> path)
    {
        var length = 0;
        foreach (var position in location)
        {
            var child = value.ChildAt(position);
            if (!path.IsEmpty)
            {
                MemoryMarshal.Write(path[length..], value.Kind == JsonKind.Array ? position : child.Name.Length);
                child.Name.CopyTo(path[(length + sizeof(int))..]);
            }

            length += sizeof(int) + child.Name.Length;
            value = child.Value;
        }

        return length;
    }

    private static int[] Resolve(JsonValue value, ReadOnlySpan<byte> path)
    {
        List<int> location = [];
        while (!path.IsEmpty)
        {
            var position = MemoryMarshal.Read<int>(path);
            var name = path.Slice(sizeof(int), value.Kind == JsonKind.Array ? 0 : position);
            if (value.Kind == JsonKind.Object)
            {
                value.TryGetMember(name, out position, out _);
            }

            location.Add(position);
            value = value.ChildAt(position).Value;
            path = path[(sizeof(int) + name.Length)..];
        }

        return [.. location];
    }

    /// <summary>The length of a container or string, where it changes, how many values are saved, and the bytes of the path before them.</summary>
    private readonly record struct Before(int Length, int Index = 0, int Count = 0, int PathLength = 0);
}
