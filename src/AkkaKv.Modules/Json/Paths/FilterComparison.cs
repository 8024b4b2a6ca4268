using AkkaKv.Modules.Json.Paths.Patterns;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>An operand of a comparison in a JSON path filter: a value from the document, or a literal from the path.</summary>
internal readonly ref struct FilterOperand
{
    public FilterOperand(JsonValue value)
    {
        Kind = value.Kind;
        switch (Kind)
        {
            case JsonKind.Boolean:
                Integer = value.Boolean ? 1 : 0;
                break;
            case JsonKind.Integer:
                Float = (long)(Integer = value.Integer);
                break;
            case JsonKind.Unsigned:
                (Kind, Integer, Float) = (JsonKind.Integer, value.Unsigned, value.Unsigned);
                break;
            case JsonKind.Float:
                Float = value.Float;
                break;
            case JsonKind.String:
                Text = value.Text;
                break;
            default:
                Container = value;
                break;
        }
    }

    public FilterOperand(JsonPath path, scoped in CompiledJsonPathNode literal)
    {
        Kind = literal.Kind switch
        {
            PathNodeKind.Text => JsonKind.String,
            PathNodeKind.Integer => JsonKind.Integer,
            PathNodeKind.Float => JsonKind.Float,
            PathNodeKind.Boolean => JsonKind.Boolean,
            _ => JsonKind.Null,
        };
        Integer = literal.Number;
        Float = Kind == JsonKind.Float ? BitConverter.Int64BitsToDouble(literal.Number) : literal.Number;
        Text = Kind == JsonKind.String ? path.TextOf(literal) : default;
    }

    /// <summary>The JSON kind of the filter operand. It is never Unsigned, because all integers count as Integer.</summary>
    public JsonKind Kind { get; }

    /// <summary>The filter operand's integer value, or a boolean as 0 or 1.</summary>
    public Int128 Integer { get; }

    /// <summary>The filter operand's numeric value as a double.</summary>
    public double Float { get; }

    public ReadOnlySpan<byte> Text { get; }

    public JsonValue Container { get; }
}

/// <summary>
/// Evaluates the comparisons in JSON path filters. Numbers compare by value, strings by their bytes, and arrays and objects only for equality. Values of
/// different types are not comparable.
/// </summary>
internal sealed class FilterComparison(JsonPathStepBudget budget)
{
    /// <summary>The number of bytes of a string or member name that can be compared for one unit of a JSON path's evaluation budget.</summary>
    public const int BytesPerStep = 32;

    private readonly RegexPatternCache _patterns = new(budget);

    public void Begin() => _patterns.Begin();

    public bool Holds(PathNodeKind comparison, in FilterOperand left, in FilterOperand right) => budget.TrySpend(1) && comparison switch
    {
        PathNodeKind.Equal => left.Kind is JsonKind.Array or JsonKind.Object
            ? left.Kind == right.Kind && AreEqual(left.Container, right.Container)
            : Order(left, right) == 0,
        PathNodeKind.Less => Order(left, right) < 0,
        PathNodeKind.LessOrEqual => Order(left, right) <= 0,
        PathNodeKind.Greater => Order(left, right) > 0,
        PathNodeKind.GreaterOrEqual => Order(left, right) >= 0,
        _ => left.Kind == JsonKind.String && right.Kind == JsonKind.String && _patterns.IsMatch(left.Text, right.Text),
    };

    /// <summary>Compares two operands of a JSON path filter; null if they are not comparable.</summary>
    private int? Order(in FilterOperand left, in FilterOperand right) => (left.Kind, right.Kind) switch
    {
        (JsonKind.Integer, JsonKind.Integer) or (JsonKind.Boolean, JsonKind.Boolean) => left.Integer.CompareTo(right.Integer),
        (JsonKind.Integer or JsonKind.Float, JsonKind.Integer or JsonKind.Float) => left.Float.CompareTo(right.Float),
        (JsonKind.String,
            JsonKind.String) when budget.TrySpend(Math.Min(left.Text.Length, right.Text.Length) / BytesPerStep) => left.Text.SequenceCompareTo(right.Text),
        (JsonKind.Null, JsonKind.Null) => 0,
        _ => null,
    };

    private bool AreEqual(JsonValue left, JsonValue right)
    {
        (int count, int rightCount) = (left.Count, right.Count);
        if (!budget.TrySpendOnSearch(count) || !budget.TrySpendOnSearch(rightCount) || count != rightCount)
        {
            return false;
        }

        JsonChildEnumerator others = right.GetEnumerator();
        foreach (JsonChild child in left)
        {
            // To find the matching child in the other JSON array or object, try the same position first. Object members are usually in the same order, and
            // array elements always match there because their names are all empty.
            others.MoveNext();
            JsonValue other = others.Current.Value;
            bool isFound = budget.TrySpend(child.Name.Length / BytesPerStep)
                && (child.Name.SequenceEqual(others.Current.Name) || (budget.TrySpendOnSearch(count) && right.TryGetMember(child.Name, out _, out other)));
            if (!isFound || !Holds(PathNodeKind.Equal, new FilterOperand(child.Value), new FilterOperand(other)))
            {
                return false;
            }
        }

        return true;
    }
}
