using System.Buffers;
using System.Buffers.Binary;

namespace AkkaKv.Search.Documents;

/// <summary>Writes a shard's partial query result, which <see cref="PartialResultReader"/> reads.</summary>
internal static class PartialResultWriter
{
    public const int CountBytesMax = 5;

    /// <summary>Writes a non-negative number as a varint: seven bits per byte, lowest first.</summary>
    public static void WriteCount(this IBufferWriter<byte> part, int count)
    {
        Span<byte> bytes = part.GetSpan(CountBytesMax);
        int length = 0;
        uint rest = (uint)count;
        for (; rest >= 0x80; rest >>= 7)
        {
            bytes[length++] = (byte)(rest | 0x80);
        }

        bytes[length] = (byte)rest;
        part.Advance(length + 1);
    }

    public static void WriteDouble(this IBufferWriter<byte> part, double value)
    {
        BinaryPrimitives.WriteDoubleLittleEndian(part.GetSpan(sizeof(double)), value);
        part.Advance(sizeof(double));
    }

    public static void WriteBytes(this IBufferWriter<byte> part, ReadOnlySpan<byte> bytes)
    {
        part.WriteCount(bytes.Length);
        part.Write(bytes);
    }
}
