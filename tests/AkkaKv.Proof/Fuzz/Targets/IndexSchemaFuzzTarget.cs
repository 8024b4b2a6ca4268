using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search;
using AkkaKv.Search.Schema;

namespace AkkaKv.Proof.Fuzz.Targets;

/// <summary>
/// Fuzzes index schemas. An input is the space-separated arguments of FT.CREATE, optionally followed by a line feed and those of FT.ALTER. Each schema must
/// either be refused or survive a round trip unchanged.
/// </summary>
internal sealed class IndexSchemaFuzzTarget : IFuzzTarget
{
    public const string TargetName = "schema";

    private static readonly string[] Options =
    [
        "ON JSON", "PREFIX 2 a b", "FILTER @f0>1", "SCORE 0.5", "SCORE_FIELD s", "STOPWORDS 2 É the", "NOOFFSETS", "NOHL", "LANGUAGE english",
        "LANGUAGE German", "LANGUAGE_FIELD l", "PAYLOAD_FIELD p", "INDEXALL ENABLE", "ASYNC", "_SYNONYMS 4 Car g auto g",
    ];

    private static readonly string[] Identifiers = ["f", "$.a", "$.a[*]", "weight", "as", "unf", "nostem"];

    private static readonly string[] Types =
    [
        "TEXT", "TEXT SORTABLE NOSTEM WEIGHT 2 PHONETIC dm:fr", "TAG SEPARATOR ; CASESENSITIVE INDEXEMPTY", "NUMERIC SORTABLE UNF NOINDEX", "GEO INDEXMISSING",
        "VECTOR FLAT 6 TYPE FLOAT64 DIM 2 DISTANCE_METRIC IP", "VECTOR HNSW 10 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2 M 4 EPSILON 0.1",
        "GEOSHAPE", "GEOSHAPE FLAT", "VECTOR SVS-VAMANA 12 TYPE INT8 DIM 2 DISTANCE_METRIC L2 GRAPH_MAX_DEGREE 9 COMPRESSION lvq8 TRAINING_THRESHOLD 2000",
    ];

    /// <inheritdoc/>
    public string Name => TargetName;

    /// <inheritdoc/>
    public IReadOnlyList<string> Words { get; } =
        [.. Options.Concat(Identifiers).Concat(Types).SelectMany(words => words.Split(' ')).Distinct().Select(word => $" {word} "), " SCHEMA ", "-1", "1e99"];

    /// <inheritdoc/>
    public byte[] Generate(Random random) => Encoding.UTF8.GetBytes(
        string.Join(' ', [.. random.GetItems(Options, random.Next(4)), "SCHEMA", .. Enumerable.Range(0, random.Next(1, 4)).Select(i => Field(random, i))])
        + (random.Next(3) == 0 ? $"\n{Field(random, 9)}" : ""));

    /// <inheritdoc/>
    public void Run(byte[] input)
    {
        string[] lines = Encoding.Latin1.GetString(input).Split('\n', 2);
        IndexDefinition index;
        try
        {
            index = IndexDefinitionParser.Parse(Request($"FT.CREATE idx {lines[0]}"));
            index = lines.Length == 1 ? index : IndexDefinitionParser.Alter(index, Request($"FT.ALTER idx SCHEMA ADD {lines[1]}"));
        }
        catch (SearchException)
        {
            return;
        }

        IndexDefinition copy = IndexDefinitionParser.Parse(new OwnedRequestArguments(IndexDefinitionWriter.ToArguments(index)).View);
        if (!copy.Fields.SequenceEqual(index.Fields) || !copy.Prefixes.SequenceEqual(index.Prefixes)
            || !(copy.StopWords ?? []).SequenceEqual(index.StopWords ?? [])
            || !copy.Synonyms.Pairs.SequenceEqual(index.Synonyms.Pairs)
            || index != copy with { Fields = index.Fields, Prefixes = index.Prefixes, StopWords = index.StopWords, Synonyms = index.Synonyms })
        {
            throw new FuzzFindingException("the written definition parses to another");
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
    }

    private static RequestArguments Request(string words) => new OwnedRequestArguments([.. words.Split(' ').Select(Encoding.Latin1.GetBytes)]).View;

    private static string Field(Random random, int number) => $"{Identifiers[random.Next(Identifiers.Length)]} AS f{number} {Types[random.Next(Types.Length)]}";
}
