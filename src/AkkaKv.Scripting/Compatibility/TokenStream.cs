namespace AkkaKv.Scripting.Compatibility;

/// <summary>
/// The tokens of a Lua script, which the script translator reads in order. An unexpected token produces the same error message as in Lua 5.1.
/// </summary>
internal sealed class TokenStream
{
    /// <summary>How deep expressions and blocks may nest, as in Lua 5.1.</summary>
    private const int LevelsMax = 200;

    private readonly Lexer _lexer;
    private LuaToken _ahead;
    private bool _hasAhead;
    private int _levels;

    public TokenStream(ReadOnlyMemory<byte> source, LuaSourceEdits edits)
    {
        _lexer = new Lexer(source, edits);
        Current = _lexer.Next();
    }

    /// <summary>The current token.</summary>
    public LuaToken Current { get; private set; }

    /// <summary>The line of the previous token.</summary>
    public int LastLine { get; private set; } = 1;

    /// <summary>The end offset of the previous token.</summary>
    public int LastEnd { get; private set; }

    /// <summary>Whether the current token ends a Lua block.</summary>
    public bool IsBlockEnd => Current.Kind is LuaTokenKind.Else or LuaTokenKind.ElseIf or LuaTokenKind.End or LuaTokenKind.EndOfText or LuaTokenKind.Until;

    public string TextOf(LuaToken token) => _lexer.TextOf(token);

    /// <summary>Goes on to the next token.</summary>
    public void Advance()
    {
        LastLine = Current.Line;
        LastEnd = Current.End;
        Current = _hasAhead ? _ahead : _lexer.Next();
        _hasAhead = false;
    }

    /// <summary>Peeks at the Lua token that follows the current one.</summary>
    public LuaToken Ahead()
    {
        _ahead = _lexer.Next();
        _hasAhead = true;
        return _ahead;
    }

    /// <summary>Creates a syntax error at the current token, worded as in Lua 5.1.</summary>
    public LuaSyntaxException Error(string message)
    {
        // As in Lua 5.1, the error message leaves out "near ..." if the offending token is a zero byte.
        var shown = _lexer.Shown(Current);
        return new LuaSyntaxException(shown == "char(0)" ? message : message + " near '" + shown + "'", Current.Line);
    }

    public LuaSyntaxException Expected(string what) => Error("'" + what + "' expected");

    /// <summary>Consumes the current token if it is of this kind.</summary>
    public bool Skip(LuaTokenKind kind)
    {
        if (Current.Kind != kind)
        {
            return false;
        }

        Advance();
        return true;
    }

    public bool Skip(char character) => Skip((LuaTokenKind)character);

    /// <summary>Consumes a required token.</summary>
    public void Require(LuaTokenKind kind, string shown)
    {
        if (!Skip(kind))
        {
            throw Expected(shown);
        }
    }

    public void Require(char character) => Require((LuaTokenKind)character, character.ToString());

    /// <summary>Consumes a required closing token. The error names the opening token if that is on another line.</summary>
    public void RequireMatch(LuaTokenKind kind, string shown, string opener, int openedAtLine)
    {
        if (Skip(kind))
        {
            return;
        }

        throw openedAtLine == Current.Line ? Expected(shown) : Error($"'{shown}' expected (to close '{opener}' at line {openedAtLine})");
    }

    /// <summary>Consumes a Lua identifier and returns its text.</summary>
    public string Name()
    {
        if (Current.Kind != LuaTokenKind.Name)
        {
            throw Error("'<name>' expected");
        }

        string name = _lexer.TextOf(Current);
        Advance();
        return name;
    }

    /// <summary>Enters a nested expression or block.</summary>
    /// <exception cref="LuaSyntaxException">The nesting exceeds Lua 5.1's limit.</exception>
    public void EnterLevel()
    {
        if (++_levels > LevelsMax)
        {
            throw new LuaSyntaxException("chunk has too many syntax levels", Current.Line);
        }
    }

    public void LeaveLevel() => _levels--;
}
