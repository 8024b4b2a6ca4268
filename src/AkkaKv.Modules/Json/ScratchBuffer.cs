using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Modules.Json;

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

    /// <summary>The address of the bytes appended since the buffer was last sealed or reset. They may move whenever more room is reserved.</summary>
    public byte* Start { get; private set; }

    /// <summary>The number of bytes appended to the buffer since it was last sealed or reset.</summary>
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

    /// <summary>Appends <paramref name="size"/> uninitialised bytes to the buffer, and returns their address for the caller to fill.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* Take(int size)
    {
        var taken = Reserve(size);
        Length += size;
        return taken;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Append(ReadOnlySpan<byte> bytes) => bytes.CopyTo(new Span<byte>(Take(bytes.Length), bytes.Length));

    /// <summary>
    /// Returns the address of the bytes appended since the last call. They do not move until <see cref="Reset"/>; later appends start a new byte sequence.
    /// </summary>
    public byte* Seal()
    {
        var content = Start;
        Start += Length;
        _room -= Length;
        Length = 0;
        return content;
    }

    /// <summary>Discards everything in the scratch buffer, and frees its native memory.</summary>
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
            // Calling realloc may move the memory block. That is safe, because the block holds only the bytes still being appended, and none that Seal has
            // returned to a caller.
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
