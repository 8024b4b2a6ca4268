using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.InteropServices;
using AkkaKv.Modules.TimeSeries;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>What a label query has read from one series. In a shard's partial result it is four byte strings, each after its length.</summary>
/// <param name="Key">The series' key.</param>
/// <param name="Labels">The bytes of its <see cref="LabelSet"/>; empty if the reply needs none.</param>
/// <param name="Rows">Its selected samples.</param>
internal sealed record SeriesMatch(byte[] Key, byte[] Labels, SampleRows Rows)
{
    /// <summary>The bytes that <see cref="Write"/> takes.</summary>
    public long Size => (4L * sizeof(int)) + Key.Length + Labels.Length + (sizeof(long) * ((long)Rows.Count + Rows.Values.Count));

    /// <summary>Adds the matches of a partial result to a list. Returns false if the bytes are malformed, since any client can send them.</summary>
    public static bool TryReadAll(ReadOnlySpan<byte> bytes, int width, List<SeriesMatch> matches)
    {
        while (!bytes.IsEmpty)
        {
            if (!TryTake(ref bytes, out ReadOnlySpan<byte> key) || !TryTake(ref bytes, out ReadOnlySpan<byte> labels)
                || !TryTake(ref bytes, out ReadOnlySpan<byte> times) || !TryTake(ref bytes, out ReadOnlySpan<byte> values)
                || !LabelSet.IsValid(labels) || times.Length % sizeof(long) != 0 || values.Length != (long)times.Length * width)
            {
                return false;
            }

            var rows = new SampleRows();
            rows.Times.AddRange(MemoryMarshal.Cast<byte, long>(times));
            rows.Values.AddRange(MemoryMarshal.Cast<byte, double>(values));
            matches.Add(new SeriesMatch(key.ToArray(), labels.ToArray(), rows));
        }

        return true;
    }

    public void Write(IBufferWriter<byte> output)
    {
        Put(output, Key);
        Put(output, Labels);
        Put(output, MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(Rows.Times)));
        Put(output, MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(Rows.Values)));
    }

    private static void Put(IBufferWriter<byte> output, ReadOnlySpan<byte> bytes) =>
        output.Advance(LabelSet.Write(bytes, output.GetSpan(LabelSet.SizeOf(bytes))));

    private static bool TryTake(scoped ref ReadOnlySpan<byte> bytes, out ReadOnlySpan<byte> taken)
    {
        bool fits = BinaryPrimitives.TryReadUInt32LittleEndian(bytes, out uint length) && length <= bytes.Length - sizeof(int);
        taken = fits ? bytes.Slice(sizeof(int), (int)length) : default;
        bytes = fits ? bytes[LabelSet.SizeOf(taken)..] : default;
        return fits;
    }
}
