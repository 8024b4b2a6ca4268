using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Indexes;

namespace AkkaKv.Search.Schema;

/// <summary>The query and cursor counts of an index, for FT.INFO.</summary>
/// <param name="Queries">The number of queries run on the index.</param>
/// <param name="Cursors">The open cursors of the index.</param>
/// <param name="CursorsMax">The maximum number of open cursors for the index.</param>
/// <param name="ServerCursors">The open cursors of all indexes.</param>
public readonly record struct IndexQueryStatistics(long Queries, int Cursors, int CursorsMax, int ServerCursors);

/// <summary>The reply of FT.INFO.</summary>
/// <remarks>
/// FT.INFO's field names, order and types match Redis 8, because some clients read by position. For the same reason, figures for structures that only Redis has
/// are reported as zeros.
/// </remarks>
public static class IndexInfoReply
{
    private const double Megabyte = 1024 * 1024;

    private static readonly string[] GcStatsFields =
    [
        "bytes_collected", "total_ms_run", "total_cycles", "average_cycle_time_ms", "last_run_time_ms", "gc_numeric_trees_missed", "gc_blocks_denied",
    ];

    /// <summary>Writes the reply of FT.INFO.</summary>
    /// <param name="reply">The writer that receives the reply.</param>
    /// <param name="index">The index's definition.</param>
    /// <param name="figures">The index's counts and sizes.</param>
    /// <param name="builtShare">How much of the index is built, from 0 to 1.</param>
    /// <param name="usage">The index's query and cursor counts.</param>
    public static void Write(ReplyWriter reply, IndexDefinition index, IndexStatistics figures, double builtShare, IndexQueryStatistics usage = default) =>
        WriteValue(reply, new IndexInfoMap(
        [
            ("index_name", index.Name),
            ("index_options", SchemaKeywords.FlagsOf(index)),
            ("index_definition", Describe(index)),
            ("attributes", index.Fields.Select(Describe).ToArray()),
            .. Sizes(figures),
            ("hash_indexing_failures", figures.Failures),
            ("total_indexing_time", 0.0),
            ("indexing", builtShare < 1 ? 1 : 0),
            ("percent_indexed", builtShare),
            ("number_of_uses", usage.Queries),
            ("cleaning", 0),
            ("gc_stats", new IndexInfoMap([.. GcStatsFields.Select(name => (name, (object?)0.0))])),
            ("cursor_stats", new IndexInfoMap(
            [
                ("global_idle", usage.ServerCursors), ("global_total", usage.ServerCursors),
                ("index_capacity", usage.CursorsMax), ("index_total", usage.Cursors),
            ])),
            ("stopwords_list", index.StopWords),
            ("Index Errors",
                new IndexInfoMap([.. Errors(new(figures.Failures, figures.LastError, figures.LastErrorKey)), ("background indexing status", "OK")])),
            ("field statistics", index.Fields.Select(field => Statistics(field, figures)).ToArray()),
        ]));

    // Describes the index definition for FT.INFO. The default language is left out, as Redis does for English, because the Redis OM client library would
    // otherwise consider the index outdated.
    private static IndexInfoMap Describe(IndexDefinition index) => new(
    [
        ("key_type", SchemaKeywords.Of(index.On)),
        ("prefixes", index.Prefixes),
        ("filter", index.Filter),
        ("default_language", index.Language == SearchLanguage.English ? null : SearchLanguages.NameOf(index.Language)),
        ("language_field", index.LanguageField),
        ("default_score", index.DefaultScore),
        ("score_field", index.ScoreField),
        ("payload_field", index.PayloadField),
        ("indexes_all", index.IndexesAll ? "true" : "false"),
        ("temporary", index.IdleSecondsMax?.ToString(CultureInfo.InvariantCulture)),
    ]);

    private static IndexInfoMap Describe(FieldDefinition field) =>
        new([("identifier", field.Identifier), ("attribute", field.Name), ("type", SchemaKeywords.TypeOf(field)), .. OptionsOf(field)],
            SchemaKeywords.FlagsOf(field));

    private static (string, object?)[] OptionsOf(FieldDefinition field) => field switch
    {
        TextField text => [("WEIGHT", text.Weight)],
        GeoShapeField shapes => [("coord_system", SchemaKeywords.CoordinatesOf(shapes))],
        TagField tag => [("SEPARATOR", tag.Separator is { } separator ? ((char)separator).ToString() : "")],
        VectorField vector =>
        [
            ("algorithm", SchemaKeywords.AlgorithmOf(vector)),
            ("data_type", SchemaKeywords.VectorTypes[(int)vector.Type]),
            ("dim", vector.Dimensions),
            ("distance_metric", SchemaKeywords.Metrics[(int)vector.Metric]),
            .. GraphOptionsOf(vector),
        ],
        _ => [],
    };

