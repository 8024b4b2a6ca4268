using System.Buffers;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Memory;

namespace AkkaKv.Keyspace;

/// <summary>
/// A receive buffer for a large value and its trailing CRLF, which then becomes the stored value without a copy; see
/// <see cref="KeyValueStore.AdoptableBuffer"/>. It is freed when its last reference is released, unless a store has taken it.
/// </summary>
/// <remarks>
/// The owner holds the first reference. Any other thread must hold its own reference while it accesses the memory, because the owner may release at any moment.
/// </remarks>
public sealed unsafe class LargeValueReceiveBuffer : MemoryManager<byte>
{
    /// <summary>The smallest value that gets its own receive buffer. Copying a shorter value is cheaper.</summary>
    public const int LengthMin = 32 * 1024;

    private const int LineEndLength = 2;

    /// <summary>How many bytes of a newly allocated buffer <see cref="Pin"/> pre-faults: the most that a caller writes after one call.</summary>
    private const int PrefaultBytes = 256 * 1024;

    private readonly NativeMemorySource _source;
    private readonly bool _isFresh;
    private LargeBlockHeader* _block;
    private int _users = 1;

    internal LargeValueReceiveBuffer(int length, NativeMemorySource source)
    {
        Debug.Assert(length > 0);
        _source = source;
        _block = LargeBlockHeader.Create(length + LineEndLength, source, out _isFresh);
        Length = length;
    }

    /// <summary>The length in bytes of the value being received.</summary>
    public int Length { get; }

    /// <summary>Whether the key store has taken over this buffer's memory as a stored value.</summary>
    public bool IsTaken => _block == null;

    /// <summary>The address of the received value's bytes.</summary>
    public nint Address => (nint)LargeBlockHeader.Content(_block);

    /// <summary>Adds a reference to the buffer; false if the last reference was already released.</summary>
    public bool TryUse()
    {
        for (var users = Volatile.Read(ref _users); users > 0; users = Volatile.Read(ref _users))
        {
            if (Interlocked.CompareExchange(ref _users, users + 1, users) == users)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Releases one reference to the receive buffer; releasing the last one frees it, unless a key store has taken over its memory.</summary>
    public void Release()
    {
        if (Interlocked.Decrement(ref _users) == 0)
        {
            Free();
        }
    }

    /// <inheritdoc/>
    public override Span<byte> GetSpan() => new(LargeBlockHeader.Content(_block), Length + LineEndLength);

    /// <summary>
    /// Adds a reference to the receive buffer so that it is not freed while the caller writes to it, starting at <paramref name="elementIndex"/>. The memory
    /// never moves, so no real pinning is needed.
    /// </summary>
    /// <exception cref="ObjectDisposedException">The last reference was already released.</exception>
    public override MemoryHandle Pin(int elementIndex = 0)
    {
        ObjectDisposedException.ThrowIf(!TryUse(), this);
        var from = LargeBlockHeader.Content(_block) + elementIndex;
        if (_isFresh)
        {
            _source.Populate((byte*)((nint)from & -Environment.SystemPageSize), (nuint)Math.Min(PrefaultBytes, Length + LineEndLength - elementIndex));
        }

        return new MemoryHandle(from, pinnable: this);
    }

    /// <inheritdoc/>
    public override void Unpin() => Release();

    /// <summary>
    /// Whether <paramref name="bytes"/> covers exactly the value in this receive buffer (same address and length), and no key store has taken ownership of the
    /// memory yet.
    /// </summary>
    internal bool Holds(ReadOnlySpan<byte> bytes) =>
        _block != null && bytes.Length == Length && Unsafe.AreSame(ref MemoryMarshal.GetReference(bytes), ref *LargeBlockHeader.Content(_block));

    /// <summary>Transfers ownership of the receive buffer's memory to the caller, without copying it.</summary>
    internal LargeBlockHeader* Take()
    {
        var block = _block;
        _block = null;
        return block;
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing) => Release();

    private void Free()
    {
        if (_block != null)
        {
            LargeBlockHeader.Free(Take(), _source);
        }
    }
}
