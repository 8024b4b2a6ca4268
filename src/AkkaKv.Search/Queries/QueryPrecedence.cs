namespace AkkaKv.Search.Queries;

/// <summary>
/// The operator precedences of a search query dialect. The parser extends an operator's operand as long as the next token has a higher precedence than that
/// operator.
/// </summary>
/// <remarks>
/// In search dialect 1, <c>|</c> binds tighter than a space, and <c>-</c> and <c>~</c> apply to all the words that follow. From dialect 2 on, a space binds
/// tighter than <c>|</c>, and <c>-</c> and <c>~</c> apply to one word. As in Redis, <c>-</c>, <c>~</c> and <c>@field:</c> still also apply to numbers, patterns
/// and parameters that follow directly, so <c>@title:hello wor*</c> looks for both terms in the title.
/// </remarks>
/// <param name="Or">The precedence of the OR operator <c>|</c>, used both when it is the next token and when its operands are parsed.</param>
/// <param name="And">The precedence of a space, the implicit AND.</param>
/// <param name="Not">The precedence of the negation <c>-</c>.</param>
/// <param name="Optional">The precedence of the optional operator <c>~</c>.</param>
/// <param name="Field">The precedence of <c>@field:</c>.</param>
/// <param name="Quote">The precedence of a quoted phrase.</param>
/// <param name="Word">The precedence of a word, a field or a parenthesis. Numbers, patterns and parameters have that of <paramref name="And"/>.</param>
internal sealed record QueryPrecedence(int Or, int And, int Not, int Optional, int Field, int Quote, int Word)
{
    /// <summary>The lowest operator precedence. Parsing of a whole query starts with it, and tokens that cannot start an operand have it.</summary>
    public const int Lowest = 0;

    public static readonly QueryPrecedence Dialect1 = new(Or: 5, And: 4, Not: 3, Optional: 1, Field: 4, Quote: 2, Word: 4);

    public static readonly QueryPrecedence Dialect2 = new(Or: 1, And: 3, Not: 2, Optional: 2, Field: 2, Quote: 2, Word: 2);

    /// <summary>The precedence of a query token that follows an operand and starts the next operand of an implicit AND.</summary>
    public int Of(in QueryToken token) => token.Kind switch
    {
        TokenKind.Word or TokenKind.Field or TokenKind.Quoted => Word,
        TokenKind.Number or TokenKind.Parameter or TokenKind.Pattern => And,
        _ => token.Sign switch { '(' => Word, '%' => And, '-' => Not, '~' => Optional, '"' => Quote, _ => Lowest },
    };
}
