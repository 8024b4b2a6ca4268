namespace AkkaKv.Tests.Search.Shapes;

public sealed class GeoShapeTests : IDisposable
{
    private readonly NodeAndShards _both = new();

    public void Dispose() => _both.Dispose();

    [Fact]
    public void Random_rectangles_relate_as_their_sides_do()
    {
        var random = new Random(1);
        int[][] boxes = [.. Enumerable.Range(0, 40).Select(_ => Draw())];
        _both.Ask("FT.CREATE i SCHEMA g GEOSHAPE FLAT n NUMERIC");
        _both.Ask([.. boxes.Select((box, key) => $"HSET {key} n {key} g '{Text(box)}'")]);
        for (int round = 0; round < 30; round++)
        {
            int[] query = Draw();
            Check("WITHIN", box => Covers(query, box));
            Check("CONTAINS", box => Covers(box, query));
            Check("INTERSECTS", Meets);
            Check("DISJOINT", box => !Meets(box));

            bool Meets(int[] box) => box[0] <= query[2] && box[2] >= query[0] && box[1] <= query[3] && box[3] >= query[1];

            void Check(string relation, Func<int[], bool> holds)
            {
                int[] keys = [.. Enumerable.Range(0, boxes.Length).Where(key => holds(boxes[key]))];
                Assert.Equal($"[{string.Join(' ', keys.Prepend(keys.Length))}]", Search(relation, Text(query), "SORTBY n LIMIT 0 99"));
            }
        }

        int[] Draw() => (random.Next(-9, 5), random.Next(-9, 5)) is var (x, y) ? [x, y, x + random.Next(1, 12), y + random.Next(1, 12)] : [];
        static bool Covers(int[] outer, int[] inner) => outer[0] <= inner[0] && outer[1] <= inner[1] && outer[2] >= inner[2] && outer[3] >= inner[3];
        static string Text(int[] box) => $"POLYGON(({box[0]} {box[1]}, {box[2]} {box[1]}, {box[2]} {box[3]}, {box[0]} {box[3]}, {box[0]} {box[1]}))";
    }

    /// <summary>The great circle from 0 to 60 degrees east, both at 50 north, reaches 54 north in its middle.</summary>
    [Theory]
    [InlineData("FLAT", "[1 south]")]
    [InlineData("SPHERICAL", "[1 north]")]
    public void An_edge_on_the_globe_follows_its_great_circle(string coordinates, string found)
    {
        _both.Ask($"FT.CREATE i SCHEMA g GEOSHAPE {coordinates}", "HSET north g 'POINT(30 53.9)'", "HSET south g 'point (30 41)'");
        _both.Ask("HSET beyond g 'POINT(30 54.1)'", "HSET hole g 'POINT(30 47)'");
        Assert.Equal(found, Search("WITHIN", "POLYGON((0 40, 60 40, 60 50, 0 50, 0 40), (29 46, 31 46, 31 48, 29 48, 29 46))"));
    }

    [Theory]
    [InlineData("LINESTRING(0 0, 1 1)", "expected a POINT or a POLYGON")]
    [InlineData("POINT(1)", "expected a POINT or a POLYGON")]
    [InlineData("POINT(1 91)", "a coordinate is out of range")]
    [InlineData("POLYGON((0 0, 2 2, 2 0, 0 2, 0 0))", "the polygon is not valid")]
    [InlineData("POLYGON((170 0, -170 0, -170 9, 170 0))", "an edge crosses the 180th meridian")]
    public void A_bad_shape_is_neither_indexed_nor_searched(string shape, string problem)
    {
        Assert.Equal("[0]", _both.Ask("FT.CREATE i SCHEMA g GEOSHAPE", $"HSET a g '{shape}'", "FT.SEARCH i *"));
        Assert.Contains(problem, _both.Node.Line("FT.INFO i"));
        Assert.StartsWith($"Error querying geoshape index: {problem}", Search("WITHIN", shape));
    }

    private string Search(string relation, string shape, string options = "") =>
        _both.Ask($"FT.SEARCH i '@g:[{relation} $s]' PARAMS 2 s '{shape}' NOCONTENT DIALECT 3 {options}");
}
