using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Streams;

/// <summary>
/// The state of a consumer group, stored in a hash table entry under the group's name. That entry never moves in memory while the group exists.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ConsumerGroupState
{
    /// <summary>The id of the last stream entry that was delivered to the consumer group.</summary>
    public StreamId LastId;

    /// <summary>How many entries the group has read, or <see cref="StreamGroup.UnknownEntriesRead"/>.</summary>
    public long EntriesRead;

    /// <summary>
    /// The consumer group's pending entries (delivered but not yet acknowledged), as a tree from entry id to <see cref="PendingEntryState"/>.
    /// </summary>
    public IdTreeHeader Pending;

    /// <summary>
    /// The pending entries that XNACK has released and that therefore have no consumer. They are keyed by <see cref="PendingEntryState.TimeKey"/>, which sorts
    /// them in the order of their release.
    /// </summary>
    public IdTreeHeader Nacked;

    /// <summary>
    /// The pending entries that have a consumer, by <see cref="PendingEntryState.TimeKey"/>. Maintained only if <see cref="IsOrderedByTime"/>.
    /// </summary>
    public IdTreeHeader ByTime;

    /// <summary>The <see cref="PendingEntryState.Serial"/> for the next stream entry that the consumer group delivers or that XNACK releases.</summary>
    public ulong NextSerial;

    /// <summary>The consumer group's hash table from consumer name to <see cref="ConsumerState"/>.</summary>
    public HashTableHeader Consumers;

    /// <summary>Bytes of heap memory that the consumer group takes, excluding its own hash table entry.</summary>
    public long Bytes;

    /// <summary>
    /// Whether the consumer group maintains the <see cref="ByTime"/> index. It does so from its first XREADGROUP with CLAIM onwards, so that groups that never
    /// use CLAIM avoid the cost.
    /// </summary>
    public bool IsOrderedByTime;

    public static ConsumerGroupState* Of(KeyValueMemoryBlock element) => (ConsumerGroupState*)element.ValueAddress;

    /// <summary>Adds a new consumer group to a stream's table of groups.</summary>
    public static KeyValueMemoryBlock Create(HashTableHeader* groups, NativeHeap heap, KeyHasher hasher, ReadOnlySpan<byte> name)
    {
        var state = default(ConsumerGroupState);
        var table = new CollectionElementHashTable(groups, heap, hasher);
        table.Set(name, new ReadOnlySpan<byte>(&state, sizeof(ConsumerGroupState)));
        return table.Find(name);
    }

    /// <summary>Frees the group's pending entries until <paramref name="budget"/> is used up; true when none is left.</summary>
    public static bool FreePending(ConsumerGroupState* group, NativeHeap heap, ref int budget)
    {
        var pending = new StreamIdTree(&group->Pending, heap);
        while (pending.Count > 0)
        {
            if (budget-- <= 0)
            {
                return false;
            }

            var last = pending.Last;
            PendingEntryState.Free((PendingEntryState*)last.Value, heap);
            pending.Remove(last.Id);
        }

        for (var consumers = new TableEnumerator(&group->Consumers); consumers.MoveNext();)
        {
            if (!FreeIndex(&ConsumerState.Of(consumers.Current)->Pending, heap, ref budget))
            {
                return false;
            }
        }

        return FreeIndex(&group->Nacked, heap, ref budget) && FreeIndex(&group->ByTime, heap, ref budget);
    }

    /// <summary>Frees a consumer group and its consumers. The group must have no pending entries left.</summary>
    public static void Free(KeyValueMemoryBlock element, NativeHeap heap)
    {
        var unlimited = int.MaxValue;
        CollectionElementHashTable.FreeSome(&Of(element)->Consumers, heap, ref unlimited);
        element.FreeBlocks(heap);
    }

    /// <summary>Copies a consumer group into a stream's table of groups.</summary>
    public static void Copy(KeyValueMemoryBlock source, HashTableHeader* groups, NativeHeap heap, KeyHasher hasher)
    {
        var from = Of(source);
        var to = Of(Create(groups, heap, hasher, source.Key));
        to->LastId = from->LastId;
        to->EntriesRead = from->EntriesRead;
        to->NextSerial = from->NextSerial;
        var before = heap.UsedBytes;
        var pending = new StreamIdTree(&to->Pending, heap);
        for (var consumers = new TableEnumerator(&from->Consumers); consumers.MoveNext();)
        {
            var consumer = ConsumerState.Create(&to->Consumers, heap, hasher, consumers.Current.Key);
            var original = ConsumerState.Of(consumers.Current);
            ConsumerState.Of(consumer)->SeenAtMs = original->SeenAtMs;
            ConsumerState.Of(consumer)->ActiveAtMs = original->ActiveAtMs;
            var own = new StreamIdTree(&ConsumerState.Of(consumer)->Pending, heap);
            for (var position = new StreamIdTree(&original->Pending, null).First; position.Exists; position = position.Next)
            {
                var copy = PendingEntryState.Create(heap);
                *copy = *(PendingEntryState*)position.Value;
                copy->Consumer = consumer.Address;
                own.Insert(position.Id, (byte*)copy);
                pending.Insert(position.Id, (byte*)copy);
            }
        }

        for (var position = new StreamIdTree(&from->Nacked, null).First; position.Exists; position = position.Next)
        {
            var copy = PendingEntryState.Create(heap);
            *copy = *(PendingEntryState*)position.Value;
            new StreamIdTree(&to->Nacked, heap).Insert(position.Id, (byte*)copy);
            pending.Insert(copy->Id, (byte*)copy);
        }

        to->Bytes = heap.UsedBytes - before;
    }

    private static bool FreeIndex(IdTreeHeader* root, NativeHeap heap, ref int budget)
    {
        var index = new StreamIdTree(root, heap);
        while (index.Count > 0)
        {
            if (budget-- <= 0)
            {
                return false;
            }

            index.Remove(index.Last.Id);
        }

        return true;
    }
}

