namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// The values that a JSON path matched, in the order in which the path selected them, including duplicates. They are valid until the JSON document is edited.
/// </summary>
public sealed class JsonMatches
{
    private const int RetainedCapacityMax = 1024;

    private readonly Comparison<int> _inEditOrder;
    private readonly Comparison<int> _byParent;
    private JsonPathMatch[] _matches = new JsonPathMatch[16];
    private int[] _positions = new int[64];
    private int[] _order = new int[16];
    private int _positionCount;

    /// <summary>Creates an empty list of JSON path matches.</summary>
    public JsonMatches()
    {
        _inEditOrder = (first, second) => Compare(LocationOf(second), LocationOf(first)) is var order and not 0 ? order : first - second;
        _byParent = (first, second) =>
            Compare(LocationOf(second)[..^1], LocationOf(first)[..^1]) is var order and not 0 ? order : LocationOf(first)[^1] - LocationOf(second)[^1];
    }

    /// <summary>The number of values that the JSON path matched.</summary>
    public int Count { get; private set; }

    /// <summary>The memory used by the JSON path's matches, in the same unit as the limit <see cref="JsonPathLimits.CellsBase"/>.</summary>
    internal long Cells => ((long)Count * JsonPathLimits.MatchCells) + _positionCount;

    /// <summary>The JSON value of the path match at an index.</summary>
    public JsonValue this[int index] => _matches[index].Value;

    /// <summary>
    /// The location of a match in the JSON document: the child index at each level, from the document's root down. Empty if the path was evaluated without
    /// tracking locations.
    /// </summary>
    public ReadOnlySpan<int> LocationOf(int index) => _positions.AsSpan(_matches[index].Start, _matches[index].Depth);

    /// <summary>
    /// The indexes of the matches in an order in which an edit leaves the locations of the following ones valid: descendants before their ancestors, and later
    /// children before earlier ones. Matches of the same value follow each other in the path's order.
    /// </summary>
    public Span<int> InEditOrder()
    {
        if (_order.Length < Count)
        {
            _order = new int[_matches.Length];
        }

        // Most JSON paths return their matches in document order, so try simply reversing them, and sort only if that does not give the order needed for
        // editing.
        Span<int> order = _order.AsSpan(0, Count);
        bool isSorted = true;
        for (int i = 0; i < order.Length; i++)
        {
            order[i] = order.Length - 1 - i;
            isSorted = isSorted && (i == 0 || _inEditOrder(order[i - 1], order[i]) < 0);
        }

        if (!isSorted)
        {
            order.Sort(_inEditOrder);
        }

        return order;
    }

    /// <summary>
    /// The indexes of the path's matches in the order of <see cref="InEditOrder"/>, without duplicates and without matches nested inside another.
    /// </summary>
    public Span<int> OutermostInEditOrder()
    {
        Span<int> order = InEditOrder();
        int kept = order.Length - 1;
        for (int i = kept - 1; i >= 0; i--)
        {
            if (!LocationOf(order[i]).StartsWith(LocationOf(order[kept])))
            {
                order[--kept] = order[i];
            }
        }

        return order[Math.Max(kept, 0)..];
    }

    /// <summary>
    /// The indexes of the JSON path matches that are not nested inside another match, in the order for deleting them. Siblings are adjacent and in document
    /// order, and the sibling groups follow the <see cref="InEditOrder"/> of their parents. The document's root must not be a match.
    /// </summary>
    public ReadOnlySpan<int> OutermostByParent()
    {
        Span<int> order = OutermostInEditOrder();
        order.Sort(_byParent);
        return order;
    }

    /// <summary>Clears the list of JSON path matches and releases oversized buffers.</summary>
    public void Trim()
    {
        Clear();
        if (_matches.Length > RetainedCapacityMax || _positions.Length > 8 * RetainedCapacityMax)
        {
            (_matches, _positions, _order) = (new JsonPathMatch[RetainedCapacityMax], new int[8 * RetainedCapacityMax], new int[RetainedCapacityMax]);
        }
    }

    internal void Clear() => (Count, _positionCount) = (0, 0);

    internal void Add(JsonValue value, ReadOnlySpan<int> location)
    {
        if (Count == _matches.Length)
        {
            Array.Resize(ref _matches, Count * 2);
        }

        if (_positionCount + location.Length > _positions.Length)
        {
            Array.Resize(ref _positions, (int)Math.Min(2L * (_positionCount + location.Length), Array.MaxLength));
        }

        _matches[Count++] = new JsonPathMatch(value, _positionCount, location.Length);
        foreach (int position in location)
        {
            _positions[_positionCount++] = position;
        }
    }

    private static int Compare(ReadOnlySpan<int> first, ReadOnlySpan<int> second)
    {
        int common = first.CommonPrefixLength(second);
        return common < first.Length && common < second.Length ? first[common] - second[common] : first.Length - second.Length;
    }

    private readonly record struct JsonPathMatch(JsonValue Value, int Start, int Depth);
}
