using System.Numerics;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Keyspace.Table;

/// <summary>Scans a hash table with a cursor that stays valid across changes and resizes, and picks random entries.</summary>
internal static unsafe class TableIteration
{
    private const int RandomTries = 128;
    private const int RandomChainLimit = 12;

    // The number of entries per bucket that random sampling assumes while a hash table doubles. It is higher than usual, because the buckets that are split
    // last are fuller than any others.
    private const int RandomChainLimitWhileGrowing = 16;

    /// <summary>
    /// The number of random buckets that are picked and prefetched together. Rejection sampling accepts between one in two and one in five buckets.
    /// </summary>
    private const int RandomBatchSize = 4;

    /// <summary>
    /// Visits the entries in the bucket at the cursor and returns the next cursor, or 0 at the end. The cursor is incremented with its bits reversed, as in
    /// Redis's SCAN (Pieter Noordhuis's method). When the table doubles, a bucket splits into two whose indexes differ only in the highest bit, and this order
    /// visits them consecutively, so no entry that stays in the table is missed. During a resize, a bucket of the smaller table is visited together with all
    /// corresponding buckets of the larger table.
    /// </summary>
    public static ulong Scan<TState>(HashTable table, ulong cursor, ref TState state, EntryVisitor<TState> visit)
        where TState : allows ref struct
    {
        var main = table.Root->Main;
        if (main.IsNull)
        {
            return 0;
        }

        var target = table.Root->Target;
        if (target.IsNull)
        {
            var next = Next(cursor, main.Mask);
            Prefetch(main, next);
            VisitBucket(main.Find(cursor & main.Mask), ref state, visit);
            return next;
        }

        var (small, large) = main.BucketCount < target.BucketCount ? (main, target) : (target, main);
        var (smallMoved, largeMoved) = main.BucketCount < target.BucketCount ? (table.Root->MovedBuckets, 0ul) : (0ul, table.Root->MovedBuckets);
        if (table.Root->IsGrowing)
        {
            PrefetchWhileGrowing(table, Next(cursor, main.Mask));
        }

        Visit(small, smallMoved, cursor & small.Mask, ref state, visit);
        do
        {
            Visit(large, largeMoved, cursor & large.Mask, ref state, visit);
            cursor = Next(cursor, large.Mask);
        }
        while ((cursor & (small.Mask ^ large.Mask)) != 0);

        return cursor;
    }

    /// <summary>Whether a scan that has reached a cursor is past the place of a hash, whatever sizes the table has had.</summary>
    public static bool HasPassed(ulong cursor, ulong hash) => ReverseBits(hash) < ReverseBits(cursor);

    /// <summary>Picks a random entry of a hash table, each about equally likely; the table must not be empty.</summary>
    public static HashTablePosition Random(HashTable table, ulong random)
    {
        // Use rejection sampling: a random bucket with k entries is accepted with probability k/12, so that entries in sparse buckets are not favoured.
        // (Buckets with more than 12 entries are rare, and their entries are slightly less likely.) Several buckets are sampled at a time, so that their cache
        // misses overlap.
        var chainLimit = table.Root->IsGrowing ? RandomChainLimitWhileGrowing : RandomChainLimit;
        var buckets = stackalloc HashTableBucket*[RandomBatchSize];
        var numbers = stackalloc ulong[RandomBatchSize];
        for (var attempt = 0; attempt < RandomTries; attempt += RandomBatchSize)
        {
            for (var i = 0; i < RandomBatchSize; i++)
            {
                buckets[i] = RandomBucket(table, random = Mix(random), out _);
                numbers[i] = Mix(random);
                if (Sse.IsSupported)
                {
                    Sse.Prefetch0(buckets[i]);
                }
            }

            for (var i = 0; i < RandomBatchSize; i++)
            {
                var count = BucketChain.Count(buckets[i]);
                var number = (int)Math.BigMul(numbers[i], (ulong)Math.Max(count, chainLimit), out _);
                if (number < count)
                {
                    return BucketChain.ElementAt(buckets[i], number);
                }
            }
        }

        // Random sampling found no entry because the hash table is nearly empty and still shrinking. Fall back to scanning for any entry.
        RandomBucket(table, random, out var start);
        var main = table.Root->Main;
        var target = table.Root->Target;
        for (var index = start; ; index++)
        {
            var hash = index & main.Mask;
            var bucket = main.Find(hash);
            if (hash < table.Root->MovedBuckets)
            {
                bucket = null;
            }

            var count = BucketChain.Count(bucket);
            if (count == 0 && !target.IsNull)
            {
                bucket = target.Find(index & target.Mask);
                count = BucketChain.Count(bucket);
            }

            if (count > 0)
            {
                return BucketChain.ElementAt(bucket, (int)(random % (uint)count));
            }
        }
    }

