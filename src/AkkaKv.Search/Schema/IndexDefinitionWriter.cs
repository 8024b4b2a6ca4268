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

    private static string[] ValuesOf(FieldDefinition field) => field switch
    {
        TextField { Weight: not 1 } text => ["WEIGHT", Text(text.Weight)],
        TagField { Separator: { } separator } => ["SEPARATOR", ((char)separator).ToString()],
        VectorField vector => ValuesOfVector(vector),
        _ => [],
    };

    private static string[] ValuesOfVector(VectorField field)
    {
        List<string> values =
            ["TYPE", SchemaKeywords.VectorTypes[(int)field.Type], "DIM", Text(field.Dimensions), "DISTANCE_METRIC", SchemaKeywords.Metrics[(int)field.Metric]];
        if (field.Algorithm == VectorAlgorithm.Hnsw)
        {
            values.AddRange("M", Text(field.M), "EF_CONSTRUCTION", Text(field.EfConstruction));
            values.AddRange("EF_RUNTIME", Text(field.EfRuntime), "EPSILON", Text(field.Epsilon));
        }

        return [SchemaKeywords.Of(field.Algorithm), Text(values.Count), .. values];
    }

    private static string Text(double number) => number.ToString(CultureInfo.InvariantCulture);
}
