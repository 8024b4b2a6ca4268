using System.Diagnostics;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics.X86;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// A hash table in native memory, for a database or the elements of a large hash, set or sorted set. <see cref="IncrementalHashTableResizer"/> resizes it a few
/// buckets at a time. During a resize, buckets below <see cref="HashTableHeader.MovedBuckets"/> are in <see cref="HashTableHeader.Target"/> and the rest in
/// <see cref="HashTableHeader.Main"/>, so a lookup still reads only one bucket chain. This struct is only a handle; the table's state is in its
/// <c>HashTableHeader</c>.
/// </summary>
/// <remarks>The hash function may be null if the hash table is only iterated over or freed.</remarks>
internal readonly unsafe struct HashTable(HashTableHeader* root, NativeHeap heap, KeyHasher? hasher)
{
    private const int EmptyBucketsPerStep = 32;

    // How many bytes to prefetch from the start of a collection element's memory block. Most elements are shorter, so prefetching more would be wasted.
    private const int ElementEnd = 35;

    // How many bytes to prefetch from the start of a key's memory block. This usually covers the key and a short value.
    private const int EntryEnd = 95;

    public HashTableHeader* Root => root;

    public long Count => root->Count;

    /// <summary>Whether the hash table is being resized and <see cref="Step"/> has buckets to move.</summary>
    public bool IsResizing => root->IsMoveDue;

    /// <summary>Bytes of the hash table's bucket arrays, excluding overflow buckets.</summary>
    public long ArrayBytes => root->Main.Bytes + root->Target.Bytes;

    private IncrementalHashTableResizer Resize => new(root, heap, hasher);

    public ulong Hash(ReadOnlySpan<byte> key) => (hasher ?? ThrowWithoutHasher()).Hash(key);

    /// <summary>Finds a key by its hash.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public HashTablePosition Find(ReadOnlySpan<byte> key, ulong hash)
    {
        return BucketChain.Find(FirstBucket(hash), key, HashTableBucket.TagOf(hash));
    }

    /// <summary>Prefetches the bucket in which an entry with this hash would be.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void PrefetchBucket(ulong hash)
    {
        if (Sse.IsSupported)
        {
            Sse.Prefetch0(FirstBucket(hash));
        }
    }

    /// <summary>
    /// Prefetches the buckets of these hashes, then the header, the key and the start of the value of their entries. The span of hashes is overwritten.
    /// </summary>
    public void PrefetchEntries(Span<ulong> hashes) => Prefetch(hashes, EntryEnd);

    /// <summary>
    /// Prefetches the elements of a large value that have these hashes. Like <see cref="PrefetchEntries"/>, but fetches fewer bytes because elements are small.
    /// </summary>
    public void PrefetchElements(Span<ulong> hashes) => Prefetch(hashes, ElementEnd);

    /// <summary>Prefetches an element of a large hash, set or sorted set into the CPU cache.</summary>
    public static void PrefetchElement(KeyValueMemoryBlock element)
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        Sse.Prefetch0(element.Address);
        Sse.Prefetch0(element.Address + ElementEnd);
    }

    /// <summary>Finds the position of an entry that is known to be in the hash table.</summary>
    public HashTablePosition Find(KeyValueMemoryBlock entry, ulong hash) => BucketChain.Find(FirstBucket(hash), entry, HashTableBucket.TagOf(hash));

    /// <summary>Call before an element of a large value is changed, replaced or removed, so that running snapshots can copy it.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void BeforeChange(KeyValueMemoryBlock element)
    {
        if (root->SnapshotLink != 0)
        {
            heap.Walks.BeforeChange(root->SnapshotLink, element);
        }
    }

    /// <summary>Adds an entry whose key is not yet in the hash table, and returns the entry's position in the table.</summary>
    public HashTablePosition Insert(ulong hash, KeyValueMemoryBlock entry)
    {
        Debug.Assert(!Find(entry.Key, hash).Exists);
        if (root->Main.IsNull)
        {
            root->Main = BucketArray.Create(heap, 1);
        }

        var slot = BucketChain.Add(BucketOf(hash), HashTableBucket.TagOf(hash), entry.Address, heap);
        root->Count++;
        return Resize.AfterInsert() ? Find(entry, hash) : slot;
    }

    /// <summary>Removes the entry at the table position that <see cref="Find"/> returned for this hash, without freeing the entry.</summary>
    public void Remove(ulong hash, HashTablePosition slot)
    {
        BucketChain.Remove(BucketOf(hash), slot, heap);
        if (--root->Count == 0)
        {
            Free();
            return;
        }

        Resize.AfterRemove();
    }

    /// <summary>
    /// Moves a bounded number of buckets of a hash table that is being resized, and returns whether more remain. Every modification calls it before its lookup;
    /// the table's owner may also call it when idle.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Step()
    {
        if (!IsResizing)
        {
            return false;
        }

        Resize.Step();
        return IsResizing;
    }

    /// <summary>Sizes an empty table for <paramref name="count"/> entries. The count may be untrusted, so the memory reserved for it is capped.</summary>
    public void Reserve(long count)
    {
        if (root->Main.IsNull && count > 0)
        {
            Resize.Reserve(count);
        }
    }

    /// <summary>Frees the hash table's bucket arrays, but not its entries or overflow buckets.</summary>
    public void Free()
    {
        root->Main.Free(heap);
        root->Target.Free(heap);
        *root = new HashTableHeader { SnapshotLink = root->SnapshotLink };
    }

    /// <summary>
    /// Frees the table's entries, with <paramref name="free"/>, and its overflow buckets until <paramref name="budget"/> is used up. An entry costs one unit,
    /// and so do a few empty buckets. Returns true when nothing is left. Until then the table must not be used for anything else.
    /// </summary>
    /// <param name="free">The callback that frees a hash table entry's value and the entry's own memory.</param>
    /// <param name="budget">The work allowed; reduced by the work done.</param>
    public bool FreeSome(EntryFreer free, ref int budget)
    {
        while (budget > 0)
        {
            if (root->Main.IsNull)
            {
                return true;
            }

            FreeNextBuckets(free, ref budget);
        }

        return root->Main.IsNull;
    }

    /// <summary>Returns the first bucket of the chain for this hash; null if that bucket is not allocated.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public HashTableBucket* FirstBucket(ulong hash)
    {
        var array = ArrayOf(hash);
        return array->IsNull ? null : array->Find(hash & array->Mask);
    }

    /// <summary>
    /// Selects the old or the new bucket array for a hash without a branch, which in a half-moved table would be mispredicted for every other key.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private BucketArray* ArrayOf(ulong hash) => &root->Main + Unsafe.BitCast<bool, byte>((hash & root->Main.Mask) < root->MovedBuckets);

    /// <remarks>
    /// A prefetch waits until its address is translated, which in a large table misses the TLB. The processor overlaps those misses only if few instructions
    /// lie between them, so addresses are computed in one loop and prefetched in another.
    /// </remarks>
    [SkipLocalsInit]
    private void Prefetch(Span<ulong> hashes, int lastByte)
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        var buckets = stackalloc HashTableBucket*[hashes.Length];
        var entries = stackalloc byte*[hashes.Length];
        var count = 0;
        foreach (var hash in hashes)
        {
            var bucket = FirstBucket(hash);
            buckets[count] = bucket;
            hashes[count] = hash;
            count += bucket == null ? 0 : 1;
        }

        var found = 0;
        while (count > 0)
        {
            for (var i = 0; i < count; i++)
            {
                Sse.Prefetch0(buckets[i]);
            }

            // A hash without a match in its bucket stays for another round, with the next bucket of its chain.
            var chained = 0;
            for (var i = 0; i < count; i++)
            {
                var bucket = buckets[i];
                var matches = bucket->MatchTag(HashTableBucket.TagOf(hashes[i]));
                if (matches != 0)
                {
                    entries[found++] = bucket->AddressAt(BitOperations.TrailingZeroCount(matches));
                }
                else if (bucket->Next != null)
                {
                    buckets[chained] = bucket->Next;
                    hashes[chained++] = hashes[i];
                }
            }

            count = chained;
        }

        for (var i = 0; i < found; i++)
        {
            Sse.Prefetch0(entries[i]);
            Sse.Prefetch0(entries[i] + (lastByte >> 1));
            Sse.Prefetch0(entries[i] + lastByte);
        }
    }

    private void FreeNextBuckets(EntryFreer free, ref int budget)
    {
        // While a hash table is being freed, the resize counter MovedBuckets is reused to track progress: first through the rest of the old bucket array, then
        // through the new array.
        budget--;
        for (var empty = 0; empty < EmptyBucketsPerStep; empty++)
        {
            if (root->MovedBuckets > root->Main.Mask)
            {
                Resize.Finish();
                return;
            }

            var index = root->MovedBuckets++;
            var first = root->Main.Find(index);
            if (first == null || (first->Occupied == 0 && first->Next == null))
            {
                root->Main.ReleaseSegmentEndingAt(index, heap);
                continue;
            }

            for (var bucket = first; bucket != null; bucket = bucket->Next)
            {
                for (var occupied = bucket->Occupied; occupied != 0; occupied &= occupied - 1)
                {
                    free(new KeyValueMemoryBlock(bucket->AddressAt(BitOperations.TrailingZeroCount(occupied))), heap);
                    root->Count--;
                    budget--;
                }
            }

            BucketChain.Reset(first, heap);
            root->Main.ReleaseSegmentEndingAt(index, heap);
            return;
        }
    }

    private HashTableBucket* BucketOf(ulong hash)
    {
        var array = ArrayOf(hash);
        return array->Get(hash & array->Mask, heap);
    }

    private static KeyHasher ThrowWithoutHasher() => throw new InvalidOperationException("This table can only be walked or freed.");
}

/// <summary>Frees a hash table entry's value and the entry's own memory.</summary>
internal delegate void EntryFreer(KeyValueMemoryBlock entry, NativeHeap heap);
