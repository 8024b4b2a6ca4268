using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Aggregation.Reducers;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Running;

/// <summary>
/// Executes the GROUPBY stage of an aggregation. Groups are numbered, and each reducer stores its state for a group under that number. A shard's partial result
/// lists the group keys first, then the reducer states.
/// </summary>
internal sealed class GroupByExecutor(GroupByStageTerminator grouping, AggregationBudget budget) : RowCollector
{
    // The fixed cost of one GROUPBY group lookup, in bytes charged to the query's work budget. The length of the group's key is charged in addition.
    private const int LookupBytes = 256;

    private readonly DistinctKeyTable _groups = new(budget);
    private readonly Reducer[] _reducers = [.. grouping.Reducers.Select(create => create(budget))];
    private readonly ExpressionValueWriter _key = budget.NewWriter();
    private readonly ExpressionValue[] _values = new ExpressionValue[grouping.Columns.Length];
    private readonly ExpressionValueReader[] _itemsLeft = new ExpressionValueReader[grouping.Columns.Length];

    // While a shard's partial GROUPBY result is being merged, maps that shard's group numbers to the local group numbers.
    private readonly ChunkedList<int> _groupsOfPart = new(budget);
    private int _groupsOfPartCount;

    public override long Total => _groups.Count;

    public override int Count => _groups.Count;

    /// <summary>
    /// Adds a row to its group. If the row's GROUPBY properties hold lists, it is added to one group for each combination of the lists' items.
    /// </summary>
    public override void Add(RowExpressionContext evaluation)
    {
        for (int i = 0; i < _values.Length; i++)
        {
            Restart(i, evaluation.Row);
        }

        do
        {
            long bytes = LookupBytes;
            foreach (ExpressionValue value in _values)
            {
                bytes += RowExpressionContext.OperationBytes + value.Length;
            }

            if (!evaluation.TrySpend(bytes + (_reducers.Length * RowExpressionContext.OperationBytes)))
            {
                return;
            }

            int group = FindGroup();
            foreach (Reducer reducer in _reducers)
            {
                reducer.Add(group, evaluation);
            }
        }
        while (TryAdvance(evaluation.Row));
    }

    public override IEnumerable<WorkYieldPoint> Export(PartialAggregateWriter part)
    {
        for (int group = 0; group < _groups.Count; group++)
        {
            part.Record.Encode(ExpressionValue.Null);
            part.Record.Append(_groups[group].Bytes);
            if (part.EndRecord())
            {
                yield return default;
            }
        }

        for (int i = 0; i < _reducers.Length; i++)
        {
            foreach (ReducerState state in _reducers[i].Export())
            {
                part.Record.Encode([ExpressionValue.Of(i), ExpressionValue.Of(state.Group), state.First, state.Second, state.Third, state.Fourth]);
                if (part.EndRecord())
                {
                    yield return default;
                }
            }
        }
    }

    public override void Import(ref ExpressionValueReader record, bool isFirstOfPart)
    {
        _groupsOfPartCount = isFirstOfPart ? 0 : _groupsOfPartCount;
        ExpressionValue head = record.Read();
        if (head.Kind != ExpressionValueKind.Null)
        {
            Reducer reducer = _reducers[PositionOf(head, _reducers.Length)];
            int group = _groupsOfPart[PositionOf(record.Read(), _groupsOfPartCount)];
            reducer.Import(new ReducerState(group, record.Read(), record.Read(), record.Read(), record.Read()));
            return;
        }

        record.Read(_values);
        if (_groupsOfPartCount == _groupsOfPart.Count)
        {
            _groupsOfPart.Add(0);
        }

        _groupsOfPart[_groupsOfPartCount++] = FindGroup();
    }

    public override IEnumerable<WorkYieldPoint> Finish() => _reducers.SelectMany(reducer => reducer.Finish().Append(default));

    public override void Read(int position, ExpressionValue[] row)
    {
        ExpressionValue key = _groups[position];
        (row[AggregationPipeline.RankColumn], row[AggregationPipeline.KeyColumn]) = (ExpressionValue.Of(0), key);
        key.Items.Read(row.AsSpan(AggregationPipeline.FirstColumn, _values.Length));
        for (int i = 0; i < _reducers.Length; i++)
        {
            row[AggregationPipeline.FirstColumn + _values.Length + i] = _reducers[i].ResultOf(position);
        }
    }

    private static int PositionOf(in ExpressionValue value, int count) =>
        value.Kind == ExpressionValueKind.Number && value.Number >= 0 && value.Number < count ? (int)value.Number : throw ExpressionValueReader.Damaged();

    private int FindGroup()
    {
        _key.Reset();
        _key.Encode(_values);
        int count = _groups.Count;
        int group = _groups.NumberOf(_key.Pending);
        if (group == count)
        {
            budget.Meter.Add(_reducers.Length);
            foreach (Reducer reducer in _reducers)
            {
                reducer.AddGroup();
            }
        }

        return group;
    }

    /// <summary>
    /// Resets one GROUPBY property to the row's value, or to the first item if that value is a list. A missing value or an empty list is grouped under null.
    /// </summary>
    private void Restart(int position, ExpressionValue[] row)
    {
        ExpressionValue value = row[grouping.Columns[position]];
        _itemsLeft[position] = value.Kind == ExpressionValueKind.List ? value.Items : default;
        value = !_itemsLeft[position].IsAtEnd ? _itemsLeft[position].ReadItem() : value;
        _values[position] = value.Kind is ExpressionValueKind.Missing or ExpressionValueKind.List ? ExpressionValue.Null : value;
    }

    private bool TryAdvance(ExpressionValue[] row)
    {
        for (int position = 0; position < _values.Length; position++)
        {
            if (!_itemsLeft[position].IsAtEnd)
            {
                _values[position] = _itemsLeft[position].ReadItem();
                return true;
            }

            Restart(position, row);
        }

        return false;
    }
}
