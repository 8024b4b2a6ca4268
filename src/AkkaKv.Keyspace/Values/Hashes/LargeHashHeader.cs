using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Hashes;

/// <summary>The in-memory header of a large hash. It contains the hash table of the fields and their values.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct LargeHashHeader
{
    /// <summary>The hash table of the hash's fields.</summary>
    public HashTableHeader Fields;

    /// <summary>The heap memory, in bytes, used by the hash's fields and its hash table.</summary>
    public long Bytes;

    /// <summary>Frees part of a large hash; see <see cref="Types.IMultiBlockValueOperations.FreeSome"/>.</summary>
    public static bool FreeSome(LargeHashHeader* root, NativeHeap heap, ref int budget) => CollectionElementHashTable.FreeSome(&root->Fields, heap, ref budget);

    /// <summary>Copies a large hash; see <see cref="Types.IMultiBlockValueOperations.Copy"/>.</summary>
    public static void Copy(LargeHashHeader* source, LargeHashHeader* target, NativeHeap heap, KeyHasher hasher)
    {
        *target = default;
        var before = heap.UsedBytes;
        new CollectionElementHashTable(&target->Fields, heap, hasher).CopyFrom(&source->Fields);
        target->Bytes = heap.UsedBytes - before;
    }
}
