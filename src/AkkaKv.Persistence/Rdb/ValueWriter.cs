using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Packed;
using AkkaKv.Keyspace.Values.Types;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Writes the values of keys into an RDB, each in the format of its data type.</summary>
/// <param name="output">The RDB output that receives the values.</param>
/// <param name="plainLength">
/// The length limit that decides which list elements get a node of their own; see <see cref="EncodingLimits.ListPlainLength"/>.
/// </param>
internal sealed class ValueWriter(RdbOutput output, long plainLength = EncodingLimits.ListPlainLengthDefault) : IValueOutput
{
    private readonly ListpackBuffer _buffer = new();

    long IValueOutput.ListPlainLength => plainLength;

    /// <summary>The value type that <see cref="Write(Entry)"/> writes for an entry.</summary>
    public static byte TypeOf(Entry entry) => ValueTypes.Of(entry.Type).RdbTypeOf(entry);

    /// <summary>Returns the RDB value type of a large value that is written in several parts, given its first part.</summary>
    public static byte TypeOf(in SnapshotPart start) => ValueTypes.PartsOf(start.Key.Type).RdbTypeOfParts(start);

    /// <summary>Writes the value of an entry, which may come from a snapshot.</summary>
    public void Write(Entry entry) => ValueTypes.Of(entry.Type).Save(entry, this);

    /// <summary>Writes a part of a large value; parts come in their order.</summary>
    public void Write(in SnapshotPart part) => ValueTypes.PartsOf(part.Key.Type).SavePart(part, this);

    void IValueOutput.Bytes(ReadOnlySpan<byte> bytes) => output.Bytes(bytes);

    void IValueOutput.Number(ulong value) => output.Number(value);

    void IValueOutput.Int64(long value) => output.Int64(value);

    void IValueOutput.Double(double value) => output.Double(value);

    void IValueOutput.String(ReadOnlySpan<byte> value) => output.String(value);

    void IValueOutput.String(Element element)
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

    void IValueOutput.Listpack(ReadOnlySpan<byte> entries, int count) => output.String(_buffer.Wrap(entries, count));
}
