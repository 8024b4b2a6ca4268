using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TDigests;

/// <summary>Changes a t-digest.</summary>
/// <remarks>
/// Redis buffers a t-digest's new values and compresses them on each read or save, so the digest's content depends on when it is read, and the buffer is never
/// saved. AkkaKv compresses after every write, which gives the same result as reading from Redis after every write. Reads and saves therefore change and sort
/// nothing, and a saved digest is the complete state. The cost is one pass over the centroids per write command.
/// </remarks>
public readonly ref struct TDigestEditor
{
    private readonly StoredValueHandle _location;

    /// <summary>Opens an entry's t-digest for editing.</summary>
    public TDigestEditor(Database database, KeyValueEntry entry) => _location = database.LocationOf(entry);

    private TDigestView View => new(_location.Entry);

    /// <summary>Adds a new key that holds an empty t-digest.</summary>
    /// <param name="database">The database to add the t-digest to.</param>
    /// <param name="key">The key of the new t-digest.</param>
    /// <param name="compression">The t-digest's compression parameter, from 1 to <see cref="TDigestView.CompressionMax"/>.</param>
    public static void Create(Database database, ReadOnlySpan<byte> key, int compression) => Store(database, key, TDigestHeader.Empty(compression), []);

    /// <summary>The most bytes that the result of <see cref="Merge"/> can have.</summary>
    public static int MergedSizeMax(int compression, ReadOnlySpan<KeyValueEntry> sources) => TDigestView.SizeOf(MergedCountMax(compression, sources));

    /// <summary>
    /// Merges the t-digests in <paramref name="sources"/> into a key, which is missing or holds a t-digest. The key may be one of the sources.
    /// </summary>
    /// <returns>False, with nothing changed, if the merged t-digest would have more than <see cref="TDigestView.ObservationsMax"/> observations.</returns>
    public static bool Merge(Database database, ReadOnlySpan<byte> key, int compression, ReadOnlySpan<KeyValueEntry> sources)
    {
        var head = TDigestHeader.Empty(compression);
        using var merged = new PooledBuffer<Centroid>(MergedCountMax(compression, sources));
        var count = 0;
        foreach (var entry in sources)
        {
            var source = new TDigestView(entry);
            if (source.Observations > TDigestView.ObservationsMax - head.Weight)
            {
                return false;
            }

            (head.UnmergedCount, head.UnmergedWeight) = (0, 0);
            for (var rest = source.Centroids; !rest.IsEmpty;)
            {
                var length = Math.Min(rest.Length, CentroidMerge.BatchLimit(head, count));
                count = CentroidMerge.Add(ref head, merged.Span[..(count + length)], rest[..length]);
                rest = rest[length..];
            }

            (head.Min, head.Max) = (Math.Min(head.Min, source.Head.Min), Math.Max(head.Max, source.Head.Max));
        }

        Store(database, key, head, merged.Span[..count]);
        return true;
    }

    /// <summary>
    /// Adds finite values to the t-digest, and reorders <paramref name="values"/> in doing so. The caller must ensure that the total stays within
    /// <see cref="TDigestView.ObservationsMax"/> observations.
    /// </summary>
    public void Add(Span<double> values)
    {
        _location.BeginChange();

        // Allocate all memory first, so that the t-digest stays unchanged if an allocation fails.
        var count = View.Centroids.Length;
        var batchMax = Math.Min(values.Length, View.Capacity);
        using var room = new PooledBuffer<Centroid>(batchMax);
        _location.Resize(TDigestView.SizeOf(Math.Min(count + batchMax, View.Capacity + 1)));
        var digest = View;
        while (!values.IsEmpty)
        {
            var batch = room.Span[..Math.Min(values.Length, CentroidMerge.BatchLimit(digest.Head, count))];
            values[..batch.Length].Sort();
            for (var index = 0; index < batch.Length; index++)
            {
                batch[index] = new Centroid(values[index], Weight: 1);
            }

            count = CentroidMerge.Add(ref digest.Head, digest.Centroids[..(count + batch.Length)], batch);
            values = values[batch.Length..];
        }

        Truncate(count);
    }

    /// <summary>Removes all observations from the t-digest.</summary>
    public void Reset()
    {
        _location.BeginChange();
        View.Head = TDigestHeader.Empty(View.Compression);
        Truncate(0);
    }

    /// <summary>Stores the given t-digest content under a key and removes the key's expiry. The key must be missing or hold a t-digest.</summary>
    internal static void Store(Database database, ReadOnlySpan<byte> key, in TDigestHeader head, ReadOnlySpan<Centroid> centroids)
    {
        var digest = new TDigestView(ZeroFilledSketchAllocator.Create(database, key, ModuleTypes.TDigest, TDigestView.SizeOf(centroids.Length)).Entry);
        digest.Head = head;
        centroids.CopyTo(digest.Centroids);
    }

    private static int MergedCountMax(int compression, ReadOnlySpan<KeyValueEntry> sources)
    {
        var count = 0L;
        foreach (var entry in sources)
        {
            count += new TDigestView(entry).Centroids.Length;
        }

        return (int)Math.Min(count, TDigestHeader.Empty(compression).Capacity);
    }

    /// <summary>
    /// Truncates the t-digest to the given number of centroids. The stored value's length, which determines the centroid count, is set first, because the
    /// subsequent move to a smaller allocation may fail.
    /// </summary>
    private void Truncate(int count)
    {
        var length = TDigestView.SizeOf(count);
        _location.Block.SetValueLength(length);
        if (StoredValueHandle.ShouldShrinkInPlace(_location.Block, length))
        {
            return;
        }

        try
        {
            using var content = new PooledBuffer<byte>(length);
            _location.Bytes.CopyTo(content.Span);
            _location.Convert(ValueLayout.Packed, content.Span);
        }
        catch (OutOfMemoryException)
        {
            // Ignore running out of memory while moving the t-digest to a smaller allocation: the change is already complete, and the t-digest keeps its larger
            // allocation.
        }
    }
}
