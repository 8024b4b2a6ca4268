using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TopK;

/// <summary>Changes a top-k list.</summary>
public readonly ref struct TopKEditor
{
    /// <summary>The largest increment of a top-k item's count, as in Redis.</summary>
    public const int IncrementMax = 100_000;

    private const int SpareTextMin = 64;

    private readonly StoredValueHandle _location;

    /// <summary>Opens an entry's top-k list for editing.</summary>
    public TopKEditor(Database database, KeyValueEntry entry) => _location = database.LocationOf(entry);

    private TopKView View => new(_location.Entry);

    /// <summary>Creates a key that holds an empty top-k list. The list's dimensions must pass <see cref="TopKView.Allows"/>.</summary>
    public static TopKView Create(Database database, ReadOnlySpan<byte> key, int k, int width, int depth, double decay, int textBytes = 0)
    {
        var list = new TopKView(ZeroFilledSketchAllocator.Create(database, key, ModuleTypes.TopK, TopKView.SizeOf(k, width, depth) + textBytes).Entry);
        list.Head = new TopKHeader { K = k, Width = width, Depth = depth, Decay = decay };
        return list;
    }

    /// <summary>Counts an item in the top-k list. Returns whether the item has expelled another from the list.</summary>
    /// <param name="item">
    /// The item to count. Its length plus that of all items already in the top-k list must not exceed <see cref="TopKView.ItemBytesMax"/> bytes.
    /// </param>
    /// <param name="increment">The amount to add to the item's count, at most <see cref="IncrementMax"/>.</param>
    /// <param name="expelled">The item that was expelled from the top-k list; valid until the next change.</param>
    public bool Add(ReadOnlySpan<byte> item, uint increment, out ReadOnlySpan<byte> expelled)
    {
        var undo = _location.BeginPartialChange(isLarge: true);
        undo?.SaveBuckets(View, item);

        // Allocate first, so that nothing has changed if memory runs out.
        undo?.SaveLeaders(_location.Entry);
        MakeRoom(item.Length);
        var list = View;
        var leaders = list.HeapItems;
        var fingerprint = TopKView.FingerprintOf(item);
        var count = CountInBuckets(list, item, fingerprint, increment);
        expelled = default;
        if (count < leaders[0].Count)
        {
            return false;
        }

        var position = list.Find(item, fingerprint);
        if (position >= 0)
        {
            leaders[position].Count = count;
            SiftDown(leaders, position);
            return false;
        }

        var wasTaken = !leaders[0].IsVacant;
        expelled = list.ItemAt(0);
        list.Put(0, item, fingerprint, count);
        SiftDown(leaders, 0);
        return wasTaken;
    }

    /// <summary>
    /// Adds an item to the counters of the top-k sketch. Returns the item's estimated count: the highest count among its buckets that now hold its fingerprint.
    /// </summary>
    private static uint CountInBuckets(TopKView list, ReadOnlySpan<byte> item, uint fingerprint, uint increment)
    {
        var decay = new BucketDecay(list.Decay, list.Head.Additions++, fingerprint);
        var highest = 0u;
        for (var row = 0; row < list.Depth; row++)
        {
            ref var bucket = ref list.BucketOf(item, row);
            var (count, gained) = (bucket.Count, increment);
            if (count != 0 && bucket.Fingerprint != fingerprint)
            {
                gained = increment == 0 ? 0 : decay.Apply(ref count, increment);
                bucket.Count = count;
                if (count != 0)
                {
                    continue;
                }
            }

            bucket = new TopKBucket(fingerprint, (uint)Math.Min((ulong)count + gained, uint.MaxValue));
            highest = Math.Max(highest, bucket.Count);
        }

        return highest;
    }

    /// <summary>
    /// Sifts an item down the top-k list's min-heap. As in Redis, it swaps with a child of equal count only on its first move. This tie-break decides which of
    /// several items with equal counts is expelled next.
    /// </summary>
    private static void SiftDown(Span<TopKHeapItem> heap, int start)
    {
        var moving = heap[start];
        var position = start;
        for (var child = (2 * position) + 1; child < heap.Length; child = (2 * position) + 1)
        {
            if (child + 1 < heap.Length && heap[child + 1].Count < heap[child].Count)
            {
                child++;
            }

            if (heap[child].Count > moving.Count || (heap[child].Count == moving.Count && position != start))
            {
                break;
            }

            heap[position] = heap[child];
            position = child;
        }

        heap[position] = moving;
    }

    /// <summary>
    /// When the top-k list's text buffer is full, removes the text of expelled items from it. Spare room is left, so that this pass over all listed items is
    /// rare.
    /// </summary>
    private void MakeRoom(int bytes)
    {
        var list = View;
        if (bytes <= list.Text.Length - list.Head.TextEnd)
        {
            return;
        }

        using var kept = new PooledBuffer<byte>(list.ItemBytes);
        var end = 0;
        foreach (var leader in list.HeapItems)
        {
            list.Text.Slice(leader.TextStart, leader.Length).CopyTo(kept.Span[end..]);
            end += leader.Length;
        }

        _location.Resize(list.TextStart + end + bytes + (end / 2) + list.K + SpareTextMin);
        list = View;
        kept.Span.CopyTo(list.Text);
        list.Head.TextEnd = 0;
        foreach (ref var leader in list.HeapItems)
        {
            leader.TextStart = list.Head.TextEnd;
            list.Head.TextEnd += leader.Length;
        }
    }
}
