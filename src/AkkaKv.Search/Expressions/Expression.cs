using System.Runtime.CompilerServices;

namespace AkkaKv.Search.Expressions;

/// <summary>A parsed expression of APPLY or FILTER. It keeps no state between rows.</summary>
internal abstract class Expression
{
    /// <summary>Evaluates the expression for the current row. Never returns a missing value.</summary>
    public abstract Value Evaluate(RowExpressionContext evaluation);
}

/// <summary>A constant in an expression: a number, a string, NULL or a parameter.</summary>
internal sealed class Literal(Value value) : Expression
{
    public override Value Evaluate(RowExpressionContext evaluation) => value;
}

/// <summary>A reference to a row's property, written <c>@name</c>.</summary>
internal sealed class PropertyExpression(string name, int column) : Expression
{
    private string? _missing;

    public int Column => column;

    public override Value Evaluate(RowExpressionContext evaluation) => evaluation.Row[column] is { Kind: not ValueKind.Missing } value
        ? value
        : evaluation.Fail(_missing ??= $"Could not find the value for a parameter name, consider using EXISTS if applicable for {name}");
}

/// <summary><c>exists(operand)</c>, the only expression in which a property may be missing.</summary>
internal sealed class ExistsExpression(Expression operand) : Expression
{
    public override Value Evaluate(RowExpressionContext evaluation) =>
        Value.Of(!(operand is PropertyExpression property ? evaluation.Row[property.Column] : operand.Evaluate(evaluation)).IsNullOrMissing);
}

/// <summary>A logical negation, written <c>!operand</c>.</summary>
internal sealed class Negation(Expression operand) : Expression
{
    public override Value Evaluate(RowExpressionContext evaluation) => Value.Of(!operand.Evaluate(evaluation).IsTrue);
}

/// <summary><c>case(condition, a, b)</c>, which evaluates only the branch that it takes.</summary>
internal sealed class CaseExpression(Expression condition, Expression ifTrue, Expression ifFalse) : Expression
{
    public override Value Evaluate(RowExpressionContext evaluation) => (condition.Evaluate(evaluation).IsTrue ? ifTrue : ifFalse).Evaluate(evaluation);
}

/// <summary>
/// A sequence of operators of equal precedence, applied from left to right. They are stored as a list, so that a long expression does not become a deep tree.
/// </summary>
internal sealed class OperatorChain(Expression first, (Operator Operator, Expression Operand)[] rest) : Expression
{
    public override Value Evaluate(RowExpressionContext evaluation)
    {
        Value result = first.Evaluate(evaluation);
        foreach ((Operator sign, Expression operand) in rest)
        {
            if (sign is Operator.Or or Operator.And && result.IsTrue == (sign == Operator.Or))
            {
                return Value.Of(result.IsTrue);
            }

            result = Operators.Apply(sign, result, operand.Evaluate(evaluation), evaluation);
        }

        return result;
    }
}

/// <summary>A function whose arguments are all evaluated first.</summary>
internal sealed class CallExpression(Function function, Expression[] arguments) : Expression
{
    private const int ArgumentsOnStack = 8;

    public override Value Evaluate(RowExpressionContext evaluation)
    {
        var few = default(InlineArgumentBuffer);
        Span<Value> values = arguments.Length <= ArgumentsOnStack ? few[..arguments.Length] : new Value[arguments.Length];
        long bytes = RowExpressionContext.OperationBytes;
        for (int i = 0; i < values.Length; i++)
        {
            values[i] = arguments[i].Evaluate(evaluation);
            bytes += RowExpressionContext.OperationBytes + values[i].Length;
        }

        return evaluation.TrySpend(bytes) ? function(values, evaluation) : Value.Null;
    }

    [InlineArray(ArgumentsOnStack)]
    private struct InlineArgumentBuffer
    {
        private Value _first;
    }
}
