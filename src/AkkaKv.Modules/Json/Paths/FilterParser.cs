using System.Globalization;

namespace AkkaKv.Modules.Json.Paths;

/// <summary>
/// Parses the condition of a JSONPath filter: comparisons and existence tests, joined by <c>&amp;&amp;</c> and <c>||</c> (lower precedence), and grouped by
/// parentheses.
/// </summary>
internal static class FilterParser
{
    private const string ExpectedTerm = "expected one of the following: '@', '$', '<number>', <string>, true, false, null";

    // Two-character operators come first, so that ">=" is not read as ">".
    private static readonly (byte[] Token, PathNodeKind Kind)[] Comparisons =
    [
        ([.. "=="u8], PathNodeKind.Equal),
        ([.. "!="u8], PathNodeKind.NotEqual),
        ([.. "<="u8], PathNodeKind.LessOrEqual),
        ([.. ">="u8], PathNodeKind.GreaterOrEqual),
        ([.. "=~"u8], PathNodeKind.Like),
        ([.. "<"u8], PathNodeKind.Less),
        ([.. ">"u8], PathNodeKind.Greater),
    ];

    public static bool TryReadCondition(ref PathParser parser, out int node) => TryReadList(ref parser, PathNodeKind.Or, out node);

    /// <summary>
    /// Parses a chain of AND or OR operands in a JSONPath filter. They are stored as a flat list and not as a nested tree, so that a long chain needs no deep
    /// recursion.
    /// </summary>
    private static bool TryReadList(ref PathParser parser, PathNodeKind kind, out int node)
    {
        node = CompiledJsonPathNode.None;
        int last = CompiledJsonPathNode.None;
        do
        {
            if (!(kind == PathNodeKind.Or ? TryReadList(ref parser, PathNodeKind.And, out int operand) : TryReadOperand(ref parser, out operand)))
            {
                return false;
            }

            parser.Append(ref node, ref last, operand);
        }
        while (parser.Accept(kind == PathNodeKind.Or ? "||"u8 : "&&"u8));

        node = node == last ? node : parser.Path.Add(kind, node);
        return true;
    }

    private static bool TryReadOperand(ref PathParser parser, out int node)
    {
        node = CompiledJsonPathNode.None;
        if (parser.Peek() == '(')
        {
            return TryReadGroup(ref parser, out node);
        }

        if (!TryReadTerm(ref parser, out int left))
        {
            return false;
        }

        foreach ((byte[] token, PathNodeKind kind) in Comparisons)
        {
            if (parser.Accept(token))
            {
                bool hasRight = TryReadTerm(ref parser, out int right);
                node = parser.Path.Add(kind, left, right);
                return hasRight;
            }
        }

        node = parser.Path.Add(PathNodeKind.Exists, left);
        return true;
    }

    private static bool TryReadGroup(ref PathParser parser, out int node)
    {
        node = CompiledJsonPathNode.None;
        if (++parser.Parentheses > JsonPathLimits.ParenthesesMax)
        {
            return parser.Fail("parentheses are nested too deeply");
        }

        parser.Position++;
        if (!TryReadCondition(ref parser, out node))
        {
            return false;
        }

        parser.Parentheses--;
        return parser.Accept(')') || parser.Fail("expected an operator or ')'");
    }

    private static bool TryReadTerm(ref PathParser parser, out int node)
    {
        byte token = parser.Peek();
        if (token is (byte)'@' or (byte)'$')
        {
            parser.Position++;
            bool hasSteps = parser.TryReadSteps(out int first);
            node = parser.Path.Add(token == '@' ? PathNodeKind.FromCurrent : PathNodeKind.FromRoot, first);
            return hasSteps;
        }

        if (token is (byte)'\'' or (byte)'"')
        {
            return parser.TryReadString(PathNodeKind.Text, out node);
        }

        node = parser.Accept("true"u8) ? parser.Path.Add(PathNodeKind.Boolean, number: 1)
            : parser.Accept("false"u8) ? parser.Path.Add(PathNodeKind.Boolean)
            : parser.Accept("null"u8) ? parser.Path.Add(PathNodeKind.Null)
            : ReadNumber(ref parser);
        return node != CompiledJsonPathNode.None || parser.Fail(ExpectedTerm);
    }

    /// <summary>
    /// Parses a number in a JSONPath filter, where exponents are not allowed. Returns <c>CompiledJsonPathNode.None</c> if the text does not continue with a
    /// number.
    /// </summary>
    private static int ReadNumber(ref PathParser parser)
    {
        int start = parser.Position;
        if (!parser.AcceptInteger(out _))
        {
            return CompiledJsonPathNode.None;
        }

        if (parser.Text[parser.Position..] is [(byte)'.', >= (byte)'0' and <= (byte)'9', ..])
        {
            do
            {
                parser.Position++;
            }
            while (char.IsAsciiDigit((char)parser.Current));
        }

        ReadOnlySpan<byte> digits = parser.Text[start..parser.Position];
        return long.TryParse(digits, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long integer)
            ? parser.Path.Add(PathNodeKind.Integer, number: integer)
            : parser.Path.Add(
                PathNodeKind.Float, number: BitConverter.DoubleToInt64Bits(double.Parse(digits, NumberStyles.Float, CultureInfo.InvariantCulture)));
    }
}
