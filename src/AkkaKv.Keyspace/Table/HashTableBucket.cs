using System.Diagnostics;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Runtime.Intrinsics;
using System.Runtime.Intrinsics.X86;

namespace AkkaKv.Keyspace.Table;

/// <summary>
/// A hash table bucket that fills one cache line. It has nine entry slots, each with a tag (8 bits of the hash) and a 48-bit address. Its bytes are:
/// <code>
///  0      1 if the last slot holds the address of another bucket of the same chain
///  1..9   tags; 0 = the slot is empty
/// 10..63  addresses, 6 bytes each
/// </code>
/// A lookup compares all tags at once and touches an entry only where its tag matches.
/// </summary>
[StructLayout(LayoutKind.Explicit, Size = Size)]
internal unsafe struct HashTableBucket
{
    /// <summary>The size of a hash table bucket in bytes.</summary>
    public const int Size = 64;

    /// <summary>The number of entries that fit into a hash table bucket without an overflow bucket.</summary>
    public const int Slots = 9;

    /// <summary>One entry's share of its hash table bucket, in bytes, as counted by MEMORY USAGE.</summary>
    public const int BytesPerSlot = 7;

    private const int LastSlot = Slots - 1;
    private const int TagsAt = 1;
    private const uint AllSlots = (1u << Slots) - 1;

    // The base offset for reading a hash table bucket's 6-byte entry addresses with 8-byte loads. It is two bytes before the first address, so that the last
    // load stays inside the bucket.
    private const int WideAddressesAt = 8;

    [FieldOffset(0)]
    private byte _chained;

    /// <summary>The next overflow bucket, or null.</summary>
    public HashTableBucket* Next => _chained == 0 ? null : (HashTableBucket*)AddressAt(LastSlot);

    /// <summary>The number of entries in this bucket, excluding its overflow buckets.</summary>
    public int Count => BitOperations.PopCount(Occupied);

    /// <summary>A bit mask of the occupied entry positions in this hash table bucket.</summary>
    public uint Occupied => ~MatchTag(0) & AllSlots & ~ChainBit;

    /// <summary>A bit mask of the free entry positions in this hash table bucket.</summary>
    public uint Free => MatchTag(0) & ~ChainBit;

    // Buckets are always in native memory, so nothing needs to be pinned.
    private byte* Start => (byte*)Unsafe.AsPointer(ref this);

    private readonly uint ChainBit => (uint)_chained << LastSlot;

    /// <summary>Returns a bit mask of the positions in this hash table bucket whose short hash (tag) equals the given one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public uint MatchTag(byte tag)
    {
        var matches = Vector128.Equals(Vector128.Load(Start), Vector128.Create(tag)).ExtractMostSignificantBits();
        return (matches >> TagsAt) & AllSlots;
    }

    /// <summary>
    /// Computes the short tag that a hash table bucket stores for a key's hash. The tag is never 0, because 0 marks an empty position in the bucket.
    /// </summary>
    public static byte TagOf(ulong hash)
    {
        var tag = (byte)(hash >> 56);
        return tag == 0 ? (byte)1 : tag;
    }

    /// <summary>The address of the entry at a position in this hash table bucket.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public byte* AddressAt(int slot) => (byte*)(Unsafe.ReadUnaligned<ulong>(Start + WideAddressesAt + (slot * 6)) >> 16);

    /// <summary>The short hash (tag) of the entry at a position in this hash table bucket.</summary>
    public byte TagAt(int slot) => Start[TagsAt + slot];

    /// <summary>Stores an entry's address and its short hash (tag) at a position in this hash table bucket.</summary>
    public void Set(int slot, byte tag, byte* address)
    {
        Debug.Assert(tag != 0 && !(slot == LastSlot && _chained != 0));
        SetTag(slot, tag);
        SetAddress(slot, address);
    }

    /// <summary>Replaces the entry address at an occupied position of the hash table bucket.</summary>
    public void SetAddress(int slot, byte* address)
    {
        Debug.Assert((ulong)address >> 48 == 0, "Addresses of user space have 48 bits.");
        var at = Start + WideAddressesAt + 2 + (slot * 6);
        Unsafe.WriteUnaligned(at, (uint)(nuint)address);
        Unsafe.WriteUnaligned(at + 4, (ushort)((ulong)address >> 32));
    }

    public void Clear(int slot)
    {
        Debug.Assert((Occupied & (1u << slot)) != 0);
        SetTag(slot, 0);
        SetAddress(slot, null);
    }

    /// <summary>
    /// Links <paramref name="next"/> as this hash table bucket's overflow bucket. The pointer to it overwrites this bucket's last entry, so that entry must
    /// already have been moved to the overflow bucket.
    /// </summary>
    public void SetNext(HashTableBucket* next)
    {
        Debug.Assert(_chained == 0);
        SetTag(LastSlot, 0);
        SetAddress(LastSlot, (byte*)next);
        _chained = 1;
    }

    /// <summary>Unlinks this hash table bucket's overflow bucket, and stores an entry in the position that held the link.</summary>
    public void EndChain(byte tag, byte* address)
    {
        Debug.Assert(_chained == 1);
        _chained = 0;
        Set(LastSlot, tag, address);
    }

    /// <summary>Prefetches all entries of the bucket. In a large table each is a cache miss, and in parallel they take little longer than one.</summary>
    public void PrefetchEntries()
    {
        if (!Sse.IsSupported)
        {
            return;
        }

        for (var occupied = Occupied; occupied != 0; occupied &= occupied - 1)
        {
            Sse.Prefetch0(AddressAt(BitOperations.TrailingZeroCount(occupied)));
        }
    }

    private void SetTag(int slot, byte tag) => Start[TagsAt + slot] = tag;
}
