using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Values;
using AkkaKv.Keyspace.Values.Hashes;
using AkkaKv.Modules.Json;
using AkkaKv.Modules.Json.Paths;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// Evaluates the FILTER expression of FT.CREATE, which decides whether a key is indexed. Because it runs on every write, it copies field values into a reused
/// buffer instead of allocating arrays as <see cref="DocumentReader"/> does.
/// </summary>
internal sealed class DocumentFilter
{
    /// <summary>The maximum number of distinct document fields that a search index's FILTER expression may refer to.</summary>
    public const int PropertiesMax = 1024;

    private readonly List<DocumentFieldLocation> _sources = [];
    private readonly RowExpressionContext _evaluation = new();
    private readonly JsonPathEvaluator? _paths;
    private readonly AggregateRowExpression _expression;
    private readonly ExpressionValue[] _row;
    private JsonWriter? _json;

    private DocumentFilter(IndexDefinition definition, string text)
    {
        Dictionary<string, int> columns = [];
        _expression = ExpressionParser.Parse(text, name =>
        {
            if (columns.TryAdd(name, _sources.Count))
            {
                _sources.Add(_sources.Count < PropertiesMax
                    ? new DocumentFieldLocation(definition, name)
                    : throw new SearchException($"FILTER names more than {PropertiesMax} properties"));
            }

            return columns[name];
        }, rules: ExpressionRules.IndexFilter);
        _row = new ExpressionValue[_sources.Count];
        _paths = definition.On == DocumentType.Json ? new JsonPathEvaluator() : null;
    }

    /// <summary>The filter of an index; null if it has none.</summary>
    /// <exception cref="SearchException">The FILTER expression is invalid.</exception>
    public static DocumentFilter? Of(IndexDefinition definition) => definition.Filter is { } text ? new DocumentFilter(definition, text) : null;

    /// <summary>Whether a key passes the index's FILTER. A key fails if evaluation fails.</summary>
    public bool Accepts(Database database, KeyValueEntry entry, long nowMs)
    {
        _evaluation.Begin(_row);
        _paths?.Begin(database.ReadJson(entry));
        for (int i = 0; i < _row.Length; i++)
        {
            DocumentFieldLocation source = _sources[i];
            _row[i] = source.IsKey ? Copy(entry.Key) : _paths is null ? ReadField(database.ReadHash(entry, nowMs), source) : ReadPath(_paths, source);
        }

        bool accepts = _expression.Evaluate(_evaluation).IsTrue && _evaluation.Failure is null;

        // Release the document's values after evaluating the filter, so that an idle index does not keep a copy of a large value.
        Array.Clear(_row);
        _evaluation.Texts.Reset();
        _paths?.Trim();
        return accepts;
    }

    private ExpressionValue ReadField(HashView hash, DocumentFieldLocation source)
    {
        if (!hash.TryGet(source.Identifier, out CollectionElement element))
        {
            return default;
        }

        ReadOnlySpan<byte> text = element.AsBytes(stackalloc byte[CollectionElement.ScratchSize]);
        return source.Field is NumericField && SearchNumberFormat.TryParse(text, out double number) ? ExpressionValue.Of(number) : Copy(text);
    }

    private ExpressionValue ReadPath(JsonPathEvaluator paths, DocumentFieldLocation source)
    {
        if (source.Path is null || !paths.TrySelect(source.Path, withLocations: false) || paths.Matches.Count == 0)
        {
            return default;
        }

        JsonValue value = paths.Matches[0];
        return value.Kind switch
        {
            JsonKind.Null => ExpressionValue.Null,
            JsonKind.Boolean => ExpressionValue.Of(value.Boolean),
            JsonKind.String => Copy(value.Text),
            _ => value.IsNumber ? ExpressionValue.Of(value.Float) : Print(value),
        };
    }

    private ExpressionValue Print(JsonValue container)
    {
        _json ??= new JsonWriter();
        try
        {
            _json.LengthLimit = (int)Math.Max(RowExpressionContext.RowWorkMaxBytes - _evaluation.WorkBytes, 0);
            _json.Write(container);
            return _json.IsTooLong ? _evaluation.Fail("A value is too long") : Copy(_json.Written);
        }
        finally
        {
            _json.Reset();
        }
    }

    private ExpressionValue Copy(ReadOnlySpan<byte> text) => _evaluation.TrySpend(text.Length) ? _evaluation.Texts.Copy(text) : ExpressionValue.Null;
}
