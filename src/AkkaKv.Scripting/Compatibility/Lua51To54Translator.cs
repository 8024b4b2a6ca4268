namespace AkkaKv.Scripting.Compatibility;

/// <summary>
/// Translates Lua 5.1 into equivalent Lua 5.4. Redis scripts are written for 5.1, which has no integers. So every number becomes floating-point, and
/// <c>..</c> becomes a function that formats numbers as 5.1 does. Loops and functions count their passes, so that the server can interrupt them. Invalid 5.1 is
/// refused with 5.1's messages. Line numbers are preserved for error messages.
/// </summary>
/// <remarks>This class handles statements and functions; <see cref="LuaExpressionTranslator"/> handles expressions.</remarks>
internal sealed class Lua51To54Translator
{
    private readonly List<(int Start, int End, LuaLocalVariable? Callee)> _returnedCalls = [];
    private readonly LuaSourceEdits _edits = new();
    private readonly TokenStream _tokens;
    private readonly LuaExpressionTranslator _expressions;

    private Lua51To54Translator(ReadOnlyMemory<byte> source)
    {
        _tokens = new TokenStream(source, _edits);
        ReadOnlySpan<byte> text = source.Span;
        _expressions = new LuaExpressionTranslator(_tokens, _edits, line => Body(isMethod: false, line))
        {
            HasLengths = text.IndexOf("__len"u8) >= 0,
            HasComparisons = text.IndexOf("__lt"u8) >= 0 || text.IndexOf("__le"u8) >= 0 || text.IndexOf("__eq"u8) >= 0,
        };
    }

    /// <summary>
    /// Translates a Lua chunk. The result is a wrapper chunk: it takes the <see cref="LuaHelpers"/> as arguments, and returns the translated
    /// chunk as a function.
    /// </summary>
    /// <param name="source">The script's Lua 5.1 source.</param>
    /// <exception cref="LuaSyntaxException">The source is not valid Lua 5.1.</exception>
    public static byte[] Translate(ReadOnlyMemory<byte> source)
    {
        var translator = new Lua51To54Translator(source);
        translator.Chunk();
        if (translator._tokens.Current.Kind != LuaTokenKind.EndOfText)
        {
            throw translator._tokens.Expected("<eof>");
        }

        translator.KeepFrames();
        return translator._edits.Apply(source.Span, LuaHelpers.Opening, "\nend");
    }

    /// <summary>Finds a chunk's references to global variables.</summary>
    /// <exception cref="LuaSyntaxException">The source is not valid Lua 5.1.</exception>
    public static IReadOnlyList<LuaToken> FindGlobals(ReadOnlyMemory<byte> source)
    {
        var translator = new Lua51To54Translator(source);
        translator.Chunk();
        return translator._expressions.Globals;
    }

    private void Chunk()
    {
        _tokens.EnterLevel();
        bool isLast = false;
        while (!isLast && !_tokens.IsBlockEnd)
        {
            isLast = Statement();
            _tokens.Skip(';');
        }

        _tokens.LeaveLevel();
    }

    private void Block()
    {
        int mark = _expressions.Scope.Mark;
        Chunk();
        _expressions.Scope.Restore(mark);
    }

    private bool Statement()
    {
        int line = _tokens.Current.Line;
        switch (_tokens.Current.Kind)
        {
            case LuaTokenKind.If:
                If(line);
                return false;
            case LuaTokenKind.While:
                _tokens.Advance();
                _expressions.Expression();
                _tokens.Require(LuaTokenKind.Do, "do");
                LoopBlock();
                _tokens.RequireMatch(LuaTokenKind.End, "end", "while", line);
                return false;
            case LuaTokenKind.Do:
                _tokens.Advance();
                Block();
                _tokens.RequireMatch(LuaTokenKind.End, "end", "do", line);
                return false;
            case LuaTokenKind.For:
                For(line);
                return false;
            case LuaTokenKind.Repeat:
                Repeat(line);
                return false;
            case LuaTokenKind.Function:
                FunctionStatement(line);
                return false;
            case LuaTokenKind.Local:
                _tokens.Advance();
                if (_tokens.Skip(LuaTokenKind.Function))
                {
                    _expressions.Scope.Declare(_expressions.Variable()).IsDefinedByScript = true;
                    _expressions.Scope.Activate();
                    Body(isMethod: false, line);
                }
                else
                {
                    Local();
                }

                return false;
            case LuaTokenKind.Return:
                _tokens.Advance();
                if (!_tokens.IsBlockEnd && !_tokens.Current.Is(';'))
                {
                    ReturnValues();
                }

                return true;
            case LuaTokenKind.Break:
                _tokens.Advance();
                if (_expressions.Scope.Loops == 0)
                {
                    throw _tokens.Error("no loop to break");
                }

                return true;
            default:
                ExpressionStatement();
                return false;
        }
    }

