using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>
/// The in-memory header of a large hash with expiring fields. It starts with the header of an ordinary large hash, so code that ignores expiries can treat both
/// alike. Each expiring field stores its expiry time in its own memory block.
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct ExpiringHashHeader
{
    /// <summary>The hash's table of fields, and the memory usage of the whole hash.</summary>
    public LargeHashHeader Hash;

    /// <summary>The hash's expiring fields, ordered by expiry time.</summary>
    public OrderStatisticTreeHeader Expiries;

    /// <summary>Frees part of a large hash with expiring fields; see <see cref="Types.IMultiBlockValueOperations.FreeSome"/>.</summary>
    public static bool FreeSome(ExpiringHashHeader* root, NativeHeap heap, ref int budget) =>
        new OrderStatisticTree(&root->Expiries, heap).FreeSome(ref budget, ownsElements: false) && LargeHashHeader.FreeSome(&root->Hash, heap, ref budget);

    /// <summary>Copies a large hash with expiring fields; see <see cref="Types.IMultiBlockValueOperations.Copy"/>.</summary>
    public static void Copy(ExpiringHashHeader* source, ExpiringHashHeader* target, NativeHeap heap, KeyHasher hasher)
    {
        var before = heap.UsedBytes;
        target->Expiries = default;
        LargeHashHeader.Copy(&source->Hash, &target->Hash, heap, hasher);
        var fields = new CollectionElementHashTable(&target->Hash.Fields, heap, hasher);
        var expiries = new OrderStatisticTree(&target->Expiries, heap);
        for (var cursor = new OrderStatisticTree(&source->Expiries, heap).At(0); cursor.Exists; cursor.MoveNext())
        {
            expiries.Append(cursor.Score, fields.Find(cursor.Element.Key));
        }

        target->Hash.Bytes = heap.UsedBytes - before;
    }
}
