namespace AkkaKv.Scripting.Compatibility;

/// <summary>
/// Translates Lua 5.1 expressions to Lua 5.4. It wraps the operands of <c>..</c> in a function that formats numbers as 5.1 does, and renames identifiers that
/// are special only in 5.4. The lexer makes numbers floating-point.
/// </summary>
/// <param name="tokens">The tokens of the Lua chunk to translate.</param>
/// <param name="edits">Collects the edits that translate the Lua source code from version 5.1 to 5.4.</param>
/// <param name="functionBody">Translates the parameters and body of a function, given the line of its <c>function</c> keyword.</param>
internal sealed class LuaExpressionTranslator(TokenStream tokens, LuaSourceEdits edits, Action<int> functionBody)
{
    /// <summary>The name, in translated code, of the function that prepares an operand of <c>..</c>.</summary>
    public const string OperandFunction = "__operand";

    /// <summary>
    /// The name of the helper function that replaces the <c>#</c> operator in translated Lua code, if the script may use metatables that Lua 5.4 treats
    /// differently from 5.1.
    /// </summary>
    public const string LengthFunction = "__length";

    /// <summary>
    /// The name of the helper function that replaces comparison operators in translated Lua code, if the script may use metatables that Lua 5.4 treats
    /// differently from 5.1.
    /// </summary>
    public const string CompareFunction = "__compare";

    private const int UnaryPriority = 8;
    private const int ComparisonPriority = 3;

    /// <summary>Whether the Lua source may define the <c>__len</c> metamethod, which Lua 5.4 applies to tables and 5.1 does not.</summary>
    public bool HasLengths { get; init; }

    /// <summary>The references to global variables found so far.</summary>
    public List<LuaToken> Globals { get; } = [];

    /// <summary>Whether the Lua source may define comparison metamethods, whose rules differ between Lua 5.1 and 5.4.</summary>
    public bool HasComparisons { get; init; }

    /// <summary>The scope with the variable names visible at the current position.</summary>
    public LuaFunctionScope Scope { get; set; } = new(outer: null, isVariadic: true);

    public void ExpressionList()
    {
        do
        {
            Expression();
        }
        while (tokens.Skip(','));
    }

    public void Expression() => Subexpression(0);

    /// <summary>
    /// Parses an expression whose operators bind more tightly than <paramref name="limit"/>, by Lua 5.1's precedences. Each operand of <c>..</c> is wrapped in
    /// a call that formats numbers as Lua 5.1 does.
    /// </summary>
    public ParsedExpressionInfo Subexpression(int limit)
    {
        tokens.EnterLevel();
        int start = tokens.Current.Start;
        ParsedExpressionInfo left = default;
        if (tokens.Current.Kind == LuaTokenKind.Not || tokens.Current.Is('-') || tokens.Current.Is('#'))
        {
            LuaToken sign = tokens.Current;
            tokens.Advance();
            ParsedExpressionInfo operand = Subexpression(UnaryPriority);
            if (sign.Is('#') && HasLengths)
            {
                // Put the generated Lua call in parentheses so that it is not a tail call, which would hide the caller's line number from error messages.
                edits.Replace(sign.Start, sign.End, $"({LengthFunction}(");
                edits.Insert(tokens.LastEnd, operand.Description is { } description ? $",\"{description}\"))" : "))");
            }
        }
        else
        {
            left = SimpleExpression();
        }

        while (Priorities(tokens.Current.Kind) is ( > 0, _) priorities && priorities.Left > limit)
        {
            bool isConcatenation = tokens.Current.Kind == LuaTokenKind.Concatenation;
            bool isModulus = tokens.Current.Is('%');
            LuaToken comparison = HasComparisons && priorities.Left == ComparisonPriority ? tokens.Current : default;
            if (isConcatenation)
            {
                Wrap(start, tokens.LastEnd, left);
            }

            tokens.Advance();
            int rightStart = tokens.Current.Start;
            ParsedExpressionInfo right = Subexpression(priorities.Right);

            // Wrap the right operand of ".." in the call that formats numbers as Lua 5.1 does, unless it is itself a concatenation, whose operands are already
            // wrapped.
            if (isConcatenation && !right.IsConcatenation)
            {
                Wrap(rightStart, tokens.LastEnd, right);
            }

            // Add 0.0 to the result of the % operator, because -2 % 2 is 0 in Lua 5.1 but -0 in Lua 5.4. The sign matters when a script builds a key name from
            // the result.
            if (isModulus)
            {
                edits.InsertOutside(start, "(");
                edits.Insert(tokens.LastEnd, "+0.0)");
            }

            if (comparison.End > 0)
            {
                edits.InsertOutside(start, $"({CompareFunction}(");
                edits.Replace(comparison.Start, comparison.End, $",\"{tokens.TextOf(comparison)}\",");
                edits.Insert(tokens.LastEnd, "))");
            }

            left = new ParsedExpressionInfo { IsConcatenation = isConcatenation };
        }

        tokens.LeaveLevel();
        return left;
    }

