using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Writes the values of keys into an RDB, each in the format of its data type.</summary>
/// <remarks>
/// Lists, hashes, sets and sorted sets are written in an encoding that every server reads, also with an element of the three lengths on which listpacks
/// disagree. Streams have no such encoding.
/// </remarks>
/// <param name="output">The RDB output that receives the values.</param>
/// <param name="plainLength">
/// The size threshold for storing a list element in a quicklist node of its own; see <see cref="EncodingLimits.ListPlainLength"/>.
/// </param>
internal sealed class RdbValueWriter(RdbOutput output, long plainLength = EncodingLimits.ListPlainLengthDefault) : IRdbValueOutput
{
    private readonly ListpackBuffer _buffer = new();

    /// <inheritdoc cref="RdbFormat.HasCompactBackLengths"/>
    public bool HasCompactBackLengths { get; init; }

    /// <summary>Whether a stream was written that only servers with the chosen form of <see cref="BackLengths"/> can read.</summary>
    public bool HasWrittenBoundary { get; private set; }

    long IRdbValueOutput.ListPlainLength => plainLength;

    /// <summary>The value type that <see cref="Write(KeyValueEntry)"/> writes for an entry.</summary>
    public static byte TypeOf(KeyValueEntry entry) => ValueTypeRegistry.Of(entry.Type).RdbTypeOf(entry);

    /// <summary>Returns the RDB value type of a large value that is written in several parts, given its first part.</summary>
    public static byte TypeOf(in LargeValueSnapshotPart start) => ValueTypeRegistry.PartsOf(start.Key.Type).RdbTypeOfParts(start);

    /// <summary>Writes the value of an entry, which may come from a snapshot.</summary>
    public void Write(KeyValueEntry entry) => ValueTypeRegistry.Of(entry.Type).Save(entry, this);

    /// <summary>Writes a part of a large value; parts come in their order.</summary>
    public void Write(in LargeValueSnapshotPart part) => ValueTypeRegistry.PartsOf(part.Key.Type).SavePart(part, this);

    void IRdbValueOutput.Bytes(ReadOnlySpan<byte> bytes) => output.Bytes(bytes);

    void IRdbValueOutput.Number(ulong value) => output.Number(value);

    void IRdbValueOutput.Int64(long value) => output.Int64(value);

    void IRdbValueOutput.Double(double value) => output.Double(value);

    void IRdbValueOutput.String(ReadOnlySpan<byte> value) => output.String(value);

    void IRdbValueOutput.String(CollectionElement element)
    {
        if (element.IsInteger)
        {
            output.String(element.Integer);
        }
        else
        {
            output.String(element.Text);
        }
    }

    void IRdbValueOutput.Listpack(ReadOnlySpan<byte> entries, int count) => output.String(_buffer.Wrap(entries, count));

    void IRdbValueOutput.StreamNode(ReadOnlySpan<byte> pack)
    {
        HasWrittenBoundary = HasWrittenBoundary || BackLengths.HasBoundary(pack);
        output.String(HasCompactBackLengths ? BackLengths.Convert(pack, BackLengthForms.Compact) : pack);
    }
}
