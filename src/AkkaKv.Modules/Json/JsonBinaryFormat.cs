using System.Runtime.CompilerServices;

namespace AkkaKv.Modules.Json;

/// <summary>The in-memory binary encoding of a JSON value: one tag byte, then the content. It is never written to files, which use Redis's formats.</summary>
/// <remarks>
/// A <i>packed</i> value is one run of bytes without addresses. A packed array holds its elements one after the other, and a packed object its names and values
/// in turn. A stored container of more than <see cref="PackedMax"/> bytes is a <see cref="JsonContainerTableHeader"/> instead, which has a <i>cell</i> of
/// <see cref="CellSize"/> bytes for each child. A cell holds a short packed value itself, or the address of a block with a longer one (a <i>box</i>), or the
/// address of another table. So reading or changing one field touches at most <see cref="PackedMax"/> bytes, whatever the size of the document.
/// </remarks>
internal static unsafe class JsonBinaryFormat
{
    /// <summary>The maximum size in bytes of a JSON array or object that is stored as one contiguous run of bytes.</summary>
    public const int PackedMax = 4096;

    /// <summary>The size in bytes of a cell, which holds one child of a large JSON array or object: a tag byte and a 64-bit number or address.</summary>
    public const int CellSize = 9;

    /// <summary>A tag byte up to this value marks a short JSON string and is its length.</summary>
    public const byte ShortStringMax = 0x7F;

    /// <summary>Tag bytes from this value on encode the JSON integers 0 to <see cref="SmallIntegerMax"/>.</summary>
    public const byte SmallInteger = 0x80;
    public const int SmallIntegerMax = 63;

    public const byte Null = 0xC0;
    public const byte False = 0xC1;
    public const byte True = 0xC2;

    /// <summary>The tag byte that marks the name and value of a removed member in a large JSON object.</summary>
    public const byte Vacant = 0xC3;
    public const byte Int16 = 0xC4;
    public const byte Int32 = 0xC5;
    public const byte Int64 = 0xC6;
    public const byte UInt64 = 0xC7;
    public const byte Float32 = 0xC8;
    public const byte Float64 = 0xC9;

    // Tag bytes which say that a JSON value is stored in separately allocated memory. They occur only in the fixed-size cells that hold the children of a large
    // array or object, never inside a contiguously encoded JSON value.
    public const byte Box = 0xCA;
    public const byte ArrayTable = 0xCB;
    public const byte ObjectTable = 0xCC;

    /// <summary>
    /// The base tag byte for a JSON decimal number; the tag is this value plus a scale from 0 to <see cref="DecimalScaleMax"/>. The number is a 32-bit integer
    /// divided by 10^scale. This form exists because prices and coordinates would take more room as doubles than as text.
    /// </summary>
    public const byte Decimal = 0xD0;
    public const int DecimalScaleMax = 15;

    // The tag bytes of a JSON string, array and object. The tag is followed by the content length: 16 bits, or 32 bits if the tag has the Wide flag.
    public const byte String = 0xE0;
    public const byte Array = 0xE1;
    public const byte Object = 0xE2;
    public const byte Wide = 0x04;

    public const int NarrowHeadSize = 3;
    public const int WideHeadSize = 5;

    private const int AddressBits = 56;

    // The sizes in bytes of binary JSON values, indexed by their tag byte, starting at the tag for null.
    private static ReadOnlySpan<byte> FixedSizes => [1, 1, 1, 1, 3, 5, 9, 9, 5, 9, 9, 9, 9, 0, 0, 0, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5, 5];

    /// <summary>The size in bytes of a binary JSON value, including its tag.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int SizeOf(byte* value)
    {
        int tag = *value;
        if (tag <= ShortStringMax)
        {
            return tag + 1;
        }

        if (tag < String)
        {
            return tag < Null ? 1 : FixedSizes[tag - Null];
        }

        return (tag & Wide) == 0 ? NarrowHeadSize + Read<ushort>(value) : WideHeadSize + Read<int>(value);
    }

    /// <summary>The header size in bytes of a JSON string or a packed array or object.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static int HeadSizeOf(byte* value) => *value <= ShortStringMax ? 1 : (*value & Wide) == 0 ? NarrowHeadSize : WideHeadSize;

    /// <summary>The header size in bytes of a JSON string of this length.</summary>
    public static int StringHeadSize(int length) => length <= ShortStringMax ? 1 : length <= ushort.MaxValue ? NarrowHeadSize : WideHeadSize;

    /// <summary>Writes the header of a string and returns where its content goes.</summary>
    public static byte* WriteStringHead(byte* target, int length)
    {
        if (length <= ShortStringMax)
        {
            *target = (byte)length;
        }
        else if (length <= ushort.MaxValue)
        {
            Write(target, String, (ushort)length);
        }
        else
        {
            Write(target, String | Wide, length);
        }

        return target + HeadSizeOf(target);
    }

    /// <summary>The UTF-8 content of a binary JSON string.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static ReadOnlySpan<byte> TextOf(byte* value) =>
        *value <= ShortStringMax
            ? new ReadOnlySpan<byte>(value + 1, *value)
            : new ReadOnlySpan<byte>(value + HeadSizeOf(value), SizeOf(value) - HeadSizeOf(value));

    public static bool IsTable(byte* value) => *value is ArrayTable or ObjectTable;

    public static bool IsPackedContainer(byte* value) => (*value & ~Wide) is Array or Object;

    /// <summary>
    /// Returns the address of the JSON value that a fixed-size cell represents: the separately allocated copy if the value is boxed, and otherwise the cell
    /// itself.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static byte* Unbox(byte* cell) => *cell == Box ? BlockOf(cell) : cell;

    /// <summary>
    /// The address stored in a fixed-size JSON cell. It points to separately allocated memory that holds either one encoded value or the children of a large
    /// array or object.
    /// </summary>
    public static byte* BlockOf(byte* cell) => (byte*)(Read<ulong>(cell) & ((1UL << AddressBits) - 1));

    /// <summary>
    /// The allocator size class of the memory block that a JSON cell points to (<see cref="BlockOf"/>). It is stored in the unused bits of that block's
    /// address.
    /// </summary>
    public static byte SizeClassOf(byte* cell) => (byte)(Read<ulong>(cell) >> AddressBits);

    /// <summary>
    /// Makes the fixed-size cell that represents a JSON value point to separately allocated memory. That memory holds either one encoded value or the children
    /// of a large array or object.
    /// </summary>
    public static void WriteReference(byte* cell, byte tag, byte* block, byte sizeClass) => Write(cell, tag, (ulong)block | ((ulong)sizeClass << AddressBits));

    /// <summary>Reads the number that follows a JSON value's tag byte.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static T Read<T>(byte* value)
        where T : unmanaged => Unsafe.ReadUnaligned<T>(value + 1);

    /// <summary>Writes the binary form of a JSON value that consists of a tag byte followed by a number.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static void Write<T>(byte* target, int tag, T number)
        where T : unmanaged
    {
        *target = (byte)tag;
        Unsafe.WriteUnaligned(target + 1, number);
    }
}
