using System.Buffers.Binary;
using System.Text.Unicode;

namespace AkkaKv.Modules.Json;

/// <summary>Reads the CBOR in which Redis 8.8 saves a document. Arrays of one number type are typed arrays (RFC 8746), little-endian.</summary>
/// <remarks>System.Formats.Cbor cannot read from a span, so it would need a copy of each document.</remarks>
internal static class JsonCborReader
{
    // The low five bits of a CBOR item's first byte are a number if below this value; otherwise they give the size of the number that follows.
    private const int FirstSized = 24;
    private const int LastSized = 27;

    // The initial bytes that identify false, true, null and floats in CBOR (major type 7).
    private const byte False = 0xF4;
    private const byte True = 0xF5;
    private const byte Null = 0xF6;
    private const byte Float16 = 0xF9;
    private const byte Float32 = 0xFA;
    private const byte Float64 = 0xFB;

    private enum CborMajorType
    {
        Unsigned,
        Negative,
        Bytes,
        Text,
        Array,
        Map,
        Tag,
        Simple,
    }

    private enum CborTypedArrayTag : ulong
    {
        UInt8 = 64,
        UInt16 = 69,
        UInt32 = 70,
        UInt64 = 71,
        Int8 = 72,
        Int16 = 77,
        Int32 = 78,
        Int64 = 79,
        Float16 = 84,
        Float32 = 85,
        Float64 = 86,

        /// <summary>Redis's own CBOR tag for bfloat16 arrays, for which RFC 8746 has none.</summary>
        BFloat16 = 0x10000,
    }

    /// <summary>Reads one CBOR value, which must span the whole input. Returns null or an error message.</summary>
    public static string? Read(ReadOnlySpan<byte> cbor, JsonBuilder builder)
    {
        try
        {
            ReadValue(ref cbor, builder, depth: 0);
            return cbor.IsEmpty ? null : "bytes follow the document";
        }
        catch (InvalidDataException problem)
        {
            return problem.Message;
        }
    }

    private static void ReadValue(ref ReadOnlySpan<byte> cbor, JsonBuilder builder, int depth)
    {
        ThrowIfTooLarge(builder);
        var first = ReadHead(ref cbor, out var number);
        var type = TypeOf(first);
        switch (type)
        {
            case CborMajorType.Array or CborMajorType.Map or CborMajorType.Tag when depth == JsonLimits.DepthMax:
                throw new InvalidDataException(JsonLimits.TooDeep);
            case CborMajorType.Array or CborMajorType.Map:
                ReadContainer(ref cbor, builder, type == CborMajorType.Map, number, depth + 1);
                break;
            case CborMajorType.Tag:
                ReadTypedArray((CborTypedArrayTag)number, ReadString(ref cbor, CborMajorType.Bytes), builder);
                break;
            case CborMajorType.Text:
                WriteString(Take(ref cbor, number), builder);
                break;
            case CborMajorType.Unsigned:
                builder.Integer(number);
                break;
            case CborMajorType.Negative when number <= long.MaxValue:
                builder.Integer(-1 - (long)number);
                break;
            case CborMajorType.Simple when first is False or True:
                builder.Boolean(first == True);
                break;
            case CborMajorType.Simple when first == Null:
                builder.Null();
                break;
            case CborMajorType.Simple when first == Float16:
                WriteFloat((double)BitConverter.UInt16BitsToHalf((ushort)number), builder);
                break;
            case CborMajorType.Simple when first is Float32 or Float64:
                WriteFloat(first == Float32 ? BitConverter.UInt32BitsToSingle((uint)number) : BitConverter.UInt64BitsToDouble(number), builder);
                break;
            default:
                throw new InvalidDataException($"the CBOR item 0x{first:X2} is no JSON value");
        }
    }

    private static void ReadContainer(ref ReadOnlySpan<byte> cbor, JsonBuilder builder, bool isObject, ulong count, int depth)
    {
        var start = builder.Begin();
        for (var left = count; left > 0; left--)
        {
            if (isObject)
            {
                WriteString(ReadString(ref cbor, CborMajorType.Text), builder);
            }

            ReadValue(ref cbor, builder, depth);
        }

        if (isObject)
        {
            builder.EndObject(start, (int)count);
        }
        else
        {
            builder.EndArray(start);
        }
    }

    private static CborMajorType TypeOf(byte first) => (CborMajorType)(first >> 5);

    /// <summary>Returns a CBOR item's first byte, and the number that is the item's value, length or tag.</summary>
    private static byte ReadHead(ref ReadOnlySpan<byte> cbor, out ulong number)
    {
        var first = Take(ref cbor, 1)[0];
        var low = first & 0x1F;
        if (low > LastSized)
        {
            throw new InvalidDataException("a CBOR item has no definite length");
        }

        number = low < FirstSized ? (ulong)low : 0;
        foreach (var part in Take(ref cbor, low < FirstSized ? 0 : 1UL << (low - FirstSized)))
        {
            number = (number << 8) | part;
        }

        return first;
    }

