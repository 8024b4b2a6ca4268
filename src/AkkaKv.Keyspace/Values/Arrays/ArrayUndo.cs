using AkkaKv.Keyspace.Undo;

namespace AkkaKv.Keyspace.Values.Arrays;

/// <summary>Saves and restores the elements of an array, and the index of its next insertion.</summary>
internal static class ArrayUndo
{
    private const byte Hole = 0;
    private const byte Element = 1;
    private const byte Cursor = 2;

    public static void SaveIndex(this UndoLog undo, ArrayView array, ulong index)
    {
        Span<byte> buffer = stackalloc byte[ArrayElement.BufferLength];
        var exists = array.TryGet(index, out var element);
        undo.AddPart(exists ? Element : Hole, index, bytes: exists ? element.ToText(buffer) : default);
    }

    public static void SaveElements(this UndoLog undo, ArrayView array, ulong low, ulong high)
    {
        for (var elements = array.Between(low, high); elements.MoveNext();)
        {
            undo.SaveIndex(array, elements.Index);
        }
    }

    public static void SaveCursor(this UndoLog undo, ArrayView array) => undo.AddPart(Cursor, array.Next);

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var (array, index) = (new ArrayEditor(database.LocationOf(entry)), record.State<ulong>());
        switch (record.Operation)
        {
            case Hole:
                array.Remove(index, index);
                break;
            case Element:
                array.Set(index, record.Bytes);
                break;
            default:
                array.Seek(index);
                break;
        }
    }
}
