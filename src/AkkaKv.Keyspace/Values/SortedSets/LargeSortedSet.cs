using System.Diagnostics;
using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// A large sorted set: a hash table finds an element by its member, and a B+ tree with subtree counts keeps the elements in order. This struct is only a
/// handle; the sorted set's state is in native memory.
/// </summary>
/// <remarks>
/// The allocator (<c>heap</c>) may be null if the sorted set is only read. The hash function (<c>hasher</c>) may be null if the set is only enumerated.
/// </remarks>
internal readonly unsafe struct LargeSortedSet(LargeSortedSetHeader* root, NativeHeap? heap, KeyHasher? hasher)
{
    /// <summary>Frees about as many of the sorted set's elements as the budget allows. Returns true when only the sorted set's header is left.</summary>
    public static bool FreeSome(LargeSortedSetHeader* root, NativeHeap heap, ref int budget)
    {
        // The hash table is only being freed here, never searched, so it needs no hasher.
        var table = new HashTable(&root->Table, heap, hasher: null);
        return new OrderStatisticTree(&root->Tree, heap).FreeSome(ref budget) && table.FreeSome(static (_, _) => { }, ref budget);
    }

    /// <summary>Copies the sorted set into <paramref name="heap"/>, and writes the copy's header to <paramref name="target"/>.</summary>
    public static void Copy(LargeSortedSetHeader* source, LargeSortedSetHeader* target, NativeHeap heap, KeyHasher hasher)
    {
        *target = default;
        var copy = new LargeSortedSet(target, heap, hasher);
        var tree = new OrderStatisticTree(&source->Tree, heap);
        copy.Reserve(tree.Count);
        for (var cursor = tree.At(0); cursor.Exists; cursor.MoveNext())
        {
            copy.Append(cursor.Element.Key, cursor.Score);
        }
    }

    public long Count => root->Tree.Count;

    /// <summary>The B+ tree that orders the sorted set's elements by score.</summary>
    public OrderStatisticTree Tree => new(&root->Tree, heap!);

    /// <summary>The hash table that finds the sorted set's elements by member.</summary>
    public HashTable Table => new(&root->Table, heap!, hasher);

    /// <summary>Finds a member's block in the sorted set; a null block if the member is missing.</summary>
    public KeyValueMemoryBlock Find(ReadOnlySpan<byte> member) => Table.Find(member, Table.Hash(member)).Entry;

    /// <summary>Reads a sorted set member's score from the memory block that stores the member.</summary>
    public static double ScoreOf(KeyValueMemoryBlock element) => Unsafe.ReadUnaligned<double>(element.ValueAddress);

    /// <summary>Adds a new member to the sorted set.</summary>
    public void Add(ReadOnlySpan<byte> member, double score)
    {
        var before = heap!.UsedBytes;
        Tree.Insert(score, AddToTable(member, score));
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Adds a new member that sorts after all others.</summary>
    public void Append(ReadOnlySpan<byte> member, double score)
    {
        var before = heap!.UsedBytes;
        Tree.Append(score, AddToTable(member, score));
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Changes the score of a sorted set member.</summary>
    public void ChangeScore(KeyValueMemoryBlock element, double score)
    {
        Table.BeforeChange(element);
        var before = heap!.UsedBytes;
        Tree.ChangeScore(ScoreOf(element), element, score);
        Unsafe.WriteUnaligned(element.ValueAddress, score);
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes a member from the sorted set.</summary>
    public void Remove(KeyValueMemoryBlock element)
    {
        var before = heap!.UsedBytes;
        Table.BeforeChange(element);
        Tree.Remove(ScoreOf(element), element);
        RemoveFromTable(element);
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Removes the sorted set element at the given rank, which must exist. No scores or members are compared.</summary>
    public void RemoveAt(long rank)
    {
        var before = heap!.UsedBytes;
        var element = Tree.At(rank).Element;
        Table.BeforeChange(element);
        Tree.RemoveAt(rank, element);
        RemoveFromTable(element);
        root->Bytes += heap.UsedBytes - before;
    }

    /// <summary>Reserves room for this many elements in an empty sorted set.</summary>
    public void Reserve(long count)
    {
        var before = heap!.UsedBytes;
        Table.Reserve(count);
        root->Bytes += heap.UsedBytes - before;
    }

    /// <inheritdoc cref="Types.IMultiBlockValueOperations.CompactSome"/>
    public bool CompactSome(CompactionCursor cursor)
    {
        cursor.Advance(cursor.Part == 0
            ? TableCompaction.CompactBuckets(Table, heap!, cursor.Position)
            : TreeCompaction.CompactLeaf(&root->Tree, heap!, cursor.Position, Table, TableCompaction.Compact));
        return cursor.Part > 1;
    }

    private void RemoveFromTable(KeyValueMemoryBlock element)
    {
        var table = Table;
        var hash = Table.Hash(element.Key);
        table.Step();
        table.Remove(hash, table.Find(element, hash));
        element.FreeBlocks(heap!);
    }

    private KeyValueMemoryBlock AddToTable(ReadOnlySpan<byte> member, double score)
    {
        Debug.Assert(Find(member).IsNull);
        var table = Table;
        table.Step();
        var element = KeyValueMemoryBlock.Create(heap!, member, sizeof(double), sizeof(double), expirySpace: false);
        Unsafe.WriteUnaligned(element.ValueAddress, score);
        table.Insert(Table.Hash(member), element);
        return element;
    }
}
