using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.Sets;

/// <summary>The in-memory header of a large set, which is stored as a hash table with the members as keys and empty values.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct LargeSetHeader
{
    /// <summary>The hash table of the set's members.</summary>
    public HashTableHeader Members;

    /// <summary>The bytes of native memory used by the set's members and its hash table.</summary>
    public long Bytes;

    /// <summary>Frees part of a large set; see <see cref="Types.IMultiBlockValueOperations.FreeSome"/>.</summary>
    public static bool FreeSome(LargeSetHeader* root, NativeHeap heap, ref int budget) => CollectionElementHashTable.FreeSome(&root->Members, heap, ref budget);

    /// <summary>Copies a large set; see <see cref="Types.IMultiBlockValueOperations.Copy"/>.</summary>
    public static void Copy(LargeSetHeader* source, LargeSetHeader* target, NativeHeap heap, KeyHasher hasher)
    {
        *target = default;
        var before = heap.UsedBytes;
        new CollectionElementHashTable(&target->Members, heap, hasher).CopyFrom(&source->Members);
        target->Bytes = heap.UsedBytes - before;
    }
}
