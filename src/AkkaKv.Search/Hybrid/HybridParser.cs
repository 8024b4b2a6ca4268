using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Search.Aggregation;
using AkkaKv.Search.Aggregation.Planning;
using AkkaKv.Search.Queries;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Hybrid;

/// <summary>Parses <c>FT.HYBRID index SEARCH … VSIM … [COMBINE …]</c> and the clauses of an aggregation after it.</summary>
internal sealed class HybridParser(IndexDefinition definition, QuerySettings settings, string user)
{
    private const string Yield = "YIELD_SCORE_AS";
    private const int WindowMax = 100_000;
    private const int NearestDefault = 10;
    private const int DialectMin = 2;

    private FusionStageTerminator _fusion = new() { NearestMax = NearestDefault };
    private Scorer _scorer = settings.DefaultScorer;
    private byte[]? _filter;
    private double? _radius;
    private double? _epsilon;
    private int? _efRuntime;
    private bool _isExact;
    private string? _textName;
    private string? _vectorName;
    private string? _scoreName;

    public HybridPlan Parse(in RequestArguments arguments)
    {
        var cursor = new ArgumentCursor(arguments, 2);
        byte[] text = cursor.Accept("SEARCH") ? cursor.Read("SEARCH").ToArray() : throw new SearchException("SEARCH argument is required");
        ReadTextOptions(cursor);
        VectorField field = ReadField(cursor);
        byte[] vector = cursor.Read("VSIM").ToArray();
        ReadVectorOptions(cursor);
        if (cursor.Accept("COMBINE"))
        {
            ReadCombination(cursor);
        }

        var rest = new AggregateParser(settings with { DefaultDialect = DialectMin });
        rest.Read(arguments, cursor.Position, ignored: "NOSORT");
        QueryOptions options = rest.Options.Options;
        if (rest.AddsScores || options.Dialect != DialectMin)
        {
            throw new SearchException($"{(rest.AddsScores ? "ADDSCORES" : "DIALECT")} is not supported on FT.HYBRID");
        }

        _fusion = _fusion with { Metric = field.Metric };
        AggregationPipeline pipeline = Build(_fusion, [_textName, _vectorName, _scoreName], rest.Clauses);
        Query nearest = VectorQueryOf(field, VectorOf(vector, field, options), _filter is null ? new MatchAllQueryNode() : ParseFilter(_filter, options));
        var search = new Query(WithoutTagScores(ParseFilter(text, options)), Nearest: null);
        var plan = new HybridPlan(search, _scorer, nearest, _fusion, pipeline, rest.Options.TimeoutMs);
        if (rest.Cursor is not var (batchSize, idleMaxMs))
        {
            return plan;
        }

        // A linear fusion of one list has that list's own scores. Both pipelines load the same fields, so a shard's partial result fits either.
        FusionStageTerminator alone = _fusion with { IsLinear = true, TextWeight = 1, VectorWeight = 1 };
        List<PipelineClause> loads = [.. rest.Clauses.Where(clause => clause is LoadClause or LoadAllClause), new SortClause { Count = _fusion.Window }];
        var cursors = new CursorOptions(definition.Name, user, batchSize, idleMaxMs, settings.IndexCursorsMax);
        return plan with
        {
            Pipeline = Build(alone with { NearestMax = 0 }, [_textName, _vectorName, null], loads),
            Cursors = (cursors, Build(alone with { OmitsText = true }, [_textName, _vectorName, null], loads)),
        };

        AggregationPipeline Build(FusionStageTerminator fusion, string?[] scoreNames, List<PipelineClause> clauses) =>
            new PipelineBuilder(definition, options.Parameters, repliesAsRedis8: true).BuildAfterFusion(fusion, scoreNames, clauses);
    }

    /// <summary>As in Redis, a tag only filters here, although it scores in FT.SEARCH.</summary>
    private static QueryNode WithoutTagScores(QueryNode node) => node switch
    {
        TagQueryNode => node with { Weight = 0 },
        AndQueryNode all => all with { Children = [.. all.Children.Select(WithoutTagScores)] },
        OrQueryNode any => any with { Children = [.. any.Children.Select(WithoutTagScores)] },
        OptionalQueryNode optional => optional with { Child = WithoutTagScores(optional.Child) },
        _ => node,
    };

    /// <summary>Reads a count and that many names and values.</summary>
    private static void ReadPairs(ArgumentCursor cursor, string clause, string[] names, Action<string> readValue)
    {
        int count = cursor.ReadCount(clause, 2 * names.Length);
        for (int left = count % 2 == 0 ? count : throw ArgumentCursor.Bad(clause, "Expected pairs of a name and a value"); left > 0; left -= 2)
        {
            readValue(cursor.AcceptAny(names) ?? throw new SearchException($"Unknown argument `{cursor.Shown}` in {clause}"));
        }
    }

    /// <summary>The vector is a parameter's name, or in the first releases of the command its bytes, which may begin with a dollar sign too.</summary>
    private static byte[] VectorOf(byte[] given, VectorField field, QueryOptions options)
    {
        byte[] vector = given is not [(byte)'$', .. var name] ? given
            : options.Parameters.GetValueOrDefault(Encoding.Latin1.GetString(name))
                ?? (given.Length == field.VectorBytes ? given : throw new SearchException($"No such parameter `{SearchErrors.Show(name)}`"));
        return VectorClauseParser.Checked(vector, field);
    }

