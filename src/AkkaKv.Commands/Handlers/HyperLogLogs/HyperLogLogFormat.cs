using System.Buffers.Binary;

namespace AkkaKv.Commands.Handlers.HyperLogLogs;

/// <summary>
/// Redis's layout of a HyperLogLog in a string value, so that values can move between both servers: "HYLL", one byte for the encoding, three unused bytes,
/// eight bytes for the cached estimate (little-endian; the highest bit marks it stale), then the registers.
/// </summary>
internal static class HyperLogLogFormat
{
    /// <summary>The number of registers in a HyperLogLog. Fourteen bits of an element's hash select its register.</summary>
    public const int RegisterCount = 1 << IndexBits;

    /// <summary>The number of bits of an element's hash that select its HyperLogLog register.</summary>
    public const int IndexBits = 14;

    /// <summary>The number of hash bits in which a HyperLogLog looks for the first set bit. The highest register value is this number plus one.</summary>
    public const int PatternBits = 64 - IndexBits;

    /// <summary>The size of the HyperLogLog header, which precedes the registers.</summary>
    public const int HeaderSize = 16;

    /// <summary>The length in bytes of a HyperLogLog in the dense encoding.</summary>
    public const int DenseSize = HeaderSize + DenseRegisters.Size;

    private const int EncodingOffset = 4;
    private const int EstimateOffset = 8;
    private const byte StaleFlag = 0x80;
    private const byte Dense = 0;
    private const byte Sparse = 1;

    private static ReadOnlySpan<byte> Magic => "HYLL"u8;

    /// <summary>Whether a string value has the header and length of a valid HyperLogLog. Its registers may still be corrupt.</summary>
    public static bool IsValid(ReadOnlySpan<byte> value) =>
        value.Length >= HeaderSize && value.StartsWith(Magic) && value[EncodingOffset] <= Sparse
            && (value[EncodingOffset] != Dense || value.Length == DenseSize);

    /// <summary>Whether the HyperLogLog uses the dense encoding.</summary>
    public static bool IsDense(ReadOnlySpan<byte> value) => value[EncodingOffset] == Dense;

    /// <summary>Writes the header of an empty HyperLogLog, with a cached estimate of 0.</summary>
    public static void WriteSparseHeader(Span<byte> value)
    {
        value[..HeaderSize].Clear();
        Magic.CopyTo(value);
        value[EncodingOffset] = Sparse;
    }

    /// <summary>Sets the encoding in the HyperLogLog's header to dense.</summary>
    public static void MarkDense(Span<byte> value) => value[EncodingOffset] = Dense;

    /// <summary>Reads the HyperLogLog's cached cardinality estimate. Returns false if a register has changed since the estimate was computed.</summary>
    public static bool TryReadEstimate(ReadOnlySpan<byte> value, out long estimate)
    {
        estimate = BinaryPrimitives.ReadInt64LittleEndian(value[EstimateOffset..]);
        return (value[HeaderSize - 1] & StaleFlag) == 0;
    }

    /// <summary>Caches the cardinality estimate in the HyperLogLog's header.</summary>
    public static void WriteEstimate(Span<byte> value, long estimate) => BinaryPrimitives.WriteInt64LittleEndian(value[EstimateOffset..], estimate);

    /// <summary>Marks the HyperLogLog's cached cardinality estimate as stale.</summary>
    public static void MarkStale(Span<byte> value) => value[HeaderSize - 1] |= StaleFlag;
}
