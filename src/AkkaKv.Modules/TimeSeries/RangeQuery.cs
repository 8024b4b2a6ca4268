namespace AkkaKv.Modules.TimeSeries;

/// <summary>Which samples of a series a range command selects, and how it aggregates them. One instance serves many commands.</summary>
internal sealed class RangeQuery
{
    public long From { get; set; }

    public long To { get; set; }

    public bool IsReverse { get; private set; }

    /// <summary>Whether the open bucket of the rule that writes the series counts as a sample.</summary>
    public bool WantsLatest { get; set; }

    /// <summary>The only times that are selected, in ascending order; empty for all.</summary>
    public List<long> Times { get; } = [];

    public (double Min, double Max)? Values { get; set; }

    public long RowsMax { get; set; }

    /// <summary>One aggregator for each value of a row; empty if the samples themselves are the rows.</summary>
    public List<Aggregator> Aggregators { get; } = [];

    public BucketGrid Grid { get; set; }

    /// <summary>How far a row's time is from the start of its bucket.</summary>
    public long RowOffsetMs { get; set; }

    public bool ReportsEmptyBuckets { get; set; }

    /// <summary>The number of values in a row.</summary>
    public int Width => Math.Max(Aggregators.Count, 1);

    public void Reset(bool isReverse)
    {
        (From, To, IsReverse, WantsLatest, Values, RowsMax) = (0, long.MaxValue, isReverse, false, null, long.MaxValue);
        (Grid, RowOffsetMs, ReportsEmptyBuckets) = (default, 0, false);
        ReusedLists.Clear(Times);
        Aggregators.Clear();
    }
}

/// <summary>Lists that serve one command after another.</summary>
internal static class ReusedLists
{
    private const int KeptItemsMax = 128 * 1024;

    /// <summary>Empties a list, and gives up its memory after an unusually large command.</summary>
    public static void Clear<T>(List<T> list)
    {
        list.Clear();
        if (list.Capacity > KeptItemsMax)
        {
            list.Capacity = 0;
        }
    }
}
