using System.Text;
using AkkaKv.Commands.Handlers.Sketches;
using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>Reads the arguments of a range command into a <see cref="RangeQuery"/>. A method that returns false has written the error.</summary>
/// <remarks>The arguments are passed beside the context, because a router wraps the client's request in its own.</remarks>
internal ref struct RangeArguments(CommandContext context, RequestArguments args, RangeQuery query)
{
    private readonly RequestArguments _args = args;
    private int _index;
    private int _alignmentAt;
    private int _rowTimeAt;

    public static ReadOnlySpan<byte> UnknownAggregator => "ERR TSDB: Unknown aggregation type"u8;

    public static ReadOnlySpan<byte> DurationNotPositive => "ERR TSDB: bucketDuration must be greater than zero"u8;

    public static bool TryReadBounds(CommandContext context, in RequestArguments args, int index, out long from, out long to)
    {
        (from, to) = (0, long.MaxValue);
        return context.Require(args[index] is [(byte)'-'] || SeriesArguments.TryParseTime(args[index], out from), "ERR TSDB: wrong fromTimestamp"u8)
            && context.Require(args[index + 1] is [(byte)'+'] || SeriesArguments.TryParseTime(args[index + 1], out to), "ERR TSDB: wrong toTimestamp"u8);
    }

    /// <summary>Reads the bounds at an argument, and all options after them. As in Redis, unknown words are skipped.</summary>
    /// <param name="start">The index of the lower bound.</param>
    /// <param name="labels">Receives the options of a command on several series; null for a command on one.</param>
    public bool TryRead(int start, LabelQuery? labels)
    {
        if (!TryReadBounds(context, _args, start, out long from, out long to))
        {
            return false;
        }

        (query.From, query.To) = (from, to);
        for (_index = start + 2; _index < _args.Count;)
        {
            if (!TryReadOption(labels))
            {
                return false;
            }
        }

        query.Times.Sort();
        return TryApplyAlignment(start) && TryApplyRowTime()
            && context.Require(query.Aggregators.Count > 0 || !query.ReportsEmptyBuckets, "ERR TSDB: EMPTY flag should be used with AGGREGATION"u8);
    }

    private bool TryReadOption(LabelQuery? labels)
    {
        int at = _index++;
        if (Is(at, "LATEST"u8) || Is(at, "EMPTY"u8))
        {
            query.WantsLatest |= Is(at, "LATEST"u8);
            query.ReportsEmptyBuckets |= Is(at, "EMPTY"u8);
            return true;
        }

        if (Is(at, "ALIGN"u8) || Is(at, "BUCKETTIMESTAMP"u8))
        {
            (Is(at, "ALIGN"u8) ? ref _alignmentAt : ref _rowTimeAt) = _index++;
            return context.RequireArity(_index <= _args.Count);
        }

        if (Is(at, "COUNT"u8))
        {
            return TryReadCount();
        }

        if (Is(at, "AGGREGATION"u8))
        {
            return TryReadAggregation();
        }

        if (Is(at, "FILTER_BY_VALUE"u8))
        {
            return TryReadValues();
        }

        return Is(at, "FILTER_BY_TS"u8) ? TryReadTimes() : labels?.TryReadOption(context, _args, at, out _index) ?? true;
    }

    private bool TryReadCount()
    {
        long count = 0;
        bool isRead = context.Require(_index < _args.Count, "ERR TSDB: COUNT argument is missing"u8)
            && context.Require(DecimalNumber.TryParse(_args[_index++], out count), "ERR TSDB: Couldn't parse COUNT"u8)
            && context.Require(count > 0, "ERR TSDB: Invalid COUNT value"u8);
        query.RowsMax = count;
        return isRead;
    }

    private bool TryReadValues()
    {
        (double min, double max) = (0, 0);
        bool isRead = context.Require(_index + 1 < _args.Count, "ERR TSDB: FILTER_BY_VALUE one or more arguments are missing"u8)
            && context.Require(DoubleReader.TryParse(_args[_index++], out min), "ERR TSDB: Couldn't parse MIN"u8)
            && context.Require(DoubleReader.TryParse(_args[_index++], out max), "ERR TSDB: Couldn't parse MAX"u8);
        query.Values = (min, max);
        return isRead;
    }

    private bool TryReadTimes()
    {
        for (; _index < _args.Count && SeriesArguments.TryParseTime(_args[_index], out long time); _index++)
        {
            query.Times.Add(time);
        }

        return context.Require(query.Times.Count > 0, "ERR TSDB: FILTER_BY_TS one or more arguments are missing"u8);
    }

    private bool TryReadAggregation()
    {
        if (_index + 1 >= _args.Count || !DecimalNumber.TryParse(_args[_index + 1], out long durationMs))
        {
            return context.Refuse("ERR TSDB: Couldn't parse AGGREGATION"u8);
        }

        ReadOnlySpan<byte> names = _args[_index];
        query.Aggregators.Clear();
        foreach (Range name in names.Split((byte)','))
        {
            Aggregator aggregator = AggregatorNames.Find(names[name]);
            if (!context.Require(aggregator != Aggregator.None, UnknownAggregator)
                || !context.Require(query.Aggregators.Count < RangeReader.AggregatorsMax, "ERR TSDB: Too many aggregation types"u8))
            {
                return false;
            }

            query.Aggregators.Add(aggregator);
        }

        _index += 2;
        query.Grid = new BucketGrid(durationMs, Alignment: 0);
        return context.Require(durationMs > 0, DurationNotPositive);
    }

    private readonly bool TryApplyAlignment(int start)
    {
        if (_alignmentAt == 0)
        {
            return true;
        }

        (bool isStart, bool isEnd) = (Is(_alignmentAt, "start"u8) || Is(_alignmentAt, "-"u8), Is(_alignmentAt, "end"u8) || Is(_alignmentAt, "+"u8));
        long alignment = isStart ? query.From : query.To;
        bool isRead = context.Require(
                isStart || isEnd || SeriesArguments.TryParseTime(_args[_alignmentAt], out alignment), "ERR TSDB: unknown ALIGN parameter"u8)
            && context.Require(query.Aggregators.Count > 0, "ERR TSDB: ALIGN parameter can only be used with AGGREGATION"u8)
            && context.Require(!isStart || !Is(start, "-"u8), "ERR TSDB: start alignment can only be used with explicit start timestamp"u8)
            && context.Require(!isEnd || !Is(start + 1, "+"u8), "ERR TSDB: end alignment can only be used with explicit end timestamp"u8);
        query.Grid = query.Grid with { Alignment = alignment };
        return isRead;
    }

    private readonly bool TryApplyRowTime()
    {
        if (_rowTimeAt == 0 || Is(_rowTimeAt, "-"u8) || Is(_rowTimeAt, "start"u8) || Is(_rowTimeAt, "low"u8))
        {
            return true;
        }

        bool isEnd = Is(_rowTimeAt, "+"u8) || Is(_rowTimeAt, "end"u8) || Is(_rowTimeAt, "high"u8);
        query.RowOffsetMs = isEnd ? query.Grid.DurationMs : query.Grid.DurationMs / 2;
        return context.Require(isEnd || Is(_rowTimeAt, "~"u8) || Is(_rowTimeAt, "mid"u8), "ERR TSDB: unknown BUCKETTIMESTAMP parameter"u8);
    }

    private readonly bool Is(int index, ReadOnlySpan<byte> word) => Ascii.EqualsIgnoreCase(_args[index], word);
}
