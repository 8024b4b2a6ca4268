using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Expressions;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Aggregation.Planning;

/// <summary>Parses the arguments that follow the query string in an FT.AGGREGATE command.</summary>
internal sealed class AggregateParser(QuerySettings settings)
{
    public const int QueryPosition = 2;

    private const int BatchSizeDefault = 1000;
    private const int SortKeysMax = 8;

    private SortClause? _sort;
    private long _expressionBytes;
    private long _pipelineBytes;
    private int _pipelineWords;

    public QueryOptionsReader Options { get; } = new(settings.DefaultDialect, settings.DefaultScorer);

    public List<PipelineClause> Clauses { get; } = [];

    /// <summary>Whether the request has ADDSCORES.</summary>
    public bool AddsScores { get; private set; }

    /// <summary>Whether the request has WITHCOUNT.</summary>
    public bool WithCount { get; private set; }

    /// <summary>The batch size and idle limit of WITHCURSOR; null without that option.</summary>
    public (int BatchSize, int IdleMaxMs)? Cursor { get; private set; }

    /// <param name="arguments">The whole request.</param>
    /// <param name="start">The position of the first clause.</param>
    /// <param name="ignored">An option without a value that is accepted and has no effect.</param>
    public void Read(in RequestArguments arguments, int start = QueryPosition + 1, string? ignored = null)
    {
        for (int position = start; position < arguments.Count;)
        {
            if (!Options.TryRead(arguments, ref position))
            {
                var words = new ArgumentCursor(arguments, position);
                if (ignored is null || !words.Accept(ignored))
                {
                    ReadClause(words);
                }

                position = words.Position;
            }
        }
    }

    private static int ReadCount(ArgumentCursor words, string option, int min) =>
        (int)Math.Min(words.ReadInteger(option, min, long.MaxValue), int.MaxValue);

    private static string WithoutAt(string name) => name.StartsWith('@') ? name[1..] : name;

    private static bool Is(string word, string keyword) => word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    private void ReadClause(ArgumentCursor words)
    {
        string word = SearchErrors.Show(ReadWord(words, "FT.AGGREGATE"));
        string option = word.ToUpperInvariant();
        switch (option)
        {
            case "LOAD":
                ReadLoad(words);
                break;
            case "APPLY":
                string expression = ReadExpression(words);
                Clauses.Add(new ApplyClause(expression, words.Accept("AS") ? ReadName(words, "AS") : expression));
                break;
            case "FILTER":
                Clauses.Add(new FilterClause(ReadExpression(words)));
                break;
            case "GROUPBY":
                ReadGroupBy(words);
                break;
            case "SORTBY":
                ReadSortBy(words);
                break;
            case "LIMIT":
                ReadLimit(words);
                break;
            case "WITHCURSOR":
                ReadCursor(words);
                break;
            case "ADDSCORES":
                AddsScores = true;
                break;
            case "WITHCOUNT" or "WITHOUTCOUNT":
                WithCount = option == "WITHCOUNT";
                break;
            case "FORMAT" when words.Accept("STRING"):
                break;
            case "FORMAT":
                throw SearchErrors.NotSupported($"FORMAT {SearchErrors.Show(words.Read(option))}");
            case "WITHSCHEMA" or "WITHSCORES" or "WITHSORTKEYS" or "WITHPAYLOADS" or "PAYLOAD" or "EXPLAINSCORE" or "NOCONTENT"
                or "RETURN" or "INKEYS" or "SUMMARIZE" or "HIGHLIGHT" or "BM25STD_TANH_FACTOR":
                throw new SearchException($"{option} is not supported on FT.AGGREGATE");
            default:
                throw new SearchException($"Unknown argument `{word}` at position {words.Position - 1 - QueryPosition} for <main>");
        }
    }

    private void ReadLoad(ArgumentCursor words)
    {
        if (words.Accept("*"))
        {
            Clauses.Add(new LoadAllClause());
            return;
        }

        string[] names = ReadNames(words, "LOAD");
        for (int i = 0; i < names.Length; i++)
        {
            string path = WithoutAt(names[i]), name = path;
            if (i + 1 < names.Length && Is(names[i + 1], "AS"))
            {
                i += 2;
                name = i == names.Length ? throw new SearchException("LOAD path AS name - must be accompanied with NAME")
                    : Is(names[i], "AS") ? throw new SearchException("Alias for LOAD cannot be `AS`")
                    : names[i];
            }

            Clauses.Add(new LoadClause(path, name));
        }
    }