    private static ReadOnlySpan<byte> ReadString(scoped ref ReadOnlySpan<byte> cbor, CborMajorType type) =>
        TypeOf(ReadHead(ref cbor, out var length)) == type
            ? Take(ref cbor, length)
            : throw new InvalidDataException($"a CBOR item of the type {type} is missing");

    private static ReadOnlySpan<byte> Take(scoped ref ReadOnlySpan<byte> cbor, ulong length)
    {
        var taken = length <= (ulong)cbor.Length ? cbor[..(int)length] : throw new InvalidDataException("the CBOR ends early");
        cbor = cbor[taken.Length..];
        return taken;
    }

    private static void WriteString(ReadOnlySpan<byte> text, JsonBuilder builder) =>
        builder.String(Utf8.IsValid(text) ? text : throw new InvalidDataException("a string is not UTF-8"));

    private static void ReadTypedArray(CborTypedArrayTag type, ReadOnlySpan<byte> bytes, JsonBuilder builder)
    {
        var size = type switch
        {
            CborTypedArrayTag.UInt8 or CborTypedArrayTag.Int8 => 1,
            CborTypedArrayTag.UInt16 or CborTypedArrayTag.Int16 or CborTypedArrayTag.Float16 or CborTypedArrayTag.BFloat16 => 2,
            CborTypedArrayTag.UInt32 or CborTypedArrayTag.Int32 or CborTypedArrayTag.Float32 => 4,
            CborTypedArrayTag.UInt64 or CborTypedArrayTag.Int64 or CborTypedArrayTag.Float64 => 8,
            _ => throw new InvalidDataException($"the CBOR tag {(ulong)type} is unknown"),
        };
        if (bytes.Length % size != 0)
        {
            throw new InvalidDataException("a typed array ends within an element");
        }

        var start = builder.Begin();
        for (; !bytes.IsEmpty; bytes = bytes[size..])
        {
            ThrowIfTooLarge(builder);
            if (type == CborTypedArrayTag.Float32 && double.IsFinite(FloatAt(type, bytes)))
            {
                // Numbers of 16 bits keep all their digits: the file does not say whether FPHA rounded them, and 8192.0 must not become 8190.0.
                FloatPrecision.F32.AppendShortest(FloatAt(type, bytes), builder);
            }
            else if (type is CborTypedArrayTag.Float16 or CborTypedArrayTag.BFloat16 or CborTypedArrayTag.Float32 or CborTypedArrayTag.Float64)
            {
                WriteFloat(FloatAt(type, bytes), builder);
            }
            else if (type == CborTypedArrayTag.UInt64)
            {
                builder.Integer(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            }
            else
            {
                builder.Integer(IntegerAt(type, bytes));
            }
        }

        builder.EndArray(start);
    }

    private static double FloatAt(CborTypedArrayTag type, ReadOnlySpan<byte> bytes) => type switch
    {
        CborTypedArrayTag.Float16 => (double)BinaryPrimitives.ReadHalfLittleEndian(bytes),
        CborTypedArrayTag.BFloat16 => BitConverter.UInt32BitsToSingle((uint)BinaryPrimitives.ReadUInt16LittleEndian(bytes) << 16),
        CborTypedArrayTag.Float32 => BinaryPrimitives.ReadSingleLittleEndian(bytes),
        _ => BinaryPrimitives.ReadDoubleLittleEndian(bytes),
    };

    private static long IntegerAt(CborTypedArrayTag type, ReadOnlySpan<byte> bytes) => type switch
    {
        CborTypedArrayTag.UInt8 => bytes[0],
        CborTypedArrayTag.Int8 => (sbyte)bytes[0],
        CborTypedArrayTag.UInt16 => BinaryPrimitives.ReadUInt16LittleEndian(bytes),
        CborTypedArrayTag.Int16 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
        CborTypedArrayTag.UInt32 => BinaryPrimitives.ReadUInt32LittleEndian(bytes),
        CborTypedArrayTag.Int32 => BinaryPrimitives.ReadInt32LittleEndian(bytes),
        _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
    };

    private static void WriteFloat(double value, JsonBuilder builder)
    {
        // Infinite and NaN floats are loaded as JSON null, as in Redis.
        if (double.IsFinite(value))
        {
            builder.Float(value);
        }
        else
        {
            builder.Null();
        }
    }

    /// <summary>
    /// Aborts loading an oversized JSON document early. The binary encoding is less than twice the size of the JSON text, so no document within the text size
    /// limit is refused.
    /// </summary>
    private static void ThrowIfTooLarge(JsonBuilder builder)
    {
        if (builder.Length > 2 * JsonLimits.TextSizeMax)
        {
            throw new InvalidDataException(JsonLimits.TooLarge);
        }
    }
}
