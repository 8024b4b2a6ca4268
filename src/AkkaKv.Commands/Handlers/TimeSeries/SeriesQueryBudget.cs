using AkkaKv.Engine.Sessions;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Search;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Counts the memory of one command that reads series. A method that finds too little throws a <see cref="SearchException"/>.</summary>
/// <remarks>
/// Stored samples are limited only by the machine's budget, because Redis returns any number of them. What a request adds to them, such as empty buckets, must
/// also fit into the memory for queries. Nothing needs to be released, since no other query runs before the command has ended.
/// </remarks>
internal sealed class SeriesQueryBudget
{
    /// <summary>About what a time, a value or the frame of a label takes in a list and in the reply together.</summary>
    private const int ItemBytes = 24;

    /// <summary>The most values of one command that come from empty buckets. Two samples can be a trillion buckets apart.</summary>
    private const long EmptyValuesMax = 10_000_000;

    /// <summary>What an empty bucket's time-weighted average counts as. Each is computed and formatted, whereas other values only repeat.</summary>
    private const int InterpolatedValueWeight = 10;

    /// <summary>About what a time or a value takes in Lua, where each row and each value is a table.</summary>
    private const int ScriptItemBytes = 128;

    /// <summary>What an empty bucket's value counts as in a script, which takes that much longer to build its tables.</summary>
    private const int ScriptValueWeight = 20;

    /// <summary>What it counts as in a shard's part of a GROUPBY. A part has every row, and is copied several times before the groups make it small.</summary>
    private const int GroupedPartValueWeight = 4;

    private int _itemBytes;
    private int _valueWeight;
    private long _bytesLeft;
    private long _addedBytesMax;
    private long _addedBytes;
    private long _replyStart;
    private long _emptyValues;

    public void Begin(CommandContext context)
    {
        context.Queries.UpdateLimits(context);
        _bytesLeft = context.Settings.MemoryBudget.QueryBytesMax - context.Queries.HeldBytes;
        long freeBytes = context.Queries.Memory.FreeBytes;
        _addedBytesMax = Math.Max(freeBytes - context.Session.AddedReplyBytes, Math.Min(freeBytes, AddedReplies.OrdinaryBytes(context.IsInTransaction)));
        (_addedBytes, _emptyValues, _replyStart) = (0, 0, context.Reply.Output.Length);
        (_itemBytes, _valueWeight) = context.IsInScript ? (ScriptItemBytes, ScriptValueWeight) : (ItemBytes, 1);
    }

    /// <summary>Says that the command's rows are sent to another shard to be grouped.</summary>
    public void BeginGroupedPart() => _valueWeight = GroupedPartValueWeight;

    /// <summary>Counts what the command has added to its finished reply against the session's next commands.</summary>
    public void End(CommandContext context) => context.AddedReplies.Add(context.Session, Math.Min(_addedBytes, context.Reply.Output.Length - _replyStart));

    public void Charge(long bytes)
    {
        _bytesLeft -= bytes;
        if (_bytesLeft < 0)
        {
            throw new SearchException("OOM TSDB: the result needs more memory than this machine has left; narrow the filter or the range, or aggregate");
        }
    }

    /// <summary>Charges matches of a <see cref="SeriesMatch.Size"/>, and their part of the reply.</summary>
    public void ChargeMatches(long size) => Charge(size * ItemBytes / sizeof(double));

    /// <summary>Charges the empty buckets of the series that the reader has just opened.</summary>
    public void ChargeEmptyBuckets(RangeReader reader)
    {
        int rowWeight = 0;
        foreach (Aggregator aggregator in reader.Query.Aggregators)
        {
            rowWeight += Math.Max(aggregator == Aggregator.TimeWeightedAverage ? InterpolatedValueWeight : 1, _valueWeight);
        }

        _emptyValues += Math.Min(reader.EmptyRowsMin, EmptyValuesMax + 1) * rowWeight;
        if (_emptyValues > EmptyValuesMax)
        {
            string interpolated = _valueWeight < InterpolatedValueWeight ? $", or {EmptyValuesMax / InterpolatedValueWeight} with twa" : "";
            throw new SearchException(
                $"ERR TSDB: EMPTY would add more than {EmptyValuesMax / _valueWeight} values{interpolated}; use longer buckets, a shorter range or COUNT");
        }

        ChargeAdded(
            reader.EmptyRowsMin * (1 + reader.Query.Width) * _itemBytes,
            "OOM TSDB: EMPTY would need more memory than queries may use; use longer buckets, a shorter range or COUNT");
    }

    public void ChargeSelectedLabel(long length) =>
        ChargeAdded(length + _itemBytes, "OOM TSDB: SELECTED_LABELS would need more memory than queries may use; select fewer labels or series");

    private void ChargeAdded(long bytes, string error)
    {
        _addedBytes += bytes;
        if (_addedBytes > _addedBytesMax)
        {
            throw new SearchException(error);
        }
    }
}
