using System.Numerics;
using AkkaKv.Platform;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Caches freed large blocks for reuse at about the same size. A fresh block costs a page fault for each system page, which in a virtual machine takes ten
/// times as long as filling it. Unused blocks return to the system within seconds (<see cref="ReleaseSome"/>). Thread-safe.
/// </summary>
internal sealed unsafe class LargeBlockCache(NativeMemorySource source)
{
    /// <summary>The smallest block size that is cached. Smaller blocks are cached by malloc itself.</summary>
    private const nuint SizeMin = 64 * 1024;

    /// <summary>The largest block size that is cached.</summary>
    private const nuint SizeMax = 16 * 1024 * 1024;

    /// <summary>The most bytes that the cache of freed large memory blocks holds.</summary>
    private const nuint BytesMax = 64 * 1024 * 1024;

    /// <summary>The number of evenly spaced size classes between one power of two and the next, for cached memory blocks.</summary>
    private const int StepsPerPower = 8;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<nuint, Stack<nint>> _blocks = [];
    private nuint _bytes;

    /// <summary>
    /// The smallest number of bytes that the cache of freed memory blocks has held since it last released memory. That much has stayed unused the whole time.
    /// </summary>
    private nuint _lowWaterBytes;

    /// <summary>
    /// Rounds a requested <paramref name="size"/> up to the block size that is allocated. The extra pages use no physical memory until they are touched.
    /// </summary>
    public static nuint RoundUp(nuint size)
    {
        if (size < SizeMin)
        {
            return size;
        }

        var step = (nuint)1 << (BitOperations.Log2(size) - BitOperations.Log2(StepsPerPower));
        return (size + step - 1) & ~(step - 1);
    }

    /// <summary>
    /// Takes a memory block with undefined content from the cache, or returns null if there is none of that size. The size must already be rounded to one of
    /// the cache's block sizes.
    /// </summary>
    public byte* Take(nuint size)
    {
        if (size is < SizeMin or > SizeMax || _bytes == 0)
        {
            return null;
        }

        lock (_gate)
        {
            if (!_blocks.TryGetValue(size, out var stack) || !stack.TryPop(out var block))
            {
                return null;
            }

            _bytes -= size;
            MallocTrimmer.NoteCached(-(long)size);
            _lowWaterBytes = Math.Min(_lowWaterBytes, _bytes);
            return (byte*)block;
        }
    }

    /// <summary>
    /// Puts a freed memory block into the cache, and returns false if the cache does not keep it. The size must already be rounded to one of the cache's block
    /// sizes.
    /// </summary>
    public bool TryPut(byte* block, nuint size)
    {
        if (size is < SizeMin or > SizeMax)
        {
            return false;
        }

        lock (_gate)
        {
            if (_bytes + size > BytesMax)
            {
                return false;
            }

            if (!_blocks.TryGetValue(size, out var stack))
            {
                _blocks.Add(size, stack = new Stack<nint>());
            }

            stack.Push((nint)block);
            _bytes += size;
            MallocTrimmer.NoteCached((long)size);
            return true;
        }
    }

    /// <summary>
    /// Frees a large memory block without caching it. <see cref="MallocTrimmer"/> later returns its pages, unless malloc reuses them.
    /// </summary>
    public void Discard(byte* block, nuint size)
    {
        source.Free(block);
        MallocTrimmer.NoteSurplus((long)size);
    }

    /// <summary>
    /// Frees an eighth of the cached memory that has stayed unused since the last call. The largest blocks go first, and they are freed on the thread pool.
    /// Call this method a few times a second.
    /// </summary>
    public void ReleaseSome()
    {
        if (_bytes == 0)
        {
            return;
        }

        lock (_gate)
        {
            Release((_lowWaterBytes + 7) / 8);
            _lowWaterBytes = _bytes;
        }
    }

    /// <summary>Returns all cached blocks to the system.</summary>
    public void ReleaseAll()
    {
        lock (_gate)
        {
            Release(_bytes);
        }
    }

    private void Release(nuint bytes)
    {
        List<(nint Block, nuint Size)>? released = null;
        foreach (var (size, stack) in _blocks.Reverse())
        {
            while (bytes > 0 && stack.TryPop(out var block))
            {
                (released ??= []).Add((block, size));
                _bytes -= size;
                bytes -= Math.Min(bytes, size);
                MallocTrimmer.NoteCached(-(long)size);
            }
        }

        if (released is null)
        {
            return;
        }

        ThreadPool.UnsafeQueueUserWorkItem(
            blocks =>
            {
                foreach (var (block, size) in blocks)
                {
                    Discard((byte*)block, size);
                }
            },
            released, preferLocal: false);
    }
}
