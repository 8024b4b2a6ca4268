using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Modules.Filters;

/// <summary>One layer (sub-filter) of a Bloom or cuckoo filter: its array of bits or buckets, and its parameters.</summary>
internal unsafe struct ProbabilisticFilterLayer<TShape>
    where TShape : unmanaged
{
    public byte* Data;
    public int Length;
    public byte SizeClass;
    public TShape Shape;

    public readonly Span<byte> Bytes => new(Data, Length);
}

/// <summary>
/// The layers (sub-filters) of a Bloom or cuckoo filter, oldest first. Each layer is a separate allocation, so growing the filter copies no data.
/// </summary>
internal unsafe struct FilterLayerChain<TShape>
    where TShape : unmanaged
{
    public ProbabilisticFilterLayer<TShape>* Layers;

    /// <summary>The total data size of the filter's layers, in bytes.</summary>
    public long DataBytes;

    /// <summary>Bytes of native memory that the blocks of the filter's layers take.</summary>
    public long Cost;
    public int Count;
    private byte _sizeClass;

    public readonly ProbabilisticFilterLayer<TShape>* Newest => Layers + Count - 1;

    /// <summary>Adds a zero-filled layer to the filter. The filter stays unchanged if memory runs out.</summary>
    public void Append(NativeHeap heap, int length, in TShape shape) => NativeMemory.Clear(AppendUninitialized(heap, length, shape), (nuint)length);

    /// <summary>Adds a layer with a copy of <paramref name="data"/> to the filter.</summary>
    public void Append(NativeHeap heap, ReadOnlySpan<byte> data, in TShape shape) =>
        data.CopyTo(new Span<byte>(AppendUninitialized(heap, data.Length, shape), data.Length));

    public void RemoveNewest(NativeHeap heap)
    {
        var layer = Newest;
        DataBytes -= layer->Length;
        Release(heap, layer->Data, layer->SizeClass);
        Count--;
    }

    /// <summary>Moves the filter's small blocks out of sparse pages.</summary>
    public void Compact(NativeHeap heap)
    {
        Layers = (ProbabilisticFilterLayer<TShape>*)heap.Compact(Layers, _sizeClass);
        for (var index = 0; index < Count; index++)
        {
            Layers[index].Data = (byte*)heap.Compact(Layers[index].Data, Layers[index].SizeClass);
        }
    }

    public void Free(NativeHeap heap)
    {
        while (Count > 0)
        {
            RemoveNewest(heap);
        }

        if (Layers != null)
        {
            Release(heap, (byte*)Layers, _sizeClass);
        }

        Layers = null;
    }

    /// <summary>
    /// Treats the filter's layers as one byte sequence, and returns the bytes from <paramref name="offset"/> to the end of the layer that contains it; empty if
    /// the offset is out of range.
    /// </summary>
    public readonly Span<byte> From(long offset)
    {
        for (var index = 0; index < Count && offset >= 0; offset -= Layers[index++].Length)
        {
            if (offset < Layers[index].Length)
            {
                return Layers[index].Bytes[(int)offset..];
            }
        }

        return default;
    }

    private byte* AppendUninitialized(NativeHeap heap, int length, in TShape shape)
    {
        MakeRoom(heap);
        var data = Take(heap, length, out var sizeClass);
        Layers[Count++] = new ProbabilisticFilterLayer<TShape> { Data = data, Length = length, SizeClass = sizeClass, Shape = shape };
        DataBytes += length;
        return data;
    }

    private void MakeRoom(NativeHeap heap)
    {
        long used = Count * sizeof(ProbabilisticFilterLayer<TShape>);
        if (Layers != null && used + sizeof(ProbabilisticFilterLayer<TShape>) <= NativeHeap.CapacityOf((byte*)Layers, _sizeClass))
        {
            return;
        }

        var larger = Take(heap, Math.Max(2 * used, sizeof(ProbabilisticFilterLayer<TShape>)), out var sizeClass);
        if (Layers != null)
        {
            Buffer.MemoryCopy(Layers, larger, used, used);
            Release(heap, (byte*)Layers, _sizeClass);
        }

        Layers = (ProbabilisticFilterLayer<TShape>*)larger;
        _sizeClass = sizeClass;
    }

    private byte* Take(NativeHeap heap, long size, out byte sizeClass)
    {
        var before = heap.UsedBytes;
        var block = heap.Allocate(size, out sizeClass);
        Cost += heap.UsedBytes - before;
        return block;
    }

    private void Release(NativeHeap heap, byte* block, byte sizeClass)
    {
        var before = heap.UsedBytes;
        heap.Free(block, sizeClass);
        Cost += heap.UsedBytes - before;
    }
}
