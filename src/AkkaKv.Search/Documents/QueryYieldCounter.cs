namespace AkkaKv.Search.Documents;

/// <summary>Tells a long-running query when to yield. It counts units of work instead of reading a clock.</summary>
internal sealed class QueryYieldCounter
{
    // How many units of work a query does before it yields. A unit is about one comparison, or some tens of nanoseconds.
    private const int UnitsPerStep = 2048;
    private const int BytesPerUnit = 32;

    private long _units;

    public void Add(long units) => _units += units;

    /// <summary>Counts bytes that the query copied or compared as work done, which brings its next yield closer.</summary>
    public void AddBytes(long bytes) => _units += bytes / BytesPerUnit;

    /// <summary>Counts <paramref name="units"/> of work. Returns true if the caller must yield now, and then resets the count.</summary>
    public bool EndsStep(long units = 1)
    {
        _units += units;
        if (_units < UnitsPerStep)
        {
            return false;
        }

        _units = 0;
        return true;
    }
}
