using System.Numerics;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Assigns consecutive numbers from 0 to distinct byte strings. It uses linear hashing, in which each new key splits one bucket, so no insertion waits for a
/// full resize. Keys are packed into shared byte arrays, to avoid one managed object per key.
/// </summary>
internal sealed class DistinctKeyTable(AggregationBudget budget)
{
    private const int None = -1;
    private const int BlockBytesMax = 64 * 1024;

    // The hash table's keys and buckets, in one list: element n holds both the nth key added and the head of bucket n's collision chain.
    private readonly ChunkedList<DistinctKeyTableEntry> _slots = new(budget);
    private byte[] _block = [];
    private int _blockUsed;

    public int Count => _slots.Count;

    /// <summary>The key with the given number, as a text value.</summary>
    public ExpressionValue this[int number] => ExpressionValue.OfText(_slots[number].Block, _slots[number].Start, _slots[number].Length);

    /// <summary>Returns the sequential number that the table has assigned to a key, adding the key with the next number if it is new.</summary>
    public int NumberOf(ReadOnlySpan<byte> key)
    {
        // HashCode has a random seed per process, so no client can choose keys that collide. Query results do not depend on the hash values.
        var hasher = default(HashCode);
        hasher.AddBytes(key);
        uint hash = (uint)hasher.ToHashCode();
        budget.Meter.AddBytes(128 + (4L * key.Length));
        for (int number = Count == 0 ? None : _slots[BucketOf(hash)].Head; number != None; number = _slots[number].Next)
        {
            if (_slots[number].Hash == hash && this[number].Bytes.SequenceEqual(key))
            {
                return number;
            }
        }

        int added = Count;
        Store(key, hash);
        if (added > 0)
        {
            Split(added - (1 << BitOperations.Log2((uint)added)));
        }

        Link(added);
        return added;
    }

    private int BucketOf(uint hash)
    {
        uint mask = BitOperations.RoundUpToPowerOf2((uint)Count) - 1;
        return (int)((hash & mask) < Count ? hash & mask : hash & (mask >> 1));
    }

    private void Store(ReadOnlySpan<byte> key, uint hash)
    {
        if (key.Length > _block.Length - _blockUsed)
        {
            int size = Math.Max(key.Length, Math.Clamp(2 * _block.Length, 256, BlockBytesMax));
            budget.Take(size + AggregationBudget.ArrayOverheadBytes);
            (_block, _blockUsed) = (new byte[size], 0);
        }

        key.CopyTo(_block.AsSpan(_blockUsed));
        _slots.Add(new DistinctKeyTableEntry { Block = _block, Start = _blockUsed, Length = key.Length, Hash = hash, Head = None });
        _blockUsed += key.Length;
    }

    private void Split(int bucket)
    {
        int number = _slots[bucket].Head;
        _slots[bucket].Head = None;
        while (number != None)
        {
            int next = _slots[number].Next;
            Link(number);
            number = next;
        }
    }

    private void Link(int number)
    {
        ref int head = ref _slots[BucketOf(_slots[number].Hash)].Head;
        _slots[number].Next = head;
        head = number;
    }

    private struct DistinctKeyTableEntry
    {
        public byte[] Block;
        public int Start;
        public int Length;
        public uint Hash;
        public int Next;
        public int Head;
    }
}
