using AkkaKv.Definitions.Parameters;
using AkkaKv.Keyspace.Values.Packed;

namespace AkkaKv.Keyspace.Values.Lists;

/// <summary>
/// Enumerates a list as the quicklist nodes of an RDB file. Each node is a run of listpack entries, or a single long element (a plain node). Each run that the
/// list has in memory becomes one node, unless it must be split around a long element.
/// </summary>
/// <remarks>An element at one of the boundaries of <see cref="BackLengths"/> is a plain node too, which every server reads.</remarks>
public ref struct QuicklistNodeEnumerator
{
    private readonly long _plainLength;
    private ListpackRunEnumerator _runs;
    private ReadOnlySpan<byte> _rest;
    private int _restCount;

    /// <summary>Enumerates a whole list.</summary>
    /// <param name="list">The list to enumerate as quicklist nodes.</param>
    /// <param name="plainLength">Elements of at least this many bytes become plain nodes; see <see cref="EncodingLimits.ListPlainLength"/>.</param>
    public QuicklistNodeEnumerator(ListView list, long plainLength)
    {
        _runs = list.Runs;
        _plainLength = plainLength;
    }

    /// <summary>Enumerates one run of a list that is saved in parts.</summary>
    internal QuicklistNodeEnumerator(ReadOnlySpan<byte> entries, int count)
    {
        _rest = entries;
        (_restCount, _plainLength) = (count, long.MaxValue);
    }

    /// <summary>The listpack entries of the current quicklist node, without the listpack's header and terminator.</summary>
    public ReadOnlySpan<byte> Entries { get; private set; }

    /// <summary>The number of elements in the current quicklist node.</summary>
    public int Count { get; private set; }

    /// <summary>Whether the current quicklist node is a plain node, which holds one long element.</summary>
    public bool IsPlain { get; private set; }

    /// <summary>The first element of the current quicklist node.</summary>
    public readonly CollectionElement Element => ListpackEntry.Read(in Entries[0]);

    /// <summary>Advances to the next quicklist node; false at the end.</summary>
    public bool MoveNext()
    {
        while (_restCount == 0)
        {
            if (!_runs.MoveNext())
            {
                return false;
            }

            _rest = _runs.Entries;
            _restCount = _runs.Count;
        }

        // Skip the search for long elements if the remaining entries together are shorter than the threshold for a plain quicklist node. That is safe because
        // an element is never longer than its listpack entry, except for an integer.
        var mayHavePlain = _restCount == 1 || Math.Max(_rest.Length, CollectionElement.ScratchSize) >= _plainLength || BackLengths.MayHaveBoundary(_rest);
        var (length, count) = mayHavePlain ? BeforePlain() : (_rest.Length, _restCount);
        IsPlain = count == 0;
        if (IsPlain)
        {
            (length, count) = (ListpackEntry.SizeAt(in _rest[0]), 1);
        }

        Entries = _rest[..length];
        Count = count;
        _rest = _rest[length..];
        _restCount -= count;
        return true;
    }

    /// <summary>Counts the remaining quicklist nodes, without advancing.</summary>
    internal readonly long CountNodes()
    {
        var count = 0L;
        for (var nodes = this; nodes.MoveNext();)
        {
            count++;
        }

        return count;
    }

    /// <summary>
    /// Scans the list's remaining listpack entries up to the first element that is long enough to need its own quicklist node. Returns the size in bytes and
    /// the number of the entries before that element.
    /// </summary>
    private readonly (int Length, int Count) BeforePlain()
    {
        var (length, count) = (0, 0);
        while (count < _restCount && ListpackEntry.Read(in _rest[length]).Length is var size && size < _plainLength && !BackLengths.IsBoundary(size))
        {
            length += ListpackEntry.SizeAt(in _rest[length]);
            count++;
        }

        return (length, count);
    }
}
