using System.Numerics;

namespace AkkaKv.Keyspace.Memory;

/// <summary>
/// Keeps large blocks that were freed for the next ones of about their size: a fresh block costs a fault for each of its system pages, which in a virtual machine takes ten times as long as filling it.
/// What is not needed goes back to the system within seconds (<see cref="ReleaseSome"/>). Any thread may call.
/// </summary>
internal sealed unsafe class LargeBlockStock(MemorySource source)
{
    /// <summary>Smaller ones come from malloc's own stock.</summary>
    private const nuint SizeMin = 64 * 1024;

    /// <summary>Larger ones are not kept.</summary>
    private const nuint SizeMax = 16 * 1024 * 1024;

    /// <summary>So many bytes are kept at most.</summary>
    private const nuint BytesMax = 64 * 1024 * 1024;

    /// <summary>Sizes are a power of two and none to seven eighths of it.</summary>
    private const int StepsPerPower = 8;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<nuint, Stack<nint>> _blocks = [];
    private nuint _bytes;

    /// <summary>The fewest bytes since some were released last: nobody needed those.</summary>
    private nuint _leastBytes;

    /// <summary>The size that a block really has of which <paramref name="size"/> bytes are wanted. What is not touched takes no memory.</summary>
    public static nuint RoundUp(nuint size)
    {
        if (size < SizeMin)
            return size;
        var step = (nuint)1 << (BitOperations.Log2(size) - BitOperations.Log2(StepsPerPower));
        return (size + step - 1) & ~(step - 1);
    }

    /// <summary>A block of a rounded size, with any content; null if there is none.</summary>
    public byte* Take(nuint size)
    {
        if (size is < SizeMin or > SizeMax || _bytes == 0)
            return null;
        lock (_gate)
        {
            if (!_blocks.TryGetValue(size, out var stack) || !stack.TryPop(out var block))
                return null;
            _bytes -= size;
            _leastBytes = Math.Min(_leastBytes, _bytes);
            return (byte*)block;
        }
    }

    /// <summary>Takes a freed block of a rounded size; false if it is not to be kept.</summary>
    public bool TryPut(byte* block, nuint size)
    {
        if (size is < SizeMin or > SizeMax)
            return false;
        lock (_gate)
        {
            if (_bytes + size > BytesMax)
                return false;
            if (!_blocks.TryGetValue(size, out var stack))
                _blocks.Add(size, stack = new Stack<nint>());
            stack.Push((nint)block);
            _bytes += size;
            return true;
        }
    }

    /// <summary>Frees a block that is not kept. Its pages go back first, because malloc would keep them resident for as long as a block behind them is in use.</summary>
    public void Discard(byte* block, nuint size)
    {
        if (size is >= SizeMin and < LargeBlock.MappedFrom)
        {
            var mask = (nuint)Environment.SystemPageSize - 1;
            var (first, end) = (((nuint)block + mask) & ~mask, ((nuint)block + size) & ~mask);
            if (first < end)
                source.Release((byte*)first, end - first);
        }

        source.Free(block);
    }

    /// <summary>Gives back an eighth of what nobody has needed since the last call, largest blocks first; to be called some times a second. Freeing is done in the pool.</summary>
    public void ReleaseSome()
    {
        if (_bytes == 0)
            return;
        lock (_gate)
        {
            Release((_leastBytes + 7) / 8);
            _leastBytes = _bytes;
        }
    }

    /// <summary>Gives everything back.</summary>
    public void ReleaseAll()
    {
        lock (_gate)
            Release(_bytes);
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
            }
        }

        if (released is null)
            return;
        ThreadPool.UnsafeQueueUserWorkItem(
            blocks =>
            {
                foreach (var (block, size) in blocks)
                    Discard((byte*)block, size);
            },
            released, preferLocal: false);
    }
}
