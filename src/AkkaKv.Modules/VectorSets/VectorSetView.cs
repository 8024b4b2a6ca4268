using AkkaKv.Keyspace.Values.SortedSets;
using AkkaKv.Modules.Vectors;

namespace AkkaKv.Modules.VectorSets;

/// <summary>
/// Filters the results of a vector set search by the elements' attributes. An element without attributes is excluded without calling the filter.
/// </summary>
public interface IAttributeFilter
{
    /// <summary>
    /// Whether a vector set element with the given attributes passes the search filter. An implementation must not run a vector set search itself.
    /// </summary>
    bool Accepts(ReadOnlySpan<byte> attributes);
}

/// <summary>A vector set for reading. Valid until the next change to its database.</summary>
public readonly unsafe ref struct VectorSetView
{
    private static long _lastIdentity;

    private readonly VectorSetHeader* _root;

    internal VectorSetView(VectorSetHeader* root) => _root = root;

    /// <summary>The vector set's parameters, which are fixed when it is created.</summary>
    public VectorSetParameters Shape => _root->Shape;

    /// <summary>The number of elements in the vector set.</summary>
    public int Count => _root->Graph.Count;

    /// <summary>How many elements of the vector set have attributes.</summary>
    public int AttributeCount => _root->AttributeCount;

    /// <summary>The highest layer of the vector set's graph, in which searches start.</summary>
    public int MaxLevel => Count == 0 ? 0 : _root->Graph.Entry->Level;

    /// <summary>
    /// The number of vectors that were added to or replaced in the vector set, which VINFO reports as <c>hnsw-max-node-uid</c>. After loading, the count starts
    /// at the largest HNSW node id in the file.
    /// </summary>
    public long Insertions => _root->Insertions;

    /// <summary>How many vectors are compared with a query in about 100 microseconds.</summary>
    public int ComparisonsPerStep => IncrementalGraphSearch.ComparisonsPerStep(_root->Graph.Format);

    /// <summary>An estimate of how many vector comparisons a search makes for each element that it visits in the HNSW graph.</summary>
    public int ComparisonsPerVisit => _root->Graph.LinkCapacityIn(1) / 2;

    internal HnswGraphHeader* Graph => &_root->Graph;

    private OrderStatisticTree Names => new(&_root->Names, null!);

    /// <summary>
    /// Returns a number that identifies this vector set uniquely within the process. The number stays the same when the set changes or moves in memory, and is
    /// not saved.
    /// </summary>
    public long GetIdentity() => _root->Identity != 0 ? _root->Identity : _root->Identity = Interlocked.Increment(ref _lastIdentity);

    /// <summary>Finds an element of the vector set by name, in O(log n).</summary>
    public bool TryFind(ReadOnlySpan<byte> name, out VectorElement element)
    {
        var cursor = Names.At(CountBefore(name, inclusive: false));
        var isFound = cursor.Exists && cursor.Element.Key.SequenceEqual(name);
        element = isFound ? ElementOf(cursor) : default;
        return isFound;
    }

    /// <summary>Counts the element names that sort bytewise before the given name; if <paramref name="inclusive"/>, the name itself counts too.</summary>
    public int CountBefore(ReadOnlySpan<byte> name, bool inclusive) => (int)Names.Rank(new LexicographicTreeBound(name, behind: inclusive));

    /// <summary>The element at a rank in name order, in O(log n).</summary>
    public VectorElement ElementAt(int rank) => (uint)rank < (uint)Count ? ElementOf(Names.At(rank)) : throw new ArgumentOutOfRangeException(nameof(rank));

    /// <summary>Finds the <paramref name="ef"/> elements nearest to the query with an approximate search of the HNSW graph.</summary>
    /// <param name="query">A vector of <see cref="VectorSetParameters.Dimensions"/> components: the caller applies the <see cref="VectorProjection"/>.</param>
    /// <param name="ef">The number of nearest elements to find, at least 1. A higher number takes longer and improves recall.</param>
    /// <param name="filter">Which elements may be returned; null: all.</param>
    /// <param name="effort">FILTER-EF: the maximum number of HNSW graph nodes whose neighbours a filtered search explores; 0 for no limit.</param>
    public VectorMatches Search(ReadOnlySpan<float> query, int ef, IAttributeFilter? filter = null, long effort = 0)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(ef);
        var search = HnswGraphSearch.Current;
        var graph = &_root->Graph;
        var node = search.QueryOf(graph->Format, query);
        var found = filter is null
            ? search.Nearest(graph, node, ef, default(AcceptAllNodesFilter), long.MaxValue)
            : search.Nearest(graph, node, ef, new AttributeNodeFilter(filter), effort > 0 ? effort : long.MaxValue);
        return new VectorMatches(graph, found) { HasUsedUpEffort = search.HasUsedUpEffort };
    }

    /// <summary>
    /// Finds the exact <paramref name="count"/> nearest elements by comparing the query with every vector. The other arguments mean the same as in
    /// <see cref="Search"/>.
    /// </summary>
    public VectorMatches Scan(ReadOnlySpan<float> query, int count, IAttributeFilter? filter = null)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(count);
        var search = HnswGraphSearch.Current;
        var graph = &_root->Graph;
        var node = search.QueryOf(graph->Format, query);
        return new VectorMatches(
            graph, filter is null
                ? search.Scan(graph, node, count, default(AcceptAllNodesFilter))
                : search.Scan(graph, node, count, new AttributeNodeFilter(filter)));
    }

    private VectorElement ElementOf(SortedSetTreeCursor cursor) => new(&_root->Graph, VectorSetElementData.Of(cursor.Element)->Node);

    /// <summary>Adapts an <see cref="IAttributeFilter"/> to the node filter that a graph search takes.</summary>
    internal readonly struct AttributeNodeFilter(IAttributeFilter filter) : IGraphNodeFilter
    {
        public bool Accepts(GraphNode* node) => VectorSetElementData.Of(node)->Attributes is { IsEmpty: false } attributes && filter.Accepts(attributes);
    }
}
