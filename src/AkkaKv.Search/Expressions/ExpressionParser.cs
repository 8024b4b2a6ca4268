using System.Text;
using AkkaKv.Search.Documents;

namespace AkkaKv.Search.Expressions;

/// <summary>
/// Parses the language of APPLY and FILTER. From the loosest to the tightest: <c>||</c>, <c>&amp;&amp;</c>, <c>!</c>, comparisons, <c>+
/// -</c>, <c>* / %</c>, <c>^</c>.
/// </summary>
internal sealed class ExpressionParser
{
    /// <summary>
    /// The maximum length of one expression, and also of all expressions of a request together, because they are all parsed without yielding to other requests.
    /// </summary>
    public const int LengthMax = 64 * 1024;

    /// <summary>The maximum nesting depth of parentheses, function calls, <c>!</c> and <c>^</c> in an expression.</summary>
    public const int DepthMax = 64;

    private const int QuotedLengthMax = 32;

    // The operators of each precedence level. Within a level, a longer operator is listed before any operator that is its prefix.
    private static readonly (string Sign, BinaryExpressionOperator Operator)[][] Levels =
    [
        [("||", BinaryExpressionOperator.Or)],
        [("&&", BinaryExpressionOperator.And)],
        [
            ("==", BinaryExpressionOperator.Equal), ("!=", BinaryExpressionOperator.NotEqual), ("<=", BinaryExpressionOperator.LessOrEqual),
            (">=", BinaryExpressionOperator.GreaterOrEqual),
            ("<", BinaryExpressionOperator.Less), (">", BinaryExpressionOperator.Greater),
        ],
        [("+", BinaryExpressionOperator.Add), ("-", BinaryExpressionOperator.Subtract)],
        [("*", BinaryExpressionOperator.Multiply), ("/", BinaryExpressionOperator.Divide), ("%", BinaryExpressionOperator.Remainder)],
        [("^", BinaryExpressionOperator.Power)],
    ];

    private readonly string _text;
    private readonly Func<string, int> _columnOf;
    private readonly IReadOnlyDictionary<string, byte[]>? _parameters;
    private readonly ExpressionRules _rules;
    private int _position;
    private int _depth;

    private ExpressionParser(string text, Func<string, int> columnOf, IReadOnlyDictionary<string, byte[]>? parameters, ExpressionRules rules) =>
        (_text, _columnOf, _parameters, _rules) = (text, columnOf, parameters, rules);

    private enum PrecedenceLevel
    {
        Or,
        And,
        Comparison,
        Sum,
        Product,
        Power,
        Operand,
    }

    /// <param name="text">The expression's text, with one character for each byte.</param>
    /// <param name="columnOf">Maps a property name to its column index in the row; throws if the property is unknown.</param>
    /// <param name="parameters">The query parameters that <c>$name</c> refers to.</param>
    /// <param name="rules">The variant of the language.</param>
    public static AggregateRowExpression Parse(
        string text, Func<string, int> columnOf, IReadOnlyDictionary<string, byte[]>? parameters = null, ExpressionRules rules = ExpressionRules.RedisStack)
    {
        CheckLength(text.Length);
        var parser = new ExpressionParser(text, columnOf, parameters, rules);
        AggregateRowExpression expression = parser.Read(PrecedenceLevel.Or);
        return parser._position == text.Length ? expression : throw parser.ErrorAt(parser._position);
    }

    public static void CheckLength(long length)
    {
        if (length > LengthMax)
        {
            throw new SearchException($"Expressions are longer than {LengthMax} bytes");
        }
    }

    private static bool IsBlank(char c) => c <= ' ';

    private static bool IsInName(char c) => char.IsAsciiLetterOrDigit(c) || c == '_' || c > '\x7f';

    private AggregateRowExpression Read(PrecedenceLevel level)
    {
        if (level == PrecedenceLevel.Operand)
        {
            return ReadOperand();
        }

        AggregateRowExpression first = Read(level + 1);
        List<(BinaryExpressionOperator Sign, AggregateRowExpression Operand)>? rest = null;

        // Comparison operators cannot be chained. A second one is left unparsed, which then causes a syntax error.
        while ((rest is null || level != PrecedenceLevel.Comparison) && TryTakeOperator(level, out BinaryExpressionOperator sign))
        {
            sign = sign == BinaryExpressionOperator.Divide && _rules == ExpressionRules.RedisStack ? BinaryExpressionOperator.DivideOrNan : sign;
            (rest ??= []).Add((sign, level == PrecedenceLevel.Power ? ReadNested(PrecedenceLevel.Power) : Read(level + 1)));
        }

        if (rest is not null && _rules == ExpressionRules.IndexFilter && level <= PrecedenceLevel.Comparison)
        {
            return level == PrecedenceLevel.Comparison
                ? new FalseIfMissingExpression(new BinaryOperatorChainExpression(first, [.. rest]))
                : new BinaryOperatorChainExpression(
                    new FalseIfMissingExpression(first), [.. rest.Select(next => (next.Sign, new FalseIfMissingExpression(next.Operand)))]);
        }

        return rest is null ? first : new BinaryOperatorChainExpression(first, [.. rest]);
    }

