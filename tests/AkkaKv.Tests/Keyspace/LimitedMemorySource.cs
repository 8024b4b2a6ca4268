using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Tests.Keyspace;

/// <summary>A memory source with a limit that the test sets. It tracks unfreed blocks.</summary>
internal sealed unsafe class LimitedMemorySource : NativeMemorySource
{
    private readonly Dictionary<nint, nuint> _blocks = [];

    /// <summary>The bytes currently allocated.</summary>
    public long Taken { get; private set; }

    /// <summary>The most bytes that may be allocated.</summary>
    public long Limit { get; set; } = long.MaxValue;

    /// <summary>How many allocations were refused.</summary>
    public int Refusals { get; private set; }

    public override byte* Map(nuint size) => Take((byte*)NativeMemory.AlignedAlloc(Check(size), size), size, zeroed: true);

    public override void Unmap(byte* block, nuint size)
    {
        Assert.Equal(size, GiveBack(block));
        NativeMemory.AlignedFree(block);
    }

    public override void Release(byte* block, nuint size) => NativeMemory.Clear(block, size);

    public override void Populate(byte* block, nuint size)
    {
        // There is nothing to prefault, because this test allocator's blocks are already backed by real memory.
    }

    public override byte* Allocate(nuint size) => Take((byte*)NativeMemory.Alloc(Check(size)), size, zeroed: false);

    public override byte* Resize(byte* block, nuint size)
    {
        var old = _blocks[(nint)block];
        if (size > old)
        {
            Check(size - old);
        }

        GiveBack(block);
        return Take((byte*)NativeMemory.Realloc(block, size), size, zeroed: false);
    }

    public override void Free(byte* block)
    {
        GiveBack(block);
        NativeMemory.Free(block);
    }

    public override void Trim()
    {
    }

    private nuint Check(nuint size)
    {
        if (Taken + (long)size <= Limit)
        {
            return size;
        }

        Refusals++;
        throw new OutOfMemoryException("The test allows no more.");
    }

    private byte* Take(byte* block, nuint size, bool zeroed)
    {
        if (zeroed)
        {
            NativeMemory.Clear(block, size);
        }

        lock (_blocks)
        {
            _blocks.Add((nint)block, size);
            Taken += (long)size;
        }

        return block;
    }

    private nuint GiveBack(byte* block)
    {
        lock (_blocks)
        {
            Assert.True(_blocks.Remove((nint)block, out var size), "A block was freed that was not out.");
            Taken -= (long)size;
            return size;
        }
    }
}
