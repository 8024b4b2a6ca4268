using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Edits a stream's entries and metadata. For its consumer groups see <see cref="Groups"/>.</summary>
public readonly unsafe ref struct StreamEditor
{
    private readonly StoredValueHandle _location;

    internal StreamEditor(StoredValueHandle location)
    {
        _location = location;
    }

    /// <summary>A read-only view of the stream's current state.</summary>
    public StreamView View => new(_location.Block, _location.Hasher);

    /// <summary>The up-to-date database entry of the key that holds this stream.</summary>
    public KeyValueEntry Entry => _location.Entry;

    /// <summary>An editor for the stream's consumer groups.</summary>
    public StreamGroupEditor Groups => new(_location);

    /// <summary>An editor for the ids that idempotent XADD remembers for each producer of the stream, to detect duplicates.</summary>
    public StreamProducerEditor Producers => new(_location);

    private StreamValueHeader* Root => (StreamValueHeader*)_location.Address;

    private NativeHeap Heap => _location.Heap;

    private StreamIdTree Nodes => new(&Root->Nodes, _location.Heap);

    /// <summary>Whether a new stream entry with these fields is within the maximum entry size.</summary>
    public static bool Fits<TFields>(in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct => StreamAppender.TextSize(fields) <= StreamAppender.MaxEntrySize;

    /// <summary>Adds an entry to the stream. Its id must be larger than <see cref="StreamView.LastId"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The new entry's id is not larger than the stream's last id.</exception>
    public void Add<TFields>(StreamId id, in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        ArgumentOutOfRangeException.ThrowIfLessThanOrEqual(id, Root->LastId);
        var undo = _location.BeginPartialChange();
        undo?.SaveCounters(Root);
        RemoveEmptyNodesFrom(id);
        BeforeChange(Nodes.Last);
        undo?.SaveMissingNode(id);
        var before = Heap.UsedBytes;
        StreamAppender.Append(Nodes, Heap, _location.Limits, id, fields);
        Root->Length++;
        Root->EntriesAdded++;
        Root->LastId = id;
        if (Root->Length == 1)
        {
            Root->FirstId = id;
        }

        Root->Bytes += Heap.UsedBytes - before;
    }

    /// <summary>Deletes a stream entry by id. False if there is no such entry.</summary>
    public bool Delete(StreamId id)
    {
        var range = View.Range(id, id);
        if (!range.MoveNext())
        {
            return false;
        }

        _location.BeginPartialChange()?.SaveCounters(Root);
        var before = Heap.UsedBytes;
        var (position, entry) = range.Found;
        if (StreamNode.Of(position).Count == 1)
        {
            BeforeChange(position);
            RemoveNode(position);
        }
        else
        {
            MarkDeleted(position, entry);
        }

        Root->Length--;
        if (id > Root->MaxDeletedId)
        {
            Root->MaxDeletedId = id;
        }

        if (id == Root->FirstId || Root->Length == 0)
        {
            FindFirst();
        }

        Root->Bytes += Heap.UsedBytes - before;
        return true;
    }

    /// <summary>Trims the stream by removing its oldest entries, and returns how many were removed.</summary>
    public long Trim(in StreamTrimOptions trim)
    {
        _location.BeginPartialChange()?.SaveCounters(Root);
        var before = Heap.UsedBytes;
        var deleted = 0L;
        try
        {
            for (var position = Nodes.First; position.Exists; position = Nodes.First)
            {
                if (Root->Length <= trim.MaxLength)
                {
                    break;
                }

                var node = StreamNode.Of(position);
                if (trim.Limit > 0 && deleted + node.Count > trim.Limit)
                {
                    break;
                }

                if (trim.MaxLength is { } maxLength ? Root->Length - node.Count >= maxLength : node.LastId < trim.MinId)
                {
                    BeforeChange(position);
                    Root->Length -= node.Count;
                    deleted += node.Count;
                    RemoveNode(position);
                    continue;
                }

                if (!trim.IsApproximate)
                {
                    deleted += TrimWithin(position, trim);
                }

                break;
            }
        }
        finally
        {
            // Update the stream's first id even if copying a listpack node for a snapshot ran out of memory, because the nodes before it have already been
            // removed.
            FindFirst();
            Root->Bytes += Heap.UsedBytes - before;
        }

        return deleted;
    }

    /// <summary>
    /// Trims the stream, removing only those old entries that the filter allows, and returns how many were removed. As in Redis, such a trim is never
    /// approximate, but it still obeys LIMIT.
    /// </summary>
    public long Trim<TFilter>(in StreamTrimOptions trim, ref TFilter filter)
        where TFilter : ITrimFilter, allows ref struct
    {
        _location.BeginPartialChange()?.SaveCounters(Root);
        var deleted = 0L;
        try
        {
            for (var position = Nodes.First; position.Exists && !(Root->Length <= trim.MaxLength);)
            {
                var node = StreamNode.Of(position);
                if (trim.Limit > 0 && deleted + node.Count > trim.Limit)
                {
                    break;
                }

                var isAllOld = trim.MaxLength is { } maxLength ? Root->Length - node.Count >= maxLength : node.LastId < trim.MinId;
                var (masterId, count) = (position.Id, node.Count);
                var deletedHere = FilterWithin(position, trim, ref filter, out var isStopped);
                deleted += deletedHere;
                if (isAllOld && deletedHere == count)
                {
                    BeforeChange(position);
                    var before = Heap.UsedBytes;
                    RemoveNode(position);
                    Root->Bytes += Heap.UsedBytes - before;
                }

                position = isAllOld && !isStopped && masterId.TryNext(out var next) ? Nodes.Seek(next) : default;
            }
        }
        finally
        {
            FindFirst();
        }

        return deleted;
    }

    /// <summary>Sets the stream's metadata.</summary>
    /// <param name="lastId">The stream's new last id. No entry in the stream may have a larger id.</param>
    /// <param name="entriesAdded">How many entries were ever added to the stream, or null to keep the current count.</param>
    /// <param name="maxDeletedId">The largest id that was deleted from the stream, or null to keep the current one.</param>
    public void SetState(StreamId lastId, long? entriesAdded, StreamId? maxDeletedId)
    {
        _location.BeginPartialChange()?.SaveCounters(Root);
        Root->LastId = lastId;
        Root->EntriesAdded = entriesAdded ?? Root->EntriesAdded;
        Root->MaxDeletedId = maxDeletedId ?? Root->MaxDeletedId;
    }

    /// <summary>
    /// Appends a listpack of entries from an RDB file to the stream as one node. The listpack must be validated, and its undeleted entries must have higher ids
    /// than all existing ones. Afterwards, call <see cref="SetState"/> with the stream's metadata from the file.
    /// </summary>
    /// <param name="masterId">The listpack's base id. Its stream entries store their ids as differences from this id.</param>
    /// <param name="pack">The stream node's validated listpack.</param>
    /// <param name="count">The number of stream entries in the listpack, not counting deleted ones.</param>
    public void AddNode(StreamId masterId, ReadOnlySpan<byte> pack, int count)
    {
        _location.BeginChange();
        var node = new StreamNode(pack, masterId);
        if (node.FirstLiveId is { } first && first < masterId)
        {
            pack = node.Rebased(first);
            masterId = first;
            RemoveEmptyNodesFrom(first);
        }

        var before = Heap.UsedBytes;
        Nodes.Insert(masterId, StreamBlock.Create(Heap, pack).Address);
        var isFirst = Root->Length == 0 && count > 0;
        Root->Length += count;
        if (isFirst)
        {
            FindFirst();
        }

        Root->Bytes += Heap.UsedBytes - before;
    }

    /// <summary>Adds or replaces a node, or removes it if the listpack is empty. The stream's length and ids stay as they are.</summary>
    internal void ReplaceNode(StreamId masterId, ReadOnlySpan<byte> pack)
    {
        var before = Heap.UsedBytes;
        if (Nodes.Find(masterId) is { Exists: true } position)
        {
            BeforeChange(position);
            RemoveNode(position);
        }

        if (!pack.IsEmpty)
        {
            Nodes.Insert(masterId, StreamBlock.Create(Heap, pack).Address);
        }

        Root->Bytes += Heap.UsedBytes - before;
    }

    private static int MarkDeleted(Span<byte> buffer, in StreamNodeEntry entry) =>
        Listpack.Replace(buffer, entry.At, new CollectionElement(entry.Flags | StreamNode.DeletedFlag));

    private static void SetCounts(Span<byte> buffer, int count, int deleted)
    {
        var at = Listpack.First(buffer);
        Listpack.Replace(buffer, at, new CollectionElement(count));
        Listpack.Replace(buffer, Listpack.OffsetAfter(buffer, at), new CollectionElement(deleted));
    }

    private int TrimWithin(IdTreeCursor position, in StreamTrimOptions trim)
    {
        BeforeChange(position);
        var block = new StreamBlock(position.Value).WithRoom(Heap, 2 * ListpackEntry.MaxIntegerSize);
        position.Value = block.Address;
        var node = StreamNode.Of(position);
        var deleted = 0;
        for (var at = node.EntriesAt; at >= 0 && at < node.Pack.Length - 1;)
        {
            var entry = node.EntryAt(at);
            if (trim.MaxLength is { } maxLength ? Root->Length <= maxLength : entry.Id >= trim.MinId)
            {
                break;
            }

            at = node.NextEntryOffset(entry);
            if (entry.IsDeleted)
            {
                continue;
            }

            var moved = MarkDeleted(block.Buffer, entry) - node.Pack.Length;
            deleted++;
            Root->Length--;
            if (moved == 0)
            {
                continue;
            }

            // Marking the stream entry as deleted changed the listpack's length, because its flags were stored in a longer encoding than necessary. Adjust the
            // offsets.
            node = StreamNode.Of(position);
            at = at < 0 ? at : at + moved;
        }

        SetCounts(block.Buffer, node.Count - deleted, node.Deleted + deleted);
        return deleted;
    }

    private int FilterWithin<TFilter>(IdTreeCursor position, in StreamTrimOptions trim, ref TFilter filter, out bool isStopped)
        where TFilter : ITrimFilter, allows ref struct
    {
        isStopped = false;
        var deleted = 0;
        var node = StreamNode.Of(position);
        for (var at = node.EntriesAt; !isStopped && at >= 0 && at < node.Pack.Length - 1;)
        {
            var entry = node.EntryAt(at);
            if (trim.MaxLength is { } maxLength ? Root->Length <= maxLength : entry.Id >= trim.MinId)
            {
                break;
            }

            at = node.NextEntryOffset(entry);
            var decision = entry.IsDeleted ? TrimDecision.Keep : filter.Decide(entry.Id);
            isStopped = decision == TrimDecision.Stop;
            if (decision != TrimDecision.Remove)
            {
                continue;
            }

            var (length, before) = (node.Pack.Length, Heap.UsedBytes);
            MarkDeleted(position, entry);
            Root->Bytes += Heap.UsedBytes - before;
            Root->Length--;
            deleted++;

            // Marking the stream entry as deleted may have reallocated the listpack and resized the flags and counters in it, so reload the listpack and adjust
            // the offset.
            node = StreamNode.Of(position);
            at = at < 0 ? at : at + node.Pack.Length - length;
        }

        return deleted;
    }

    private void MarkDeleted(IdTreeCursor position, in StreamNodeEntry entry)
    {
        BeforeChange(position);
        var node = StreamNode.Of(position);
        var (count, deleted) = (node.Count, node.Deleted);
        var block = new StreamBlock(position.Value).WithRoom(Heap, 3 * ListpackEntry.MaxIntegerSize);
        position.Value = block.Address;
        MarkDeleted(block.Buffer, entry);
        SetCounts(block.Buffer, count - 1, deleted + 1);
    }

    /// <summary>
    /// Call before changing a listpack node of the stream, so that running snapshots and the undo log can copy it. Does nothing if the cursor points
    /// to no node.
    /// </summary>
    private void BeforeChange(IdTreeCursor position)
    {
        if (!position.Exists)
        {
            return;
        }

        _location.BeginPartialChange()?.SaveNode(position);
        if (Root->SnapshotLink != 0)
        {
            Heap.Walks.BeforeChange(Root->SnapshotLink, new StreamBlock(position.Value));
        }
    }

    /// <summary>
    /// Before a stream entry is added, removes the listpack nodes whose base id is at or above the new id, so that the nodes stay in id order. Such nodes exist
    /// if a trim left only deleted entries in them and XSETID then lowered the last id. They hold no live entries, because the new id is above all live entries
    /// and no live entry is below its node's base id.
    /// </summary>
    private void RemoveEmptyNodesFrom(StreamId id)
    {
        while (Nodes.Last is { Exists: true } last && last.Id >= id)
        {
            BeforeChange(last);
            var before = Heap.UsedBytes;
            RemoveNode(last);
            Root->Bytes += Heap.UsedBytes - before;
        }
    }

    private void RemoveNode(IdTreeCursor position)
    {
        new StreamBlock(position.Value).Free(Heap);
        Nodes.Remove(position.Id);
    }

    private void FindFirst()
    {
        var range = View.Range(StreamId.Min, StreamId.Max);
        Root->FirstId = Root->Length > 0 && range.MoveNext() ? range.Current.Id : StreamId.Min;
    }
}
