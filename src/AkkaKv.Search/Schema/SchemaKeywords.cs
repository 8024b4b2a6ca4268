namespace AkkaKv.Search.Schema;

/// <summary>The keywords that FT.CREATE and FT.INFO use for the parts of an index definition.</summary>
internal static class SchemaKeywords
{
    /// <summary>The keywords of the vector component types, indexed by <see cref="VectorType"/>.</summary>
    public static readonly string[] VectorTypes = ["FLOAT32", "FLOAT64", "FLOAT16", "BFLOAT16", "INT8", "UINT8"];

    /// <summary>The keywords of the distance metrics, indexed by <see cref="VectorMetric"/>.</summary>
    public static readonly string[] Metrics = ["COSINE", "IP", "L2"];

    /// <summary>The values of PHONETIC. As in Redis, whose files do not tell them apart, all mean the same rules.</summary>
    public static readonly string[] PhoneticMatchers = ["dm:en", "dm:fr", "dm:pt", "dm:es"];

    /// <summary>The keyword for a document type: HASH or JSON.</summary>
    public static string Of(DocumentType type) => type == DocumentType.Hash ? "HASH" : "JSON";

    /// <summary>The keyword for the coordinates of a field of shapes.</summary>
    public static string CoordinatesOf(GeoShapeField field) => field.IsFlat ? "FLAT" : "SPHERICAL";

    /// <summary>The keyword for the algorithm that a vector field was declared with.</summary>
    public static string AlgorithmOf(VectorField field) => field.Vamana is not null ? "SVS-VAMANA" : field.Algorithm == VectorAlgorithm.Flat ? "FLAT" : "HNSW";

    /// <summary>The keyword for a schema field's type.</summary>
    public static string TypeOf(FieldDefinition field) => field switch
    {
        TextField => "TEXT",
        TagField => "TAG",
        NumericField => "NUMERIC",
        GeoField => "GEO",
        GeoShapeField => "GEOSHAPE",
        _ => "VECTOR",
    };

    /// <summary>Lists the flags (options without a value) that are set on an index, in the order in which FT.INFO shows them.</summary>
    public static string[] FlagsOf(IndexDefinition index) => Present(
        (index.NoFrequencies, "NOFREQS"),
        (index.NoFields, "NOFIELDS"),
        (index.NoOffsets, "NOOFFSETS"),
        (index.NoHighlights, "NOHL"),
        (index.HasMaxTextFields, "MAXTEXTFIELDS"));

    /// <summary>Lists the flags (options without a value, such as SORTABLE) that are set on an index field, in the order in which FT.INFO shows them.</summary>
    public static string[] FlagsOf(FieldDefinition field) => Present(
        (field is TagField { IsCaseSensitive: true }, "CASESENSITIVE"),
        (field.IsSortable, "SORTABLE"),
        (field.IsUnnormalized, "UNF"),
        (field is TextField { NoStem: true }, "NOSTEM"),
        (field.IsNotIndexed, "NOINDEX"),
        (field is StringField { HasSuffixTrie: true }, "WITHSUFFIXTRIE"),
        (field is StringField { IndexesEmpty: true }, "INDEXEMPTY"),
        (field.IndexesMissing, "INDEXMISSING"));

    private static string[] Present(params (bool IsSet, string Name)[] flags) => [.. flags.Where(flag => flag.IsSet).Select(flag => flag.Name)];
}
