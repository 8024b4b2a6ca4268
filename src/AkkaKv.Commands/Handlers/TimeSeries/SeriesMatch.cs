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
    public long Size => (4L * sizeof(int)) + Key.Length + Labels.Length + (sizeof(long) * Rows.Count * (1 + Rows.Width));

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
        int width = Rows.Width;
        int timeBytes = (int)Rows.Count * sizeof(long);
        int valueBytes = timeBytes * width;
        int length = (2 * sizeof(int)) + timeBytes + valueBytes;
        Span<byte> target = output.GetSpan(length);
        Span<long> times = MemoryMarshal.Cast<byte, long>(Reserve(ref target, timeBytes));
        Span<double> values = MemoryMarshal.Cast<byte, double>(Reserve(ref target, valueBytes));
        var cursor = new SampleRowCursor(Rows);
        for (int row = 0; cursor.MoveNext(); row++)
        {
            times[row] = cursor.Time;
            CollectionsMarshal.AsSpan(Rows.Values).Slice(cursor.Row * width, width).CopyTo(values[(row * width)..]);
        }

        output.Advance(length);
    }

    /// <summary>Writes the length of a byte string, and returns the room for its bytes.</summary>
    private static Span<byte> Reserve(scoped ref Span<byte> target, int length)
    {
        BinaryPrimitives.WriteInt32LittleEndian(target, length);
        Span<byte> room = target.Slice(sizeof(int), length);
        target = target[(sizeof(int) + length)..];
        return room;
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
