namespace AkkaKv.Scripting.Compatibility;

/// <summary>
/// Translates Lua 5.1 expressions to Lua 5.4. It replaces <c>..</c> by a function that formats numbers as 5.1 does, and renames identifiers that
/// are special only in 5.4. The lexer makes numbers floating-point.
/// </summary>
/// <param name="tokens">The tokens of the Lua chunk to translate.</param>
/// <param name="edits">Collects the edits that translate the Lua source code from version 5.1 to 5.4.</param>
/// <param name="functionBody">Translates the parameters and body of a function, given the line of its <c>function</c> keyword.</param>
internal sealed class LuaExpressionTranslator(TokenStream tokens, LuaSourceEdits edits, Action<int> functionBody)
{
    private const int UnaryPriority = 8;
    private const int ConcatenationPriority = 5;
    private const int ComparisonPriority = 3;

    /// <summary>Lua's own <c>..</c> nests once for each operand, so a longer chain could exceed its limit of syntax levels.</summary>
    private const int NativeOperandsMax = 8;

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

    /// <summary>Parses an expression whose operators bind more tightly than <paramref name="limit"/>, by Lua 5.1's precedences.</summary>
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
                edits.Replace(sign.Start, sign.End, $"({LuaHelpers.Length}(");
                edits.Insert(tokens.LastEnd, operand.Description is { } description ? $",\"{description}\"))" : "))");
            }
        }
        else
        {
            left = SimpleExpression();
        }

        while (Priorities(tokens.Current.Kind) is ( > 0, _) priorities && priorities.Left > limit)
        {
            if (tokens.Current.Kind == LuaTokenKind.Concatenation)
            {
                Concatenation(start, left);
                left = default;
                continue;
            }

            bool isModulus = tokens.Current.Is('%');
            LuaToken comparison = HasComparisons && priorities.Left == ComparisonPriority ? tokens.Current : default;
            tokens.Advance();
            Subexpression(priorities.Right);

            // Add 0.0 to the result of the % operator, because -2 % 2 is 0 in Lua 5.1 but -0 in Lua 5.4. The sign matters when a script builds a key name from
            // the result.
            if (isModulus)
            {
                edits.InsertOutside(start, "(");
                edits.Insert(tokens.LastEnd, "+0.0)");
            }

            if (comparison.End > 0)
            {
                edits.InsertOutside(start, $"({LuaHelpers.Compare}(");
                edits.Replace(comparison.Start, comparison.End, $",\"{tokens.TextOf(comparison)}\",");
                edits.Insert(tokens.LastEnd, "))");
            }

            left = default;
        }

        tokens.LeaveLevel();
        return left;
    }

    /// <summary>Turns a chain of <c>..</c> into one call, whose last argument has a line for each operand, with its name in error messages.</summary>
    private void Concatenation(int start, ParsedExpressionInfo first)
    {
        List<ParsedExpressionInfo> operands = [first];
        while (tokens.Current.Kind == LuaTokenKind.Concatenation)
        {
            edits.Replace(tokens.Current.Start, tokens.Current.End, ",");
            tokens.Advance();
            operands.Add(Subexpression(ConcatenationPriority));

            // Lua nests a chain to the right, so each operand counts towards the limit of syntax levels.
            tokens.EnterLevel();
        }

        for (int i = 1; i < operands.Count; i++)
        {
            tokens.LeaveLevel();
        }

        edits.InsertOutside(start, () => $"({NativeConcatenation(operands)}{LuaHelpers.Join}(");
        edits.Insert(tokens.LastEnd, $",\"{string.Join("\\n", operands.Select(operand => operand.Description))}\")or {LuaHelpers.JoinOthers}())");
    }

    /// <summary>
    /// Code that uses Lua's own <c>..</c> if all operands are strings, for which 5.1 and 5.4 agree. That saves the call of managed code. It is empty unless all
    /// operands can be read twice. A constant needs no test.
    /// </summary>
    private static string NativeConcatenation(List<ParsedExpressionInfo> operands)
    {
        if (operands.Count > NativeOperandsMax || operands.Exists(operand => operand.RepeatableCode is null))
        {
            return "";
        }

        IEnumerable<string> tests = operands.Where(operand => operand.Root is { StartsAsString: false } or { IsAssigned: true })
            .Select(variable => $"{LuaHelpers.RawMetatable}({variable.RepeatableCode})=={LuaHelpers.Strings} and ").Distinct();
        return $"{string.Concat(tests)}{string.Join("..", operands.Select(operand => operand.RepeatableCode))} or ";
    }

    private static (int Left, int Right) Priorities(LuaTokenKind kind) => kind switch
    {
        (LuaTokenKind)'+' or (LuaTokenKind)'-' => (6, 6),
        (LuaTokenKind)'*' or (LuaTokenKind)'/' or (LuaTokenKind)'%' => (7, 7),
        (LuaTokenKind)'^' => (10, 9),
        LuaTokenKind.Concatenation => (ConcatenationPriority, ConcatenationPriority - 1),
        LuaTokenKind.Equal or LuaTokenKind.NotEqual or LuaTokenKind.LessOrEqual or LuaTokenKind.GreaterOrEqual or (LuaTokenKind)'<' or (LuaTokenKind)'>' =>
            (ComparisonPriority, ComparisonPriority),
        LuaTokenKind.And => (2, 2),
        LuaTokenKind.Or => (1, 1),
        _ => (0, 0),
    };

    private ParsedExpressionInfo SimpleExpression()
    {
        LuaToken first = tokens.Current;
        switch (first.Kind)
        {
            case LuaTokenKind.String:
                tokens.Advance();
                return new ParsedExpressionInfo { RepeatableCode = PlainText(first) is { } text ? $"\"{text}\"" : null };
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
                string? local = first.End == tokens.LastEnd && primary.Root is { Name: var name } && !LuaHelpers.IsReserved(name) ? name : null;
                return new ParsedExpressionInfo { Description = primary.Description, IsCall = primary.IsCall, Root = primary.Root, RepeatableCode = local };
        }
    }

    public ParsedLuaPrefixExpression PrimaryExpression()
    {
        ParsedLuaPrefixExpression primary;
        LuaLocalVariable? root = null;
        LuaToken? global = null;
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
                    global = name;
                }

                break;
            default:
                throw tokens.Error("unexpected symbol");
        }

        for (int suffixes = 0; ; suffixes++)
        {
            if (global is { } variable && suffixes < 2)
            {
                BypassProxies(variable, suffixes, primary);
            }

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

    /// <summary>
    /// Makes <c>type(</c>, <c>string.sub(</c> and <c>KEYS[</c> read a plain table instead of going through the read-only proxies. Such an expression neither
    /// assigns to that table nor yields it, so the sandbox holds.
    /// </summary>
    private void BypassProxies(LuaToken variable, int suffixes, ParsedLuaPrefixExpression primary)
    {
        string name = tokens.TextOf(variable);
        string? prefix = (suffixes, tokens.Current.Kind) switch
        {
            (0, (LuaTokenKind)'(') when LuaHelpers.IsFunction(name) => LuaHelpers.Functions + ".",
            (0, (LuaTokenKind)'[') when name is "KEYS" or "ARGV" => LuaHelpers.Globals + ".",
            (1, (LuaTokenKind)'(') when !primary.IsCall && LuaHelpers.IsLibrary(name) => LuaHelpers.Prefix,
            _ => null,
        };
        if (prefix is not null)
        {
            edits.Replace(variable.Start, variable.End, prefix + name);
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

    /// <summary>Reads a variable's name, and renames it if it is special in Lua 5.4 or in translated code.</summary>
    public string Variable()
    {
        LuaToken token = tokens.Current;
        string name = tokens.Name();
        if (LuaHelpers.IsReserved(name))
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
        /// <summary>Whether the expression is a call.</summary>
        public bool IsCall { get; init; }

        /// <summary>The local variable at the start of the Lua expression; null if there is none.</summary>
        public LuaLocalVariable? Root { get; init; }

        /// <summary>The text by which Lua error messages refer to the expression.</summary>
        public string? Description { get; init; }

        /// <summary>The code of a plain string or a local variable, which can be evaluated again without any effect; null for other expressions.</summary>
        public string? RepeatableCode { get; init; }
    }
}
