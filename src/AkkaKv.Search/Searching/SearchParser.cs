using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Highlighting;
using AkkaKv.Search.Matching;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Searching;

/// <summary>Parses the arguments of an FT.SEARCH request.</summary>
internal sealed class SearchParser(IndexDefinition definition, QuerySettings settings)
{
    private const int QueryPosition = 2;
    private const int DefaultCount = 10;
    private const int DialectOfAllMatches = 3;

    private readonly QueryOptionsReader _options = new(settings.DefaultDialect, settings.DefaultScorer);
    private readonly SearchFilters _filters = new(definition);
    private List<(string Source, string Name)>? _returned;
    private string? _sortName;
    private int _offset;
    private int _count = (int)Math.Min(DefaultCount, settings.SearchResultsMax);
    private bool _isDescending;
    private bool _withScores;
    private bool _withSortKeys;
    private bool _withPayloads;
    private bool _explainsScores;
    private HighlightOptions? _highlight;
    private SummaryOptions? _summary;
    private bool _withContent = true;

    public SearchPlan Parse(in RequestArguments arguments)
    {
        if (arguments.Count <= QueryPosition)
        {
            throw new SearchException("No query string provided");
        }

        for (int position = QueryPosition + 1; position < arguments.Count;)
        {
            if (!_options.TryRead(arguments, ref position))
            {
                var cursor = new ArgumentCursor(arguments, position);
                ReadOption(cursor);
                position = cursor.Position;
            }
        }

        QueryOptions options = _options.Options;
        Query query = _filters.AddTo(QueryParser.Parse(arguments[QueryPosition], definition, options), options.Dialect);
        List<string> distances = [.. QueryMatcher.DistanceNamesOf(query)];
        if (_sortName is not null && !distances.Contains(_sortName) && definition.FindField(_sortName) is null)
        {
            throw new SearchException($"Property `{_sortName}` not loaded nor in schema");
        }

        if (_explainsScores && (!_withScores || _options.Scorer != Scorer.Bm25Std))
        {
            throw _withScores
                ? SearchErrors.NotSupported("EXPLAINSCORE with another scorer than BM25STD")
                : new SearchException("EXPLAINSCORE must be accompanied with WITHSCORES");
        }

        // A summary prefers rare words, so the shards must exchange their statistics even if no score is needed.
        bool needsRarities = _summary is not null && _sortName is not null;

        // Without SORTBY, results are sorted by relevance score, except for an unfiltered KNN search, which has no such score.
        bool isByScore = _sortName is null && query is not { Filter: MatchAllQueryNode, Nearest: not null };
        return new SearchPlan
        {
            Definition = definition,
            Query = query,
            Scorer = _count > 0 && (_withScores || isByScore || needsRarities) ? _options.Scorer : Scorer.None,
            TimeoutMs = _options.TimeoutMs,
            Offset = _offset,
            Count = _count,
            SortBy = _sortName is null ? null : ColumnOf(_sortName, _sortName, distances),
            IsDescending = _isDescending,
            WithScores = _withScores,
            WithSortKeys = _withSortKeys,
            WithPayloads = _withPayloads,
            ExplainsScores = _explainsScores,
            Highlight = _highlight,
            Summary = _summary,
            Language = options.Language ?? definition.Language,
            WithContent = _withContent && _returned is not [],
            Columns = ColumnsOf(distances),
            ReturnsDocument = _returned is null,
            PrintsAllMatches = options.Dialect == DialectOfAllMatches,
        };
    }

    private static void ReadFormat(ArgumentCursor cursor)
    {
        if (!cursor.Accept("STRING"))
        {
            throw cursor.Remaining == 0 ? new SearchException("Need an argument for FORMAT") : SearchErrors.NotSupported($"FORMAT {cursor.Shown}");
        }
    }

