using System.Runtime.CompilerServices;

namespace AkkaKv.Search.Expressions;

/// <summary>A parsed expression of APPLY or FILTER. It keeps no state between rows.</summary>
internal abstract class AggregateRowExpression
{
    /// <summary>
    /// Evaluates the expression for the current row of an aggregation. The result is never of kind <c>Missing</c>: reading a property that the row lacks is an
    /// error.
    /// </summary>
    public abstract ExpressionValue Evaluate(RowExpressionContext evaluation);
}

/// <summary>A constant in an expression: a number, a string, NULL or a parameter.</summary>
internal sealed class LiteralExpression(ExpressionValue value) : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation) => value;
}

/// <summary>A reference to a row's property, written <c>@name</c>.</summary>
internal sealed class PropertyExpression(string name, int column) : AggregateRowExpression
{
    private string? _missing;

    public int Column => column;

    public override ExpressionValue Evaluate(RowExpressionContext evaluation) => evaluation.Row[column] is { Kind: not ExpressionValueKind.Missing } value
        ? value
        : evaluation.FailOnMissing(_missing ??= $"Could not find the value for a parameter name, consider using EXISTS if applicable for {name}");
}

/// <summary><c>exists(operand)</c>, the only expression of a query in which a property may be missing.</summary>
internal sealed class ExistsExpression(AggregateRowExpression operand) : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation) =>
        ExpressionValue.Of(!(operand is PropertyExpression property ? evaluation.Row[property.Column] : operand.Evaluate(evaluation)).IsNullOrMissing);
}

/// <summary>A condition in an index's FILTER, which is false if it reads a field that the document lacks.</summary>
internal sealed class FalseIfMissingExpression(AggregateRowExpression condition) : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation)
    {
        bool hadFailed = evaluation.Failure is not null;
        ExpressionValue value = condition.Evaluate(evaluation);
        return !hadFailed && evaluation.TryClearMissing() ? ExpressionValue.Of(false) : value;
    }
}

/// <summary>A logical negation, written <c>!operand</c>.</summary>
internal sealed class NotExpression(AggregateRowExpression operand) : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation) => ExpressionValue.Of(!operand.Evaluate(evaluation).IsTrue);
}

/// <summary><c>case(condition, a, b)</c>, which evaluates only the branch that it takes.</summary>
internal sealed class CaseExpression(AggregateRowExpression condition, AggregateRowExpression ifTrue, AggregateRowExpression ifFalse) : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation) =>
        (condition.Evaluate(evaluation).IsTrue ? ifTrue : ifFalse).Evaluate(evaluation);
}

/// <summary>
/// A sequence of operators of equal precedence, applied from left to right. They are stored as a list, so that a long expression does not become a deep tree.
/// </summary>
internal sealed class BinaryOperatorChainExpression(AggregateRowExpression first, (BinaryExpressionOperator Operator, AggregateRowExpression Operand)[] rest)
    : AggregateRowExpression
{
    public override ExpressionValue Evaluate(RowExpressionContext evaluation)
    {
        ExpressionValue result = first.Evaluate(evaluation);
        foreach ((BinaryExpressionOperator sign, AggregateRowExpression operand) in rest)
        {
            if (sign is BinaryExpressionOperator.Or or BinaryExpressionOperator.And && result.IsTrue == (sign == BinaryExpressionOperator.Or))
            {
                return ExpressionValue.Of(result.IsTrue);
            }

            result = ExpressionOperatorEvaluator.Apply(sign, result, operand.Evaluate(evaluation), evaluation);
        }

        return result;
    }
}

/// <summary>A function whose arguments are all evaluated first.</summary>
internal sealed class CallExpression(Function function, AggregateRowExpression[] arguments) : AggregateRowExpression
{
    private const int ArgumentsOnStack = 8;

    public override ExpressionValue Evaluate(RowExpressionContext evaluation)
    {
        var few = default(InlineArgumentBuffer);
        Span<ExpressionValue> values = arguments.Length <= ArgumentsOnStack ? few[..arguments.Length] : new ExpressionValue[arguments.Length];
        long bytes = RowExpressionContext.OperationBytes;
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = arguments[i].Evaluate(evaluation);
            bytes += RowExpressionContext.OperationBytes + values[i].Length;
        }

        return evaluation.TrySpend(bytes) ? function(values, evaluation) : ExpressionValue.Null;
    }

    [InlineArray(ArgumentsOnStack)]
    private struct InlineArgumentBuffer
    {
        private ExpressionValue _first;
    }
}
