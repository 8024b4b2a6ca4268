namespace AkkaKv.Search.Expressions;

/// <summary>The binary operators of APPLY and FILTER expressions.</summary>
internal enum BinaryExpressionOperator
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
    DivideOrNan,
    Remainder,
    Power,
}

/// <summary>Evaluates the binary operators of APPLY and FILTER expressions, converting operand types as Redis does.</summary>
internal static class ExpressionOperatorEvaluator
{
    public static ExpressionValue Apply(BinaryExpressionOperator sign, in ExpressionValue left, in ExpressionValue right, RowExpressionContext evaluation)
    {
        if (!evaluation.TrySpend((long)RowExpressionContext.OperationBytes + left.Length + right.Length))
        {
            return ExpressionValue.Null;
        }

        return sign switch
        {
            // AND and OR yield the right operand's truth value, because this code is reached only if the left operand did not short-circuit the operator.
            BinaryExpressionOperator.Or or BinaryExpressionOperator.And => ExpressionValue.Of(right.IsTrue),
            BinaryExpressionOperator.Equal => ExpressionValue.Of(Compare(left, right) == 0),
            BinaryExpressionOperator.NotEqual => ExpressionValue.Of(Compare(left, right) != 0),
            <= BinaryExpressionOperator.GreaterOrEqual => Compare(left, right) is { } order
                ? ExpressionValue.Of(Holds(sign, order))
                : evaluation.Fail("Error converting string to number"),
            _ => left.TryGetNumber(out double a) && right.TryGetNumber(out double b)
                ? ExpressionValue.Of(Compute(sign, a, b))
                : evaluation.Fail("Could not convert value to a number"),
        };
    }

    private static bool Holds(BinaryExpressionOperator sign, int order) => sign switch
    {
        BinaryExpressionOperator.Less => order < 0,
        BinaryExpressionOperator.LessOrEqual => order <= 0,
        BinaryExpressionOperator.Greater => order > 0,
        _ => order >= 0,
    };

    private static double Compute(BinaryExpressionOperator sign, double a, double b) => sign switch
    {
        BinaryExpressionOperator.Add => a + b,
        BinaryExpressionOperator.Subtract => a - b,
        BinaryExpressionOperator.Multiply => a * b,
        BinaryExpressionOperator.Divide => a / b,
        BinaryExpressionOperator.DivideOrNan => b == 0 ? double.NaN : a / b,
        BinaryExpressionOperator.Remainder => a % b,
        _ => Math.Pow(a, b),
    };

    /// <summary>
    /// Compares two values. A text compared with a number is parsed as a number; returns null if that fails. As in Redis, NaN equals every number.
    /// </summary>
    private static int? Compare(ExpressionValue left, ExpressionValue right)
    {
        (left, right) = (left.FirstOrSelf(), right.FirstOrSelf());
        if (left.IsNullOrMissing || right.IsNullOrMissing || (left.Kind == ExpressionValueKind.Text && right.Kind == ExpressionValueKind.Text))
        {
            return ExpressionValue.Compare(left, right);
        }

        return left.TryGetNumber(out double a) && right.TryGetNumber(out double b) ? (a < b ? -1 : a > b ? 1 : 0) : null;
    }
}
