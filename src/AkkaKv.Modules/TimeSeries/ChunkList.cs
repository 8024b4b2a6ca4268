using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Modules.Sketches;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>The chunks of a series in the order of time. None is empty. A change that runs out of memory leaves the list as it was.</summary>
internal unsafe struct ChunkList
{
    // A late sample rewrites its whole chunk, which can have four million samples. So a chunk with more than these is rewritten as small ones.
    private const int RewrittenSamplesMax = 32 * 1024;
    private const int SmallChunkBytes = 4096;

    private NativeBytes _table;
    private long _dataCost;

    // Retention drops chunks at the front, which must not move all others.
    private int _first;

    public int Count { get; private set; }

    /// <summary>The stored samples, including those that retention hides.</summary>
    public long SampleCount { get; private set; }

    public readonly long Cost => _table.Cost + _dataCost;

    public readonly nint Address => (nint)_table.Start;

    public readonly Span<SampleChunk> All => new((SampleChunk*)_table.Start + _first, Count);

    /// <summary>The index of the first chunk that ends at or after a time; <see cref="Count"/> if there is none.</summary>
    public readonly int IndexOf(long time)
    {
        var chunks = All;
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = chunks[middle].LastTime < time ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>Makes room in the table for more chunks.</summary>
    public void Reserve(NativeHeap heap, int added)
    {
        if ((long)(_first + Count + added) * sizeof(SampleChunk) > _table.Length)
        {
            var bytes = (Count + added + (Count / 4L)) * sizeof(SampleChunk);
            _table.Replace(heap, MemoryMarshal.AsBytes(All), bytes <= int.MaxValue ? (int)bytes : throw new InsufficientMemoryException());
            _first = 0;
        }
    }

    /// <summary>Takes over a chunk that is later than all others, after <see cref="Reserve"/>.</summary>
    public void Add(in SampleChunk chunk) => Insert(Count, new ReadOnlySpan<SampleChunk>(in chunk));

    /// <summary>Adds a sample that is later than all others. Returns whether it began a new chunk.</summary>
    public bool Append(NativeHeap heap, Sample sample, in SeriesSettings settings)
    {
        if (Count > 0)
        {
            ref var last = ref All[^1];
            var cost = last.Data.Cost;
            if (last.TryAppend(heap, sample))
            {
                _dataCost += last.Data.Cost - cost;
                SampleCount++;
                return false;
            }
        }

        Reserve(heap, 1);
        var chunk = SampleChunk.Empty(settings.ChunkBytes, settings.IsPlain);
        chunk.TryAppend(heap, sample);
        Add(chunk);
        return true;
    }

    /// <summary>Replaces a chunk with as many as the samples need.</summary>
    public void Rewrite(NativeHeap heap, int index, ReadOnlySpan<Sample> samples)
    {
        var size = samples.Length > RewrittenSamplesMax ? SmallChunkBytes : Math.Max(All[index].Size, SeriesSettings.ChunkBytesMin);
        var empty = SampleChunk.Empty(size, All[index].IsPlain);
        using var room = new PooledBuffer<SampleChunk>((samples.Length / (empty.Size / SampleChunk.SampleBytesMax)) + 3);
        var pieces = room.Span;
        var count = 0;
        try
        {
            for (var rest = samples; !rest.IsEmpty; rest = rest[pieces[count - 1].Count..])
            {
                pieces[count++] = empty;
                Fill(heap, ref pieces[count - 1], rest);
                if (count == 1 && pieces[0].Count < rest.Length)
                {
                    // Split in the middle. Otherwise each further sample at this place would leave a chunk of one sample behind.
                    var half = Math.Min(pieces[0].Count, (rest.Length + 1) / 2);
                    pieces[0].Data.Free(heap);
                    pieces[0] = empty;
                    Fill(heap, ref pieces[0], rest[..half]);
                }
            }

            Reserve(heap, count);
        }
        catch (OutOfMemoryException)
        {
            foreach (ref var piece in pieces[..count])
            {
                piece.Data.Free(heap);
            }

            throw;
        }

        if (count == 0)
        {
            Remove(heap, index, 1);
            return;
        }

        Release(heap, ref All[index]);
        All[index] = pieces[0];
        Include(pieces[0]);
        Insert(index + 1, pieces[1..count]);
    }

    public void Remove(NativeHeap heap, int index, int count)
    {
        foreach (ref var chunk in All.Slice(index, count))
        {
            Release(heap, ref chunk);
        }

        if (index == 0)
        {
            _first += count;
        }
        else
        {
            All[(index + count)..].CopyTo(All[index..]);
        }

        Count -= count;
    }

    public void CompactTable(NativeHeap heap) => _table.Compact(heap);

    /// <summary>Frees as many chunks as the budget allows. Returns true when nothing is left.</summary>
    public bool FreeSome(NativeHeap heap, ref int budget)
    {
        var count = Math.Min(Count, Math.Max(budget, 1));
        Remove(heap, 0, count);
        budget -= count;
        if (Count == 0)
        {
            _table.Free(heap);
        }

        return Count == 0;
    }

    private static void Fill(NativeHeap heap, ref SampleChunk chunk, ReadOnlySpan<Sample> samples)
    {
        while (chunk.Count < samples.Length && chunk.TryAppend(heap, samples[chunk.Count]))
        {
            // The call in the loop's condition does the work.
        }
    }

    /// <summary>Takes over chunks that belong before an index, after <see cref="Reserve"/>.</summary>
    public void Insert(int index, ReadOnlySpan<SampleChunk> chunks)
    {
        if (chunks.IsEmpty)
        {
            return;
        }

        Count += chunks.Length;
        All[index..^chunks.Length].CopyTo(All[(index + chunks.Length)..]);
        chunks.CopyTo(All[index..]);
        foreach (ref readonly var chunk in chunks)
        {
            Include(chunk);
        }
    }

    private void Include(in SampleChunk chunk)
    {
        SampleCount += chunk.Count;
        _dataCost += chunk.Data.Cost;
    }

    private void Release(NativeHeap heap, ref SampleChunk chunk)
    {
        SampleCount -= chunk.Count;
        _dataCost -= chunk.Data.Cost;
        chunk.Data.Free(heap);
    }
}
