using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>SORTBY and LIMIT. A row is kept as one array: its sort values, and then its columns. Under a limit only the best rows so far are kept.</summary>
internal sealed class RowSorter : RowCollector
{
    private const double ExactMax = 1L << 53;

    // An entry of the priority queue has two references, and the queue's array may be half empty.
    private const int QueueEntryBytes = 32;

    private readonly SortStageTerminator _sorting;
    private readonly AggregationBudget _budget;
    private readonly long _keptMax;
    private readonly ExpressionValueWriter _encoded = new();
    private readonly ExpressionValue[] _scratch;
    private readonly List<byte[]> _rows = [];

    // A priority queue of the best rows so far in sort order, with the worst of those rows on top; null if the sort has no LIMIT.
    private readonly PriorityQueue<byte[], byte[]>? _best;
    private long _offered;
    private bool _isSorted = true;

    public RowSorter(SortStageTerminator sorting, int width, AggregationBudget budget)
    {
        (_sorting, _budget, _scratch) = (sorting, budget, new ExpressionValue[width]);
        _keptMax = (long)sorting.Offset + sorting.Count ?? long.MaxValue;
        _best = sorting.Count is null ? null : new(Comparer<byte[]>.Create((left, right) => Compare(right, left)));
    }

    public override long Total => _sorting.IsNearest ? Math.Min(_offered, _keptMax) : _offered;

    public override int Count => Math.Max(_rows.Count - _sorting.Offset, 0);

    /// <summary>The bytes held by the collected rows.</summary>
    public long Bytes { get; private set; }

    public override bool Offer(ExpressionValue[] row)
    {
        _offered++;
        return IsWanted(row);
    }

    public override void Add(RowExpressionContext evaluation) => Keep(evaluation.Row);

    public override IEnumerable<WorkYieldPoint> Export(PartialAggregateWriter part)
    {
        part.Record.Encode(ExpressionValue.Of(_offered));
        part.EndRecord();
        foreach (byte[] row in _best?.UnorderedItems.Select(item => item.Element) ?? _rows)
        {
            Decode(row, _scratch);
            part.Record.Encode(_scratch);
            if (part.EndRecord())
            {
                yield return default;
            }
        }
    }

    public override void Import(ref ExpressionValueReader record, bool isFirstOfPart)
    {
        if (isFirstOfPart)
        {
            double offered = record.Read().Number;
            _offered += offered >= 0 && _offered + offered < ExactMax ? (long)offered : throw ExpressionValueReader.Damaged();
            return;
        }

        record.Read(_scratch);
        if (IsWanted(_scratch))
        {
            Keep(_scratch);
        }
    }

    public override IEnumerable<WorkYieldPoint> Finish()
    {
        foreach (byte[] row in _best?.UnorderedItems.Select(item => item.Element) ?? [])
        {
            Append(row);
            if (_budget.Meter.EndsStep())
            {
                yield return default;
            }
        }

        // A cursor may keep this object for minutes, and its memory limit counts only the rows.
        _encoded.WriteInto([]);
        Array.Clear(_scratch);
        _best?.Clear();
        _best?.TrimExcess();
        foreach (WorkYieldPoint step in _isSorted ? [] : IncrementalSort.Sort(_rows, Compare, _budget.Meter))
        {
            yield return step;
        }
    }

    public override void Read(int position, ExpressionValue[] row)
    {
        Decode(_rows[_sorting.Offset + position], row);
        row[AggregationPipeline.RankColumn] = ExpressionValue.Of(position);
    }

    /// <summary>Drops a row that has been read for the last time, so that the rows and the reply are not both held in full.</summary>
    public void Drop(int position)
    {
        int index = _sorting.Offset + position;
        Account(-(_rows[index].Length + AggregationBudget.ArrayOverheadBytes));
        _rows[index] = [];
    }

    private void Decode(byte[] encoded, ExpressionValue[] row)
    {
        var reader = new ExpressionValueReader(encoded);
        for (int i = 0; i < _sorting.Keys.Length; i++)
        {
            reader.Read();
        }

        reader.Read(row);
    }

    private bool IsWanted(ExpressionValue[] row)
    {
        if (_best is null || _best.Count < _keptMax)
        {
            return true;
        }

        if (_keptMax == 0)
        {
            return false;
        }

        var worst = new ExpressionValueReader(_best.Peek());
        int order = 0;
        for (int i = 0; order == 0 && i < _sorting.Keys.Length + AggregationPipeline.FirstColumn; i++)
        {
            order = Compare(i, row[i < _sorting.Keys.Length ? _sorting.Keys[i].Column : i - _sorting.Keys.Length], worst.Read());
        }

        return order < 0;
    }

    private void Keep(ExpressionValue[] row)
    {
        long size = ExpressionValueWriter.SizeOf(row);
        foreach (SortColumn key in _sorting.Keys)
        {
            size += ExpressionValueWriter.SizeOf(row[key.Column]);
        }

        AggregateLimits.CheckRowBytes(size);
        _budget.Meter.AddBytes(4 * size);
        Account(size + AggregationBudget.ArrayOverheadBytes);
        byte[] kept = GC.AllocateUninitializedArray<byte>((int)size);
        _encoded.WriteInto(kept);
        foreach (SortColumn key in _sorting.Keys)
        {
            _encoded.Encode(row[key.Column]);
        }

        _encoded.Encode(row);
        if (_best is null)
        {
            Append(kept);
        }
        else if (_best.Count < _keptMax)
        {
            _budget.Take(QueueEntryBytes);
            _best.Enqueue(kept, kept);
        }
        else
        {
            Account(-(_best.DequeueEnqueue(kept, kept).Length + AggregationBudget.ArrayOverheadBytes));
        }
    }

    private void Account(long bytes)
    {
        _budget.Take(bytes);
        Bytes += bytes;
    }

    private void Append(byte[] row)
    {
        _isSorted = _isSorted && (_rows.Count == 0 || Compare(_rows[^1], row) <= 0);
        _rows.Add(row);
    }

    private int Compare(byte[] left, byte[] right)
    {
        ExpressionValueReader lefts = new(left), rights = new(right);
        int order = 0;
        for (int i = 0; order == 0 && i < _sorting.Keys.Length + AggregationPipeline.FirstColumn; i++)
        {
            order = Compare(i, lefts.Read(), rights.Read());
        }

        return order;
    }

    /// <summary>
    /// Compares two result rows on one sort criterion. The criteria are the SORTBY values, then the row's search rank, then its document key. Missing values
    /// come last in both ascending and descending order.
    /// </summary>
    private int Compare(int position, in ExpressionValue left, in ExpressionValue right)
    {
        _budget.Meter.AddBytes(32L + Math.Min(left.Length, right.Length));
        if (position == _sorting.Keys.Length + AggregationPipeline.KeyColumn)
        {
            return ResultKeyTieBreaker.Compare(left.Bytes, right.Bytes);
        }

        bool isReversed = left.Kind == ExpressionValueKind.Missing || right.Kind == ExpressionValueKind.Missing
            || (position < _sorting.Keys.Length && _sorting.Keys[position].IsDescending);
        return isReversed ? ExpressionValue.Compare(right, left) : ExpressionValue.Compare(left, right);
    }
}
