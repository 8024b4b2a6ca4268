using System.Buffers.Binary;
using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace AkkaKv.Keyspace.Values.Packed;

/// <summary>
/// A sequence of elements in Redis's listpack format, byte for byte: total size (32 bits) and entry count (16 bits; 65535 means unknown), little-endian, then
/// the entries (<see cref="ListpackEntry"/>) and 0xFF. An entry is identified by its offset, which is valid until something before it changes. Methods trust
/// the bytes, so untrusted input must pass <see cref="Validate"/> first.
/// </summary>
internal static class Listpack
{
    /// <summary>Size of an empty listpack.</summary>
    public const int EmptySize = HeadSize + 1;

    /// <summary>The size of a listpack's header in bytes, which is also the offset of its first entry.</summary>
    public const int HeadSize = 6;

    /// <summary>The size in bytes beyond which Redis does not grow a listpack.</summary>
    public const int MaxSafeSize = 1 << 30;

    private const int CountAt = 4;
    private const int UnknownCount = ushort.MaxValue;

    /// <summary>A listpack without entries.</summary>
    public static ReadOnlySpan<byte> Empty => [EmptySize, 0, 0, 0, 0, 0, ListpackEntry.End];

    /// <summary>Makes the buffer's first <see cref="EmptySize"/> bytes a listpack without entries.</summary>
    public static void Initialize(Span<byte> buffer) => Empty.CopyTo(buffer);

    /// <summary>Bytes of the whole listpack; the buffer that it is in may be longer.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int TotalBytes(ReadOnlySpan<byte> pack)
    {
        Debug.Assert(pack.Length >= EmptySize);
        var size = Unsafe.ReadUnaligned<int>(ref MemoryMarshal.GetReference(pack));
        Debug.Assert(size >= EmptySize && size <= pack.Length && pack[size - 1] == ListpackEntry.End);
        return size;
    }

    /// <summary>The number of entries in a listpack. From 65535 on they are counted one by one.</summary>
    public static int Count(ReadOnlySpan<byte> pack)
    {
        int count = StoredCount(pack);
        if (count != UnknownCount)
        {
            return count;
        }

        count = 0;
        for (var at = First(pack); at >= 0; at = Next(pack, at))
        {
            count++;
        }

        return count;
    }

    /// <summary>The offset of the listpack's first entry; -1 if it is empty.</summary>
    public static int First(ReadOnlySpan<byte> pack) => AtOrNone(pack, HeadSize);

    /// <summary>The offset of the listpack's last entry; -1 if it is empty.</summary>
    public static int Last(ReadOnlySpan<byte> pack) => Previous(pack, TotalBytes(pack) - 1);

    /// <summary>The offset of the listpack entry after the given one; -1 if there is none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Next(ReadOnlySpan<byte> pack, int at) => AtOrNone(pack, OffsetAfter(pack, at));

    /// <summary>The offset of the listpack entry before the given entry or before the end (<see cref="TotalBytes"/> - 1); -1 if there is none.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int Previous(ReadOnlySpan<byte> pack, int at)
    {
        Debug.Assert(at >= HeadSize && at < TotalBytes(pack));
        return at == HeadSize ? -1 : at - ListpackEntry.SizeBefore(in EntryAt(pack, at));
    }

    /// <summary>The offset of the listpack entry at an index, where negative indexes count from the end; -1 if there is none.</summary>
    public static int Seek(ReadOnlySpan<byte> pack, int index)
    {
        int count = StoredCount(pack);
        if (count != UnknownCount)
        {
            if (index >= count || index < -count)
            {
                return -1;
            }

            // Search from the nearer end of the listpack.
            if (index >= 0 && index > count / 2)
            {
                index -= count;
            }
            else if (index < 0 && index < -(count / 2))
            {
                index += count;
            }
        }

        int at;
        if (index >= 0)
        {
            at = First(pack);
            for (; index > 0 && at >= 0; index--)
            {
                at = Next(pack, at);
            }

            return at;
        }

        at = Last(pack);
        for (; index < -1 && at >= 0; index++)
        {
            at = Previous(pack, at);
        }

        return at;
    }

    /// <summary>Reads the element at a byte offset in the listpack.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static CollectionElement Get(ReadOnlySpan<byte> pack, int at)
    {
        Debug.Assert(at >= HeadSize && at < TotalBytes(pack) - 1);
        return ListpackEntry.Read(in EntryAt(pack, at));
    }

    /// <summary>The offset just after a listpack entry: the next entry, or the terminator (<see cref="TotalBytes"/> - 1).</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int OffsetAfter(ReadOnlySpan<byte> pack, int at)
    {
        Debug.Assert(at >= HeadSize && at < TotalBytes(pack) - 1);
        return at + ListpackEntry.SizeAt(in EntryAt(pack, at));
    }

    /// <summary>
    /// Returns the offset of the first listpack entry at or after <paramref name="from"/> that equals the element, or -1. After each comparison,
    /// <paramref name="skip"/> entries are skipped, such as a hash's values. If <paramref name="from"/> is -1, nothing is found.
    /// </summary>
    public static int Find(ReadOnlySpan<byte> pack, ReadOnlySpan<byte> element, int from, int skip) =>
        Find(pack, CollectionElement.Canonical(element), from, skip);

    /// <summary>Finds the offset of an element in a listpack, or -1. The element must already be in <see cref="CollectionElement.Canonical"/> form.</summary>
    public static int Find(ReadOnlySpan<byte> pack, CollectionElement element, int from, int skip)
    {
        for (var at = from; at >= 0;)
        {
            if (ListpackEntry.Matches(in EntryAt(pack, at), element))
            {
                return at;
            }

            at = AtOrNone(pack, at + ListpackEntry.SizeOfNameAt(in EntryAt(pack, at)));
            for (var i = 0; i < skip && at >= 0; i++)
            {
                at = Next(pack, at);
            }
        }

        return -1;
    }

