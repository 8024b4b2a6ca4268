using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>
/// A large hash with expiring fields: a hash table of all fields, and a tree of the expiring fields ordered by expiry time. This struct is only a handle; the
/// hash's state is in native memory.
/// </summary>
/// <param name="root">Points to the in-memory header of the large hash with expiring fields.</param>
/// <param name="heap">The heap that holds the hash's blocks; may be null if the hash is only read.</param>
/// <param name="hasher">The hash function; may be null if the hash is only enumerated.</param>
internal readonly unsafe struct ExpiringHashTable(ExpiringHashHeader* root, NativeHeap? heap, KeyHasher? hasher)
{
    /// <summary>The earliest expiry time of any field of the hash, or <see cref="Database.NoExpiry"/> if no field expires.</summary>
    public long NextExpiryMs => root->Expiries.Count == 0 ? Database.NoExpiry : (long)Expiries.At(0).Score;

    /// <summary>The field that expires next; there must be one.</summary>
    public KeyValueMemoryBlock NextExpiring => Expiries.At(0).Element;

    private CollectionElementHashTable Fields => new(&root->Hash.Fields, heap, hasher);

    private OrderStatisticTree Expiries => new(&root->Expiries, heap!);

    /// <summary>Converts an ordinary large hash to the layout that supports field expiry.</summary>
    public static void Begin(StoredValueHandle location)
    {
        var root = new ExpiringHashHeader { Hash = *(LargeHashHeader*)location.Address };
        location.Convert(ValueLayout.ExpiringStructured, new ReadOnlySpan<byte>(&root, sizeof(ExpiringHashHeader)));
    }

    /// <summary>Converts a large hash from the layout that supports field expiry back to the ordinary layout, once no field has an expiry.</summary>
    public static void End(StoredValueHandle location)
    {
        var root = ((ExpiringHashHeader*)location.Address)->Hash;
        location.Convert(ValueLayout.Structured, new ReadOnlySpan<byte>(&root, sizeof(LargeHashHeader)));
    }

    /// <summary>Converts a hash with expiring fields from the compact encoding to the hash table encoding.</summary>
    public static void Convert(StoredValueHandle location)
    {
        var heap = location.Heap;
        var before = heap.UsedBytes;
        var root = default(ExpiringHashHeader);
        var table = new ExpiringHashTable(&root, heap, location.Hasher);
        var view = new HashView(location.Block, location.Hasher);
        table.Fields.Table.Reserve(view.Count + 1);
        Span<byte> fieldScratch = stackalloc byte[CollectionElement.ScratchSize];
        Span<byte> valueScratch = stackalloc byte[CollectionElement.ScratchSize];
        foreach (var field in view)
        {
            var name = field.Name.AsBytes(fieldScratch);
            table.Fields.Set(name, field.Value.AsBytes(valueScratch));
            if (field.ExpireAtMs != Database.NoExpiry)
            {
                table.SetExpiry(name, field.ExpireAtMs);
            }
        }

        root.Hash.Bytes = heap.UsedBytes - before;
        location.Convert(ValueLayout.ExpiringStructured, new ReadOnlySpan<byte>(&root, sizeof(ExpiringHashHeader)));
    }

    /// <summary>Counts the hash fields that have expired but are not removed yet.</summary>
    public long CountExpired(long nowMs) => nowMs <= 0 ? 0 : Expiries.Rank(new ScoreBound(nowMs, behind: false));

    /// <summary>Sets a hash field's value. Returns whether the field is new.</summary>
    public bool Set(ReadOnlySpan<byte> field, ReadOnlySpan<byte> value, bool keepsExpiry)
    {
        var before = heap!.UsedBytes;
        var expireAtMs = EndExpiry(Fields.Find(field));
        var added = Fields.Set(field, value);
        root->Hash.Bytes += heap.UsedBytes - before;
        if (keepsExpiry && expireAtMs != Database.NoExpiry)
        {
            SetExpiry(field, expireAtMs);
        }

        return added;
    }

    /// <summary>Removes a hash field. False if the field does not exist.</summary>
    public bool Remove(ReadOnlySpan<byte> field)
    {
        var before = heap!.UsedBytes;
        EndExpiry(Fields.Find(field));
        var removed = Fields.Remove(field);
        root->Hash.Bytes += heap.UsedBytes - before;
        return removed;
    }

    /// <summary>Sets the expiry time of an existing hash field.</summary>
    public void SetExpiry(ReadOnlySpan<byte> field, long expireAtMs)
    {
        var before = heap!.UsedBytes;
        var table = Fields.Table;
        var slot = table.Find(field, table.Hash(field));
        EndExpiry(slot.Entry);
        if (expireAtMs != Database.NoExpiry)
        {
            var element = slot.Entry;
            table.BeforeChange(element);
            if (!element.HasExpirySpace)
            {
                element = element.CreateReplacement(heap, field, expirySpace: true);
                var old = slot.Entry;
                slot.Bucket->SetAddress(slot.Index, element.Address);
                old.FreeHead(heap);
            }

            element.ExpireAtMs = expireAtMs;
            Expiries.Insert(expireAtMs, element);
        }

        root->Hash.Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes a field's expiry, if it has one, and returns the old expiry.</summary>
    private long EndExpiry(KeyValueMemoryBlock element)
    {
        if (element.IsNull || !element.HasExpiry)
        {
            return Database.NoExpiry;
        }

        var expireAtMs = element.ExpireAtMs;
        Fields.Table.BeforeChange(element);
        Expiries.Remove(expireAtMs, element);
        element.ExpireAtMs = Database.NoExpiry;
        return expireAtMs;
    }
}