    private void Wrap(int start, int end, ParsedExpressionInfo operand)
    {
        if (operand.IsString)
        {
            return;
        }

        edits.InsertOutside(start, OperandFunction + "(");
        edits.Insert(end, operand.Description is { } description ? $",\"{description}\")" : ")");
    }

    private static (int Left, int Right) Priorities(LuaTokenKind kind) => kind switch
    {
        (LuaTokenKind)'+' or (LuaTokenKind)'-' => (6, 6),
        (LuaTokenKind)'*' or (LuaTokenKind)'/' or (LuaTokenKind)'%' => (7, 7),
        (LuaTokenKind)'^' => (10, 9),
        LuaTokenKind.Concatenation => (5, 4),
        LuaTokenKind.Equal or LuaTokenKind.NotEqual or LuaTokenKind.LessOrEqual or LuaTokenKind.GreaterOrEqual or (LuaTokenKind)'<' or (LuaTokenKind)'>' =>
            (ComparisonPriority, ComparisonPriority),
        LuaTokenKind.And => (2, 2),
        LuaTokenKind.Or => (1, 1),
        _ => (0, 0),
    };

    private ParsedExpressionInfo SimpleExpression()
    {
        switch (tokens.Current.Kind)
        {
            case LuaTokenKind.String:
                tokens.Advance();
                return new ParsedExpressionInfo { IsString = true };
            case LuaTokenKind.Number or LuaTokenKind.Nil or LuaTokenKind.True or LuaTokenKind.False:
                tokens.Advance();
                return default;
            case LuaTokenKind.Dots:
                if (!Scope.IsVariadic)
                {
                    throw tokens.Error("cannot use '...' outside a vararg function");
                }

                Scope.UsesDots = true;
                tokens.Advance();
                return default;
            case (LuaTokenKind)'{':
                Constructor();
                return default;
            case LuaTokenKind.Function:
                int line = tokens.Current.Line;
                tokens.Advance();
                functionBody(line);
                return default;
            default:
                ParsedLuaPrefixExpression primary = PrimaryExpression();
                return new ParsedExpressionInfo { Description = primary.Description, IsCall = primary.IsCall, Root = primary.Root };
        }
    }

    public ParsedLuaPrefixExpression PrimaryExpression()
    {
        ParsedLuaPrefixExpression primary;
        LuaLocalVariable? root = null;
        switch (tokens.Current.Kind)
        {
            case (LuaTokenKind)'(':
                int line = tokens.Current.Line;
                tokens.Advance();
                Expression();
                tokens.RequireMatch((LuaTokenKind)')', ")", "(", line);
                primary = default;
                break;
            case LuaTokenKind.Name:
                LuaToken name = tokens.Current;
                primary = new ParsedLuaPrefixExpression(IsCall: false, IsAssignable: true, Scope.Describe(Variable(), out root)) { Root = root };
                if (root is null)
                {
                    Globals.Add(name);
                }

                break;
            default:
                throw tokens.Error("unexpected symbol");
        }

        while (true)
        {
            switch (tokens.Current.Kind)
            {
                case (LuaTokenKind)'.':
                    primary = new ParsedLuaPrefixExpression(IsCall: false, IsAssignable: true, $"field '{Field()}'") { Root = root };
                    break;
                case (LuaTokenKind)'[':
                    tokens.Advance();
                    LuaToken key = tokens.Current;
                    Expression();
                    string? constant = key.Kind == LuaTokenKind.String && key.End == tokens.LastEnd ? PlainText(key) : null;
                    tokens.Require(']');
                    primary = new ParsedLuaPrefixExpression(IsCall: false, IsAssignable: true, constant is null ? null : $"field '{constant}'") { Root = root };
                    break;
                case (LuaTokenKind)':':
                    tokens.Advance();
                    tokens.Name();
                    CallArguments();
                    primary = new ParsedLuaPrefixExpression(IsCall: true, IsAssignable: false, null) { Root = root };
                    break;
                case (LuaTokenKind)'(' or LuaTokenKind.String or (LuaTokenKind)'{':
                    CallArguments();
                    primary = new ParsedLuaPrefixExpression(IsCall: true, IsAssignable: false, null) { Root = root };
                    break;
                default:
                    return primary;
            }
        }
    }

