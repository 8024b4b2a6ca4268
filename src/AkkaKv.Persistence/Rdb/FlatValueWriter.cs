using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Keyspace.Values.Types;
using AkkaKv.Protocol;

namespace AkkaKv.Persistence.Rdb;

/// <summary>Writes one large flat value in the usual RDB format, one slice at a time.</summary>
/// <remarks>
/// A string's length precedes its content, so one that is compressed or generated is read twice: to measure it, and to write it. Slices are compressed
/// separately; together they are valid LZF, which has no header and refers only backwards.
/// </remarks>
internal sealed class FlatValueWriter
{
    // A string whose saved form is at most this long is kept from the first pass.
    private const long KeptBytesMax = 8 * 1024 * 1024;

    private readonly RdbOutput _output;
    private readonly IEnumerator<bool> _slices;

    public FlatValueWriter(FlatValueSnapshot value, RdbOutput output)
    {
        _output = output;
        _slices = ValueTypeRegistry.Of(value.Entry.Type).SaveInSlices(value, new RdbValueWriter(output))
            .SelectMany(text => text is null ? [true] : Write(text)).GetEnumerator();
    }

    /// <summary>Does one slice of the work, which may have no output. Returns true when the value is complete.</summary>
    public bool Continue() => !_slices.MoveNext();

    private IEnumerable<bool> Write(SlicedString text)
    {
        var kept = new OutputBuffer();
        var (length, savedLength) = (0L, 0L);
        while ((_output.Compresses || text.Length is null) && text.Next() is { IsEmpty: false } slice)
        {
            var saved = _output.Compresses ? _output.CompressSlice(slice) : slice;
            length += slice.Length;
            savedLength += saved.Length;
            kept.Write(savedLength <= KeptBytesMax ? saved : default);
            yield return true;
        }

        var isCompressed = savedLength < length;
        if (isCompressed)
        {
            _output.Byte(RdbStringEncoding.Marker | RdbStringEncoding.Lzf);
            _output.Number((ulong)savedLength);
        }

        _output.Number((ulong)(text.Length ?? length));
        if (savedLength is > 0 and <= KeptBytesMax && isCompressed == _output.Compresses)
        {
            for (; !kept.IsEmpty; kept.Consume(kept.First.Length))
            {
                _output.Bytes(kept.First.Span);
                yield return true;
            }

            yield break;
        }

        kept.Clear();
        while (text.Next() is { IsEmpty: false } slice)
        {
            _output.Bytes(isCompressed ? _output.CompressSlice(slice) : slice);
            yield return true;
        }
    }
}
