using NetTopologySuite.Geometries;

namespace AkkaKv.Search.Shapes;

/// <summary>
/// Checks a polygon by the rules of OGC Simple Features: no ring meets itself, each hole lies inside the shell and outside the other holes, and rings touch
/// only at single points that leave the interior connected.
/// </summary>
internal sealed class PolygonValidator
{
    private readonly EdgeSweep _sweep;
    private readonly bool[] _isReached;

    // For each ring, how many of its edges meet at the current vertex.
    private readonly int[] _degrees;

    // A union-find forest of the rings that touch, directly or through others.
    private readonly int[] _parents;
    private readonly List<int> _ringsAtVertex = [];

    private PolygonValidator(Polygon polygon)
    {
        _sweep = new EdgeSweep([.. PolygonEdge.AllOf(polygon, owner: 1)]);
        _isReached = [false, .. polygon.Holes.Select(hole => hole.IsEmpty)];
        _degrees = new int[_isReached.Length];
        _parents = [.. Enumerable.Range(0, _isReached.Length)];
    }

    public static bool IsValid(Polygon polygon) => new PolygonValidator(polygon).Run();

    private bool Run()
    {
        while (_sweep.MoveNext())
        {
            if (!AreLeavingEdgesValid() || !TryJoinRings())
            {
                return false;
            }
        }

        // A ring whose points are all equal has no edge, and is never reached.
        return !_sweep.HasCrossing && !_isReached.Contains(false);
    }

    private bool AreLeavingEdgesValid()
    {
        for (int position = 0; position < _sweep.Leaving.Length; position++)
        {
            int edge = _sweep.Leaving[position];
            int ring = _sweep[edge].Ring;

            // A ring's inside is above its first edge. That must be the polygon's interior for the shell, and its exterior for a hole.
            bool isInteriorAbove = _sweep.OwnersAbove(edge) != 0;
            if (_sweep.OverlapsNext(position) || (!_isReached[ring] && isInteriorAbove != (ring == 0)))
            {
                return false;
            }

            _isReached[ring] = true;
        }

        return true;
    }

    /// <summary>A cycle of touching rings cuts off a part of the interior. Rings that cross at vertices meet twice, so they form such a cycle too.</summary>
    private bool TryJoinRings()
    {
        _ringsAtVertex.Clear();
        CountDegrees(_sweep.Arriving);
        CountDegrees(_sweep.Leaving);
        foreach (int ring in _ringsAtVertex)
        {
            int root = RootOf(_ringsAtVertex[0]);
            if (_degrees[ring] > 2 || (ring != _ringsAtVertex[0] && RootOf(ring) == root))
            {
                return false;
            }

            _parents[RootOf(ring)] = root;
            _degrees[ring] = 0;
        }

        return true;
    }

    private void CountDegrees(ReadOnlySpan<int> edges)
    {
        foreach (int edge in edges)
        {
            if (_degrees[_sweep[edge].Ring]++ == 0)
            {
                _ringsAtVertex.Add(_sweep[edge].Ring);
            }
        }
    }

    private int RootOf(int ring)
    {
        while (_parents[ring] != ring)
        {
            _parents[ring] = _parents[_parents[ring]];
            ring = _parents[ring];
        }

        return ring;
    }
}
