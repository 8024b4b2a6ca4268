using AkkaKv.Keyspace.Undo;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>Saves and restores the elements of a large list, by their indexes.</summary>
internal static unsafe class ListUndo
{
    private const byte Inserted = 0;
    private const byte Replaced = 1;
    private const byte Removed = 2;

    public static void SaveInsertion(this UndoLog undo, LargeListHeader* list, long index) =>
        undo.AddPart(Inserted, new Before(index, list->Count, list->IsQuicklist));

    public static void SaveElement(this UndoLog undo, LargeListHeader* list, long index)
    {
        var before = new Before(index, list->Count, list->IsQuicklist);
        var node = ListView.FindNode(list, ref index);
        undo.AddPart(Replaced, before, bytes: EntriesOf(node, (int)index, count: 1));
    }

    /// <summary>Saves the elements that are about to be removed from one end, with one record for each node.</summary>
    public static void SaveEnd(this UndoLog undo, LargeListHeader* list, long count, bool fromEnd)
    {
        var length = list->Count;
        for (var node = fromEnd ? list->Last : list->First; count > 0; node = fromEnd ? node.Previous : node.Next)
        {
            var taken = (int)Math.Min(count, node.Count);
            var before = new Before(fromEnd ? length - taken : 0, length, list->IsQuicklist);
            undo.AddPart(Removed, before, bytes: EntriesOf(node, fromEnd ? node.Count - taken : 0, taken));
            count -= taken;
            length -= taken;
        }
    }

    /// <summary>Saves the elements that <see cref="ListNode.RemoveEqual"/> is about to remove. Returns false if there are none.</summary>
    /// <param name="undo">The log.</param>
    /// <param name="list">The list.</param>
    /// <param name="node">The node to search.</param>
    /// <param name="passed">How many remaining elements lie between the node and the end at which the search has begun.</param>
    /// <param name="element">The element to remove.</param>
    /// <param name="fromEnd">Whether the search goes backwards.</param>
    /// <param name="budget">The most elements to remove.</param>
    public static bool SaveEqual(this UndoLog undo, LargeListHeader* list, ListNode node, long passed, CollectionElement element, bool fromEnd, long budget)
    {
        var (length, at) = (list->Count, fromEnd ? node.End : node.Start);
        for (var left = node.Count; left > 0 && list->Count - length < budget; left--)
        {
            var size = fromEnd ? node.SizeBefore(at) : node.SizeAt(at);
            var encoded = new ReadOnlySpan<byte>(node.Address + (fromEnd ? at - size : at), size);
            at += fromEnd ? -size : size;
            if (ListpackEntry.Matches(in encoded[0], element))
            {
                undo.AddPart(Removed, new Before(fromEnd ? length - 1 - passed : passed, length, list->IsQuicklist), bytes: encoded);
                length--;
            }
            else
            {
                passed++;
            }
        }

        return length < list->Count;
    }

    public static void Apply(Database database, KeyValueEntry entry, UndoRecord record)
    {
        var before = record.State<Before>();
        var list = database.EditList(entry);
        if (record.Operation == Replaced)
        {
            list.Set(before.Index, ListpackEntry.Read(in record.Bytes[0]).AsBytes(stackalloc byte[CollectionElement.ScratchSize]));
        }
        else if (record.Operation == Inserted && list.View.Count > before.Length)
        {
            list.RemoveAt(before.Index);
        }
        else if (record.Operation == Removed && list.View.Count < before.Length)
        {
            Reinsert(list, before.Index, record.Bytes);
        }

        ((LargeListHeader*)entry.Block.ValueAddress)->IsQuicklist = before.IsQuicklist;
    }

    private static void Reinsert(ListEditor list, long index, ReadOnlySpan<byte> entries)
    {
        Span<byte> scratch = stackalloc byte[CollectionElement.ScratchSize];
        if (index > 0)
        {
            for (; !entries.IsEmpty; entries = entries[ListpackEntry.SizeAt(in entries[0])..])
            {
                list.Insert(index++, ListpackEntry.Read(in entries[0]).AsBytes(scratch));
            }

            return;
        }

        fixed (byte* start = entries)
        {
            for (var end = entries.Length; end > 0;)
            {
                end -= ListpackEntry.SizeBefore(in start[end]);
                list.PushFirst(ListpackEntry.Read(in start[end]).AsBytes(scratch));
            }
        }
    }

    private static ReadOnlySpan<byte> EntriesOf(ListNode node, int first, int count) =>
        node.Entries[(node.Seek(first) - node.Start)..(node.Seek(first + count) - node.Start)];

    /// <summary>Where a change is made, and the list's length and encoding before it.</summary>
    private readonly record struct Before(long Index, long Length, bool IsQuicklist);
}
