using AkkaKv.Modules.VectorSets;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.VectorSets.Filtering;

/// <summary>
/// Evaluates a compiled FILTER expression (<see cref="CompiledFilterExpression"/>) against the attributes of vector set elements, one element at a time.
/// </summary>
internal sealed class FilterEvaluator(CompiledFilterExpression program) : IAttributeFilter
{
    public const string ExhaustedError = "ERR FILTER expression takes too many steps";

    private const int KeptLength = 4096;

    /// <summary>The longest string that a filter converts to a number. As in Redis, a longer string converts to 0.</summary>
    private const int NumberLengthMax = 255;

    // The maximum number of operands in a vector set's FILTER expression. It is about half the maximum number of tokens, because there is an operator between
    // any two operands.
    private const int OperandsMax = (CompiledFilterExpression.TokensMax / 2) + 1;

    // The work budget of a filtered vector search, in steps, before an allowance for each element is added. A step is one operation, one comparison or the scan
    // of a few bytes, and takes a few nanoseconds.
    private const long StepsBase = 1 << 26;
    private const int StepsPerElement = 1024;
    private const int BytesPerStep = 16;

    private readonly FilterValue[] _fields = new FilterValue[OperandsMax];
    private readonly FilterValue[] _stack = new FilterValue[OperandsMax];
    private byte[] _unescaped = [];
    private int _unescapedLength;
    private long _stepsLeft = StepsBase;

    /// <summary>
    /// Whether evaluating the filter has used up the vector search's work budget. The filter then rejects all further elements, so the search's result is
    /// wrong.
    /// </summary>
    public bool IsExhausted => _stepsLeft < 0;

    /// <summary>
    /// Resets the filter's work budget for a new search in a vector set of the given size. The budget is capped at <paramref name="stepsMax"/> steps.
    /// </summary>
    public void Begin(long elements, long stepsMax = long.MaxValue) => _stepsLeft = Math.Min(StepsBase + (elements * StepsPerElement), stepsMax);

    /// <summary>
    /// Whether a vector set element's attributes match the filter. If any field that the filter uses is missing or is a JSON object, there is no match, even if
    /// the other side of an <c>or</c> is true.
    /// </summary>
    public bool Accepts(ReadOnlySpan<byte> attributes)
    {
        if (!TrySpend(program.Steps.Length * (1L + (attributes.Length / BytesPerStep / BytesPerStep))) || !TryReadFields(attributes))
        {
            return false;
        }

        int count = 0;
        foreach (ref readonly FilterToken step in program.Steps)
        {
            switch (step.Symbol)
            {
                case FilterTokenKind.Literal:
                    _stack[count++] = step.Value;
                    break;
                case FilterTokenKind.Field:
                    _stack[count++] = _fields[step.Value.Start];
                    break;
                case FilterTokenKind.Not:
                    _stack[count - 1] = FilterValue.Of(!_stack[count - 1].IsTrue);
                    break;
                default:
                    count--;
                    _stack[count - 1] = Apply(step.Symbol, _stack[count - 1], _stack[count], attributes);
                    break;
            }
        }

        return _stack[0].IsTrue;
    }

    /// <summary>Frees the buffer for unescaped strings if large attributes have made it grow.</summary>
    public void Trim() => _unescaped = _unescaped.Length > KeptLength ? [] : _unescaped;

    private static FilterValue Calculate(FilterTokenKind operation, double left, double right) => operation switch
    {
        FilterTokenKind.Less => FilterValue.Of(left < right),
        FilterTokenKind.LessOrEqual => FilterValue.Of(left <= right),
        FilterTokenKind.Greater => FilterValue.Of(left > right),
        FilterTokenKind.GreaterOrEqual => FilterValue.Of(left >= right),
        FilterTokenKind.Add => FilterValue.Of(left + right),
        FilterTokenKind.Subtract => FilterValue.Of(left - right),
        FilterTokenKind.Multiply => FilterValue.Of(left * right),
        FilterTokenKind.Divide => FilterValue.Of(left / right),
        FilterTokenKind.Remainder => FilterValue.Of(left % right),
        FilterTokenKind.Power => FilterValue.Of(Math.Pow(left, right)),
        _ => throw new ArgumentOutOfRangeException(nameof(operation)),
    };

    private bool TrySpend(long steps) => (_stepsLeft -= steps) >= 0;