    /// <summary>Prefetches the hash table buckets that <see cref="Random"/> will try first when it is called with the same random number.</summary>
    public static void PrefetchRandom(HashTable table, ulong random)
    {
        for (var i = 0; i < RandomBatchSize && Sse.IsSupported; i++)
        {
            Sse.Prefetch0(RandomBucket(table, random = Mix(random), out _));
        }
    }

    private static HashTableBucket* RandomBucket(HashTable table, ulong random, out ulong index)
    {
        var main = table.Root->Main;
        var target = table.Root->Target;
        if (target.IsNull)
        {
            index = random & main.Mask;
            return main.Find(index);
        }

        if (table.Root->IsGrowing)
        {
            // While the hash table grows, pick among the old table's buckets plus one new bucket for each that has been split. The highest bits of the random
            // number were already used, so they are shifted out.
            index = Math.BigMul(random << 16, (ulong)main.BucketCount + table.Root->MovedBuckets, out _);
            return table.FirstBucket(index);
        }

        // While the hash table is shrinking, pick uniformly from the buckets that are still in the old table and all buckets of the new table.
        var unmoved = (ulong)main.BucketCount - table.Root->MovedBuckets;
        index = Math.BigMul(random << 8, unmoved + (ulong)target.BucketCount, out _);
        return index < unmoved ? main.Find(table.Root->MovedBuckets + index) : target.Find(index - unmoved);
    }

    /// <summary>Prefetches the entries of the scan's next step and the bucket of the step after that.</summary>
    private static void Prefetch(BucketArray array, ulong cursor)
    {
        var bucket = array.Find(cursor & array.Mask);
        if (bucket != null)
        {
            bucket->PrefetchEntries();
        }

        if (Sse.IsSupported)
        {
            Sse.Prefetch0(array.Find(Next(cursor, array.Mask) & array.Mask));
        }
    }

    /// <summary>
    /// Prefetches the next buckets of a scan while the hash table is growing. A bucket may already have been split in two, so both halves are prefetched.
    /// </summary>
    private static void PrefetchWhileGrowing(HashTable table, ulong cursor)
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        var mask = table.Root->Main.Mask;
        var low = table.FirstBucket(cursor);
        var high = table.FirstBucket(cursor + mask + 1);
        if (low != null)
        {
            low->PrefetchEntries();
        }

        if (high != null && high != low)
        {
            high->PrefetchEntries();
        }

        BucketChain.PrefetchSecondBucket(low);
        cursor = Next(cursor, mask);
        table.PrefetchBucket(cursor);
        table.PrefetchBucket(cursor + mask + 1);
    }

    private static void Visit<TState>(
        BucketArray array, ulong movedBuckets, ulong index, ref TState state, EntryVisitor<TState> visit)
        where TState : allows ref struct
    {
        // Skip the buckets that a resize has moved: they are empty, and their segment may be freed.
        if (index < movedBuckets)
        {
            return;
        }

        VisitBucket(array.Find(index), ref state, visit);
    }

    private static void VisitBucket<TState>(HashTableBucket* bucket, ref TState state, EntryVisitor<TState> visit)
        where TState : allows ref struct
    {
        for (; bucket != null; bucket = bucket->Next)
        {
            for (var occupied = bucket->Occupied; occupied != 0; occupied &= occupied - 1)
            {
                visit(ref state, new KeyValueEntry(new HashTablePosition(bucket, BitOperations.TrailingZeroCount(occupied))));
            }
        }
    }

    private static ulong Next(ulong cursor, ulong mask)
    {
        cursor |= ~mask;
        return ReverseBits(ReverseBits(cursor) + 1);
    }

    private static ulong ReverseBits(ulong value)
    {
        value = ((value >> 1) & 0x5555555555555555) | ((value & 0x5555555555555555) << 1);
        value = ((value >> 2) & 0x3333333333333333) | ((value & 0x3333333333333333) << 2);
        value = ((value >> 4) & 0x0F0F0F0F0F0F0F0F) | ((value & 0x0F0F0F0F0F0F0F0F) << 4);
        return System.Buffers.Binary.BinaryPrimitives.ReverseEndianness(value);
    }

    private static ulong Mix(ulong value)
    {
        value += 0x9E3779B97F4A7C15;
        value = (value ^ (value >> 30)) * 0xBF58476D1CE4E5B9;
        value = (value ^ (value >> 27)) * 0x94D049BB133111EB;
        return value ^ (value >> 31);
    }
}
