using System.Runtime.InteropServices;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Modules.Json;

/// <summary>
/// Saves and restores the values that an edit changes in a large document. The whole document is copied if a large container is replaced, a large object loses
/// a member, or a large array loses many elements.
/// </summary>
internal static unsafe class JsonUndo
{
    private const byte Replaced = 0;
    private const byte MemberAdded = 1;
    private const byte Inserted = 2;
    private const byte Removed = 3;

    /// <summary>Putting an element back moves all later ones.</summary>
    private const int SingleRemovalsMax = 64;

    /// <summary>Call before any change of the value at a location.</summary>
    public static void BeforeChange(StoredValueHandle document, ReadOnlySpan<int> location)
    {
        if (SaveUnlessTable(document, location, out _) is not null)
        {
            document.BeginChange();
        }
    }

    public static void BeforeAddMember(StoredValueHandle document, ReadOnlySpan<int> location, ReadOnlySpan<byte> name) =>
        SaveUnlessTable(document, location, out _)?.Add(MemberAdded, document, location, state: default, name);

    public static void BeforeInsert(StoredValueHandle document, ReadOnlySpan<int> location, int index) =>
        SaveUnlessTable(document, location, out var array)?.Add(Inserted, document, location, new ArrayState(index, array.Count), content: default);

    /// <summary>Call before adjacent children are removed.</summary>
    public static void BeforeRemove(StoredValueHandle document, ReadOnlySpan<int> location, int start, int count)
    {
        var undo = SaveUnlessTable(document, location, out var container);
        for (var removed = 0; undo is not null && removed < count; removed++)
        {
            // A member cannot be put back at its place in an object.
            var index = start + count - 1 - removed;
            if (container.Kind == JsonKind.Object || JsonBinaryFormat.IsTable(container.ElementAt(index).Address) || count > SingleRemovalsMax)
            {
                document.BeginChange();
                return;
            }

            undo.Add(Removed, document, location, new ArrayState(index, container.Count - removed), container.ElementAt(index).Packed);
        }
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var (document, before) = (database.EditJson(entry), record.State<ArrayState>());
        var location = Resolve(document.Root, record.Bytes);
        var value = document.At(location);
        fixed (byte* content = record.Name)
        {
            switch (record.Operation)
            {
                case Replaced:
                    document.Replace(location, new JsonValue(content));
                    break;
                case MemberAdded when value.TryGetMember(record.Name, out var position, out _):
                    document.RemoveChildren(location, [position]);
                    break;
                case Inserted when value.Count > before.Length:
                    document.RemoveRange(location, before.Index, value.Count - before.Length);
                    break;
                case Removed when value.Count < before.Length:
                    document.Insert(location, before.Index, [new JsonValue(content)]);
                    break;
            }
        }
    }

    /// <summary>Saves a value that lies in one piece. Returns the log if the value is a large container, whose change the caller must record.</summary>
    private static UndoLog? SaveUnlessTable(StoredValueHandle document, ReadOnlySpan<int> location, out JsonValue value)
    {
        var undo = document.BeginPartialChange();
        value = undo is null ? default : new JsonEditor(document).At(location);
        if (undo is null || JsonBinaryFormat.IsTable(value.Address))
        {
            return undo;
        }

        undo.Add(Replaced, document, location, state: default, value.Packed);
        return null;
    }

    private static void Add(this UndoLog undo, byte operation, StoredValueHandle document, ReadOnlySpan<int> location, ArrayState state,
        ReadOnlySpan<byte> content)
    {
        var root = new JsonValue(document.Address);
        WritePath(root, location, undo.ReservePart(operation, state, content, WritePath(root, location, path: default)).Bytes);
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

    private readonly record struct ArrayState(int Index, int Length);
}
