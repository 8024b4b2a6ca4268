using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Searching;

/// <summary>
/// The sort order of search results. With SORTBY they are sorted by that field, and documents without it come last in either direction. Otherwise they are
/// sorted by descending score, then by KNN distance. Remaining ties are broken by key name.
/// </summary>
internal sealed class ResultOrder(SearchPlan plan, QueryYieldCounter meter)
{
    private readonly bool _isByValue = plan.SortBy is not null;
    private readonly int _direction = plan.IsDescending ? -1 : 1;

    public int Compare(ResultRow left, ResultRow right) => Compare(left.Rank, right.Rank);

    public int Compare(in ResultSortKey left, in ResultSortKey right)
    {
        meter.Add(1);
        int order = _isByValue ? CompareValues(left, right) : CompareRelevance(left, right);
        return order != 0 ? order : CompareKeys(left.Key, right.Key);
    }

    /// <summary>Compares search results as KNN does to select the nearest documents: by vector distance, then by key name.</summary>
    public int CompareDistance(ResultRow left, ResultRow right)
    {
        int order = left.Nearness.CompareTo(right.Nearness);
        return order != 0 ? order : CompareKeys(left.Key.Span, right.Key.Span);
    }

    private static int CompareRelevance(in ResultSortKey left, in ResultSortKey right)
    {
        int order = right.Score.CompareTo(left.Score);
        return order != 0 ? order : left.Nearness.CompareTo(right.Nearness);
    }

    private int CompareValues(in ResultSortKey left, in ResultSortKey right)
    {
        if (left.Kind != right.Kind)
        {
            return left.Kind == FieldValueKind.Missing ? 1
                : right.Kind == FieldValueKind.Missing ? -1
                : left.Kind == FieldValueKind.Number ? -_direction : _direction;
        }

        if (left.Kind == FieldValueKind.Number)
        {
            return _direction * left.Number.CompareTo(right.Number);
        }

        meter.AddBytes(Math.Min(left.Text.Length, right.Text.Length));
        return _direction * Math.Sign(left.Text.SequenceCompareTo(right.Text));
    }

    private int CompareKeys(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right)
    {
        meter.AddBytes(Math.Min(left.Length, right.Length));
        return ResultKeyTieBreaker.Compare(left, right);
    }
}
