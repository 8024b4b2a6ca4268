using System.Collections.Frozen;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Keyspace;

namespace AkkaKv.Modules.TimeSeries;

/// <summary>
/// The keys of a database's series by label. It belongs to the database's contents, so it follows a flush, a swap or a load without a scan.
/// </summary>
/// <remarks>Bytes are kept as Latin-1 strings, whose hashes a client cannot predict, and whose ordinal order is that of the bytes.</remarks>
internal sealed class LabelIndex
{
    // Estimates of the managed memory beside the text: a set with its dictionary entry, a set's entry, and a string.
    private const int SetBytes = 280;
    private const int MemberBytes = 24;
    private const int StringBytes = 24;

    private readonly Dictionary<(string Name, string Value), HashSet<string>> _keys = [];

    /// <summary>An estimate of the index's managed memory.</summary>
    public long Bytes { get; private set; }

    /// <summary>The index of a database; null if it never had a series with labels.</summary>
    public static LabelIndex? Of(Database database) => database.Contents.FindIndex<LabelIndex>();

    public IReadOnlySet<string> KeysWith(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        _keys.TryGetValue(LabelOf(name, value), out var keys) ? keys : FrozenSet<string>.Empty;

    public void Add(SeriesView series)
    {
        var key = Encoding.Latin1.GetString(series.Key);
        Bytes += SizeOfKey(series);
        for (var labels = series.Labels; labels.MoveNext();)
        {
            ref var keys = ref CollectionsMarshal.GetValueRefOrAddDefault(_keys, LabelOf(labels.Name, labels.Value), out var exists);
            keys ??= [];
            Bytes += (exists ? 0 : SizeOfSet(labels)) + (keys.Add(key) ? MemberBytes : 0);
        }
    }

    public void Remove(SeriesView series)
    {
        var key = Encoding.Latin1.GetString(series.Key);
        Bytes -= SizeOfKey(series);
        for (var labels = series.Labels; labels.MoveNext();)
        {
            var label = LabelOf(labels.Name, labels.Value);
            if (_keys.TryGetValue(label, out var keys) && keys.Remove(key))
            {
                Bytes -= MemberBytes + (keys.Count == 0 && _keys.Remove(label) ? SizeOfSet(labels) : 0);
            }
        }
    }

    private static (string, string) LabelOf(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value) =>
        (Encoding.Latin1.GetString(name), Encoding.Latin1.GetString(value));

    private static long SizeOfKey(SeriesView series) => series.Labels.Bytes.IsEmpty ? 0 : StringBytes + (2L * series.Key.Length);

    private static long SizeOfSet(LabelSet label) => SetBytes + (2L * (label.Name.Length + label.Value.Length));
}
