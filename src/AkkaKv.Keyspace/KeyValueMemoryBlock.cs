using System.Diagnostics;
using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Memory;
using AkkaKv.Keyspace.Values;

namespace AkkaKv.Keyspace;

/// <summary>
/// The layout of one key in native memory: a header, the key and the value share one block. By byte offset:
/// <code>
///  0  type (low 4 bits), form or encoding (high 4 bits)
///  1  the flags ExpirySpace and Wide; above them the block's size, or with Wide the flags LongKey and Outlined
///  2  value length, or with Wide the block's size class
///  3  bits by which running snapshots track whether they have saved the key
///  4  access clock, 24 bits; then the key's length, 8 bits
///  8  with ExpirySpace: expiry time, 64 bits, and position in the expiry index, 32 bits
///  .  with Wide: value length, 32 bits
///  .  with LongKey: the key's length, 32 bits
///  .  key, value; with Outlined instead of the value the address of a large block that holds it
/// </code>
/// A block of up to 256 bytes that holds its own value has no Wide flag: each of its lengths fits in one byte, so its header never has to grow.
/// Little-endian only, like all common .NET platforms. Values that do not fit a slab block are stored out of line, so that renaming a key,
/// giving it an expiry or moving it costs the same for a value of any size.
/// </summary>
internal readonly unsafe struct KeyValueMemoryBlock
{
    /// <summary>Longest key and longest value, in bytes: Redis's 512 MB.</summary>
    public const int MaxLength = ServerSettings.StringLengthMax;

    private const int FixedHeadSize = 8;
    private const int ExpirySize = 12;
    private const int WideSize = 4;
    private const int MaxNarrowSize = NarrowSizeMask + SizeClasses.Step;
    private const int LongKeySize = 4;
    private const int MaxShortKey = 255;
    private const byte ExpirySpaceFlag = 1;
    private const byte WideFlag = 2;

    // A keyspace entry's header has a narrow and a wide form. The LongKey and Outlined flags exist only in the wide form, so their masks include the Wide flag.
    // In the narrow form, the same bits hold the size of the entry's memory block.
    private const byte LongKeyFlags = WideFlag | 4;
    private const byte OutlinedFlags = WideFlag | 8;
    private const byte NarrowSizeMask = 0xFC;
    private const uint ClockMask = 0xFFFFFF;

    private readonly byte* _block;

    public KeyValueMemoryBlock(byte* block)
    {
        _block = block;
    }

    public byte* Address => _block;

    public bool IsNull => _block == null;

    public DataType Type => (DataType)(*_block & 0xF);

    public StringEncodingHint Form
    {
        get => (StringEncodingHint)(*_block >> 4);
        set => *_block = (byte)((*_block & 0xF) | ((byte)value << 4));
    }

    /// <summary>The memory layout of a non-string value.</summary>
    public ValueLayout Layout => Type == DataType.String ? ValueLayout.Packed : (ValueLayout)(*_block >> 4);

    /// <summary>
    /// Whether the value is a large data structure that spans several memory blocks. The entry then holds only the structure's header, which points to those
    /// blocks.
    /// </summary>
    public bool IsStructured => (*_block & ((int)ValueLayout.Structured << 4)) != 0 && Type != DataType.String;

    /// <summary>Whether the value is a hash with at least one expiring field.</summary>
    public bool HasExpiringFields => (*_block & ((int)ValueLayout.ExpiringPacked << 4)) != 0 && Type == DataType.Hash;

    public byte SizeClass => IsWide ? _block[2] : SizeClasses.ClassOf(NarrowSize);

    /// <summary>
    /// One bit for each running snapshot, which records whether that snapshot has visited the entry; see <see cref="Snapshots.DatabaseSnapshot"/>.
    /// </summary>
    public byte SnapshotMarks
    {
        get => _block[3];
        set => _block[3] = value;
    }

    /// <summary>Sets the bit that records whether one snapshot has visited the entry.</summary>
    public void Mark(byte bit, byte marks) => _block[3] = (byte)((_block[3] & ~bit) | (marks & bit));

    public bool HasExpirySpace => (_block[1] & ExpirySpaceFlag) != 0;

    public bool IsOutlined => (_block[1] & OutlinedFlags) == OutlinedFlags;

    public uint AccessClock
    {
        get => *(uint*)(_block + 4) & ClockMask;
        set => *(uint*)(_block + 4) = (*(uint*)(_block + 4) & ~ClockMask) | (value & ClockMask);
    }

    public long ExpireAtMs
    {
        get => HasExpirySpace ? Unsafe.ReadUnaligned<long>(_block + FixedHeadSize) : Database.NoExpiry;
        set
        {
            Debug.Assert(HasExpirySpace);
            Unsafe.WriteUnaligned(_block + FixedHeadSize, value);
        }
    }

    public bool HasExpiry => ExpireAtMs != Database.NoExpiry;

    /// <summary>The entry's position in the expiry index; meaningful only while the entry has an expiry.</summary>
    public uint ExpiryPosition
    {
        get => Unsafe.ReadUnaligned<uint>(_block + FixedHeadSize + sizeof(long));
        set
        {
            Debug.Assert(HasExpirySpace);
            Unsafe.WriteUnaligned(_block + FixedHeadSize + sizeof(long), value);
        }
    }

    public ReadOnlySpan<byte> Key
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => HasLongKey ? new(Tail + WideSize + LongKeySize, *(int*)(Tail + WideSize)) : new(ShortKeyAddress, _block[7]);
    }

    public int ValueLength
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => IsWide ? *(int*)Tail : _block[2];
    }

    public Span<byte> Value
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => IsWide ? new(WideValueAddress, *(int*)Tail) : new(Tail + _block[7], _block[2]);
    }

    /// <summary>The buffer for writing a new value of this length, which is at most <see cref="ValueCapacity"/>.</summary>
    public Span<byte> ValueRoom(int length)
    {
        Debug.Assert(length <= ValueCapacity);
        return new Span<byte>(ValueAddress, length);
    }

    public byte* ValueAddress
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => IsWide ? WideValueAddress : Tail + _block[7];
    }

    /// <summary>The maximum length in bytes that the entry's value can have without a reallocation.</summary>
    public long ValueCapacity
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => IsWide ? WideValueCapacity : _block + NarrowSize - (Tail + _block[7]);
    }

    /// <summary>
    /// The bytes of native memory that the entry takes. For a large collection, this excludes the separate memory blocks that hold its elements.
    /// </summary>
    public long Cost
    {
        get
        {
            var cost = NativeHeap.CostOf(_block, SizeClass);
            return IsOutlined ? cost + LargeBlockHeader.CostOf(LargeBlockHeader.Of(ValueAddress)->Capacity) : cost;
        }
    }

    private bool IsWide => (_block[1] & WideFlag) != 0;

    private bool HasLongKey => (_block[1] & LongKeyFlags) == LongKeyFlags;

    private int NarrowSize => (_block[1] & NarrowSizeMask) + SizeClasses.Step;

    /// <summary>The address after the entry's fixed header and expiry.</summary>
    private byte* Tail
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => _block + FixedHeadSize + ((nuint)(_block[1] & ExpirySpaceFlag) * ExpirySize);
    }

    private byte* ShortKeyAddress
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Tail + ((nuint)(_block[1] & WideFlag) * (WideSize / WideFlag));
    }

    private byte* WideKeyEnd
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => Tail + WideSize + (HasLongKey ? LongKeySize + *(int*)(Tail + WideSize) : _block[7]);
    }

    private byte* WideValueAddress => IsOutlined ? (byte*)Unsafe.ReadUnaligned<nint>(WideKeyEnd) : WideKeyEnd;

    private long WideValueCapacity => IsOutlined
        ? LargeBlockHeader.Of(WideValueAddress)->Capacity
        : _block + NativeHeap.CapacityOf(_block, _block[2]) - WideKeyEnd;

    /// <summary>
    /// Allocates an entry with the key, room for <paramref name="valueCapacity"/> bytes of value, and undefined content of length
    /// <paramref name="valueLength"/>. If the entry would exceed the slab allocator's largest block size, a value larger than a pointer is stored in a separate
    /// allocation.
    /// </summary>
    public static KeyValueMemoryBlock Create(
        NativeHeap heap, ReadOnlySpan<byte> key, int valueLength, long valueCapacity, bool expirySpace)
    {
        Debug.Assert(valueLength <= valueCapacity && key.Length <= MaxLength);
        var size = FixedHeadSize + (expirySpace ? ExpirySize : 0) + key.Length + valueCapacity;
        if (size > MaxNarrowSize)
        {
            return WideHeadSize(key.Length, expirySpace) + key.Length + valueCapacity <= SizeClasses.MaxSize || valueCapacity <= sizeof(nint)
                ? CreateWide(heap, key, valueLength, expirySpace, valueCapacity)
                : CreateOutlined(heap, key, valueLength, expirySpace, valueCapacity);
        }

        var entry = new KeyValueMemoryBlock(heap.Allocate(size, out var sizeClass));
        entry.WriteFixedHead(heap, SizeClasses.SizeOf(sizeClass) - SizeClasses.Step, (byte)valueLength, key.Length, expirySpace);
        key.CopyTo(new Span<byte>(entry.Tail, key.Length));
        return entry;
    }

    /// <summary>Allocates an entry that takes over a large value's receive buffer as its value, without copying the bytes.</summary>
    public static KeyValueMemoryBlock CreateFromBuffer(NativeHeap heap, ReadOnlySpan<byte> key, LargeValueReceiveBuffer value, bool expirySpace)
    {
        var entry = CreateWide(heap, key, value.Length, expirySpace, sizeof(nint));
        entry.Outline(heap.AttachLarge(value.Take()));
        return entry;
    }

    /// <summary>
    /// Allocates a copy of this keyspace entry in <paramref name="heap"/>, with a different key or with room for an expiry. The copy keeps the type, encoding,
    /// access clock and value. An inline value is copied, but a separately allocated value is transferred to the copy, so free the old entry with
    /// <see cref="FreeHead"/> afterwards.
    /// </summary>
    /// <param name="heap">The heap in which to allocate the replacement entry.</param>
    /// <param name="key">The key of the replacement entry.</param>
    /// <param name="expirySpace">Whether the replacement entry has room for an expiry. The expiry is not set.</param>
    public KeyValueMemoryBlock CreateReplacement(NativeHeap heap, ReadOnlySpan<byte> key, bool expirySpace)
    {
        KeyValueMemoryBlock next;
        if (IsOutlined)
        {
            next = CreateWide(heap, key, ValueLength, expirySpace, sizeof(nint));
            next.Outline(ValueAddress);
        }
        else
        {
            next = Create(heap, key, ValueLength, ValueLength, expirySpace);
            Value.CopyTo(next.Value);
        }

        next.CopyMetadataFrom(this);
        return next;
    }

    /// <summary>Allocates a copy of this entry that holds a reference to its out-of-line value; see <see cref="LargeBlockHeader.Share"/>.</summary>
    public KeyValueMemoryBlock CreateSharing(NativeHeap heap)
    {
        var copy = CreateReplacement(heap, Key, expirySpace: true);
        copy.ExpireAtMs = ExpireAtMs;
        LargeBlockHeader.Share(LargeBlockHeader.Of(ValueAddress));
        return copy;
    }

    /// <summary>Sets the type and layout of a non-string value. A new entry starts as a string.</summary>
    public void SetTypeAndLayout(DataType type, ValueLayout layout) => *_block = (byte)((byte)type | ((byte)layout << 4));

    /// <summary>Copies the data type, the encoding and the LRU or LFU eviction data from another entry.</summary>
    public void CopyMetadataFrom(KeyValueMemoryBlock other)
    {
        *_block = *other._block;
        *(uint*)(_block + 4) = (*(uint*)(_block + 4) & ~ClockMask) | other.AccessClock;
    }

    /// <summary>
    /// Frees the entry's memory block and its value's bytes. For a large collection, the separate blocks that hold its elements are not freed.
    /// </summary>
    public void FreeBlocks(NativeHeap heap)
    {
        if (IsOutlined)
        {
            heap.FreeLarge(ValueAddress);
        }

        FreeHead(heap);
    }

    /// <summary>Frees the entry's memory block, but not a value that is stored in a separate block.</summary>
    public void FreeHead(NativeHeap heap) => heap.Free(_block, SizeClass);

    /// <summary>Changes the value's length within <see cref="ValueCapacity"/>.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void SetValueLength(int length)
    {
        Debug.Assert(length >= 0 && length <= ValueCapacity);
        if (IsWide)
        {
            *(int*)Tail = length;
        }
        else
        {
            _block[2] = (byte)length;
        }
    }

    /// <summary>Changes the capacity of an out-of-line value.</summary>
    public void ResizeOutlined(NativeHeap heap, long capacity) => SetOutlinedAddress(heap.ResizeLarge(ValueAddress, capacity));

    /// <summary>
    /// Whether the value's buffer is shared with a reader, so that it must not be modified in place; see <see cref="CopyOnWriteStringReference"/>.
    /// </summary>
    public bool IsShared => IsOutlined && LargeBlockHeader.IsShared(LargeBlockHeader.Of(ValueAddress));

    /// <summary>Copy on write: call before changing the value's bytes. Readers keep the old bytes, and the entry gets a copy.</summary>
    public void EndSharing(NativeHeap heap)
    {
        if (!IsShared)
        {
            return;
        }

        var shared = ValueAddress;
        var own = heap.AllocateLarge(ValueCapacity);
        Value.CopyTo(new Span<byte>(own, ValueLength));
        SetOutlinedAddress(own);
        heap.FreeLarge(shared);
    }

    /// <summary>Updates the entry's pointer to its value, which is stored in a separate memory block.</summary>
    public void SetOutlinedAddress(byte* value)
    {
        Debug.Assert(IsOutlined);
        Unsafe.WriteUnaligned(WideKeyEnd, (nint)value);
    }

    private static int WideHeadSize(int keyLength, bool expirySpace) =>
        FixedHeadSize + (expirySpace ? ExpirySize : 0) + WideSize + (keyLength > MaxShortKey ? LongKeySize : 0);

    private static KeyValueMemoryBlock CreateWide(NativeHeap heap, ReadOnlySpan<byte> key, int valueLength, bool expirySpace, long roomBehindKey)
    {
        var head = WideHeadSize(key.Length, expirySpace);
        var entry = new KeyValueMemoryBlock(heap.Allocate(head + key.Length + roomBehindKey, out var sizeClass));
        var longKey = key.Length > MaxShortKey;
        entry.WriteFixedHead(heap, longKey ? LongKeyFlags : WideFlag, sizeClass, longKey ? 0 : key.Length, expirySpace);
        *(int*)entry.Tail = valueLength;
        if (longKey)
        {
            *(int*)(entry.Tail + WideSize) = key.Length;
        }

        key.CopyTo(new Span<byte>(entry._block + head, key.Length));
        return entry;
    }

    private static KeyValueMemoryBlock CreateOutlined(NativeHeap heap, ReadOnlySpan<byte> key, int valueLength, bool expirySpace, long valueCapacity)
    {
        var value = heap.AllocateLarge(valueCapacity);
        try
        {
            var entry = CreateWide(heap, key, valueLength, expirySpace, sizeof(nint));
            entry.Outline(value);
            return entry;
        }
        catch (OutOfMemoryException)
        {
            heap.FreeLarge(value);
            throw;
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void WriteFixedHead(NativeHeap heap, int flags, byte lengthOrClass, int shortKeyLength, bool expirySpace)
    {
        _block[0] = (byte)DataType.String;
        _block[1] = (byte)(flags | (expirySpace ? ExpirySpaceFlag : 0));
        _block[2] = lengthOrClass;
        _block[3] = heap.EntryMarks;
        *(uint*)(_block + 4) = ((uint)shortKeyLength << 24) | heap.NewEntryClock;
        if (expirySpace)
        {
            ExpireAtMs = Database.NoExpiry;
        }
    }

    private void Outline(byte* value)
    {
        Debug.Assert(IsWide);
        _block[1] |= OutlinedFlags;
        SetOutlinedAddress(value);
    }
}
