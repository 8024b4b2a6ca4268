namespace AkkaKv.Scripting.Compatibility;

/// <summary>Rewrites the statement <c>f(…)</c> as <c>redis.as_statement(f)(…)</c>, so that a scout knows which replies its script never looks at.</summary>
/// <remarks>It judges by the neighbouring tokens. A mistake, as in <c>{ 1; f() }</c>, only misleads the scout.</remarks>
internal static class CallStatementMarker
{
    /// <summary>Marks the calls in a source that has been compiled before, and so is valid.</summary>
    public static byte[] Mark(ReadOnlyMemory<byte> source)
    {
        var lexer = new Lexer(source, new LuaSourceEdits());
        var edits = new LuaSourceEdits();
        LuaToken? previous = null;
        int? calleeStart = null;
        for (LuaToken token = lexer.Next(); token.Kind != LuaTokenKind.EndOfText; token = lexer.Next())
        {
            if (token.Is('(') && calleeStart is { } start)
            {
                edits.Insert(start, "redis.as_statement(");
                edits.Insert(token.Start, ")");
            }

            if (token.Kind == LuaTokenKind.Name && (previous is null || MayPrecedeStatement(previous.Value)))
            {
                calleeStart = token.Start;
            }
            else if (token.Kind != LuaTokenKind.Name && !token.Is('.'))
            {
                calleeStart = null;
            }

            previous = token;
        }

        return edits.Apply(source.Span, before: "", after: "");
    }

    private static bool MayPrecedeStatement(LuaToken token) => token.Is(')') || token.Is(']') || token.Is('}') || token.Is(';')
        || token.Kind is LuaTokenKind.Name or LuaTokenKind.Number or LuaTokenKind.String or LuaTokenKind.Dots or LuaTokenKind.Nil or LuaTokenKind.True
            or LuaTokenKind.False or LuaTokenKind.End or LuaTokenKind.Do or LuaTokenKind.Then or LuaTokenKind.Else or LuaTokenKind.Repeat;
}