    private bool TryReadFields(ReadOnlySpan<byte> json)
    {
        _unescapedLength = 0;
        ReadOnlySpan<FilterValue> names = program.Fields;
        for (int index = 0; index < names.Length; index++)
        {
            int at = AttributeReader.Find(json, TextOf(names[index], json));
            if (at < 0 || AttributeReader.Read(json, at, out FilterValue value) < 0)
            {
                return false;
            }

            _fields[index] = Unescaped(value, json);
        }

        return true;
    }

    private FilterValue Unescaped(FilterValue value, ReadOnlySpan<byte> json)
    {
        if (value.Kind != FilterValueKind.PlainText || !TextOf(value, json).Contains((byte)'\\'))
        {
            return value;
        }

        int start = _unescapedLength;
        if (_unescaped.Length - start < value.Length)
        {
            Array.Resize(ref _unescaped, Math.Max(start + value.Length, 2 * _unescaped.Length));
        }

        _unescapedLength += AttributeReader.Unescape(TextOf(value, json), _unescaped.AsSpan(start));
        return new(FilterValueKind.UnescapedText, start, _unescapedLength - start);
    }

    private FilterValue Apply(FilterTokenKind operation, in FilterValue left, in FilterValue right, ReadOnlySpan<byte> json) => operation switch
    {
        FilterTokenKind.Or => FilterValue.Of(left.IsTrue || right.IsTrue),
        FilterTokenKind.And => FilterValue.Of(left.IsTrue && right.IsTrue),
        FilterTokenKind.Equal => FilterValue.Of(AreEqual(left, right, json)),
        FilterTokenKind.NotEqual => FilterValue.Of(!AreEqual(left, right, json)),
        FilterTokenKind.In => FilterValue.Of(IsIn(left, right, json)),
        _ => Calculate(operation, NumberOf(left, json), NumberOf(right, json)),
    };

    private bool AreEqual(in FilterValue left, in FilterValue right, ReadOnlySpan<byte> json)
    {
        if (left.IsText && right.IsText)
        {
            return TextOf(left, json).SequenceEqual(TextOf(right, json));
        }

        return left.Kind == FilterValueKind.Null || right.Kind == FilterValueKind.Null
            ? left.Kind == right.Kind
            : NumberOf(left, json) == NumberOf(right, json);
    }

    /// <summary>Whether a value is an item of a list, or a substring of a string.</summary>
    private bool IsIn(in FilterValue wanted, in FilterValue whole, ReadOnlySpan<byte> json) => whole.Kind switch
    {
        FilterValueKind.LiteralList => TrySpend(whole.Length) && IsAmong(wanted, program.Items.Slice(whole.Start, whole.Length), json),
        FilterValueKind.AttributeList => TrySpend(whole.Length) && IsInArray(wanted, whole.Start, json),
        _ => wanted.IsText && whole.IsText && TrySpend((long)whole.Length / BytesPerStep * (1 + (wanted.Length / BytesPerStep)))
            && TextOf(whole, json).IndexOf(TextOf(wanted, json)) >= 0,
    };

    private bool IsAmong(in FilterValue wanted, ReadOnlySpan<FilterValue> items, ReadOnlySpan<byte> json)
    {
        foreach (ref readonly FilterValue item in items)
        {
            if (AreEqual(wanted, item, json))
            {
                return true;
            }
        }

        return false;
    }

    private bool IsInArray(in FilterValue wanted, int start, ReadOnlySpan<byte> json)
    {
        int kept = _unescapedLength;
        for (int at = AttributeReader.AfterPunctuation(json, start, '['); at >= 0 && json[at] != ']'; at = AttributeReader.AfterPunctuation(json, at, ','))
        {
            at = AttributeReader.Read(json, at, out FilterValue item);
            bool isEqual = AreEqual(wanted, Unescaped(item, json), json);
            _unescapedLength = kept;
            if (isEqual)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Converts a filter operand to a number. An operand that is neither a number nor a numeric string counts as 0.</summary>
    private double NumberOf(in FilterValue value, ReadOnlySpan<byte> json) =>
        value is { IsText: true, Length: <= NumberLengthMax } && DoubleReader.TryParseLimit(TextOf(value, json), out double number) ? number : value.Number;

    private ReadOnlySpan<byte> TextOf(in FilterValue value, ReadOnlySpan<byte> json) => value.Kind switch
    {
        FilterValueKind.LiteralText => program.Text.Slice(value.Start, value.Length),
        FilterValueKind.UnescapedText => _unescaped.AsSpan(value.Start, value.Length),
        _ => json.Slice(value.Start, value.Length),
    };
}
