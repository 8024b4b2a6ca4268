using AkkaKv.Modules.TimeSeries;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.TimeSeries;

/// <summary>The filters of a query, merged by label, so that testing a series takes one lookup for each of its labels however many filters there are.</summary>
internal sealed class LabelFilterSet
{
    private readonly List<LabelFilter> _filters;
    private readonly Dictionary<byte[], Condition>.AlternateLookup<ReadOnlySpan<byte>> _conditions =
        new Dictionary<byte[], Condition>(ByteKeyComparer.Instance).GetAlternateLookup<ReadOnlySpan<byte>>();

    private readonly int _requiredCount;
    private long _seriesNumber;

    public LabelFilterSet(List<LabelFilter> filters)
    {
        _filters = filters;
        foreach (LabelFilter filter in filters)
        {
            if (!_conditions.TryGetValue(filter.Name, out Condition? condition))
            {
                condition = new Condition();
                _conditions.Dictionary.Add(filter.Name, condition);
            }

            condition.Add(filter);
        }

        _requiredCount = _conditions.Dictionary.Values.Count(condition => condition.IsRequired);
    }

    public bool Passes(LabelSet labels)
    {
        _seriesNumber++;
        int satisfiedCount = 0;
        bool repeatsName = false;
        for (LabelSet rest = labels; rest.MoveNext();)
        {
            if (!_conditions.TryGetValue(rest.Name, out Condition? condition))
            {
                continue;
            }

            if (condition.Excludes(rest.Value))
            {
                return false;
            }

            if (condition.LastSeriesNumber == _seriesNumber)
            {
                repeatsName = true;
            }
            else if (condition.IsRequired && condition.Allows(rest.Value))
            {
                satisfiedCount++;
            }

            condition.LastSeriesNumber = _seriesNumber;
        }

        // If a series has a label twice, each of its values may satisfy other filters.
        return satisfiedCount == _requiredCount || (repeatsName && PassesEach(labels));
    }

    private bool PassesEach(LabelSet labels)
    {
        foreach (LabelFilter filter in _filters)
        {
            if (!filter.Passes(labels))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>What all filters on one label ask of it.</summary>
    private sealed class Condition
    {
        private HashSet<byte[]>? _allowed;
        private HashSet<byte[]>? _excluded;
        private bool _mustBeAbsent;

        public bool IsRequired { get; private set; }

        public long LastSeriesNumber { get; set; }

        public void Add(LabelFilter filter)
        {
            if (filter.Values is not { } values)
            {
                IsRequired |= filter.IsNegated;
                _mustBeAbsent |= !filter.IsNegated;
            }
            else if (filter.IsNegated)
            {
                _excluded ??= new HashSet<byte[]>(ByteKeyComparer.Instance);
                _excluded.UnionWith(values);
            }
            else
            {
                IsRequired = true;
                _allowed = _allowed is null ? values : new HashSet<byte[]>(values.Where(_allowed.Contains), ByteKeyComparer.Instance);
            }
        }

        public bool Allows(ReadOnlySpan<byte> value) => _allowed is null || _allowed.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(value);

        public bool Excludes(ReadOnlySpan<byte> value) =>
            _mustBeAbsent || (_excluded is not null && _excluded.GetAlternateLookup<ReadOnlySpan<byte>>().Contains(value));
    }
}
