namespace AkkaKv.Search.Queries;

/// <summary>The kinds of <see cref="QueryToken"/>.</summary>
internal enum TokenKind
{
    End,
    Word,
    Number,

    /// <summary>A parameter reference, written <c>$name</c>.</summary>
    Parameter,

    /// <summary>A field reference, written <c>@name</c>.</summary>
    Field,

    /// <summary>From dialect 2: text between a pair of double or single quotes.</summary>
    Quoted,

    /// <summary>A search term that matches by prefix, suffix, infix or wildcard, such as <c>hel*</c>.</summary>
    Pattern,

    /// <summary>From dialect 2: <c>==</c>, <c>!=</c>, <c>&lt;</c>, <c>&lt;=</c>, <c>&gt;</c> or <c>&gt;=</c> after a field.</summary>
    Comparison,
    Arrow,

    /// <summary>A punctuation character that is part of the query syntax.</summary>
    Sign,
}

/// <summary>A token of a search query.</summary>
/// <param name="Kind">The kind of token.</param>
/// <param name="Offset">The token's start offset in the query.</param>
/// <param name="Text">
/// The token's text. Escape sequences are kept, but quotes, wildcard asterisks and the leading <c>@</c> of a field or <c>$</c> of a parameter are removed.
/// </param>
internal readonly record struct QueryToken(TokenKind Kind, int Offset, ReadOnlyMemory<byte> Text)
{
    /// <summary>For a pattern token, which kind of pattern it is, such as a prefix or a wildcard.</summary>
    public TermPatternKind Pattern { get; init; }

    /// <summary>Whether the token's text is the name of a query parameter, as in <c>$name</c> or in a pattern such as <c>$name*</c>.</summary>
    public bool NamesParameter { get; init; }

    /// <summary>Whether the query token is a single value: a word, a number, a parameter or a quoted string.</summary>
    public bool IsValue => Kind is TokenKind.Word or TokenKind.Number or TokenKind.Parameter or TokenKind.Quoted;

    /// <summary>The character of a punctuation token; zero for other tokens.</summary>
    public char Sign => Kind == TokenKind.Sign ? (char)Text.Span[0] : '\0';
}
