namespace AkkaKv.Search.Expressions;

/// <summary>The binary operators of APPLY and FILTER expressions.</summary>
internal enum Operator
{
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    LessOrEqual,
    Greater,
    GreaterOrEqual,
    Add,
    Subtract,
    Multiply,
    Divide,
    Remainder,
    Power,
}

/// <summary>Evaluates the operators, with Redis's coercions.</summary>
internal static class Operators
{
    public static Value Apply(Operator sign, in Value left, in Value right, RowExpressionContext evaluation)
    {
        if (!evaluation.TrySpend((long)RowExpressionContext.OperationBytes + left.Length + right.Length))
        {
            return Value.Null;
        }

        return sign switch
        {
            // The result of AND or OR is the right operand's truth value here, because the operator is only applied if the left operand did not short-circuit
            // it.
            Operator.Or or Operator.And => Value.Of(right.IsTrue),
            Operator.Equal => Value.Of(Compare(left, right) == 0),
            Operator.NotEqual => Value.Of(Compare(left, right) != 0),
            <= Operator.GreaterOrEqual => Compare(left, right) is { } order
                ? Value.Of(Holds(sign, order))
                : evaluation.Fail("Error converting string to number"),
            _ => left.TryGetNumber(out double a) && right.TryGetNumber(out double b)
                ? Value.Of(Compute(sign, a, b))
                : evaluation.Fail("Could not convert value to a number"),
        };
    }

    private static bool Holds(Operator sign, int order) => sign switch
    {
        Operator.Less => order < 0,
        Operator.LessOrEqual => order <= 0,
        Operator.Greater => order > 0,
        _ => order >= 0,
    };

    private static double Compute(Operator sign, double a, double b) => sign switch
    {
        Operator.Add => a + b,
        Operator.Subtract => a - b,
        Operator.Multiply => a * b,

        // For a division by zero Redis Stack returns nan, not an infinity.
        Operator.Divide => b == 0 ? double.NaN : a / b,
        Operator.Remainder => a % b,
        _ => Math.Pow(a, b),
    };

    /// <summary>
    /// Compares two values. A text compared with a number is parsed as a number; returns null if that fails. As in Redis, NaN equals every number.
    /// </summary>
    private static int? Compare(Value left, Value right)
    {
        (left, right) = (left.FirstOrSelf(), right.FirstOrSelf());
        if (left.IsNullOrMissing || right.IsNullOrMissing || (left.Kind == ValueKind.Text && right.Kind == ValueKind.Text))
        {
            return Value.Compare(left, right);
        }

        return left.TryGetNumber(out double a) && right.TryGetNumber(out double b) ? (a < b ? -1 : a > b ? 1 : 0) : null;
    }
}
