namespace AkkaKv.Scripting.Compatibility;

/// <summary>The kinds of Lua 5.1 tokens. The kind of a single-character token is that character's code.</summary>
internal enum LuaTokenKind
{
    /// <summary>The token that marks the end of the Lua source.</summary>
    EndOfText = 256,

    Name,
    Number,
    String,
    Concatenation,
    Dots,
    Equal,
    GreaterOrEqual,
    LessOrEqual,
    NotEqual,
    And,
    Break,
    Do,
    Else,
    ElseIf,
    End,
    False,
    For,
    Function,
    If,
    In,
    Local,
    Nil,
    Not,
    Or,
    Repeat,
    Return,
    Then,
    True,
    Until,
    While,
}

/// <summary>A token and its position in the source.</summary>
/// <param name="Kind">The token's kind.</param>
/// <param name="Start">The offset of the token's first byte.</param>
/// <param name="End">The offset after the token's last byte.</param>
/// <param name="Line">The line number of the token's last byte, counted from 1.</param>
internal readonly record struct LuaToken(LuaTokenKind Kind, int Start, int End, int Line)
{
    public bool Is(char character) => Kind == (LuaTokenKind)character;
}