    /// <summary>The content of a quoted string without escapes, for use in an error message.</summary>
    private string? PlainText(LuaToken token)
    {
        string text = tokens.TextOf(token);
        return text[0] is '"' or '\'' && text.AsSpan(1, text.Length - 2).IndexOfAny('\\', '"', '\n') < 0 ? text[1..^1] : null;
    }

    public string Field()
    {
        int start = tokens.Current.Start;
        tokens.Advance();
        int end = tokens.Current.End;
        string name = tokens.Name();
        if (name == "goto")
        {
            edits.Replace(start, end, "[\"goto\"]");
        }

        return name;
    }

    private void CallArguments()
    {
        switch (tokens.Current.Kind)
        {
            case (LuaTokenKind)'(':
                int line = tokens.Current.Line;
                if (line != tokens.LastLine)
                {
                    throw tokens.Error("ambiguous syntax (function call x new statement)");
                }

                tokens.Advance();
                if (!tokens.Current.Is(')'))
                {
                    ExpressionList();
                }

                tokens.RequireMatch((LuaTokenKind)')', ")", "(", line);
                break;
            case (LuaTokenKind)'{':
                Constructor();
                break;
            case LuaTokenKind.String:
                tokens.Advance();
                break;
            default:
                throw tokens.Error("function arguments expected");
        }
    }

    private void Constructor()
    {
        int line = tokens.Current.Line;
        tokens.Advance();
        while (!tokens.Current.Is('}'))
        {
            if (tokens.Current.Kind == LuaTokenKind.Name && tokens.Ahead().Is('='))
            {
                LuaToken name = tokens.Current;
                if (tokens.Name() == "goto")
                {
                    edits.Replace(name.Start, name.End, "[\"goto\"]");
                }

                tokens.Advance();
                Expression();
            }
            else if (tokens.Current.Is('['))
            {
                tokens.Advance();
                Expression();
                tokens.Require(']');
                tokens.Require('=');
                Expression();
            }
            else
            {
                Expression();
            }

            if (!tokens.Skip(',') && !tokens.Skip(';'))
            {
                break;
            }
        }

        tokens.RequireMatch((LuaTokenKind)'}', "}", "{", line);
    }

    /// <summary>Reads a variable's name, and renames it if it is special in Lua 5.4.</summary>
    public string Variable()
    {
        LuaToken token = tokens.Current;
        string name = tokens.Name();
        if (name is "goto" or "_ENV")
        {
            edits.Replace(token.Start, token.End, "__" + name);
        }

        return name;
    }

    /// <summary>The properties of a parsed prefix expression, which may be a call or an assignment target.</summary>
    public readonly record struct ParsedLuaPrefixExpression(bool IsCall, bool IsAssignable, string? Description)
    {
        /// <summary>The local variable at the start of the Lua expression, such as <c>t</c> in <c>t.x[1]</c>; null if there is none.</summary>
        public LuaLocalVariable? Root { get; init; }
    }

    /// <summary>The properties of a parsed expression.</summary>
    public readonly record struct ParsedExpressionInfo
    {
        /// <summary>Whether the expression is a single quoted string.</summary>
        public bool IsString { get; init; }

        /// <summary>Whether the expression is a call.</summary>
        public bool IsCall { get; init; }

        /// <summary>
        /// Whether the expression is a concatenation (<c>..</c>) whose operands are already wrapped in the call that formats numbers as Lua 5.1 does.
        /// </summary>
        public bool IsConcatenation { get; init; }

        /// <summary>The local variable at the start of the Lua expression; null if there is none.</summary>
        public LuaLocalVariable? Root { get; init; }

        /// <summary>The text by which Lua error messages refer to the expression.</summary>
        public string? Description { get; init; }
    }
}
