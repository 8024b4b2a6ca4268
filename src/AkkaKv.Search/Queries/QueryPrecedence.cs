namespace AkkaKv.Search.Queries;

/// <summary>The operator precedence of a query dialect. An operand continues while the next token's rank is above its operator's rank.</summary>
/// <remarks>
/// In dialect 1, <c>|</c> binds tighter than a space, and <c>-</c> and <c>~</c> reach over the words that follow. From dialect 2 it is the other way
/// round, with one exception that Redis's grammar has: <c>-</c>, <c>~</c> and <c>@field:</c> also take in the numbers, patterns and parameters that
/// follow directly, so <c>@title:hello wor*</c> looks for both in the title.
/// </remarks>
/// <param name="Or">The precedence of <c>|</c>, as a token and as an operator.</param>
/// <param name="And">The precedence of a space, the implicit AND.</param>
/// <param name="Not">The precedence of the negation <c>-</c>.</param>
/// <param name="Optional">The precedence of the optional operator <c>~</c>.</param>
/// <param name="Field">The precedence of <c>@field:</c>.</param>
/// <param name="Quote">The precedence of a quoted phrase.</param>
/// <param name="Word">The precedence of a word, a field or a parenthesis. Numbers, patterns and parameters have that of <paramref name="And"/>.</param>
internal sealed record QueryPrecedence(int Or, int And, int Not, int Optional, int Field, int Quote, int Word)
{
    /// <summary>The precedence of a whole query, and of a token that starts no operand.</summary>
    public const int Lowest = 0;

    public static readonly QueryPrecedence Dialect1 = new(Or: 5, And: 4, Not: 3, Optional: 1, Field: 4, Quote: 2, Word: 4);

    public static readonly QueryPrecedence Dialect2 = new(Or: 1, And: 3, Not: 2, Optional: 2, Field: 2, Quote: 2, Word: 2);

    /// <summary>The precedence of a token when it starts another operand of an intersection.</summary>
    public int Of(in QueryToken token) => token.Kind switch
    {
        TokenKind.Word or TokenKind.Field or TokenKind.Quoted => Word,
        TokenKind.Number or TokenKind.Parameter or TokenKind.Pattern => And,
        _ => token.Sign switch { '(' => Word, '%' => And, '-' => Not, '~' => Optional, '"' => Quote, _ => Lowest },
    };
}
