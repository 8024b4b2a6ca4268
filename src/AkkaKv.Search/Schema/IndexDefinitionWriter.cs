using System.Globalization;
using System.Text;

namespace AkkaKv.Search.Schema;

/// <summary>Converts a search index's definition into the FT.CREATE command that creates it.</summary>
public static class IndexDefinitionWriter
{
    /// <summary>Builds the complete FT.CREATE command that recreates an index definition. Equal definitions produce identical commands.</summary>
    public static byte[][] ToArguments(IndexDefinition index)
    {
        List<string> words = ["FT.CREATE", index.Name, "ON", SchemaKeywords.Of(index.On), "PREFIX", Text(index.Prefixes.Count), .. index.Prefixes];
        if (index.Filter is { } filter)
        {
            words.AddRange("FILTER", filter);
        }

        if (index.DefaultScore != 1)
        {
            words.AddRange("SCORE", Text(index.DefaultScore));
        }

        if (index.ScoreField is { } scoreField)
        {
            words.AddRange("SCORE_FIELD", scoreField);
        }

        if (index.StopWords is { } stopWords)
        {
            words.AddRange(["STOPWORDS", Text(stopWords.Count), .. stopWords]);
        }

        words.AddRange(ExtensionsOf(index));
        if (index.SkipsInitialScan)
        {
            words.Add("SKIPINITIALSCAN");
        }

        words.AddRange([.. SchemaKeywords.FlagsOf(index), "SCHEMA"]);
        foreach (FieldDefinition field in index.Fields)
        {
            words.AddRange([field.Identifier, "AS", field.Name, SchemaKeywords.TypeOf(field), .. ValuesOf(field)]);

            // Redis accepts SORTABLE, UNF and NOINDEX only after the field type's own options.
            words.AddRange(SchemaKeywords.FlagsOf(field).OrderBy(flag => flag is "SORTABLE" or "UNF" or "NOINDEX"));
        }

        return [.. words.Select(Encoding.Latin1.GetBytes)];
    }

    /// <summary>Writes nothing for defaults, so that a definition has the same request and fingerprint in every release.</summary>
    private static string[] ExtensionsOf(IndexDefinition index) =>
    [
        .. If(index.Language != SearchLanguage.English, "LANGUAGE", SearchLanguages.NameOf(index.Language)),
        .. If(index.LanguageField is not null, "LANGUAGE_FIELD", index.LanguageField!),
        .. If(index.PayloadField is not null, "PAYLOAD_FIELD", index.PayloadField!),
        .. If(index.IndexesAll, "INDEXALL", "ENABLE"),
        .. If(index.IsAsync, "ASYNC"),
        .. If(index.IdleSecondsMax is not null, "TEMPORARY", Text(index.IdleSecondsMax ?? 0)),
        .. If(index.Synonyms.Count > 0, SynonymTable.Option, Text(2 * index.Synonyms.Count)),
        .. index.Synonyms.Pairs.SelectMany(pair => new[] { pair.Word, pair.Group }),
    ];

    private static string[] If(bool condition, params string[] words) => condition ? words : [];

    private static string[] ValuesOf(FieldDefinition field) => field switch
    {
        TextField text => [.. If(text.Weight != 1, "WEIGHT", Text(text.Weight)), .. If(text.IsPhonetic, "PHONETIC", SchemaKeywords.PhoneticMatchers[0])],
        TagField { Separator: { } separator } => ["SEPARATOR", ((char)separator).ToString()],
        VectorField vector => ValuesOfVector(vector),
        GeoShapeField shapes => [SchemaKeywords.CoordinatesOf(shapes)],
        _ => [],
    };

    private static string[] ValuesOfVector(VectorField field)
    {
        List<string> values =
            ["TYPE", SchemaKeywords.VectorTypes[(int)field.Type], "DIM", Text(field.Dimensions), "DISTANCE_METRIC", SchemaKeywords.Metrics[(int)field.Metric]];
        if (field.Vamana is { } vamana)
        {
            values.AddRange("GRAPH_MAX_DEGREE", Text(vamana.GraphDegree), "CONSTRUCTION_WINDOW_SIZE", Text(field.EfConstruction));
            values.AddRange("SEARCH_WINDOW_SIZE", Text(field.EfRuntime), "EPSILON", Text(field.Epsilon));
            values.AddRange(If(vamana.Compression is not null, "COMPRESSION", vamana.Compression!, "TRAINING_THRESHOLD", Text(vamana.TrainingThreshold)));
        }
        else if (field.Algorithm == VectorAlgorithm.Hnsw)
        {
            values.AddRange("M", Text(field.M), "EF_CONSTRUCTION", Text(field.EfConstruction));
            values.AddRange("EF_RUNTIME", Text(field.EfRuntime), "EPSILON", Text(field.Epsilon));
        }

        return [SchemaKeywords.AlgorithmOf(field), Text(values.Count), .. values];
    }

    private static string Text(double number) => number.ToString(CultureInfo.InvariantCulture);
}
