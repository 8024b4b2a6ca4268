using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>Appends an entry to a stream's last listpack, or to a new listpack if the last is full.</summary>
internal static unsafe class StreamAppender
{
    /// <summary>The maximum total size in bytes of a stream entry's fields and values, as in Redis.</summary>
    public const long MaxEntrySize = 1 << 30;

    // The maximum bytes that appending a stream entry needs for integers in the listpack: the entry's flags, id, field count and element count, plus the entry
    // count in the listpack's header entry, whose encoding may grow.
    private const int IntegersSize = 6 * ListpackEntry.MaxIntegerSize;

    public static void Append<TFields>(StreamIdTree nodes, NativeHeap heap, EncodingLimits limits, StreamId id, in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        var size = TextSize(fields);
        var last = nodes.Last;
        if (last.Exists && IsFull(StreamNode.Of(last), size, limits))
        {
            last.Value = new StreamBlock(last.Value).ShrinkToFit(heap).Address;
            last = default;
        }

        var room = checked((int)size + (fields.Count * 2 * ListpackEntry.MaxOverhead) + IntegersSize);
        var hasMasterFields = true;
        if (!last.Exists)
        {
            var created = StreamBlock.Create(heap, checked(Listpack.EmptySize + room + FieldsRoom(fields) + IntegersSize));
            WriteMaster(created.Buffer, fields);
            nodes.Insert(id, created.Address);
            last = nodes.Last;
        }
        else
        {
            var block = new StreamBlock(last.Value).WithRoom(heap, room);
            last.Value = block.Address;
            var node = StreamNode.Of(last);
            hasMasterFields = HasFields(node, fields);
            Listpack.Replace(block.Buffer, Listpack.First(block.Buffer), new CollectionElement(node.Count + 1));
        }

        WriteEntry(new StreamBlock(last.Value).Buffer, last.Id, id, fields, hasMasterFields);
    }

    /// <summary>The total size of a stream entry's field names and values, in bytes.</summary>
    public static long TextSize<TFields>(in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        var size = 0L;
        for (var i = 0; i < fields.Count; i++)
        {
            size += fields.Field(i).Length + fields.Value(i).Length;
        }

        return size;
    }

    private static bool IsFull(StreamNode node, long added, EncodingLimits limits)
    {
        var maxBytes = limits.StreamNodeMaxBytes is 0 or > MaxEntrySize ? MaxEntrySize : limits.StreamNodeMaxBytes;
        return node.Pack.Length + added >= maxBytes
            || (limits.StreamNodeMaxEntries > 0 && node.Count + node.Deleted >= limits.StreamNodeMaxEntries);
    }

    private static int FieldsRoom<TFields>(in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        var size = 0;
        for (var i = 0; i < fields.Count; i++)
        {
            size += fields.Field(i).Length + ListpackEntry.MaxOverhead;
        }

        return size;
    }

    private static bool HasFields<TFields>(StreamNode node, in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        if (node.FieldCount != fields.Count)
        {
            return false;
        }

        var at = node.FieldsAt;
        for (var i = 0; i < fields.Count; i++)
        {
            if (!Listpack.Get(node.Pack, at).Equals(fields.Field(i)))
            {
                return false;
            }

            at = Listpack.OffsetAfter(node.Pack, at);
        }

        return true;
    }

    private static void WriteMaster<TFields>(Span<byte> buffer, in TFields fields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        var appender = new ListpackAppender(buffer);
        appender.Add(1);
        appender.Add(0);
        appender.Add(fields.Count);
        for (var i = 0; i < fields.Count; i++)
        {
            appender.Add(CollectionElement.Canonical(fields.Field(i)));
        }

        appender.Add(0);
        appender.Finish();
    }

    private static void WriteEntry<TFields>(Span<byte> buffer, StreamId masterId, StreamId id, in TFields fields, bool hasMasterFields)
        where TFields : IStreamEntryFieldSource, allows ref struct
    {
        var appender = new ListpackAppender(buffer);
        appender.Add(hasMasterFields ? StreamNode.SameFieldsFlag : 0);
        appender.Add((long)(id.Ms - masterId.Ms));
        appender.Add((long)(id.Sequence - masterId.Sequence));
        if (!hasMasterFields)
        {
            appender.Add(fields.Count);
        }

        for (var i = 0; i < fields.Count; i++)
        {
            if (!hasMasterFields)
            {
                appender.Add(CollectionElement.Canonical(fields.Field(i)));
            }

            appender.Add(CollectionElement.Canonical(fields.Value(i)));
        }

        appender.Add(hasMasterFields ? fields.Count + 3 : (fields.Count * 2) + 4);
        appender.Finish();
    }
}
