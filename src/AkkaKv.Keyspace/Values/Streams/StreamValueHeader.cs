using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>The header of a Redis stream in memory. It holds the stream's blocks of entries, consumer groups, idempotent producers and metadata.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct StreamValueHeader
{
    /// <summary>The blocks that hold the stream's entries (each a <see cref="StreamBlock"/>), indexed by the id of each block's master entry.</summary>
    public IdTreeHeader Nodes;

    /// <summary>The consumer groups by name: a <see cref="ConsumerGroupState"/> each.</summary>
    public HashTableHeader Groups;

    /// <summary>The state for idempotent XADD; null until first used.</summary>
    public IdempotentProducersHeader* Producers;

    /// <summary>The number of pending entries that XNACK has released, across all groups.</summary>
    public long NackedCount;

    /// <summary>The number of stream entries that are not deleted.</summary>
    public long Length;

    /// <summary>How many entries were ever added to the stream.</summary>
    public long EntriesAdded;

    /// <summary>The last id that was added to the stream.</summary>
    public StreamId LastId;

    /// <summary>The id of the first entry; zero if there is none.</summary>
    public StreamId FirstId;

    /// <summary>The largest id that was deleted by XDEL.</summary>
    public StreamId MaxDeletedId;

    /// <summary>Bytes of the heap that the stream takes.</summary>
    public long Bytes;

    /// <summary>
    /// The id under which <see cref="Snapshots.LargeValueSnapshotRegistry"/> tracks the snapshots that are currently iterating over this stream; 0 if there are
    /// none.
    /// </summary>
    public uint SnapshotLink;

    /// <summary>Frees part of a stream; see <see cref="Types.IMultiBlockValueOperations.FreeSome"/>.</summary>
    public static bool FreeSome(StreamValueHeader* root, NativeHeap heap, ref int budget)
    {
        var nodes = new StreamIdTree(&root->Nodes, heap);
        while (nodes.Count > 0)
        {
            if (budget-- <= 0)
            {
                return false;
            }

            var last = nodes.Last;
            new StreamBlock(last.Value).Free(heap);
            nodes.Remove(last.Id);
        }

        if (root->Producers != null)
        {
            if (!IdempotentProducersHeader.FreeProducers(root->Producers, heap, ref budget))
            {
                return false;
            }

            IdempotentProducersHeader.Free(root->Producers, heap);
            root->Producers = null;
        }

        // First free the consumer groups' pending entries, as far as the budget allows. Then free each group together with all its consumers.
        for (var groups = new TableEnumerator(&root->Groups); groups.MoveNext();)
        {
            if (!ConsumerGroupState.FreePending(ConsumerGroupState.Of(groups.Current), heap, ref budget))
            {
                return false;
            }
        }

        var table = new HashTable(&root->Groups, heap, hasher: null);
        return table.FreeSome(ConsumerGroupState.Free, ref budget);
    }

    /// <summary>Copies a stream; see <see cref="Types.IMultiBlockValueOperations.Copy"/>.</summary>
    public static void Copy(StreamValueHeader* source, StreamValueHeader* target, NativeHeap heap, KeyHasher hasher)
    {
        target->Nodes = default;
        target->Groups = default;
        target->Producers = null;
        target->SnapshotLink = 0;
        var before = heap.UsedBytes;
        var nodes = new StreamIdTree(&target->Nodes, heap);
        for (var position = new StreamIdTree(&source->Nodes, null).First; position.Exists; position = position.Next)
        {
            nodes.Insert(position.Id, StreamBlock.Create(heap, new StreamBlock(position.Value).Pack).Address);
        }

        for (var groups = new TableEnumerator(&source->Groups); groups.MoveNext();)
        {
            ConsumerGroupState.Copy(groups.Current, &target->Groups, heap, hasher);
        }

        if (source->Producers != null)
        {
            target->Producers = IdempotentProducersHeader.Copy(source->Producers, heap, hasher);
        }

        target->Bytes = heap.UsedBytes - before;
    }

    /// <summary>
    /// Moves a consumer group out of its stream into a new stream that has no key, so that the group can be freed in the same way as a deleted stream.
    /// </summary>
    public static KeyValueMemoryBlock Detach(StreamValueHeader* stream, KeyValueMemoryBlock group, NativeHeap heap, KeyHasher hasher)
    {
        var entry = KeyValueMemoryBlock.Create(heap, default, sizeof(StreamValueHeader), sizeof(StreamValueHeader), expirySpace: false);
        entry.SetTypeAndLayout(DataType.Stream, ValueLayout.Structured);
        var detached = (StreamValueHeader*)entry.ValueAddress;
        *detached = default;
        var hash = hasher.Hash(group.Key);
        var before = heap.UsedBytes;
        new HashTable(&detached->Groups, heap, hasher).Insert(hash, group);
        detached->Bytes = heap.UsedBytes - before + group.Cost + ConsumerGroupState.Of(group)->Bytes;
        var groups = new HashTable(&stream->Groups, heap, hasher);
        groups.Step();
        groups.Remove(hash, groups.Find(group, hash));
        return entry;
    }

    /// <summary>
    /// Sets or clears the bit that records whether a given snapshot has visited an item, in all of the stream's listpack nodes, consumer groups, consumers and
    /// producers.
    /// </summary>
    public static void MarkAll(StreamValueHeader* root, byte bit, byte marks)
    {
        for (var position = new StreamIdTree(&root->Nodes, null).First; position.Exists; position = position.Next)
        {
            var node = new StreamBlock(position.Value);
            node.SnapshotMarks = (byte)((node.SnapshotMarks & ~bit) | (marks & bit));
        }

        for (var groups = new TableEnumerator(&root->Groups); groups.MoveNext();)
        {
            groups.Current.Mark(bit, marks);
            for (var consumers = new TableEnumerator(&ConsumerGroupState.Of(groups.Current)->Consumers); consumers.MoveNext();)
            {
                consumers.Current.Mark(bit, marks);
            }
        }

        if (root->Producers == null)
        {
            return;
        }

        for (var producers = new TableEnumerator(&root->Producers->Producers); producers.MoveNext();)
        {
            producers.Current.Mark(bit, marks);
        }
    }
}
