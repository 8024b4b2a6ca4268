using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Table;

namespace AkkaKv.Keyspace.Values.SortedSets;

/// <summary>
/// Fills an empty <see cref="SortedSetBuilder"/> with members whose scores still change, as in a union. They are only in the hash table until
/// <see cref="Order"/> sorts them once. The creator disposes it.
/// </summary>
public readonly unsafe ref struct UnorderedSortedSet
{
    private readonly LargeSortedSetHeader* _root;
    private readonly NativeHeap _heap;
    private readonly LargeSortedSet _set;
    private readonly long _usedBefore;

    internal UnorderedSortedSet(LargeSortedSetHeader* root, NativeHeap heap, KeyHasher hasher, long countMin)
    {
        _root = root;
        (_heap, _usedBefore) = (heap, heap.UsedBytes);
        _set = new LargeSortedSet(root, heap, hasher);
        _set.Table.Reserve(countMin);
    }

    /// <summary>Adds a member and returns no element, or returns the member's element if it is there already.</summary>
    public SortedSetElement AddOrFind(ReadOnlySpan<byte> member, double score)
    {
        var table = _set.Table;
        var hash = table.Hash(member);
        table.Step();
        var element = table.Find(member, hash).Entry;
        if (!element.IsNull)
        {
            return new SortedSetElement(element, LargeSortedSet.ScoreOf(element));
        }

        element = KeyValueMemoryBlock.Create(_heap, member, sizeof(double), sizeof(double), expirySpace: false);
        Unsafe.WriteUnaligned(element.ValueAddress, score);
        table.Insert(hash, element);
        return default;
    }

    public static void ChangeScore(SortedSetElement element, double score) => Unsafe.WriteUnaligned(element.Block.ValueAddress, score);

    /// <summary>Sorts the members, after which the builder has them.</summary>
    public void Order()
    {
        var count = checked((int)_set.Table.Count);
        var memory = _heap.Allocate((count + 1L) * sizeof(SortKey), out var sizeClass);
        try
        {
            var keys = new Span<SortKey>(memory, count);
            var elements = new TableEnumerator(&_root->Table);
            for (var i = 0; elements.MoveNext(); i++)
            {
                keys[i] = new SortKey(LargeSortedSet.ScoreOf(elements.Current), elements.Current);
            }

            keys.Sort();
            foreach (var key in keys)
            {
                _set.Tree.Append(key.Score, key.Element);
            }
        }
        finally
        {
            _heap.Free(memory, sizeClass);
        }

        _root->Bytes = _heap.UsedBytes - _usedBefore;
    }

    /// <summary>Frees the members if memory ran out before they were ordered. The builder would free only those in its tree.</summary>
    public void Dispose()
    {
        if (_set.Count != _set.Table.Count)
        {
            var budget = int.MaxValue;
            _set.Tree.FreeSome(ref budget, ownsElements: false);
            _set.Table.FreeSome(static (element, heap) => element.FreeBlocks(heap), ref budget);
            *_root = default;
        }
    }

    private readonly record struct SortKey(double Score, KeyValueMemoryBlock Element) : IComparable<SortKey>
    {
        public int CompareTo(SortKey other) => Score < other.Score ? -1 : Score > other.Score ? 1 : Element.Key.SequenceCompareTo(other.Element.Key);
    }
}
