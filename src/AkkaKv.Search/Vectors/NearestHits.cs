namespace AkkaKv.Search.Vectors;

/// <summary>Keeps the nearest of the hits that it is offered: a binary heap with the farthest on top.</summary>
/// <param name="countMax">The maximum number of nearest hits to keep.</param>
/// <param name="expected">
/// The maximum number of hits expected, unless documents are added during the search. The heap is preallocated to this size, because growing a large array
/// would delay other requests.
/// </param>
/// <param name="tieOrder">Orders documents at equal distance; see <see cref="KnnSearchOptions.TieOrder"/>.</param>
internal sealed class NearestHits(int countMax, int expected, Comparison<int> tieOrder)
{
    private VectorHit[] _hits = GC.AllocateUninitializedArray<VectorHit>(Math.Clamp(expected, 1, countMax));

    public int Count { get; private set; }

    public bool IsFull => Count == countMax;

    /// <summary>
    /// The largest distance that a new search hit may have and still be kept: that of the farthest kept hit, or infinity while there is room for more.
    /// </summary>
    public double DistanceMax => IsFull ? _hits[0].Distance : double.PositiveInfinity;

    /// <summary>The hit at a position. Hits are unordered until <see cref="SortOne"/> has processed all, and then nearest first.</summary>
    public VectorHit this[int position] => _hits[position];

    public void Offer(VectorHit hit)
    {
        if (IsFull)
        {
            if (IsBefore(hit, _hits[0]))
            {
                ReplaceFarthest(hit);
            }

            return;
        }

        if (Count == _hits.Length)
        {
            Array.Resize(ref _hits, (int)Math.Min(2L * Count, countMax));
        }

        var position = Count++;
        for (; position > 0 && IsBefore(_hits[(position - 1) / 2], hit); position = (position - 1) / 2)
        {
            _hits[position] = _hits[(position - 1) / 2];
        }

        _hits[position] = hit;
    }

    /// <summary>Performs one round of heapsort: removes the farthest hit from the heap and stores it right after the remaining ones.</summary>
    public void SortOne()
    {
        var farthest = _hits[0];
        ReplaceFarthest(_hits[--Count]);
        _hits[Count] = farthest;
    }

    private void ReplaceFarthest(VectorHit hit)
    {
        var position = 0;
        for (var child = 1; child < Count; child = (2 * position) + 1)
        {
            if (child + 1 < Count && IsBefore(_hits[child], _hits[child + 1]))
            {
                child++;
            }

            if (!IsBefore(hit, _hits[child]))
            {
                break;
            }

            _hits[position] = _hits[child];
            position = child;
        }

        _hits[position] = hit;
    }

    private bool IsBefore(VectorHit left, VectorHit right) =>
        left.Distance < right.Distance || (left.Distance == right.Distance && tieOrder(left.Document, right.Document) < 0);
}
