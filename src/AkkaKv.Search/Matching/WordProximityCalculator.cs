using AkkaKv.Search.Matching.Conditions;

namespace AkkaKv.Search.Matching;

/// <summary>
/// Computes how far apart a query's matched words are in a document, for SLOP and for scoring. Query conditions that match no words are ignored.
/// </summary>
internal sealed class WordProximityCalculator(MatchContext context)
{
    private readonly List<int> _positions = [];

    // For each query condition, the start and end index of its remaining word positions in _positions, where they are sorted in ascending order.
    private readonly List<(int Next, int End)> _runs = [];

    /// <summary>
    /// Whether one matched word can be chosen for each query condition so that, in total, at most <paramref name="slop"/> other words lie between the chosen
    /// words.
    /// </summary>
    public bool IsWithin(List<QueryMatchCondition> conditions, int slop, bool isInOrder, bool isPhrase)
    {
        Gather(conditions);
        return _runs.Count < 2 || (isInOrder ? IsWithinInOrder(slop, advanceMin: isPhrase ? 1 : 0) : IsWithinInAnyOrder(slop));
    }

    /// <summary>
    /// Computes the distance penalty by which Redis divides some search scores. The query's conditions are paired (first with second, third with fourth, and so
    /// on). The penalty is the square root of the sum of the squares of each pair's smallest word distance.
    /// </summary>
    public int DistanceOf(List<QueryMatchCondition> conditions)
    {
        Gather(conditions);
        double squares = 0;
        for (int i = 0; i + 1 < _runs.Count; i += 2)
        {
            int least = int.MaxValue;
            for (int a = _runs[i].Next, b = _runs[i + 1].Next; least > 1 && a < _runs[i].End && b < _runs[i + 1].End;)
            {
                least = Math.Min(least, Math.Abs(_positions[a] - _positions[b]));
                (a, b) = _positions[a] < _positions[b] ? (a + 1, b) : (a, b + 1);
            }

            squares += (double)least * least;
        }

        return squares > 0 ? (int)Math.Sqrt(squares) : Math.Max(conditions.Count - 1, 1);
    }

    private void Gather(List<QueryMatchCondition> conditions)
    {
        _positions.Clear();
        _runs.Clear();
        foreach (QueryMatchCondition condition in conditions)
        {
            int start = _positions.Count;
            condition.AddPositions(_positions);
            if (_positions.Count > start)
            {
                context.Spend(1 + ((_positions.Count - start) / 2));
                _positions.Sort(start, _positions.Count - start, null);
                _runs.Add((start, _positions.Count));
            }
        }
    }

    /// <summary>As in Redis, the same word of a document may match two adjacent query conditions, unless they are part of a phrase.</summary>
    private bool IsWithinInOrder(int slop, int advanceMin)
    {
        for (int first = _runs[0].Next; first < _runs[0].End; first++)
        {
            int last = _positions[first], between = 0, i = 1;
            for (; i < _runs.Count && between <= slop; i++)
            {
                (int next, int end) = _runs[i];
                while (next < end && _positions[next] < last + advanceMin)
                {
                    next++;
                }

                if (next == end)
                {
                    return false;
                }

                _runs[i] = (next, end);
                between += _positions[next] - last - 1;
                last = _positions[next];
            }

            context.Spend(i / 4);
            if (between <= slop)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Whether the query's words occur in the document, in any order, with at most <paramref name="slop"/> other words between them. It slides a window over
    /// the word positions, always advancing the earliest one. A window that covers only one word is not a match.
    /// </summary>
    private bool IsWithinInAnyOrder(int slop)
    {
        while (true)
        {
            int lowest = 0, max = 0;
            for (int i = 0; i < _runs.Count; i++)
            {
                lowest = _positions[_runs[i].Next] < _positions[_runs[lowest].Next] ? i : lowest;
                max = Math.Max(max, _positions[_runs[i].Next]);
            }

            context.Spend(_runs.Count / 4);
            int min = _positions[_runs[lowest].Next];
            if (min == max)
            {
                lowest = WithNearestNextWord();
            }
            else if (max - min - (_runs.Count - 1) <= slop)
            {
                return true;
            }

            (int next, int end) = _runs[lowest];
            if (next + 1 == end)
            {
                return false;
            }

            _runs[lowest] = (next + 1, end);
        }
    }

    private int WithNearestNextWord()
    {
        (int run, int position) = (0, int.MaxValue);
        for (int i = 0; i < _runs.Count; i++)
        {
            if (_runs[i].Next + 1 < _runs[i].End && _positions[_runs[i].Next + 1] < position)
            {
                (run, position) = (i, _positions[_runs[i].Next + 1]);
            }
        }

        return run;
    }
}
