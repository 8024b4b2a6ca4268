using System.Buffers;
using System.Buffers.Binary;

namespace AkkaKv.Persistence.Rdb;

/// <summary>
/// The serialized function libraries that FUNCTION DUMP returns and FUNCTION RESTORE accepts: their RDB records, format version (16 bits, little-endian),
/// checksum of all that (64 bits).
/// </summary>
public static class FunctionDumpPayload
{
    private const int FooterSize = sizeof(ushort) + sizeof(ulong);

    /// <summary>Creates a FUNCTION DUMP payload from the source texts of function libraries.</summary>
    public static ReadOnlyMemory<byte> Create(IEnumerable<byte[]> sources)
    {
        var buffer = new ArrayBufferWriter<byte>();
        var output = new RdbOutput(buffer, checksum: true, compress: true);
        foreach (var source in sources)
        {
            output.Byte(RdbOpcode.Function2);
            output.String(source);
        }

        output.Bytes([RdbWriter.FormatVersion, 0]);
        var checksum = output.Checksum;
        BinaryPrimitives.WriteUInt64LittleEndian(buffer.GetSpan(sizeof(ulong)), checksum);
        buffer.Advance(sizeof(ulong));
        return buffer.WrittenMemory;
    }

    /// <summary>Whether an intact payload has the version that <see cref="Create"/> writes.</summary>
    public static bool HasOwnVersion(ReadOnlySpan<byte> payload) => BinaryPrimitives.ReadUInt16LittleEndian(payload[^FooterSize..]) == RdbWriter.FormatVersion;

    /// <summary>
    /// Reads the library sources from an intact (<see cref="DumpPayload.IsIntact"/>) FUNCTION DUMP payload. Returns false if it holds any other record.
    /// </summary>
    public static bool TryRead(ReadOnlySpan<byte> payload, List<byte[]> sources)
    {
        var cursor = new RdbCursor(payload[..^FooterSize]);
        var reader = new RdbStringReader(RdbLimits.Default);
        try
        {
            while (cursor.Position < payload.Length - FooterSize)
            {
                if (!cursor.TryByte(out var opcode) || opcode != RdbOpcode.Function2 || !reader.TryRead(ref cursor, out var source))
                {
                    return false;
                }

                sources.Add(source.ToArray());
            }

            return true;
        }
        catch (RdbRefusedException)
        {
            return false;
        }
    }
}
