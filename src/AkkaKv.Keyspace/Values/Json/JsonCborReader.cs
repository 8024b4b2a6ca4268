using System.Buffers.Binary;
using System.Formats.Cbor;
using System.Text.Unicode;

namespace AkkaKv.Keyspace.Values.Json;

/// <summary>Reads the CBOR in which Redis 8.8 saves a document. Arrays of one number type are typed arrays (RFC 8746), little-endian.</summary>
internal static class JsonCborReader
{
    private enum ElementType : ulong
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

        /// <summary>Redis's own tag: the RFC has none.</summary>
        BFloat16 = 0x10000,
    }

    /// <summary>Reads one value, which must be all there is. Returns null, or what is wrong.</summary>
    public static string? Read(ReadOnlyMemory<byte> cbor, JsonBuilder builder)
    {
        try
        {
            var reader = new CborReader(cbor, CborConformanceMode.Lax);
            ReadValue(reader, builder);
            return reader.BytesRemaining == 0 ? null : "bytes follow the document";
        }
        catch (Exception problem) when (problem is CborContentException or InvalidOperationException or OverflowException or InvalidDataException)
        {
            return problem.Message;
        }
    }

    private static void ReadValue(CborReader reader, JsonBuilder builder)
    {
        ThrowIfTooLarge(builder);
        var state = reader.PeekState();
        switch (state)
        {
            case CborReaderState.StartArray or CborReaderState.StartMap or CborReaderState.Tag when reader.CurrentDepth == JsonLimits.DepthMax:
                throw new InvalidDataException(JsonLimits.TooDeep);
            case CborReaderState.StartArray:
                ReadArray(reader, builder);
                break;
            case CborReaderState.StartMap:
                ReadObject(reader, builder);
                break;
            case CborReaderState.Tag:
                ReadTypedArray((ElementType)reader.ReadTag(), reader.ReadDefiniteLengthByteString().Span, builder);
                break;
            case CborReaderState.TextString:
                ReadString(reader, builder);
                break;
            case CborReaderState.UnsignedInteger:
                builder.Integer(reader.ReadUInt64());
                break;
            case CborReaderState.NegativeInteger:
                builder.Integer(reader.ReadInt64());
                break;
            case CborReaderState.HalfPrecisionFloat or CborReaderState.SinglePrecisionFloat or CborReaderState.DoublePrecisionFloat:
                WriteFloat(reader.ReadDouble(), builder);
                break;
            case CborReaderState.Boolean:
                builder.Boolean(reader.ReadBoolean());
                break;
            case CborReaderState.Null:
                reader.ReadNull();
                builder.Null();
                break;
            default:
                throw new InvalidDataException($"JSON has no value of the CBOR kind {state}");
        }
    }

    private static void ReadArray(CborReader reader, JsonBuilder builder)
    {
        var start = builder.Begin();
        for (reader.ReadStartArray(); reader.PeekState() != CborReaderState.EndArray;)
            ReadValue(reader, builder);
        reader.ReadEndArray();
        builder.EndArray(start);
    }

    private static void ReadObject(CborReader reader, JsonBuilder builder)
    {
        var start = builder.Begin();
        var members = 0;
        for (reader.ReadStartMap(); reader.PeekState() != CborReaderState.EndMap; members++)
        {
            ReadString(reader, builder);
            ReadValue(reader, builder);
        }

        reader.ReadEndMap();
        builder.EndObject(start, members);
    }

    private static void ReadString(CborReader reader, JsonBuilder builder)
    {
        var text = reader.ReadDefiniteLengthTextStringBytes().Span;
        builder.String(Utf8.IsValid(text) ? text : throw new InvalidDataException("a string is not UTF-8"));
    }

    private static void ReadTypedArray(ElementType type, ReadOnlySpan<byte> bytes, JsonBuilder builder)
    {
        var size = type switch
        {
            ElementType.UInt8 or ElementType.Int8 => 1,
            ElementType.UInt16 or ElementType.Int16 or ElementType.Float16 or ElementType.BFloat16 => 2,
            ElementType.UInt32 or ElementType.Int32 or ElementType.Float32 => 4,
            ElementType.UInt64 or ElementType.Int64 or ElementType.Float64 => 8,
            _ => throw new InvalidDataException($"the CBOR tag {(ulong)type} is unknown"),
        };
        if (bytes.Length % size != 0)
            throw new InvalidDataException("a typed array ends within an element");

        var start = builder.Begin();
        for (; !bytes.IsEmpty; bytes = bytes[size..])
        {
            ThrowIfTooLarge(builder);
            if (type is ElementType.Float16 or ElementType.BFloat16 or ElementType.Float32 or ElementType.Float64)
                WriteFloat(FloatAt(type, bytes), builder);
            else if (type == ElementType.UInt64)
                builder.Integer(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            else
                builder.Integer(IntegerAt(type, bytes));
        }

        builder.EndArray(start);
    }

    private static double FloatAt(ElementType type, ReadOnlySpan<byte> bytes) => type switch
    {
        ElementType.Float16 => (double)BinaryPrimitives.ReadHalfLittleEndian(bytes),
        ElementType.BFloat16 => BitConverter.UInt32BitsToSingle((uint)BinaryPrimitives.ReadUInt16LittleEndian(bytes) << 16),
        ElementType.Float32 => BinaryPrimitives.ReadSingleLittleEndian(bytes),
        _ => BinaryPrimitives.ReadDoubleLittleEndian(bytes),
    };

    private static long IntegerAt(ElementType type, ReadOnlySpan<byte> bytes) => type switch
    {
        ElementType.UInt8 => bytes[0],
        ElementType.Int8 => (sbyte)bytes[0],
        ElementType.UInt16 => BinaryPrimitives.ReadUInt16LittleEndian(bytes),
        ElementType.Int16 => BinaryPrimitives.ReadInt16LittleEndian(bytes),
        ElementType.UInt32 => BinaryPrimitives.ReadUInt32LittleEndian(bytes),
        ElementType.Int32 => BinaryPrimitives.ReadInt32LittleEndian(bytes),
        _ => BinaryPrimitives.ReadInt64LittleEndian(bytes),
    };

    private static void WriteFloat(double value, JsonBuilder builder)
    {
        // Redis loads these as null, too.
        if (double.IsFinite(value))
            builder.Float(value);
        else
            builder.Null();
    }

    /// <summary>Stops early. A packed value is never twice as long as its text size, so this refuses none that is within the limit.</summary>
    private static void ThrowIfTooLarge(JsonBuilder builder)
    {
        if (builder.Length > 2 * JsonLimits.TextSizeMax)
            throw new InvalidDataException(JsonLimits.TooLarge);
    }
}