    private static bool HasVectorRange(QueryNode node) => node is VectorRangeQueryNode || node.Operands().Any(HasVectorRange);

    private QueryNode ParseFilter(byte[] text, QueryOptions options) =>
        QueryParser.Parse(text, definition, options) is { Nearest: null, Filter: var filter } && !HasVectorRange(filter)
            ? filter
            : throw new SearchException("Vector expressions are not allowed in the SEARCH or FILTER of FT.HYBRID");

    private Query VectorQueryOf(VectorField field, byte[] vector, QueryNode filter) => _radius is { } radius
        ? new Query(new AndQueryNode([new VectorRangeQueryNode(field, radius, vector, "distance", _epsilon), filter]), Nearest: null)
        : new Query(filter, new KnnClause(field, _fusion.NearestMax, vector, "distance", _efRuntime, _isExact));

    private void ReadTextOptions(ArgumentCursor cursor)
    {
        while (!cursor.Accept("VSIM"))
        {
            if (cursor.Accept("SCORER"))
            {
                _scorer = QueryOptionsReader.ReadScorer(cursor);
                continue;
            }

            _textName = cursor.Accept(Yield)
                ? cursor.ReadText(Yield)
                : throw new SearchException(cursor.Remaining == 0 ? "VSIM argument is required" : $"Unknown argument `{cursor.Shown}` in SEARCH");
        }
    }

    private VectorField ReadField(ArgumentCursor cursor)
    {
        string name = cursor.ReadText("VSIM") is ['@', .. var rest] ? rest : throw new SearchException("Missing @ prefix for vector field name");
        return definition.FindField(name) as VectorField
            ?? throw new SearchException($"Expected a VECTOR field `{SearchErrors.Show(Encoding.Latin1.GetBytes(name))}`");
    }

    private void ReadVectorOptions(ArgumentCursor cursor)
    {
        if (cursor.Accept("KNN"))
        {
            ReadPairs(cursor, "KNN", ["K", "EF_RUNTIME", "SHARD_K_RATIO", Yield], name => ReadVectorOption(cursor, name));
        }
        else if (cursor.Accept("RANGE"))
        {
            ReadPairs(cursor, "RANGE", ["RADIUS", "EPSILON", Yield], name => ReadVectorOption(cursor, name));
            _fusion = _radius is null ? throw new SearchException("Missing required argument RADIUS") : _fusion with { NearestMax = int.MaxValue };
        }

        // A second FILTER is the pipeline's.
        while ((_filter is null ? cursor.AcceptAny("FILTER", Yield) : cursor.AcceptAny("POLICY", "BATCH_SIZE", Yield)) is { } name)
        {
            ReadVectorOption(cursor, name);
        }
    }

    private void ReadVectorOption(ArgumentCursor cursor, string name)
    {
        switch (name)
        {
            case "K":
                _fusion = _fusion with { NearestMax = (int)cursor.ReadInteger(name, 1, WindowMax) };
                break;
            case "EF_RUNTIME":
                _efRuntime = (int)cursor.ReadInteger(name, 1, SchemaLimits.EfRuntimeMax);
                break;
            case "RADIUS":
                _radius = cursor.ReadNumber(name, 0, double.MaxValue);
                break;
            case "EPSILON":
                _epsilon = cursor.ReadNumber(name, double.Epsilon, double.MaxValue);
                break;
            case "FILTER":
                // Later releases of the command put the number of the arguments first: the query, and up to two options with their values.
                cursor.AcceptAny("1", "3", "5");
                _filter = cursor.Read(name).ToArray();
                break;
            case "POLICY":
                _isExact = (cursor.AcceptAny("ADHOC", "ADHOC_BF", "BATCHES") ?? throw ArgumentCursor.Bad(name, "Expected ADHOC or BATCHES")) != "BATCHES";
                break;
            case Yield:
                _vectorName = cursor.ReadText(name);
                break;
            default:
                // BATCH_SIZE and SHARD_K_RATIO tune searches that are not made here.
                cursor.ReadNumber(name, 0, double.MaxValue);
                break;
        }
    }

    private void ReadCombination(ArgumentCursor cursor)
    {
        string method = cursor.AcceptAny("RRF", "LINEAR") ?? throw ArgumentCursor.Bad("COMBINE", "Expected RRF or LINEAR");
        _fusion = _fusion with { IsLinear = method == "LINEAR" };
        if (cursor.IsNumber)
        {
            ReadPairs(cursor, method, _fusion.IsLinear ? ["ALPHA", "BETA", "WINDOW", Yield] : ["CONSTANT", "WINDOW", Yield], ReadValue);
        }

        if (cursor.Accept(Yield))
        {
            ReadValue(Yield);
        }

        void ReadValue(string name)
        {
            _scoreName = name == Yield ? cursor.ReadText(name) : _scoreName;
            _fusion = name switch
            {
                "WINDOW" => _fusion with { Window = (int)cursor.ReadInteger(name, 1, WindowMax) },
                "CONSTANT" => _fusion with { Constant = cursor.ReadNumber(name, 0, double.MaxValue) },
                "ALPHA" => _fusion with { TextWeight = cursor.ReadNumber(name, double.MinValue, double.MaxValue) },
                "BETA" => _fusion with { VectorWeight = cursor.ReadNumber(name, double.MinValue, double.MaxValue) },
                _ => _fusion,
            };
        }
    }
}