/// <summary>
/// The state of a stream consumer, stored in a hash table entry under the consumer's name. That entry never moves in memory while the consumer exists.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ConsumerState
{
    /// <summary>When the consumer was last seen, Unix milliseconds.</summary>
    public long SeenAtMs;

    /// <summary>When the consumer last received an entry to acknowledge, Unix milliseconds, or <see cref="StreamConsumer.NeverActive"/>.</summary>
    public long ActiveAtMs;

    /// <summary>The consumer's pending entries, which share their <see cref="PendingEntryState"/>s with the group.</summary>
    public IdTreeHeader Pending;

    public static ConsumerState* Of(KeyValueMemoryBlock element) => (ConsumerState*)element.ValueAddress;

    /// <summary>Adds a new consumer to a group's table of consumers.</summary>
    public static KeyValueMemoryBlock Create(HashTableHeader* consumers, NativeHeap heap, KeyHasher hasher, ReadOnlySpan<byte> name)
    {
        var state = default(ConsumerState);
        var table = new CollectionElementHashTable(consumers, heap, hasher);
        table.Set(name, new ReadOnlySpan<byte>(&state, sizeof(ConsumerState)));
        return table.Find(name);
    }
}

/// <summary>
/// A pending entry of a consumer group: a stream entry that was delivered but not acknowledged. It is allocated separately, and both the group and the consumer
/// point to it.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct PendingEntryState
{
    /// <summary>The id of the pending stream entry.</summary>
    public StreamId Id;

    /// <summary>A serial number that orders a consumer group's deliveries and XNACK releases within the same millisecond.</summary>
    public ulong Serial;

    /// <summary>When the pending entry was last delivered, Unix milliseconds.</summary>
    public long DeliveredAtMs;

    /// <summary>How often the pending entry was delivered.</summary>
    public long Deliveries;

    /// <summary>A pointer to the consumer that received the pending entry; null if XNACK has released the entry.</summary>
    public byte* Consumer;

    /// <summary>The pending entry's sort key in the consumer group's time-ordered indexes: its delivery time, then its serial number.</summary>
    public readonly StreamId TimeKey => new((ulong)Math.Max(DeliveredAtMs, 0), Serial);

    public static PendingEntryState* Create(NativeHeap heap)
    {
        var state = (PendingEntryState*)heap.Allocate(sizeof(PendingEntryState), out _);
        *state = default;
        return state;
    }

    public static void Free(PendingEntryState* state, NativeHeap heap) => heap.Free((byte*)state, SizeClasses.ClassOf(sizeof(PendingEntryState)));
}
