using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// The hash table that holds the elements of one large hash, set or sorted set. Each element is a memory block with the field or member as its key and the
/// associated data as its value. This struct is only a handle; the table's state is in native memory.
/// </summary>
/// <param name="root">The address of the hash table's state, which is embedded in the header of the large hash, set or sorted set.</param>
/// <param name="heap">The heap that holds the table and its elements; may be null if the table is only read.</param>
/// <param name="hasher">The hash function; may be null if the table is only enumerated.</param>
internal readonly unsafe struct CollectionElementHashTable(HashTableHeader* root, NativeHeap? heap, KeyHasher? hasher)
{
    public HashTable Table => new(root, heap!, hasher);

    /// <summary>Finds a field or member in the collection's hash table. Returns its memory block, or a null block if it is missing.</summary>
    public KeyValueMemoryBlock Find(ReadOnlySpan<byte> element)
    {
        var table = Table;
        return table.Find(element, table.Hash(element)).Entry;
    }

    /// <summary>Sets the value of a field or member in the collection's hash table, adding it if it is missing. Returns true if it was added.</summary>
    public bool Set(ReadOnlySpan<byte> element, ReadOnlySpan<byte> value)
    {
        var table = Table;
        var hash = table.Hash(element);
        table.Step();
        var slot = table.Find(element, hash);
        var old = slot.Entry;
        if (slot.Exists)
        {
            table.BeforeChange(old);
        }

        if (slot.Exists && StoredValueHandle.ShouldShrinkInPlace(old, value.Length))
        {
            value.CopyTo(old.ValueRoom(value.Length));
            old.SetValueLength(value.Length);
            return false;
        }

        var entry = KeyValueMemoryBlock.Create(heap!, element, value.Length, value.Length, expirySpace: false);
        value.CopyTo(entry.Value);
        if (!slot.Exists)
        {
            table.Insert(hash, entry);
            return true;
        }

        slot.Bucket->SetAddress(slot.Index, entry.Address);
        old.FreeBlocks(heap!);
        return false;
    }

    /// <summary>Removes a field or member from the collection's hash table. Returns false if it does not exist.</summary>
    public bool Remove(ReadOnlySpan<byte> element)
    {
        var table = Table;
        var hash = table.Hash(element);
        table.Step();
        var slot = table.Find(element, hash);
        if (!slot.Exists)
        {
            return false;
        }

        var entry = slot.Entry;
        table.BeforeChange(entry);
        table.Remove(hash, slot);
        entry.FreeBlocks(heap!);
        return true;
    }

    public TableEnumerator GetEnumerator() => new(root);

    /// <summary>
    /// Frees a collection's elements and then its hash table, stopping when <paramref name="budget"/> is used up. Returns true once everything is freed.
    /// </summary>
    public static bool FreeSome(HashTableHeader* root, NativeHeap heap, ref int budget)
    {
        var table = new HashTable(root, heap, hasher: null);
        return table.FreeSome(static (entry, owner) => entry.FreeBlocks(owner), ref budget);
    }

    /// <summary>Fills an empty table with copies of the elements of another, which may be in another heap.</summary>
    public void CopyFrom(HashTableHeader* source)
    {
        var table = Table;
        table.Reserve(source->Count);
        for (var elements = new TableEnumerator(source); elements.MoveNext();)
        {
            var element = elements.Current;
            var copy = KeyValueMemoryBlock.Create(heap!, element.Key, element.ValueLength, element.ValueLength, element.HasExpiry);
            element.Value.CopyTo(copy.Value);
            if (element.HasExpiry)
            {
                copy.ExpireAtMs = element.ExpireAtMs;
            }

            table.Insert(table.Hash(copy.Key), copy);
        }
    }
}