    private static (string, object?)[] GraphOptionsOf(VectorField field) => field switch
    {
        { Vamana: { } vamana } =>
        [
            ("graph_max_degree", vamana.GraphDegree), ("construction_window_size", field.EfConstruction),
            ("compression", vamana.Compression ?? "NO_COMPRESSION"), ("training_threshold", vamana.Compression is null ? null : vamana.TrainingThreshold),
        ],
        { Algorithm: VectorAlgorithm.Hnsw } => [("M", field.M), ("ef_construction", field.EfConstruction), ("ef_runtime", field.EfRuntime)],
        _ => [],
    };

    private static (string, object?)[] Sizes(IndexStatistics figures) =>
    [
        ("num_docs", figures.Documents),
        ("max_doc_id", figures.DocumentIdMax),
        ("num_terms", figures.Terms),
        ("num_records", figures.Records),
        ("inverted_sz_mb", figures.InvertedBytes / Megabyte),
        ("vector_index_sz_mb", figures.VectorBytes / Megabyte),
        ("total_inverted_index_blocks", 0),
        ("offset_vectors_sz_mb", 0.0),
        ("doc_table_size_mb", figures.DocumentBytes / Megabyte),
        ("sortable_values_size_mb", 0.0),
        ("key_table_size_mb", 0.0),
        ("tag_overhead_sz_mb", 0.0),
        ("text_overhead_sz_mb", 0.0),
        ("total_index_memory_sz_mb", figures.TotalBytes / Megabyte),
        ("geoshapes_sz_mb", 0.0),
        ("records_per_doc_avg", Average(figures.Records, figures.Documents)),
        ("bytes_per_record_avg", Average(figures.InvertedBytes, figures.Records)),
        ("offsets_per_term_avg", 0.0),
        ("offset_bits_per_record_avg", 0.0),
    ];

    private static double Average(long sum, long count) => count == 0 ? 0 : (double)sum / count;

    private static IndexInfoMap Statistics(FieldDefinition field, IndexStatistics figures) => new(
        [("identifier", field.Identifier), ("attribute", field.Name),
            ("Index Errors", new IndexInfoMap(Errors(figures.Fields.ElementAtOrDefault(field.Number))))]);

    private static (string, object?)[] Errors(FieldIndexingFailures failures) =>
        [("indexing failures", failures.Count), ("last indexing error", failures.LastError ?? "N/A"),
            ("last indexing error key", failures.LastErrorKey ?? "N/A")];

    private static void WriteValue(ReplyWriter reply, object value)
    {
        switch (value)
        {
            case string text when text.AsSpan().ContainsAny('\r', '\n'):
                reply.Bulk(Encoding.Latin1.GetBytes(text));
                break;
            case string text:
                reply.SimpleString(Encoding.Latin1.GetBytes(text));
                break;
            case int number:
                reply.Integer(number);
                break;
            case long number:
                reply.Integer(number);
                break;
            case double number:
                reply.Double(number);
                break;
            case IndexInfoMap map:
                WriteMap(reply, map);
                break;
            default:
                var items = (IReadOnlyList<object>)value;
                reply.Array(items.Count);
                WriteAll(reply, items);
                break;
        }
    }

    // Writes a map in FT.INFO's reply. In RESP3 an index field's flags are one more map entry; in RESP2 they are appended after the entries as separate
    // strings.
    private static void WriteMap(ReplyWriter reply, IndexInfoMap map)
    {
        bool isResp2 = reply.RespVersion == 2;
        (string Name, object? Value)[] entries = [.. map.Entries, ("flags", isResp2 ? null : map.Flags)];
        object[] items = [.. entries.Where(entry => entry.Value is not null).SelectMany(entry => new[] { entry.Name, entry.Value! })];
        if (isResp2)
        {
            items = [.. items, .. map.Flags ?? []];
            reply.Array(items.Length);
        }
        else
        {
            reply.Map(items.Length / 2);
        }

        WriteAll(reply, items);
    }

    private static void WriteAll(ReplyWriter reply, IReadOnlyList<object> items)
    {
        foreach (object item in items)
        {
            WriteValue(reply, item);
        }
    }

    // A map in FT.INFO's reply. An entry whose value is null is left out.
    private sealed record IndexInfoMap((string Name, object? Value)[] Entries, string[]? Flags = null);
}