    private void LoopBlock()
    {
        EnterLoop();
        Block();
        _expressions.Scope.Loops--;
    }

    private void EnterLoop()
    {
        _expressions.Scope.Loops++;
        _edits.Insert(_tokens.LastEnd, LuaHelpers.CountPass);
    }

    private void If(int line)
    {
        do
        {
            _tokens.Advance();
            _expressions.Expression();
            _tokens.Require(LuaTokenKind.Then, "then");
            Block();
        }
        while (_tokens.Current.Kind == LuaTokenKind.ElseIf);

        if (_tokens.Skip(LuaTokenKind.Else))
        {
            Block();
        }

        _tokens.RequireMatch(LuaTokenKind.End, "end", "if", line);
    }

    private void For(int line)
    {
        _tokens.Advance();
        int mark = _expressions.Scope.Mark;
        _expressions.Scope.Declare(_expressions.Variable());
        if (_tokens.Skip('='))
        {
            _expressions.Expression();
            _tokens.Require(',');
            _expressions.Expression();
            if (_tokens.Skip(','))
            {
                // Wrap the for loop's step in a helper call, because Lua 5.4 refuses a step of 0, which Lua 5.1 allows.
                int start = _tokens.Current.Start;
                _expressions.Expression();
                _edits.InsertOutside(start, LuaHelpers.Step + "(");
                _edits.Insert(_tokens.LastEnd, ")");
            }
        }
        else if (_tokens.Current.Is(',') || _tokens.Current.Kind == LuaTokenKind.In)
        {
            while (_tokens.Skip(','))
            {
                _expressions.Scope.Declare(_expressions.Variable());
            }

            _tokens.Require(LuaTokenKind.In, "in");
            _expressions.ExpressionList();
        }
        else
        {
            throw _tokens.Error("'=' or 'in' expected");
        }

        _tokens.Require(LuaTokenKind.Do, "do");
        _expressions.Scope.Activate();
        LoopBlock();
        _expressions.Scope.Restore(mark);
        _tokens.RequireMatch(LuaTokenKind.End, "end", "for", line);
    }

    private void Repeat(int line)
    {
        _tokens.Advance();
        int mark = _expressions.Scope.Mark;
        EnterLoop();
        Chunk();
        _expressions.Scope.Loops--;
        _tokens.RequireMatch(LuaTokenKind.Until, "until", "repeat", line);
        _expressions.Expression();
        _expressions.Scope.Restore(mark);
    }

    private void FunctionStatement(int line)
    {
        _tokens.Advance();
        _expressions.Scope.Describe(_expressions.Variable(), out LuaLocalVariable? root);
        MarkDefinedByScript(root);
        root?.IsAssigned = true;
        bool isMethod = false;
        while (_tokens.Current.Is('.') || _tokens.Current.Is(':'))
        {
            isMethod = _tokens.Current.Is(':');
            if (isMethod)
            {
                _tokens.Advance();
                _tokens.Name();
                break;
            }

            _expressions.Field();
        }

        Body(isMethod, line);
    }

    private void Local()
    {
        List<LuaLocalVariable> variables = [];
        do
        {
            variables.Add(_expressions.Scope.Declare(_expressions.Variable()));
        }
        while (_tokens.Skip(','));

        // In a Lua local statement, the new variables come into scope only after their initializers.
        if (_tokens.Skip('='))
        {
            var names = _expressions.Scope;
            variables[0].IsDefinedByScript = IsAtFunctionOrTable;
            int index = 0;
            do
            {
                bool isString = _expressions.Subexpression(0) is { RepeatableCode: not null, Root: null };
                variables.ElementAtOrDefault(index++)?.StartsAsString = isString;
            }
            while (_tokens.Skip(','));
            names.Activate();
            return;
        }

        _expressions.Scope.Activate();
    }

