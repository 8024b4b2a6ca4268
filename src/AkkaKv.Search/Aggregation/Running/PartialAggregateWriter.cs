using System.Buffers;
using System.Buffers.Binary;
using AkkaKv.Keyspace.Values;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Writes a shard's partial aggregation result: blocks of whole records, then an empty block. Each block has its length and a checksum, which also covers the
/// earlier blocks and the pipeline's fingerprint.
/// </summary>
internal sealed class PartialAggregateWriter(IBufferWriter<byte> output, ulong shape, QueryYieldCounter meter)
{
    public const int HeaderBytes = sizeof(int) + sizeof(ulong);

    private const int BlockBytes = 16 * 1024;
    private const int RecordUnits = 4;

    private ulong _checksum = shape;
    private long _written;
    private int _recordStart;

    /// <summary>The buffer into which the caller encodes the values of the partial aggregation result's next record.</summary>
    public ExpressionValueWriter Record { get; } = new();

    /// <summary>
    /// Ends the record that is being written to the partial aggregation result. Returns true if the query has used up its work budget and must yield.
    /// </summary>
    public bool EndRecord()
    {
        meter.AddBytes(4L * (Record.Pending.Length - _recordStart));
        if (Record.Pending.Length >= BlockBytes)
        {
            WriteBlock();
        }

        _recordStart = Record.Pending.Length;
        return meter.EndsStep(RecordUnits);
    }

    public void End()
    {
        if (!Record.Pending.IsEmpty)
        {
            WriteBlock();
        }

        WriteBlock();
    }

    private void WriteBlock()
    {
        ReadOnlySpan<byte> block = Record.Pending;
        AggregateLimits.CheckQueryBytes(_written += HeaderBytes + block.Length);
        _checksum = MurmurHash.Of64(block, _checksum);
        Span<byte> header = stackalloc byte[HeaderBytes];
        BinaryPrimitives.WriteInt32LittleEndian(header, block.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(header[sizeof(int)..], _checksum);
        output.Write(header);
        output.Write(block);
        Record.Reset();
    }
}
