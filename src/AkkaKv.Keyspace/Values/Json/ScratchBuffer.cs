using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.Json;

/// <summary>
/// An append-only byte buffer for the duration of one command. Small contents use a pinned array. Larger ones use native memory until <see cref="Reset"/>, so
/// that large documents cause no garbage collections.
/// </summary>
internal sealed unsafe class ScratchBuffer
{
    private const int PinnedSize = 16 * 1024;

    private readonly byte[] _pinned = GC.AllocateUninitializedArray<byte>(PinnedSize, pinned: true);
    private readonly List<nint> _blocks = [];
    private int _room;

    public ScratchBuffer()
    {
        Reset();
    }

    /// <summary>The address of the buffer's content. The content may move whenever room is reserved.</summary>
    public byte* Start { get; private set; }

    /// <summary>The length of the buffer's current content, in bytes.</summary>
    public int Length { get; set; }

    /// <summary>Reserves room after the buffer's content and returns its address, without changing <see cref="Length"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* Reserve(int size)
    {
        if (size > _room - Length)
        {
            Grow(size);
        }

        return Start + Length;
    }

    /// <summary>Extends the buffer's content by bytes that the caller fills, and returns their address.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* Take(int size)
    {
        var taken = Reserve(size);
        Length += size;
        return taken;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Append(ReadOnlySpan<byte> bytes) => bytes.CopyTo(new Span<byte>(Take(bytes.Length), bytes.Length));

    /// <summary>Returns the buffer's content, which stays at its address until <see cref="Reset"/>, and starts new empty content.</summary>
    public byte* Seal()
    {
        var content = Start;
        Start += Length;
        _room -= Length;
        Length = 0;
        return content;
    }

    /// <summary>Drops all contents, and frees the native memory.</summary>
    public void Reset()
    {
        while (_blocks.Count > 0)
        {
            NativeMemory.Free((void*)_blocks[^1]);
            _blocks.RemoveAt(_blocks.Count - 1);
        }

        Start = (byte*)Unsafe.AsPointer(ref _pinned[0]);
        _room = PinnedSize;
        Length = 0;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Grow(int size)
    {
        var needed = (long)Length + size;
        if (needed > int.MaxValue)
        {
            throw new InsufficientMemoryException();
        }

        var room = (int)Math.Clamp(needed + (needed / 2), 4 * PinnedSize, int.MaxValue);
        if (_blocks.Count > 0 && _blocks[^1] == (nint)Start)
        {
            // Growing the buffer's current memory block with realloc may move the block. That is safe here, because no caller holds finished content in that
            // block.
            _blocks[^1] = (nint)NativeMemory.Realloc(Start, (nuint)room);
        }
        else
        {
            _blocks.EnsureCapacity(_blocks.Count + 1);
            _blocks.Add((nint)NativeMemory.Alloc((nuint)room));
            Buffer.MemoryCopy(Start, (void*)_blocks[^1], room, Length);
        }

        Start = (byte*)_blocks[^1];
        _room = room;
    }
}