    private void ReadOption(ArgumentCursor cursor)
    {
        string word = SearchErrors.Show(cursor.Read("FT.SEARCH"));
        string option = word.ToUpperInvariant();
        switch (option)
        {
            case "NOCONTENT":
                _withContent = false;
                break;
            case "WITHSCORES":
                _withScores = true;
                break;
            case "WITHSORTKEYS":
                _withSortKeys = true;
                break;
            case "WITHPAYLOADS":
                _withPayloads = true;
                break;
            case "PAYLOAD":
                // Only the scorer HAMMING would read it.
                cursor.Read(option);
                break;
            case "EXPLAINSCORE":
                _explainsScores = true;
                break;
            case "HIGHLIGHT":
                _highlight = HighlightOptions.Read(cursor);
                break;
            case "SUMMARIZE":
                _summary = SummaryOptions.Read(cursor);
                break;
            case "WITHCOUNT" or "WITHOUTCOUNT":
                // WITHOUTCOUNT permits an inexact total count. This server always counts exactly, which satisfies both WITHCOUNT and WITHOUTCOUNT.
                break;
            case "LIMIT":
                ReadLimit(cursor);
                break;
            case "SORTBY":
                ReadSortBy(cursor);
                break;
            case "RETURN":
                ReadReturn(cursor);
                break;
            case "FILTER":
                _filters.ReadRange(cursor);
                break;
            case "GEOFILTER":
                _filters.ReadCircle(cursor);
                break;
            case "INKEYS":
                _filters.ReadKeys(cursor);
                break;
            case "FORMAT":
                ReadFormat(cursor);
                break;
            case "ADDSCORES" or "WITHCURSOR":
                throw new SearchException($"{option} is not supported on FT.SEARCH");
            case "BM25STD_TANH_FACTOR":
                throw SearchErrors.NotSupported(option);
            default:
                throw new SearchException($"Unknown argument `{word}` at position {cursor.Position - 1 - QueryPosition} for <main>");
        }
    }

    private void ReadLimit(ArgumentCursor cursor)
    {
        if (cursor.Remaining < 2)
        {
            throw new SearchException("LIMIT requires two arguments");
        }

        if (!DecimalNumber.TryParse(cursor.Read("LIMIT"), out long offset) || !DecimalNumber.TryParse(cursor.Read("LIMIT"), out long count)
            || offset < 0 || count < 0)
        {
            throw new SearchException("LIMIT needs two numeric arguments");
        }

        string? problem = count == 0 && offset > 0 ? "The `offset` of the LIMIT must be 0 when `num` is 0"
            : count > settings.SearchResultsMax ? $"LIMIT exceeds maximum of {settings.SearchResultsMax}"
            : offset > settings.SearchResultsMax ? $"OFFSET exceeds maximum of {settings.SearchResultsMax}"
            : null;
        (_offset, _count) = problem is null ? (int.CreateSaturating(offset), int.CreateSaturating(count)) : throw new SearchException(problem);
    }

    private void ReadSortBy(ArgumentCursor cursor)
    {
        if (_sortName is not null || cursor.Remaining == 0)
        {
            throw new SearchException(_sortName is null ? "Bad SORTBY arguments" : "Multiple SORTBY steps are not allowed");
        }

        _sortName = cursor.ReadText("SORTBY");
        _isDescending = cursor.AcceptAny("ASC", "DESC") == "DESC";
        if (cursor.Is("MAX"))
        {
            throw new SearchException("SORTBY MAX is not supported by FT.SEARCH");
        }
    }

    private void ReadReturn(ArgumentCursor cursor)
    {
        int count = cursor.ReadCount("RETURN", SearchLimits.ReturnedArgumentsMax);
        int end = cursor.Position + count;
        long bytes = 0;
        _returned = [];
        while (cursor.Position < end)
        {
            string source = cursor.ReadText("RETURN");
            bool hasAlias = cursor.Position < end && cursor.Accept("AS");
            if (hasAlias && (cursor.Position == end || cursor.Is("AS")))
            {
                throw new SearchException(cursor.Position == end ? "RETURN path AS name - must be accompanied with NAME" : "Alias for RETURN cannot be `AS`");
            }

            string name = hasAlias ? cursor.ReadText("RETURN") : source;
            bytes += source.Length + (hasAlias ? name.Length : 0);
            if (bytes > SearchLimits.ReturnedBytesMax)
            {
                throw new SearchException($"RETURN is limited to {SearchLimits.ReturnedBytesMax} bytes");
            }

            _returned.Add((source, name));
        }
    }

    /// <summary>
    /// Builds the columns of the FT.SEARCH reply. As in Redis, vector distances come first, then the SORTBY field, then the other fields in RETURN order. If
    /// two columns have the same name, only the first is kept.
    /// </summary>
    private ResultColumn[] ColumnsOf(List<string> distances)
    {
        List<string> leading = _sortName is null ? distances : [.. distances, _sortName];
        return [.. (_returned ?? leading.Select(name => (Source: name, Name: name)))
            .DistinctBy(field => field.Name)
            .OrderBy(field => (uint)leading.IndexOf(field.Name))
            .Select(field => ColumnOf(field.Source, field.Name, distances))];
    }

    private ResultColumn ColumnOf(string source, string name, List<string> distances)
    {
        int distance = distances.IndexOf(source);
        return new ResultColumn(Encoding.Latin1.GetBytes(name), distance < 0 ? new DocumentFieldLocation(definition, source) : null, distance);
    }
}
