using System.Buffers.Binary;
using AkkaKv.Keyspace.Values;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Reads a shard's partial aggregation result, as written by <see cref="PartialAggregateWriter"/>. The checksums detect only accidental damage. Records are
/// validated too, because a client could also send such data.
/// </summary>
internal static class PartialAggregateReader
{
    private const int BlockBytesMax = 2 * AggregateLimits.RowBytesMax;

    public static IEnumerable<WorkYieldPoint> Read(ReadOnlyMemory<byte> part, ulong shape, RowCollector collector, int width, QueryYieldCounter meter)
    {
        ulong checksum = shape;
        bool isFirst = true;
        while (TakeBlock(ref part, ref checksum) is { Length: > 0 } block)
        {
            meter.AddBytes(4L * block.Length);
            for (var records = new ExpressionValueReader(block); !records.IsAtEnd; isFirst = false)
            {
                collector.Import(ref records, isFirst);
                if (meter.EndsStep(width))
                {
                    yield return default;
                }
            }
        }

        if (!part.IsEmpty)
        {
            throw ExpressionValueReader.Damaged();
        }
    }

    private static byte[] TakeBlock(ref ReadOnlyMemory<byte> part, ref ulong checksum)
    {
        ReadOnlySpan<byte> bytes = part.Span;
        int length = bytes.Length >= PartialAggregateWriter.HeaderBytes ? BinaryPrimitives.ReadInt32LittleEndian(bytes) : -1;
        if (length is < 0 or > BlockBytesMax || length > bytes.Length - PartialAggregateWriter.HeaderBytes)
        {
            throw ExpressionValueReader.Damaged();
        }

        ReadOnlySpan<byte> block = bytes.Slice(PartialAggregateWriter.HeaderBytes, length);
        checksum = MurmurHash.Of64(block, checksum);
        part = part[(PartialAggregateWriter.HeaderBytes + length)..];
        return checksum == BinaryPrimitives.ReadUInt64LittleEndian(bytes[sizeof(int)..]) ? block.ToArray() : throw ExpressionValueReader.Damaged();
    }
}
