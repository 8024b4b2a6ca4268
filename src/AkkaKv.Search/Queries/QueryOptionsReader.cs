using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>Collects the options that FT.SEARCH and FT.AGGREGATE have in common.</summary>
internal sealed class QueryOptionsReader(int defaultDialect, Scorer defaultScorer = Scorer.Bm25Std)
{
    private const int DialectMax = 4;

    private bool _hasParameters;

    /// <summary>The options for the query parser.</summary>
    public QueryOptions Options { get; private set; } = new() { Dialect = defaultDialect };

    /// <summary>The TIMEOUT option in milliseconds; null if not given, and 0 for no timeout.</summary>
    public long? TimeoutMs { get; private set; }

    /// <summary>The scoring function chosen by SCORER.</summary>
    public Scorer Scorer { get; private set; } = defaultScorer;

    /// <summary>
    /// Parses the option at <paramref name="position"/> and moves past it. Returns false and changes nothing unless both FT.SEARCH and FT.AGGREGATE have the
    /// option.
    /// </summary>
    public bool TryRead(in RequestArguments arguments, ref int position)
    {
        var cursor = new ArgumentCursor(arguments, position);
        string? option = cursor.AcceptAny(
            "DIALECT", "PARAMS", "VERBATIM", "EXPANDER", "NOSTOPWORDS", "SLOP", "INORDER", "INFIELDS", "LANGUAGE", "TIMEOUT", "SCORER");
        switch (option)
        {
            case null:
                return false;
            case "LANGUAGE":
                Options = Options with { Language = SearchLanguages.Read(cursor, "No such language") };
                break;
            case "TIMEOUT":
                TimeoutMs = DecimalNumber.TryParse(cursor.Read(option), out long timeoutMs) && timeoutMs >= 0
                    ? Math.Min(timeoutMs, int.MaxValue)
                    : throw new SearchException("TIMEOUT requires a non negative integer");
                break;
            case "SCORER":
                Scorer = ReadScorer(cursor);
                break;
            default:
                Options = ReadParserOption(cursor, option);
                break;
        }

        position = cursor.Position;
        return true;
    }

    /// <summary>Reads the value of SCORER.</summary>
    public static Scorer ReadScorer(ArgumentCursor cursor) => SearchErrors.Show(cursor.Read("SCORER")).ToUpperInvariant() switch
    {
        "BM25STD" => Scorer.Bm25Std,
        "BM25STD.TANH" => Scorer.Bm25StdTanh,
        "BM25" => Scorer.Bm25,
        "TFIDF" => Scorer.TfIdf,
        "TFIDF.DOCNORM" => Scorer.TfIdfDocNorm,
        "DISMAX" => Scorer.DisMax,
        "DOCSCORE" => Scorer.DocScore,
        ("BM25STD.NORM" or "HAMMING") and string name => throw SearchErrors.NotSupported($"SCORER {name}"),
        string name => throw new SearchException($"No such scorer {name}"),
    };

    private static WordExpansions ReadExpander(ArgumentCursor cursor) => SearchErrors.Show(cursor.Read("EXPANDER")).ToUpperInvariant() switch
    {
        "DEFAULT" => WordExpansions.All,
        "SBSTEM" => WordExpansions.Stems,
        "PHONETIC" => WordExpansions.Sounds,
        "SYNONYM" => WordExpansions.Synonyms,
        string name => throw SearchErrors.NotSupported($"EXPANDER {name}"),
    };

    private static int ReadDialect(ArgumentCursor cursor) =>
        DecimalNumber.TryParse(cursor.Read("DIALECT"), out long dialect) && dialect is >= 1 and <= DialectMax
        ? (int)dialect
        : throw new SearchException($"DIALECT requires a non negative integer >=1 and <= {DialectMax}");

    private QueryOptions ReadParserOption(ArgumentCursor cursor, string option) => option switch
    {
        "DIALECT" => Options with { Dialect = ReadDialect(cursor) },
        "PARAMS" => Options with { Parameters = ReadParameters(cursor) },
        "VERBATIM" => Options with { IsVerbatim = true },
        "EXPANDER" => Options with { Expansions = ReadExpander(cursor) },
        "NOSTOPWORDS" => Options with { KeepsStopWords = true },
        "SLOP" => Options with { Slop = cursor.ReadInteger(option, int.MinValue, int.MaxValue) is >= 0 and long slop ? (int)slop : null },
        "INORDER" => Options with { IsInOrder = true },
        _ => Options with { InFields = cursor.ReadTexts(option, SchemaLimits.FieldsMax) is [_, ..] names ? names : null },
    };

    private Dictionary<string, byte[]> ReadParameters(ArgumentCursor cursor)
    {
        int count = cursor.ReadCount("PARAMS", 2 * QueryLimits.PartsMax);
        if (_hasParameters || count % 2 != 0)
        {
            throw new SearchException(_hasParameters
                ? "Multiple PARAMS are not allowed. Parameters can be defined only once"
                : "Parameters must be specified in PARAM VALUE pairs");
        }

        _hasParameters = true;
        Dictionary<string, byte[]> parameters = [];
        long bytes = 0;
        for (int i = 0; i < count; i += 2)
        {
            string name = cursor.ReadText("PARAMS");
            ReadOnlySpan<byte> value = cursor.Read("PARAMS");
            bytes += name.Length + value.Length;
            if (bytes > QueryLimits.ParameterBytesMax)
            {
                throw new SearchException($"PARAMS is limited to {QueryLimits.ParameterBytesMax} bytes");
            }

            if (!parameters.TryAdd(name, value.ToArray()))
            {
                throw new SearchException($"Duplicate parameter `{name}`");
            }
        }

        return parameters;
    }
}
