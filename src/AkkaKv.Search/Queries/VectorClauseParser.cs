using System.Globalization;
using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>Reads KNN and VECTOR_RANGE clauses, and refuses the options that Redis refuses for them.</summary>
internal sealed class VectorClauseParser(QueryParserCursor reader)
{
    private const string DistanceAttribute = "yield_distance_as";
    private const string InvalidOption = "Invalid option";
    private const string InvalidValue = "Invalid value was given";
    private const string GivenTwice = "Parameter was specified twice";
    private const string NotHybrid = "hybrid query attributes were sent for a non-hybrid query";

    private readonly HashSet<string> _distanceNames = [];
    private int _ranges;

    /// <summary>Parses a VECTOR_RANGE clause, which starts with a word after <c>@field:[</c>.</summary>
    public VectorRangeQueryNode ReadRange(in QueryToken name)
    {
        if (!reader.IsAt("VECTOR_RANGE"))
        {
            throw reader.SyntaxError();
        }

        if (++_ranges > QueryLimits.VectorRangesMax)
        {
            throw reader.SyntaxError($"Query has more than {QueryLimits.VectorRangesMax} vector ranges");
        }

        reader.Take();
        double radius = reader.TakeNumber(out _);
        (VectorField field, byte[] vector) = ReadVector(name);
        reader.Expect(']');
        return radius >= 0
            ? new VectorRangeQueryNode(field, radius, vector, DistanceName: null, Epsilon: null)
            : throw BadQuery($"negative radius ({radius.ToString(CultureInfo.InvariantCulture)}) given in a range query");
    }

    /// <summary>Applies a query attribute to a VECTOR_RANGE clause.</summary>
    public VectorRangeQueryNode Apply(VectorRangeQueryNode range, QueryAttribute attribute) => attribute.Key switch
    {
        DistanceAttribute => range with { DistanceName = NameDistance(range.DistanceName, attribute.Value) },
        "epsilon" when range.Epsilon is not null => throw BadOption(GivenTwice),
        "epsilon" when range.Field.Algorithm == VectorAlgorithm.Hnsw => range with
        {
            Epsilon = SearchNumberFormat.TryParse(attribute.Value, out double epsilon) && epsilon is > 0 and <= double.MaxValue
                ? epsilon
                : throw BadOption(InvalidValue),
        },
        "epsilon" or "ef_runtime" => throw BadOption(InvalidOption),
        "hybrid_policy" or "batch_size" => throw BadOption(NotHybrid),
        _ => throw QueryAttributes.Unknown(attribute),
    };

    /// <summary>Reads <c>=>[KNN k @field $vector options]</c> and the attributes after it.</summary>
    public Query ReadNearest(QueryNode filter)
    {
        reader.Take();
        reader.Expect('[');
        if (!reader.IsAt("KNN"))
        {
            throw reader.SyntaxError("Syntax error: Expecting Vector Similarity command");
        }

        reader.Take();
        QueryToken k = reader.TakeValue();
        int count = DecimalNumber.TryParse(reader.ValueOf(k), out long given) && given >= 0
            ? (int)Math.Min(given, int.MaxValue)
            : throw reader.InvalidNumber(k);
        (VectorField field, byte[] vector) = ReadVector(reader.Take(TokenKind.Field));

        string? distanceName = null;
        Dictionary<string, byte[]> options = [];
        foreach (QueryAttribute option in ReadNearestOptions())
        {
            if (option.Key is "as" or DistanceAttribute)
            {
                distanceName = NameDistance(distanceName, option.Value);
            }
            else if (option.Key == "weight")
            {
                filter = filter with { Weight = filter.Weight * QueryAttributes.WeightOf(option) };
            }
            else if (ProblemOf(option, field, isHybrid: filter is not MatchAllQueryNode) is { } problem)
            {
                throw BadOption(problem);
            }
            else if (!options.TryAdd(option.Key, option.Value))
            {
                throw BadOption(GivenTwice);
            }
        }

        // BATCH_SIZE is validated but has no effect, because a filtered KNN query searches the HNSW graph once instead of in batches.
        int? batchSize = PositiveOf(options, "batch_size", int.MaxValue);
        int? efRuntime = PositiveOf(options, field.Vamana is null ? "ef_runtime" : "search_window_size", SchemaLimits.EfRuntimeMax);
        bool isExact = options.TryGetValue("hybrid_policy", out byte[]? policy) && IsExact(policy);
        if (isExact && (batchSize ?? efRuntime) is not null)
        {
            throw BadOption($"'{(batchSize is null ? "EF_RUNTIME" : "batch size")}' is irrelevant for 'ADHOC_BF' policy");
        }

        return new Query(filter, new KnnClause(field, count, vector, distanceName ?? Claim($"__{field.Name}_score"), efRuntime, isExact));
    }

