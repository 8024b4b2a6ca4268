using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// One node of a Redis stream: up to a few hundred entries in one listpack, in Redis's format. The listpack begins with a master entry. Later entries store
/// their ids relative to its id, and omit their field names if they equal its names. The layouts of the master entry and of both kinds of entry are:
/// <code>
/// count, deleted, number of fields, field…, 0
/// flags, milliseconds, sequence, number of fields, field, value…, number of elements before this one
/// flags | 2, milliseconds, sequence, value…, number of elements before this one
/// </code>
/// Flag 1 marks an entry that was deleted.
/// </summary>
internal readonly ref struct StreamNode
{
    public const int DeletedFlag = 1;
    public const int SameFieldsFlag = 2;

    public StreamNode(ReadOnlySpan<byte> pack, StreamId masterId)
    {
        Pack = pack;
        MasterId = masterId;
        var at = Listpack.First(pack);
        Count = (int)IntegerAt(pack, at);
        at = Listpack.OffsetAfter(pack, at);
        Deleted = (int)IntegerAt(pack, at);
        at = Listpack.OffsetAfter(pack, at);
        FieldCount = (int)IntegerAt(pack, at);
        FieldsAt = Listpack.OffsetAfter(pack, at);
    }

    /// <summary>The stream node's whole listpack.</summary>
    public ReadOnlySpan<byte> Pack { get; }

    /// <summary>The base id of the stream node. Each entry in the node stores its id as a difference from this id.</summary>
    public StreamId MasterId { get; }

    /// <summary>The number of the stream node's entries that are not deleted.</summary>
    public int Count { get; }

    /// <summary>The number of the stream node's entries that are marked as deleted.</summary>
    public int Deleted { get; }

    /// <summary>The number of fields in the stream node's master entry.</summary>
    public int FieldCount { get; }

    /// <summary>The listpack offset of the master entry's first field.</summary>
    public int FieldsAt { get; }

    /// <summary>The listpack offset of the stream node's first entry; the listpack's end if there is none.</summary>
    public int EntriesAt => Listpack.OffsetAfter(Pack, Skip(Pack, FieldsAt, FieldCount));

    public static unsafe StreamNode Of(IdTreeCursor position) => new(new StreamBlock(position.Value).Pack, position.Id);

    /// <summary>Decodes the stream entry at a listpack offset.</summary>
    public StreamNodeEntry EntryAt(int at)
    {
        var flags = (int)IntegerAt(Pack, at);
        var msAt = Listpack.OffsetAfter(Pack, at);
        var sequenceAt = Listpack.OffsetAfter(Pack, msAt);
        var id = new StreamId(
            MasterId.Ms + (ulong)IntegerAt(Pack, msAt), MasterId.Sequence + (ulong)IntegerAt(Pack, sequenceAt));
        var bodyAt = Listpack.OffsetAfter(Pack, sequenceAt);
        return (flags & SameFieldsFlag) != 0
            ? new StreamNodeEntry(at, flags, id, FieldCount, bodyAt)
            : new StreamNodeEntry(at, flags, id, (int)IntegerAt(Pack, bodyAt), Listpack.OffsetAfter(Pack, bodyAt));
    }

    /// <summary>The listpack offset of the stream entry after the given one; -1 if there is none.</summary>
    public int NextEntryOffset(in StreamNodeEntry entry)
    {
        var elements = entry.HasMasterFields ? entry.FieldCount : entry.FieldCount * 2;
        return Listpack.Next(Pack, Skip(Pack, entry.BodyAt, elements));
    }

    /// <summary>
    /// Returns the listpack offset of the previous stream entry, or -1 if there is none. The given offset must be the start of a stream entry or the end of the
    /// listpack.
    /// </summary>
    public int Before(int at)
    {
        var countAt = Listpack.Previous(Pack, at);
        var elements = IntegerAt(Pack, countAt);
        if (elements == 0)
        {
            return -1;
        }

        for (; elements > 0; elements--)
        {
            countAt = Listpack.Previous(Pack, countAt);
        }

        return countAt;
    }

    /// <summary>The id of the stream node's last entry, even if that entry is marked as deleted.</summary>
    public StreamId LastId
    {
        get
        {
            var at = Before(Pack.Length - 1);
            return at < 0 ? MasterId : EntryAt(at).Id;
        }
    }

    /// <summary>The id of the stream node's first entry that is not marked as deleted; null if there is none.</summary>
    public StreamId? FirstLiveId
    {
        get
        {
            if (Count == 0)
            {
                return null;
            }

            var entry = EntryAt(EntriesAt);
            while (entry.IsDeleted)
            {
                entry = EntryAt(NextEntryOffset(entry));
            }

            return entry.Id;
        }
    }

    /// <summary>
    /// Copies a stream node without its deleted entries, storing the ids relative to a new base id. This is needed because after XSETID, Redis can write a node
    /// with entries below the node's base id, and no search would find those entries.
    /// </summary>
    public ReadOnlySpan<byte> Rebased(StreamId masterId)
    {
        var buffer = new byte[Pack.Length + (2L * (Count + 1) * ListpackEntry.MaxIntegerSize)];
        Listpack.Initialize(buffer);
        var copy = new ListpackAppender(buffer);
        copy.Add(Count);
        copy.Add(0);
        CopyElements(Listpack.Previous(Pack, FieldsAt), EntriesAt, ref copy);
        for (var at = EntriesAt; at >= 0;)
        {
            var entry = EntryAt(at);
            at = NextEntryOffset(entry);
            if (entry.IsDeleted)
            {
                continue;
            }

            copy.Add(entry.Flags);
            copy.Add((long)(entry.Id.Ms - masterId.Ms));
            copy.Add((long)(entry.Id.Sequence - masterId.Sequence));
            CopyElements(Skip(Pack, entry.At, 3), at < 0 ? Pack.Length - 1 : at, ref copy);
        }

        copy.Finish();
        return buffer.AsSpan(0, Listpack.TotalBytes(buffer));
    }

    public static long IntegerAt(ReadOnlySpan<byte> pack, int at)
    {
        Listpack.Get(pack, at).TryGetInteger(out var integer);
        return integer;
    }

    private void CopyElements(int start, int end, ref ListpackAppender copy)
    {
        for (var at = start; at < end; at = Listpack.OffsetAfter(Pack, at))
        {
            copy.Add(Listpack.Get(Pack, at));
        }
    }

    private static int Skip(ReadOnlySpan<byte> pack, int at, int count)
    {
        for (; count > 0; count--)
        {
            at = Listpack.OffsetAfter(pack, at);
        }

        return at;
    }
}

/// <summary>The id, flags and listpack offsets of an entry in a stream node.</summary>
/// <param name="At">The listpack offset at which the stream entry starts, which is where its flags are stored.</param>
/// <param name="Flags">The stream entry's flags: deleted, and same fields as the master entry.</param>
/// <param name="Id">The id of the stream entry.</param>
/// <param name="FieldCount">The number of fields of the stream entry.</param>
/// <param name="BodyAt">The offset of the stream entry's first field, or of its first value if it shares the master entry's fields.</param>
internal readonly record struct StreamNodeEntry(int At, int Flags, StreamId Id, int FieldCount, int BodyAt)
{
    public bool IsDeleted => (Flags & StreamNode.DeletedFlag) != 0;

    public bool HasMasterFields => (Flags & StreamNode.SameFieldsFlag) != 0;
}
