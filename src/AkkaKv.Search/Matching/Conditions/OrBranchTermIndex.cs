using AkkaKv.Search.Indexes;

namespace AkkaKv.Search.Matching.Conditions;

/// <summary>
/// An index from terms to the branches of a long OR query, used to find the few branches that a document could match. Without it, a query for thousands of ids
/// would test every candidate document against every branch.
/// </summary>
internal sealed class OrBranchTermIndex
{
    /// <summary>The minimum number of OR alternatives worth indexing; fewer are tested one by one.</summary>
    public const int AlternativesMin = 16;

    private const int UnitsPerTerm = 3;

    // Maps each term to a linked list of the OR branches that require it. The value is the 1-based index of the list's newest element.
    private readonly Dictionary<byte[], int>.AlternateLookup<ReadOnlySpan<byte>> _chains;
    private readonly List<(int Alternative, int Previous)> _links = [];
    private readonly List<int> _withoutTerms = [];
    private readonly List<int> _possible = [];

    public OrBranchTermIndex(QueryMatchCondition[] alternatives)
    {
        var chains = new Dictionary<byte[], int>(alternatives.Length, new TermNameComparer());
        _chains = chains.GetAlternateLookup<ReadOnlySpan<byte>>();
        for (int i = 0; i < alternatives.Length; i++)
        {
            if (alternatives[i].NeededTerms is not { } names)
            {
                _withoutTerms.Add(i);
                continue;
            }

            foreach (byte[] name in names)
            {
                _links.Add((i, chains.GetValueOrDefault(name)));
                chains[name] = _links.Count;
            }
        }
    }

    /// <summary>
    /// The indexes of the OR query's branches that the document might match, in ascending order; null if the document has so many terms that testing every
    /// branch is cheaper.
    /// </summary>
    public List<int>? FindPossible(MatchContext context)
    {
        ReadOnlySpan<ulong> rest = context.Record.Occurrences;
        if (rest.Length > _links.Count)
        {
            return null;
        }

        _possible.Clear();
        _possible.AddRange(_withoutTerms);
        for (; !rest.IsEmpty; rest = rest[TermOccurrence.OfFirstTerm(rest).Length..])
        {
            context.Spend(UnitsPerTerm);
            _chains.TryGetValue(context.Terms.NameOf(TermOccurrence.TermOf(rest[0])), out int link);
            for (; link > 0; link = _links[link - 1].Previous)
            {
                _possible.Add(_links[link - 1].Alternative);
            }
        }

        _possible.Sort();
        int distinct = 0;
        for (int i = 0; i < _possible.Count; i++)
        {
            if (i == 0 || _possible[i] != _possible[i - 1])
            {
                _possible[distinct++] = _possible[i];
            }
        }

        _possible.RemoveRange(distinct, _possible.Count - distinct);
        return _possible;
    }
}
