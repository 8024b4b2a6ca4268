using System.Text;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;
using static System.FormattableString;

namespace AkkaKv.Tests.Search.Language;

/// <summary>Parses queries for one schema, and prints their trees.</summary>
internal static class QueryTreePrinter
{
    public static readonly IndexDefinition Index = TestSearchRequestBuilder.Define(
        "SCHEMA t TEXT u TEXT INDEXEMPTY tag TAG INDEXMISSING exact TAG CASESENSITIVE INDEXEMPTY n NUMERIC g GEO hidden NUMERIC SORTABLE NOINDEX a.b TAG "
        + "v VECTOR HNSW 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 flat VECTOR FLAT 6 TYPE FLOAT16 DIM 4 DISTANCE_METRIC IP");

    private const string Parameters = "PARAMS 14 vec 12345678 short 123 word Hello five 5 open (5 odd a-B|c} long ";

    public static Query Parse(string text, string options = "DIALECT 2")
    {
        var reader = new QueryOptionsReader(defaultDialect: 1);
        var arguments = TestSearchRequestBuilder.Of($"{Parameters}{new string('x', 2000)} {options}");
        for (int position = 0; position < arguments.Count;)
        {
            Assert.True(reader.TryRead(arguments, ref position));
        }

        return QueryParser.Parse(Encoding.UTF8.GetBytes(text), Index, reader.Options);
    }

    public static string Print(QueryNode node) => node switch
    {
        MatchAllQueryNode => "all",
        MatchNothingQueryNode => "nothing",
        AndQueryNode and => $"and{(and.Slop is { } slop ? $"/{slop}" : "")}{(and.IsInOrder ? ">" : "")}({Print(and.Children)})",
        OrQueryNode or => $"or({Print(or.Children)})",
        NotQueryNode not => $"not({Print(not.Child)})",
        OptionalQueryNode optional => $"maybe({Print(optional.Child)})",
        WordQueryNode word => $"{(word.Fields == 1 ? "t:" : word.Fields == 2 ? "u:" : "")}{Print(word.Pattern)}",
        TagQueryNode tag => $"{tag.Field.Name}{{{string.Join(',', tag.Patterns.Select(Print))}}}",
        NumericRangeQueryNode range =>
            Invariant($"{range.Field.Name}{(range.ExcludesMin ? '(' : '[')}{range.Min} {range.Max}{(range.ExcludesMax ? ')' : ']')}"),
        GeoRadiusQueryNode circle => Invariant($"circle({circle.Longitude} {circle.Latitude} {circle.RadiusMeters})"),
        VectorRangeQueryNode range => Invariant($"near({range.Field.Name},{range.Radius},{range.DistanceName},{range.Epsilon})"),
        _ => $"missing({((MissingFieldQueryNode)node).Field.Name})",
    } + (node.Weight == 1 ? "" : Invariant($"^{node.Weight}"));

    private static string Print(IEnumerable<QueryNode> nodes) => string.Join(' ', nodes.Select(Print));

    private static string Print(TermPattern pattern) =>
        (pattern.Kind == TermPatternKind.Exact ? "" : $"{pattern.Kind}{(pattern.EditsMax > 0 ? pattern.EditsMax : "")}=") + Encoding.UTF8.GetString(
            pattern.Text);
}
