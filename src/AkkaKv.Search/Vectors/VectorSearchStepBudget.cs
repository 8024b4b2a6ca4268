namespace AkkaKv.Search.Vectors;

/// <summary>Counts the work that a vector search has done, and signals when the search should yield to other work.</summary>
internal struct VectorSearchStepBudget(VectorIndex index)
{
    private const int UnitsPerStep = 16_384;

    /// <summary>The work units charged for one call of a filter, comparison or result callback.</summary>
    private const int UnitsPerCall = 16;

    private readonly int _unitsPerComparison = UnitsPerStep / index.ComparisonsPerStep;
    private int _spent;

    public void CountCalls(int calls) => _spent += calls * UnitsPerCall;

    public void CountComparisonsWith(int document) => _spent += _unitsPerComparison * Math.Min(index.ComparisonsOf(document), UnitsPerStep);

    /// <summary>
    /// Counts one loop iteration of the vector search. Returns true if the search has used up its work budget and should yield; the budget is then reset.
    /// </summary>
    public bool IsSpent()
    {
        if (++_spent < UnitsPerStep)
        {
            return false;
        }

        _spent = 0;
        return true;
    }
}