    private AggregateRowExpression ReadNested(PrecedenceLevel level)
    {
        if (++_depth > DepthMax)
        {
            throw ErrorAt(_position, $"The expression is nested more than {DepthMax} levels deep");
        }

        AggregateRowExpression expression = Read(level);
        _depth--;
        return expression;
    }

    private AggregateRowExpression ReadOperand()
    {
        SkipWhile(IsBlank);
        int start = _position;
        if (TryTake("("))
        {
            AggregateRowExpression inner = ReadNested(PrecedenceLevel.Or);
            return TryTake(")") ? inner : throw ErrorAt(_position);
        }

        if (TryTake("!"))
        {
            return new NotExpression(ReadNested(PrecedenceLevel.Comparison));
        }

        if (TryTake("@"))
        {
            string name = ReadName(start);
            return new PropertyExpression(name, _columnOf(name));
        }

        if (TryTake("$"))
        {
            string name = ReadName(start);
            return new LiteralExpression(ExpressionValue.Of(_parameters?.GetValueOrDefault(name) ?? throw new SearchException($"No such parameter `{name}`")));
        }

        return Peek() switch
        {
            '"' or '\'' => ReadString(),
            char c when char.IsAsciiLetter(c) => ReadSymbol(),
            _ => ReadNumber(),
        };
    }

    private string ReadName(int start)
    {
        var name = new StringBuilder();
        while (TrySkipEscape() || IsInName(Peek()))
        {
            name.Append(_text[_position++]);
        }

        return name.Length > 0 ? name.ToString() : throw ErrorAt(start);
    }

    private LiteralExpression ReadString()
    {
        int start = _position++;
        var bytes = new List<byte>();
        while (_position < _text.Length)
        {
            if (!TrySkipEscape() && Peek() == _text[start])
            {
                _position++;
                return new LiteralExpression(ExpressionValue.Of([.. bytes]));
            }

            bytes.Add((byte)_text[_position++]);
        }

        throw ErrorAt(start, "The string has no end");
    }

    private LiteralExpression ReadNumber()
    {
        int start = _position;
        _position += Peek() is '+' or '-' ? 1 : 0;
        SkipWhile(static c => char.IsAsciiLetterOrDigit(c) || c == '.');
        if (_position > start && _text[_position - 1] is 'e' or 'E' && Peek() is '+' or '-')
        {
            _position++;
            SkipWhile(char.IsAsciiDigit);
        }

        return SearchNumberFormat.TryParse(Encoding.Latin1.GetBytes(_text, start, _position - start), out double number)
            ? new LiteralExpression(ExpressionValue.Of(number))
            : throw ErrorAt(start);
    }

    private AggregateRowExpression ReadSymbol()
    {
        int start = _position;
        SkipWhile(IsInName);
        string name = _text[start.._position];
        if (!TryTake("("))
        {
            return name switch
            {
                "NULL" => new LiteralExpression(ExpressionValue.Null),
                "inf" => new LiteralExpression(ExpressionValue.Of(double.PositiveInfinity)),
                _ => throw ErrorAt(start, $"Unknown symbol '{name}'"),
            };
        }

        List<AggregateRowExpression> arguments = [];
        while (!TryTake(")"))
        {
            arguments.Add(arguments.Count == 0 || TryTake(",") ? ReadNested(PrecedenceLevel.Or) : throw ErrorAt(_position));
        }

        return ExpressionFunctionTable.TryCall(name, [.. arguments], out string problem) ?? throw ErrorAt(start, problem);
    }

    private bool TryTakeOperator(PrecedenceLevel level, out BinaryExpressionOperator found)
    {
        SkipWhile(IsBlank);
        foreach ((string sign, BinaryExpressionOperator candidate) in Levels[(int)level])
        {
            if (Peek() == sign[0] && TryTake(sign))
            {
                found = candidate;
                return true;
            }
        }

        found = default;
        return false;
    }

    private bool TryTake(string sign)
    {
        SkipWhile(IsBlank);
        bool isThere = _text.AsSpan(_position).StartsWith(sign);
        _position += isThere ? sign.Length : 0;
        return isThere;
    }

    /// <summary>
    /// Skips a backslash that escapes a punctuation mark or a blank, and returns whether there was one. A backslash before a letter or a digit is an ordinary
    /// character.
    /// </summary>
    private bool TrySkipEscape()
    {
        bool isEscape = Peek() == '\\' && _position + 1 < _text.Length && (_text[_position + 1] == '_' || !IsInName(_text[_position + 1]));
        _position += isEscape ? 1 : 0;
        return isEscape;
    }

    private void SkipWhile(Func<char, bool> test)
    {
        while (_position < _text.Length && test(_text[_position]))
        {
            _position++;
        }
    }

    private char Peek() => _position < _text.Length ? _text[_position] : '\0';

    private SearchException ErrorAt(int offset, string? reason = null)
    {
        int end = Math.Min(offset + 1, _text.Length);
        while (end < _text.Length && end - offset < QuotedLengthMax && IsInName(_text[end]))
        {
            end++;
        }

        return new SearchException($"Syntax error at offset {offset} near '{_text[offset..end]}'{(reason is null ? "" : ": " + reason)}");
    }
}