    private void ReadGroupBy(ArgumentCursor words)
    {
        string[] properties = [.. ReadNames(words, "GROUPBY").Select(name =>
            name.StartsWith('@') ? name[1..] : throw ArgumentCursor.Bad("GROUPBY", $"Unknown property `{name}`. Did you mean `@{name}`?"))];
        List<ReduceClause> reducers = [];
        while (words.Accept("REDUCE"))
        {
            string function = ReadName(words, "REDUCE");
            string[] arguments = ReadNames(words, function);
            string name = words.Accept("AS") ? ReadName(words, "AS") : "__generated_alias" + string.Concat(
                (function + string.Join(',', arguments.Select(WithoutAt))).Select(c => char.IsAsciiLetterUpper(c) ? char.ToLowerInvariant(c) : c));
            reducers.Add(new ReduceClause(function, arguments, name));
        }

        Clauses.Add(new GroupClause(properties, reducers));
        _sort = null;
    }

    private void ReadSortBy(ArgumentCursor words)
    {
        SortClause sort = CurrentSort();
        sort.Keys = sort.Keys is null ? [] : throw new SearchException("Multiple SORTBY steps are not allowed. Sort multiple fields in a single step");
        foreach (string word in ReadNames(words, "SORTBY"))
        {
            if (word.StartsWith('@'))
            {
                sort.Keys.Add(sort.Keys.Count < SortKeysMax ? (word[1..], false) : throw new SearchException($"Cannot sort by more than {SortKeysMax} fields"));
            }
            else if (sort.Keys.Count > 0 && (Is(word, "ASC") || Is(word, "DESC")))
            {
                sort.Keys[^1] = (sort.Keys[^1].Property, Is(word, "DESC"));
            }
            else
            {
                throw new SearchException($"MISSING ASC or DESC after sort field ({word})");
            }
        }

        if (words.Accept("MAX") && ReadCount(words, "MAX", min: 0) is > 0 and int max)
        {
            sort.Count = (int)Math.Min(max, settings.AggregateResultsMax);
        }
    }

    private void ReadLimit(ArgumentCursor words)
    {
        if (words.Remaining < 2)
        {
            throw new SearchException("LIMIT requires two arguments");
        }

        if (!DecimalNumber.TryParse(words.Read("LIMIT"), out long offset) || !DecimalNumber.TryParse(words.Read("LIMIT"), out long count)
            || offset < 0 || count < 0)
        {
            throw new SearchException("LIMIT needs two numeric arguments");
        }

        if (Math.Min(count, QuerySettings.Unlimited) > settings.AggregateResultsMax)
        {
            throw new SearchException($"LIMIT exceeds maximum of {settings.AggregateResultsMax}");
        }

        SortClause sort = CurrentSort();
        (sort.Offset, sort.Count) = count > 0 || offset == 0
            ? ((int)Math.Min(offset, int.MaxValue), (int)Math.Min(count, int.MaxValue))
            : throw new SearchException("The `offset` of the LIMIT must be 0 when `num` is 0");
    }

    private void ReadCursor(ArgumentCursor words)
    {
        (int batchSize, int idleMaxMs) = (BatchSizeDefault, settings.CursorIdleMaxMs);
        while (words.AcceptAny("COUNT", "MAXIDLE") is { } option)
        {
            int value = ReadCount(words, option, min: 1);
            (batchSize, idleMaxMs) = option == "COUNT" ? (value, idleMaxMs) : (batchSize, Math.Min(value, settings.CursorIdleMaxMs));
        }

        Cursor = (batchSize, idleMaxMs);
    }

    private SortClause CurrentSort()
    {
        if (_sort is null)
        {
            Clauses.Add(_sort = new SortClause());
        }

        return _sort;
    }

    private string ReadExpression(ArgumentCursor words)
    {
        ReadOnlySpan<byte> text = ReadWord(words, "APPLY/FILTER");
        ExpressionParser.CheckLength(_expressionBytes += text.Length);
        return Encoding.Latin1.GetString(text);
    }

    private string[] ReadNames(ArgumentCursor words, string option) =>
        [.. Enumerable.Range(0, words.ReadCount(option, AggregateLimits.PipelineWordsMax)).Select(_ => ReadName(words, option))];

    private string ReadName(ArgumentCursor words, string option) => Encoding.Latin1.GetString(ReadWord(words, option));

    private ReadOnlySpan<byte> ReadWord(ArgumentCursor words, string option)
    {
        ReadOnlySpan<byte> word = words.Read(option);
        return ++_pipelineWords <= AggregateLimits.PipelineWordsMax && (_pipelineBytes += word.Length) <= AggregateLimits.PipelineBytesMax
            ? word
            : throw new SearchException($"The pipeline is limited to {AggregateLimits.PipelineWordsMax} words and {AggregateLimits.PipelineBytesMax} bytes");
    }
}