    private void ExpressionStatement()
    {
        // The translation of the previous statement may end with a parenthesis, which this one would turn into a call.
        if (_tokens.Current.Is('('))
        {
            _edits.Replace(_tokens.Current.Start, _tokens.Current.End, ";(");
        }

        LuaExpressionTranslator.ParsedLuaPrefixExpression primary = _expressions.PrimaryExpression();
        if (primary.IsCall)
        {
            return;
        }

        LuaLocalVariable? first = primary.Root;
        _tokens.EnterLevel();
        while (true)
        {
            if (!primary.IsAssignable)
            {
                throw _tokens.Error("syntax error");
            }

            primary.Root?.IsAssigned = true;
            if (!_tokens.Skip(','))
            {
                break;
            }

            primary = _expressions.PrimaryExpression();
        }

        _tokens.LeaveLevel();
        _tokens.Require('=');
        if (IsAtFunctionOrTable)
        {
            MarkDefinedByScript(first);
        }

        _expressions.ExpressionList();
    }

    /// <summary>Whether the current token starts a function literal or a table constructor.</summary>
    private bool IsAtFunctionOrTable => _tokens.Current.Kind is LuaTokenKind.Function or (LuaTokenKind)'{';

    private static void MarkDefinedByScript(LuaLocalVariable? variable)
    {
        if (variable is not null)
        {
            variable.IsDefinedByScript = true;
        }
    }

    /// <summary>Parses the values of a return statement. A single call is a tail call, unless <see cref="KeepFrames"/> prevents it.</summary>
    private void ReturnValues()
    {
        int start = _tokens.Current.Start;
        LuaExpressionTranslator.ParsedExpressionInfo first = _expressions.Subexpression(0);
        if (_tokens.Skip(','))
        {
            _expressions.ExpressionList();
        }
        else if (first.IsCall)
        {
            _returnedCalls.Add((start, _tokens.LastEnd, first.Root));
        }
    }

    /// <summary>
    /// Rewrites a script's tail calls to library functions as ordinary calls. Our Lua versions of those functions need the caller's stack frame to report an
    /// error's position, and Lua 5.1 keeps that frame when it calls a C function. Tail calls to the script's own functions are kept, so unbounded tail
    /// recursion still works. Runs after all assignments have been parsed.
    /// </summary>
    private void KeepFrames()
    {
        foreach ((int start, int end, LuaLocalVariable? callee) in _returnedCalls)
        {
            if (callee is { IsDefinedByScript: true })
            {
                continue;
            }

            _edits.InsertOutside(start, LuaHelpers.Select + "(1,");
            _edits.Insert(end, ")");
        }
    }

    private void Body(bool isMethod, int line)
    {
        _tokens.Require('(');
        var names = new List<string>();
        bool isVariadic = false;
        if (!_tokens.Current.Is(')'))
        {
            do
            {
                if (_tokens.Skip(LuaTokenKind.Dots))
                {
                    isVariadic = true;
                }
                else if (_tokens.Current.Kind == LuaTokenKind.Name)
                {
                    names.Add(_expressions.Variable());
                }
                else
                {
                    throw _tokens.Error("<name> or '...' expected");
                }
            }
            while (!isVariadic && _tokens.Skip(','));
        }

        var scope = new LuaFunctionScope(_expressions.Scope, isVariadic);
        if (isMethod)
        {
            scope.Declare("self").IsDefinedByScript = true;
        }

        names.ForEach(name => scope.Declare(name));
        _tokens.Require(')');
        _edits.Insert(_tokens.LastEnd, LuaHelpers.CountPass);
        if (isVariadic)
        {
            scope.Declare("arg");
            scope.ArgumentTableAt = _tokens.LastEnd;
        }

        scope.Activate();
        _expressions.Scope = scope;
        Chunk();
        _tokens.RequireMatch(LuaTokenKind.End, "end", "function", line);
        _expressions.Scope = scope.Outer!;
        if (scope.UsesArgumentTable)
        {
            _edits.Insert(scope.ArgumentTableAt, scope.UsesDots ? " local arg " : $" local arg={LuaHelpers.ArgumentTable}(...) ");
        }
    }
}
