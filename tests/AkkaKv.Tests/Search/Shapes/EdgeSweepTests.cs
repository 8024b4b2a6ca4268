using System.Text;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Shapes;

namespace AkkaKv.Tests.Search.Shapes;

/// <summary>The sweep must decide as NetTopologySuite does, by which earlier releases have indexed and found shapes.</summary>
/// <remarks>On a small grid, most shapes have common points and edges. The library is private to the search project, so it is called dynamically.</remarks>
public sealed class EdgeSweepTests
{
    private readonly dynamic _library = Activator.CreateInstance(Type.GetType("NetTopologySuite.IO.WKTReader, NetTopologySuite", throwOnError: true)!)!;
    private readonly Random _random = new(1);

    [Theory]
    [InlineData(1)]
    [InlineData(0.1)]
    public void The_same_polygons_are_valid_as_in_the_library(double unit)
    {
        for (int round = 0; round < 2_000; round++)
        {
            string text = Draw(unit, repeats: 0);
            Assert.True((bool)_library.Read(text).IsValid == (Parse(text) is not null), text);
        }
    }

    [Fact]
    public void Polygons_relate_as_in_the_library()
    {
        // Repeated points make a shape large enough for the sweep.
        string[] texts = [.. Enumerable.Range(0, int.MaxValue).Select(_ => Draw(unit: 1, repeats: 70)).Where(text => Parse(text) is not null).Take(30)];
        (string Text, byte[] Indexed, dynamic Geometry)[] shapes = [.. texts.Select(text => (text, Parse(text)!, (object)_library.Read(text)))];
        foreach (var query in shapes)
        {
            var prepared = new QueryShape(query.Indexed);
            foreach (var shape in shapes)
            {
                dynamic expected = shape.Geometry.Relate(query.Geometry);
                Check(ShapeRelation.Within, (bool)expected.IsWithin());
                Check(ShapeRelation.Contains, (bool)expected.IsContains());
                Check(ShapeRelation.Intersects, (bool)expected.IsIntersects());

                void Check(ShapeRelation relation, bool holds) =>
                    Assert.True(holds == prepared.Matches(shape.Indexed, relation, new QueryYieldCounter()), $"{shape.Text} {relation} {query.Text}");
            }
        }
    }

    [Fact]
    public void A_slanted_comb_takes_few_comparisons_for_each_edge()
    {
        Vertex[] teeth = [.. Enumerable.Range(0, 2_000).SelectMany(tooth => new Vertex[] { new(4 * tooth, 0), new((4 * tooth) + 900_000, 900_000) })];
        var sweep = new EdgeSweep([.. teeth.Zip(teeth.Skip(1), (one, next) => one.Y == 0 ? new PolygonEdge(one, next, 0, 1) : new(next, one, 0, 1))]);

        Assert.All(teeth, _ => Assert.True(sweep.MoveNext()));

        Assert.InRange(sweep.Comparisons, 1, 25 * teeth.Length);
    }

    private static byte[]? Parse(string text) => ShapeParser.Parse(Encoding.ASCII.GetBytes(text), isFlat: true, out _);

    private string Draw(double unit, int repeats)
    {
        List<(int X, int Y)[]> rings = _random.Next(2) == 0
            ? [[(0, 0), (6, 0), (6, 6), (0, 6)], .. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => DrawRing(3))]
            : [DrawRing(_random.Next(3, 8)), .. Enumerable.Range(0, _random.Next(4) / 3).Select(_ => DrawRing(3))];
        return $"POLYGON({string.Join(',', rings.Select(ring => $"({string.Join(',', ring.Concat(Enumerable.Repeat(ring[0], 1 + repeats)).Select(Show))})"))})";

        string Show((int X, int Y) point) => FormattableString.Invariant($"{point.X * unit} {point.Y * unit}");
    }

    private (int X, int Y)[] DrawRing(int points)
    {
        int size = _random.Next(2, 8);
        int west = _random.Next(8 - size), south = _random.Next(8 - size);
        return [.. Enumerable.Range(0, points).Select(_ => (west + _random.Next(size), south + _random.Next(size)))];
    }
}
