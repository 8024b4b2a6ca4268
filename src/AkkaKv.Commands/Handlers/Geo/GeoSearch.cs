using System.Runtime.InteropServices;
using AkkaKv.Keyspace.Geo;
using AkkaKv.Keyspace.Values.SortedSets;

namespace AkkaKv.Commands.Handlers.Geo;

/// <summary>A matching member: its rank, score, position and distance from the center in metres.</summary>
internal readonly record struct GeoMatch(long Rank, double Score, GeoPoint Point, double Distance);

/// <summary>Finds the members of a sorted set that lie in a shape, by scanning the score ranges of nine geohash cells.</summary>
internal static class GeoSearch
{
    /// <summary>
    /// Returns up to <paramref name="limit"/> members that lie inside the geo search's shape (all of them if the limit is 0), in Redis's default order.
    /// </summary>
    public static List<GeoMatch> Find(SortedSetView view, in GeoShape shape, long limit)
    {
        List<GeoMatch> matches = [];
        GeoCell[] cells = shape.Cover();
        int last = 0;
        for (int i = 0; i < cells.Length && !(limit > 0 && matches.Count >= limit); i++)
        {
            // With a large search area, neighbouring geohash cells can be identical, so skip duplicates. As in Redis, a cell is compared only with the last
            // cell scanned, and never with the center cell.
            if (cells[i].IsNone || (last > 0 && cells[i] == cells[last]))
            {
                continue;
            }

            last = i;
            RankRange range = view.InRange(new ScoreRange(cells[i].FirstScore, cells[i].EndScore, WithoutMin: false, WithoutMax: true));
            long rank = range.First;
            for (SortedSetEnumerator walk = view.Walk(range.First, range.Count, downwards: false); walk.MoveNext(); rank++)
            {
                GeoPoint point = GeoCell.OfScore(walk.Score).Center;
                if (shape.Contains(point, out double distance))
                {
                    matches.Add(new GeoMatch(rank, walk.Score, point, distance));
                    if (limit > 0 && matches.Count >= limit)
                    {
                        break;
                    }
                }
            }
        }

        return matches;
    }

    /// <summary>
    /// Sorts the matches of a geo search by distance and returns the first <paramref name="wanted"/>. Matches at equal distances keep their order if all
    /// matches are returned; otherwise their order is whatever <see cref="PartialSort"/> leaves.
    /// </summary>
    public static IEnumerable<GeoMatch> Sort(List<GeoMatch> matches, GeoOrder order, int wanted)
    {
        if (order == GeoOrder.None || wanted == 0)
        {
            return matches.Take(wanted);
        }

        if (wanted == matches.Count)
        {
            return order == GeoOrder.NearestFirst ? matches.OrderBy(match => match.Distance) : matches.OrderByDescending(match => match.Distance);
        }

        PartialSort.Sort(
            CollectionsMarshal.AsSpan(matches),
            wanted,
            order == GeoOrder.NearestFirst
                ? (left, right) => left.Distance.CompareTo(right.Distance)
                : (left, right) => right.Distance.CompareTo(left.Distance));
        return matches.Take(wanted);
    }
}
