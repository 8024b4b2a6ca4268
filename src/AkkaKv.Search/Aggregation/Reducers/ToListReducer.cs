using AkkaKv.Search.Aggregation.Running;
using AkkaKv.Search.Execution;
using AkkaKv.Search.Expressions;

namespace AkkaKv.Search.Aggregation.Reducers;

/// <summary>The TOLIST reducer of FT.AGGREGATE, which returns each group's distinct values in ascending order.</summary>
internal sealed class ToListReducer(int column, AggregationBudget budget) : DistinctReducer(column, budget)
{
    // Short lists share arrays of up to this size.
    private const int SharedBytesMax = 64 * 1024;

    private readonly ChunkedList<ExpressionValue> _lists = new(budget);
    private readonly ChunkedList<int> _listBytes = new(budget);
    private readonly ExpressionValueWriter _items = new();
    private long _totalBytes;

    protected override bool TakesItems => true;

    public override void AddGroup()
    {
        base.AddGroup();
        _lists.Add(ExpressionValue.Of([]).AsList(0));
        _listBytes.Add(0);
    }

    public override IEnumerable<WorkYieldPoint> Finish()
    {
        int count = 0;
        return VisitInOrder(state =>
        {
            if (count == 0)
            {
                MakeRoom(_listBytes[state.Group]);
            }

            Budget.Meter.AddBytes(state.First.Length);
            _items.Encode(state.First);
            if (++count == base.ResultOf(state.Group).Number)
            {
                (_lists[state.Group], count) = (_items.Finish().AsList(count), 0);
            }
        });
    }

    public override ExpressionValue ResultOf(int group) => _lists[group];

    protected override void OnDistinctValue(in ReducerState state)
    {
        int size = ExpressionValueWriter.SizeOf(state.First);
        AggregateLimits.CheckRowBytes((long)_listBytes[state.Group] + size);
        _listBytes[state.Group] += size;
        _totalBytes += size;
    }

    private void MakeRoom(int listBytes)
    {
        if (listBytes > _items.Room)
        {
            int size = (int)Math.Max(listBytes, Math.Min(_totalBytes, SharedBytesMax));
            Budget.Take(size + AggregationBudget.ArrayOverheadBytes);
            _items.WriteInto(GC.AllocateUninitializedArray<byte>(size));
        }
    }
}