    /// <summary>
    /// Inserts an element at the offset of an entry or of the terminator, without converting text to an integer, and returns the listpack's new size. The
    /// buffer must have room for it, and the element must not point into the buffer.
    /// </summary>
    public static int Insert(Span<byte> buffer, int at, CollectionElement element)
    {
        var size = ListpackEntry.Size(element);
        var total = OpenGap(buffer, at, size, 1);
        ListpackEntry.Write(buffer.Slice(at, size), element);
        return total;
    }

    /// <summary>Appends an element to a listpack, stored as an integer if its bytes spell one.</summary>
    public static int Append(Span<byte> buffer, ReadOnlySpan<byte> element) => Insert(buffer, TotalBytes(buffer) - 1, CollectionElement.Canonical(element));

    /// <summary>Appends an element to a listpack without converting text to an integer.</summary>
    public static int Append(Span<byte> buffer, CollectionElement element) => Insert(buffer, TotalBytes(buffer) - 1, element);

    /// <summary>Inserts already encoded entries into a listpack, at the offset of an existing entry or of the terminator.</summary>
    public static int InsertEncoded(Span<byte> buffer, int at, ReadOnlySpan<byte> entries, int count)
    {
        var total = OpenGap(buffer, at, entries.Length, count);
        entries.CopyTo(buffer[at..]);
        return total;
    }

    /// <summary>
    /// Replaces the entry at an offset, without converting text to an integer, and returns the listpack's new size. The buffer must be large enough for that
    /// size, and the element must not point into it.
    /// </summary>
    public static int Replace(Span<byte> buffer, int at, CollectionElement element)
    {
        var total = TotalBytes(buffer);
        var behind = OffsetAfter(buffer, at);
        var size = ListpackEntry.Size(element);
        if (behind - at != size)
        {
            buffer[behind..total].CopyTo(buffer[(at + size)..]);
            total += size - (behind - at);
            SetTotalBytes(buffer, total);
        }

        ListpackEntry.Write(buffer.Slice(at, size), element);
        return total;
    }

    /// <summary>Removes up to <paramref name="count"/> consecutive listpack entries, starting at an offset, and returns the listpack's new size.</summary>
    public static int Delete(Span<byte> buffer, int at, int count)
    {
        var total = TotalBytes(buffer);
        var behind = at;
        var deleted = 0;
        for (; deleted < count && behind < total - 1; deleted++)
        {
            behind = OffsetAfter(buffer, behind);
        }

        buffer[behind..total].CopyTo(buffer[at..]);
        total -= behind - at;
        SetTotalBytes(buffer, total);
        AddToCount(buffer, -deleted);
        return total;
    }

    /// <summary>
    /// Whether untrusted bytes are a valid listpack. With <paramref name="deep"/> every entry is checked, otherwise only the header and the terminator. Never
    /// reads out of bounds.
    /// </summary>
    public static bool Validate(ReadOnlySpan<byte> bytes, bool deep)
    {
        if (bytes.Length < EmptySize || BinaryPrimitives.ReadUInt32LittleEndian(bytes) != (uint)bytes.Length || bytes[^1] != ListpackEntry.End)
        {
            return false;
        }

        if (!deep)
        {
            return true;
        }

        var end = bytes.Length - 1;
        var count = 0;
        var at = HeadSize;
        for (; at < end; count++)
        {
            if (!ListpackEntry.TryValidate(bytes[..end], at, out at))
            {
                return false;
            }
        }

        var stored = StoredCount(bytes);
        return stored == UnknownCount || stored == count;
    }

    /// <summary>Adjusts the entry count in a listpack's header by a positive or negative amount.</summary>
    internal static void AddToCount(Span<byte> buffer, int added)
    {
        var stored = StoredCount(buffer);
        if (stored != UnknownCount)
        {
            SetCount(buffer, stored + added);
        }
    }

    private static int StoredCount(ReadOnlySpan<byte> pack) => BinaryPrimitives.ReadUInt16LittleEndian(pack[CountAt..]);

    private static void SetCount(Span<byte> buffer, int count) =>
        BinaryPrimitives.WriteUInt16LittleEndian(buffer[CountAt..], (ushort)Math.Min(count, UnknownCount));

    private static void SetTotalBytes(Span<byte> buffer, int size) => BinaryPrimitives.WriteInt32LittleEndian(buffer, size);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static ref readonly byte EntryAt(ReadOnlySpan<byte> pack, int at)
    {
        Debug.Assert(at >= HeadSize && at < TotalBytes(pack));
        return ref Unsafe.Add(ref MemoryMarshal.GetReference(pack), at);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static int AtOrNone(ReadOnlySpan<byte> pack, int at) => EntryAt(pack, at) == ListpackEntry.End ? -1 : at;

    /// <summary>
    /// Opens a gap in a listpack at an offset, and increases the header's entry count by the number of entries that the caller will write there.
    /// </summary>
    private static int OpenGap(Span<byte> buffer, int at, int size, int count)
    {
        var total = TotalBytes(buffer);
        Debug.Assert(at >= HeadSize && at < total && size <= buffer.Length - total);
        buffer[at..total].CopyTo(buffer[(at + size)..]);
        total += size;
        SetTotalBytes(buffer, total);
        AddToCount(buffer, count);
        return total;
    }
}