    /// <summary>Returns a query's vector if it has the size of the field's vectors.</summary>
    public static byte[] Checked(byte[] vector, VectorField field)
    {
        return vector.Length == field.VectorBytes
            ? vector
            : throw BadQuery($"query vector blob size ({vector.Length}) does not match index's expected size ({field.VectorBytes}).");
    }

    private static string? ProblemOf(QueryAttribute option, VectorField field, bool isHybrid) => option.Key switch
    {
        "ef_runtime" when field is { Algorithm: VectorAlgorithm.Hnsw, Vamana: null } => null,
        "search_window_size" or "use_search_history" or "search_buffer_capacity" when field.Vamana is not null => null,
        "hybrid_policy" or "batch_size" => isHybrid ? null : NotHybrid,
        "epsilon" when field.Algorithm == VectorAlgorithm.Hnsw => "range query attributes were sent for a non-range query",
        _ => $"{InvalidOption} ({option.Name})",
    };

    private static int? PositiveOf(Dictionary<string, byte[]> options, string name, int max) =>
        !options.TryGetValue(name, out byte[]? text) ? null
        : DecimalNumber.TryParse(text, out long value) && value > 0 && value <= max ? (int)value
        : throw BadOption(InvalidValue);

    private static bool IsExact(byte[] policy) => SearchErrors.Show(policy).ToUpperInvariant() switch
    {
        "ADHOC_BF" => true,
        "BATCHES" => false,
        _ => throw BadOption("invalid hybrid policy was given"),
    };

    private static SearchException BadQuery(string reason) => new($"Error parsing vector similarity query: {reason}");

    private static SearchException BadOption(string reason) => new($"Error parsing vector similarity parameters: {reason}");

    private List<QueryAttribute> ReadNearestOptions()
    {
        List<QueryAttribute> options = [];
        while (!reader.Accept(']'))
        {
            options.Add(QueryAttribute.Read(reader, reader.Take(TokenKind.Word)));
        }

        return reader.IsAtArrow('{') ? [.. options, .. QueryAttributes.Read(reader)] : options;
    }

    private (VectorField Field, byte[] Vector) ReadVector(in QueryToken name)
    {
        VectorField field = reader.FieldOf<VectorField>(name, "VECTOR")!;
        return (field, Checked(reader.ParameterOf(reader.Take(TokenKind.Parameter)), field));
    }

    private string NameDistance(string? earlier, byte[] value)
    {
        string name = Encoding.Latin1.GetString(QueryLexer.Unescape(value));
        return name.Length > SchemaLimits.TextLengthMax ? throw new SearchException($"The name of a distance is limited to {SchemaLimits.TextLengthMax} bytes")
            : earlier is not null ? throw new SearchException($"Distance field was specified twice for vector query: {earlier} and {name}")
            : Claim(name);
    }

    private string Claim(string name) =>
        reader.FindField(name) is not null ? throw new SearchException($"Property `{name}` already exists in schema")
        : _distanceNames.Add(name) ? name
        : throw new SearchException($"Property `{name}` specified more than once");
}
