using System.Numerics;
using System.Runtime.CompilerServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// Resizes a <see cref="HashTable"/> incrementally, a few buckets with each change. A table doubles when its buckets are about three quarters full, and shrinks
/// to a quarter when they are a ninth full.
/// </summary>
/// <remarks>
/// A large hash table doubles gradually, as in linear hashing: it splits one bucket for every four entries added. The old and new bucket arrays use memory only
/// where they hold entries, so an entry always costs 11 to 13 bytes, compared with 20 in a table that has just doubled all at once. If entries are removed
/// instead, the split buckets are merged again.
/// </remarks>
internal readonly unsafe struct IncrementalHashTableResizer(HashTableHeader* root, NativeHeap heap, KeyHasher? hasher)
{
    /// <summary>
    /// Hash tables with at least this many buckets double gradually. In a smaller table, the partly used pages of the bucket arrays would waste as much memory
    /// as gradual doubling saves.
    /// </summary>
    public const long GradualBucketsMin = 4096;

    // A hash table grows at 13 entries per two buckets, or 6.5 of the 9 that a bucket can hold. At that load, about one bucket in eight has an overflow bucket.
    private const int GrowAtEntriesPer2Buckets = 13;

    // While a hash table doubles gradually, it splits one bucket for every this many new entries. That keeps the share of entries in overflow buckets below
    // 1/12; the share is 1/16 when the doubling begins.
    private const int EntriesPerSplit = 4;
    private const int MergeAtEntriesPerBucket = 5;
    private const int ShrinkFactor = 4;

    // A hash table with at most this many buckets is rehashed all at once, which takes no longer than one step of incremental rehashing.
    private const long MoveAtOnceBuckets = 16;
    private const long MaxReservedEntries = 100_000_000;
    private const int BucketsPerStep = 2;
    private const int EmptyBucketsPerStep = 32;

    private bool IsGradual => root->IsGrowing && root->Main.BucketCount >= GradualBucketsMin;

    /// <summary>
    /// Grows the hash table if needed after an entry was added. Returns true if entries have moved, so that positions found earlier are invalid.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool AfterInsert()
    {
        if (Surplus(root->Count, root->Main.BucketCount) <= (long)root->MovedBuckets * EntriesPerSplit)
        {
            return false;
        }

        if (root->Target.IsNull)
        {
            return Start(root->Main.BucketCount * 2);
        }

        root->IsMoveDue = true;
        return false;
    }

    /// <summary>Shrinks the hash table if needed after an entry was removed. The table must not be empty.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void AfterRemove()
    {
        var buckets = root->Main.BucketCount;
        if (root->Target.IsNull && root->Count < buckets && buckets >= ShrinkFactor)
        {
            Start(buckets / ShrinkFactor);
        }
        else if (IsGradual && root->Count < buckets * MergeAtEntriesPerBucket)
        {
            UndoLastSplit();
        }
    }

    /// <summary>Advances the hash table's resize by a few buckets. Call this only while the resize has buckets waiting to be moved.</summary>
    public void Step()
    {
        MoveBuckets(BucketsPerStep, EmptyBucketsPerStep);
        if (IsGradual)
        {
            root->IsMoveDue = false;
        }
    }

    /// <summary>Allocates the buckets of an empty table at the size it would have after growing to <paramref name="count"/> entries.</summary>
    public void Reserve(long count)
    {
        count = Math.Min(count, MaxReservedEntries);
        var buckets = (long)BitOperations.RoundUpToPowerOf2((ulong)(count * 2 / GrowAtEntriesPer2Buckets) + 1);
        var half = buckets / 2;
        var splits = (Surplus(count, half) / EntriesPerSplit) + 1;
        var isGradual = half >= GradualBucketsMin && splits < half;
        root->Main = BucketArray.Create(heap, isGradual ? half : buckets);
        if (!isGradual)
        {
            return;
        }

        root->Target = BucketArray.Create(heap, buckets);
        root->MovedBuckets = (ulong)splits;
    }

    /// <summary>Finishes a resize: frees the hash table's old bucket array, which must be empty, and replaces it with the new one.</summary>
    public void Finish()
    {
        root->Main.Free(heap);
        root->Main = root->Target;
        root->Target = default;
        root->MovedBuckets = 0;
        root->IsMoveDue = false;
    }

    /// <summary>The hash table's entry count minus the count at which it starts to double; negative if it is below that threshold.</summary>
    private static long Surplus(long count, long buckets) => count - ((buckets * GrowAtEntriesPer2Buckets) >> 1);

    /// <summary>Begins to resize the hash table. Returns true if entries have already been moved.</summary>
    private bool Start(long bucketCount)
    {
        try
        {
            root->Target = BucketArray.Create(heap, bucketCount);
        }
        catch (OutOfMemoryException)
        {
            // There is no memory for a new bucket array, so the hash table keeps its size and its bucket chains get longer. The next change to the table
            // retries the resize.
            return false;
        }

        root->IsMoveDue = true;
        if (root->Main.BucketCount > MoveAtOnceBuckets)
        {
            return false;
        }

        MoveBuckets((int)MoveAtOnceBuckets, (int)MoveAtOnceBuckets);
        return true;
    }

    private void MoveBuckets(int filled, int empty)
    {
        while (filled > 0 && empty > 0)
        {
            var index = root->MovedBuckets;
            var bucket = root->Main.Find(index);
            if (bucket != null && (bucket->Occupied != 0 || bucket->Next != null))
            {
                if (!TryMoveEntries(bucket))
                {
                    return;
                }

                filled--;
            }
            else
            {
                empty--;
            }

            root->Main.ReleaseSegmentEndingAt(index, heap);
            root->MovedBuckets++;
            if (root->MovedBuckets > root->Main.Mask)
            {
                Finish();
                return;
            }
        }

        if (root->IsGrowing)
        {
            PrefetchNextStep();
        }
    }

    /// <summary>Prefetches into the CPU cache the entries that the hash table's resize will rehash next.</summary>
    private void PrefetchNextStep()
    {
        for (var index = root->MovedBuckets; index < root->MovedBuckets + BucketsPerStep; index++)
        {
            BucketChain.PrefetchEntries(root->Main.Find(index & root->Main.Mask));
            BucketChain.PrefetchSecondBucket(root->Main.Find((index + BucketsPerStep) & root->Main.Mask));
        }
    }

    /// <summary>
    /// Moves one bucket's entries to the hash table's new bucket array. If memory runs out, leaves them all in the old bucket and returns false.
    /// </summary>
    private bool TryMoveEntries(HashTableBucket* first)
    {
        var moved = 0;
        var grows = root->IsGrowing;
        try
        {
            for (var bucket = first; bucket != null; bucket = bucket->Next)
            {
                for (var occupied = bucket->Occupied; occupied != 0; occupied &= occupied - 1)
                {
                    var slot = BitOperations.TrailingZeroCount(occupied);
                    var address = bucket->AddressAt(slot);

                    // Keys need rehashing only when the hash table grows. When it shrinks, the new bucket index is the low bits of the old index.
                    var hash = grows ? hasher!.Hash(new KeyValueMemoryBlock(address).Key) : root->MovedBuckets;
                    BucketChain.Add(root->Target.Get(hash & root->Target.Mask, heap), bucket->TagAt(slot), address, heap);
                    moved++;
                }
            }
        }
        catch (OutOfMemoryException)
        {
            UndoPartialMove(first, moved);
            return false;
        }

        BucketChain.Reset(first, heap);
        return true;
    }

    /// <summary>Undoes a partial rehash of one bucket chain: removes the chain's first <paramref name="count"/> entries from the new bucket array.</summary>
    private void UndoPartialMove(HashTableBucket* first, int count)
    {
        for (var number = 0; number < count; number++)
        {
            var key = BucketChain.ElementAt(first, number).Entry.Key;
            var hash = hasher!.Hash(key);
            var bucket = root->Target.Find(hash & root->Target.Mask);
            BucketChain.Remove(bucket, BucketChain.Find(bucket, key, HashTableBucket.TagOf(hash)), heap);
        }
    }

    private void UndoLastSplit()
    {
        root->IsMoveDue = false;
        if (root->MovedBuckets == 0)
        {
            root->Target.Free(heap);
            return;
        }

        var low = root->MovedBuckets - 1;
        var high = low + (ulong)root->Main.BucketCount;
        try
        {
            CopyToMain(root->Target.Find(low), low);
            CopyToMain(root->Target.Find(high), low);
        }
        catch (OutOfMemoryException)
        {
            // Memory ran out while merging split buckets. The new bucket array still has every entry, and the next removal tries the merge again.
            BucketChain.Reset(root->Main.Find(low), heap);
            return;
        }

        BucketChain.Reset(root->Target.Find(low), heap);
        BucketChain.Reset(root->Target.Find(high), heap);
        root->Target.ReleaseSegmentStartingAt(low, heap);
        root->Target.ReleaseSegmentStartingAt(high, heap);
        root->MovedBuckets = low;
    }

    private void CopyToMain(HashTableBucket* bucket, ulong index)
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            for (var occupied = bucket->Occupied; occupied != 0; occupied &= occupied - 1)
            {
                var slot = BitOperations.TrailingZeroCount(occupied);
                BucketChain.Add(root->Main.Get(index, heap), bucket->TagAt(slot), bucket->AddressAt(slot), heap);
            }
        }
    }
}
