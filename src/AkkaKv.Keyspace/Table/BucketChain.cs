using System.Diagnostics;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// The entries of one bucket index: the bucket itself and its overflow buckets. After a removal only the last bucket has empty slots, and an overflow bucket
/// always holds at least two entries.
/// </summary>
internal static unsafe class BucketChain
{
    /// <summary>Finds a key in a bucket and its overflow buckets.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static HashTablePosition Find(HashTableBucket* bucket, ReadOnlySpan<byte> key, byte tag)
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            for (var matches = bucket->MatchTag(tag); matches != 0; matches &= matches - 1)
            {
                var slot = BitOperations.TrailingZeroCount(matches);
                if (new KeyValueMemoryBlock(bucket->AddressAt(slot)).Key.SequenceEqual(key))
                {
                    return new HashTablePosition(bucket, slot);
                }
            }
        }

        return default;
    }

    /// <summary>Finds an entry's position in a chain of hash table buckets by comparing memory addresses instead of keys.</summary>
    public static HashTablePosition Find(HashTableBucket* bucket, KeyValueMemoryBlock entry, byte tag)
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            for (var matches = bucket->MatchTag(tag); matches != 0; matches &= matches - 1)
            {
                var slot = BitOperations.TrailingZeroCount(matches);
                if (bucket->AddressAt(slot) == entry.Address)
                {
                    return new HashTablePosition(bucket, slot);
                }
            }
        }

        return default;
    }

    /// <summary>Adds an entry to a bucket chain and returns its slot. Allocates an overflow bucket if all buckets are full.</summary>
    public static HashTablePosition Add(HashTableBucket* bucket, byte tag, byte* address, NativeHeap heap)
    {
        for (; bucket->Free == 0; bucket = bucket->Next)
        {
            if (bucket->Next == null)
            {
                Extend(bucket, heap);
            }
        }

        var index = BitOperations.TrailingZeroCount(bucket->Free);
        bucket->Set(index, tag, address);
        return new HashTablePosition(bucket, index);
    }

    /// <summary>
    /// Removes an entry from the bucket <paramref name="first"/> or its overflow buckets, and fills the gap with an entry from the last of these buckets.
    /// </summary>
    public static void Remove(HashTableBucket* first, HashTablePosition slot, NativeHeap heap)
    {
        slot.Bucket->Clear(slot.Index);
        if (first->Next == null)
        {
            return;
        }

        HashTableBucket* beforeLast = null;
        var last = first;
        for (; last->Next != null; last = last->Next)
        {
            beforeLast = last;
        }

        if (slot.Bucket != last)
        {
            MoveLastEntry(last, slot.Bucket, slot.Index);
        }

        if (last->Count > 1)
        {
            return;
        }

        Debug.Assert(last->Count == 1);
        var remaining = BitOperations.TrailingZeroCount(last->Occupied);
        beforeLast->EndChain(last->TagAt(remaining), last->AddressAt(remaining));
        FreeBucket(last, heap);
    }

    /// <summary>Counts the entries in a bucket and its overflow buckets.</summary>
    public static int Count(HashTableBucket* bucket)
    {
        var count = 0;
        for (; bucket != null; bucket = bucket->Next)
        {
            count += bucket->Count;
        }

        return count;
    }

    /// <summary>Gets an entry by its zero-based index among the entries of a bucket and its overflow buckets.</summary>
    public static HashTablePosition ElementAt(HashTableBucket* bucket, int number)
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            for (var occupied = bucket->Occupied; occupied != 0; occupied &= occupied - 1)
            {
                if (number-- == 0)
                {
                    return new HashTablePosition(bucket, BitOperations.TrailingZeroCount(occupied));
                }
            }
        }

        throw new ArgumentOutOfRangeException(nameof(number));
    }

    /// <summary>Frees a chain's overflow buckets and empties its first bucket, which may be null. The entries must have been moved elsewhere.</summary>
    public static void Reset(HashTableBucket* first, NativeHeap heap)
    {
        if (first == null)
        {
            return;
        }

        var bucket = first->Next;
        *first = default;
        while (bucket != null)
        {
            var next = bucket->Next;
            FreeBucket(bucket, heap);
            bucket = next;
        }
    }

    /// <summary>Prefetches all entries of a bucket and its overflow buckets. The bucket may be null.</summary>
    public static void PrefetchEntries(HashTableBucket* bucket)
    {
        for (; Sse.IsSupported && bucket != null; bucket = bucket->Next)
        {
            bucket->PrefetchEntries();
        }
    }

    /// <summary>Prefetches a bucket's first overflow bucket, if it has one.</summary>
    public static void PrefetchSecondBucket(HashTableBucket* first)
    {
        if (Sse.IsSupported && first != null && first->Next != null)
        {
            Sse.Prefetch0(first->Next);
        }
    }

    private static void Extend(HashTableBucket* bucket, NativeHeap heap)
    {
        var next = (HashTableBucket*)heap.Allocate(HashTableBucket.Size, out var sizeClass);
        Debug.Assert(sizeClass == SizeClasses.ClassOf(HashTableBucket.Size));
        *next = default;
        const int last = HashTableBucket.Slots - 1;
        next->Set(0, bucket->TagAt(last), bucket->AddressAt(last));
        bucket->SetNext(next);
    }

    private static void MoveLastEntry(HashTableBucket* from, HashTableBucket* to, int slot)
    {
        var last = BitOperations.Log2(from->Occupied);
        to->Set(slot, from->TagAt(last), from->AddressAt(last));
        from->Clear(last);
    }

    private static void FreeBucket(HashTableBucket* bucket, NativeHeap heap) =>
        heap.Free((byte*)bucket, SizeClasses.ClassOf(HashTableBucket.Size));
}
