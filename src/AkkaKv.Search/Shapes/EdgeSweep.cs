using System.Runtime.InteropServices;

namespace AkkaKv.Search.Shapes;

/// <summary>Visits the vertices of one or two polygons from west to east, until two edges cross.</summary>
/// <remarks>
/// This is the sweep of Shamos and Hoey. It keeps the edges that span the current vertex in their order from south to north, and compares only neighbours, so
/// n edges take about n log n comparisons. The library compares all edges whose rectangles overlap, and in a slanted comb those are all pairs.
/// </remarks>
internal sealed class EdgeSweep
{
    private readonly PolygonEdge[] _edges;
    private readonly Vertex[] _ends;

    // For each active edge, the polygons that cover the area just above it.
    private readonly int[] _ownersAbove;

    // These hold indexes of edges, from south to north.
    private readonly List<int> _active = [];
    private readonly List<int> _arriving = [];
    private readonly List<int> _leaving = [];
    private readonly Comparer<int> _byDirection;
    private int _started;
    private int _ended;

    /// <summary>Takes over the array, and reorders it.</summary>
    public EdgeSweep(PolygonEdge[] edges)
    {
        _edges = edges;
        _ends = Array.ConvertAll(edges, edge => edge.To);
        _ownersAbove = new int[edges.Length];
        _byDirection = Comparer<int>.Create((one, other) => SideOf(other, _edges[one].To));
        Array.Sort(Array.ConvertAll(edges, edge => edge.From), _edges);
        Array.Sort(_ends);
    }

    /// <summary>Whether the sweep has stopped because two edges cross.</summary>
    public bool HasCrossing { get; private set; }

    /// <summary>The work so far: how often a point was compared with an edge.</summary>
    public long Comparisons { get; private set; }

    /// <summary>The edges that end at the current vertex or pass through it.</summary>
    public ReadOnlySpan<int> Arriving => CollectionsMarshal.AsSpan(_arriving);

    /// <summary>The edges that begin at the current vertex or pass through it, from south to north.</summary>
    public ReadOnlySpan<int> Leaving => CollectionsMarshal.AsSpan(_leaving);

    public ref readonly PolygonEdge this[int edge] => ref _edges[edge];

    /// <summary>The bits of the polygons that cover the area just above one of the <see cref="Leaving"/> edges.</summary>
    public int OwnersAbove(int edge) => _ownersAbove[edge];

    /// <summary>Whether the edge at a position of <see cref="Leaving"/> runs along the next one, with no area between them.</summary>
    public bool OverlapsNext(int position) => position + 1 < _leaving.Count && _byDirection.Compare(_leaving[position], _leaving[position + 1]) == 0;

    /// <summary>Goes to the next vertex. Returns false after the last one, or at a crossing.</summary>
    public bool MoveNext()
    {
        if (_ended == _ends.Length)
        {
            return false;
        }

        Vertex vertex = _started < _edges.Length && _edges[_started].From.CompareTo(_ends[_ended]) < 0 ? _edges[_started].From : _ends[_ended];
        while (_ended < _ends.Length && _ends[_ended] == vertex)
        {
            _ended++;
        }

        int position = CountEdgesBelow(vertex);
        FindArriving(vertex, position);

        // Of three edges through one point, two belong to the same polygon.
        HasCrossing = _leaving.Count > 2;
        for (; _started < _edges.Length && _edges[_started].From == vertex; _started++)
        {
            AddLeaving(_started);
        }

        ReplaceArriving(position);
        HasCrossing |= CrossesPrevious(position) || CrossesPrevious(position + _leaving.Count);
        return !HasCrossing;
    }

    private int SideOf(int edge, Vertex point)
    {
        Comparisons++;
        return _edges[edge].SideOf(point);
    }

    private int CountEdgesBelow(Vertex vertex)
    {
        int low = 0;
        for (int high = _active.Count; low < high;)
        {
            int middle = (low + high) / 2;
            if (SideOf(_active[middle], vertex) > 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    private void FindArriving(Vertex vertex, int position)
    {
        _arriving.Clear();
        _leaving.Clear();
        for (; position < _active.Count && SideOf(_active[position], vertex) == 0; position++)
        {
            _arriving.Add(_active[position]);
            if (_edges[_active[position]].To != vertex)
            {
                AddLeaving(_active[position]);
            }
        }
    }

    private void AddLeaving(int edge)
    {
        int position = _leaving.BinarySearch(edge, _byDirection);
        _leaving.Insert(position < 0 ? ~position : position, edge);
    }

    private void ReplaceArriving(int position)
    {
        // At most vertices one edge follows another, and the rest of the list need not move.
        int common = Math.Min(_arriving.Count, _leaving.Count);
        Leaving[..common].CopyTo(CollectionsMarshal.AsSpan(_active)[position..]);
        _active.RemoveRange(position + common, _arriving.Count - common);
        _active.InsertRange(position + common, Leaving[common..]);

        int owners = position == 0 ? 0 : _ownersAbove[_active[position - 1]];
        foreach (int edge in _leaving)
        {
            owners ^= _edges[edge].Owner;
            _ownersAbove[edge] = owners;
        }
    }

    private bool CrossesPrevious(int position)
    {
        Comparisons += 2;
        return position > 0 && position < _active.Count && _edges[_active[position - 1]].Crosses(_edges[_active[position]]);
    }
}
