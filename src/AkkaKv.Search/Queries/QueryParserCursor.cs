using System.Text;
using AkkaKv.Search.Documents;
using AkkaKv.Search.Schema;

namespace AkkaKv.Search.Queries;

/// <summary>
/// The token reader that the search query parser uses. It also substitutes parameters, looks up schema fields, enforces the query limits and builds error
/// messages.
/// </summary>
internal sealed class QueryParserCursor
{
    private QueryLexer _lexer;
    private ReadOnlyMemory<byte> _near;
    private Dictionary<string, FieldDefinition>? _fieldsByName;
    private long _length;
    private int _parts;

    public QueryParserCursor(ReadOnlySpan<byte> text, IndexDefinition index, QueryOptions options)
    {
        (Index, Options) = (index, options);
        CountBytes(text.Length);
        _lexer = new QueryLexer(text.ToArray(), IsDialect1);
        Take();
    }

    public IndexDefinition Index { get; }

    public QueryOptions Options { get; }

    /// <summary>Whether the query uses dialect 1. Dialects 2, 3 and 4 share one syntax.</summary>
    public bool IsDialect1 => Options.Dialect == 1;

    /// <summary>The token that is read next.</summary>
    public QueryToken Next { get; private set; }

    /// <summary>A copy of the lexer, for peeking at the tokens after <see cref="Next"/>.</summary>
    public QueryLexer Ahead => _lexer;

    /// <summary>Whether the next token is a value or, from dialect 2, a parameter.</summary>
    public bool IsAtValue => Next.IsValue && !(IsDialect1 && Next.NamesParameter);

    /// <summary>Creates a query error that refers to a token.</summary>
    public static SearchException Error(string message, in QueryToken token) =>
        new($"{message} at offset {token.Offset} near {SearchErrors.Show(token.Text.Span)}");

    /// <summary>The error for an unexpected next token. Like Redis, it quotes the last token that was not punctuation.</summary>
    public SearchException SyntaxError(string message = "Syntax error") => Error(message, Next with { Text = _near });

    /// <summary>Reads the next token.</summary>
    public QueryToken Take()
    {
        QueryToken taken = Next;
        Next = _lexer.Next();
        _near = Next.Kind is TokenKind.Sign or TokenKind.Arrow or TokenKind.End ? _near : Next.Text;
        return taken;
    }

    /// <summary>Reads the next token, which must be of this kind.</summary>
    public QueryToken Take(TokenKind kind) => Next.Kind == kind ? Take() : throw SyntaxError();

    /// <summary>Reads the next token, which must be a value.</summary>
    public QueryToken TakeValue() => IsAtValue ? Take() : throw SyntaxError();

    /// <summary>Reads the next token if it is this punctuation character.</summary>
    public bool Accept(char sign) => Next.Sign == sign && Take().Sign == sign;

    /// <summary>Reads the next token, which must be this punctuation character.</summary>
    public void Expect(char sign)
    {
        if (!Accept(sign))
        {
            throw SyntaxError();
        }
    }

    /// <summary>Whether the next token is this word, in any case.</summary>
    public bool IsAt(string word) => Next.Kind == TokenKind.Word && Ascii.EqualsIgnoreCase(Next.Text.Span, word);

    /// <summary>Whether the search query continues with <c>=></c> followed by the given opening bracket.</summary>
    public bool IsAtArrow(char bracket) => Next.Kind == TokenKind.Arrow && Ahead.Next().Sign == bracket;

    /// <summary>The text of a token with its escapes, or the value of the parameter that it names.</summary>
    public ReadOnlySpan<byte> ValueOf(QueryToken token)
    {
        CountPart();
        if (!token.NamesParameter)
        {
            return token.Text.Span;
        }

        byte[] value = ParameterOf(token);
        CountBytes(value.Length);
        return value;
    }

    /// <summary>The value of the parameter that a token names.</summary>
    public byte[] ParameterOf(in QueryToken token) =>
        IsDialect1 ? throw Error("Syntax error", token)
        : Options.Parameters.TryGetValue(Encoding.Latin1.GetString(token.Text.Span), out byte[]? value) ? value
        : throw new SearchException($"No such parameter `{SearchErrors.Show(token.Text.Span)}`");

    /// <summary>Reads a number in a search query: a literal or a <c>$parameter</c> with a numeric value, optionally preceded by minus signs.</summary>
    /// <param name="isExclusive">Whether the parameter's value starts with an opening parenthesis, which makes a bound of a numeric range exclusive.</param>
    public double TakeNumber(out bool isExclusive)
    {
        int sign = 1;
        while (Accept('-'))
        {
            CountPart();
            sign = -sign;
        }

        QueryToken token = Next.Kind is TokenKind.Number or TokenKind.Parameter ? Take() : throw SyntaxError();
        ReadOnlySpan<byte> text = ValueOf(token);
        isExclusive = text.StartsWith((byte)'(');
        return SearchNumberFormat.TryParse(isExclusive ? text[1..] : text, out double value) ? sign * value : throw InvalidNumber(token);
    }

    /// <summary>Creates the query error for a token or parameter that is not a valid number.</summary>
    public SearchException InvalidNumber(in QueryToken token) => token.NamesParameter
        ? new($"Invalid numeric value ({SearchErrors.Show(ParameterOf(token))}) for parameter `{SearchErrors.Show(token.Text.Span)}`")
        : Error("Syntax error", token);

    /// <summary>
    /// Looks up the schema field that a token names. If the field is unknown or has the wrong type, dialect 1 returns null and later dialects fail the query.
    /// </summary>
    public T? FieldOf<T>(in QueryToken token, string type)
        where T : FieldDefinition
    {
        CountPart();
        FieldDefinition? field = FindField(Encoding.Latin1.GetString(QueryLexer.Unescape(token.Text.Span)));
        return field is T || IsDialect1 ? field as T : throw Error(field is null ? "Unknown field" : $"Expected a {type} field", token);
    }

    /// <summary>The schema field with the given name, or null.</summary>
    public FieldDefinition? FindField(string name)
    {
        // A lookup table of field names pays off only for a query that names many fields.
        const int ScannedPartsMax = 32;
        return _parts <= ScannedPartsMax
            ? Index.FindField(name)
            : (_fieldsByName ??= Index.Fields.ToDictionary(field => field.Name)).GetValueOrDefault(name);
    }

    /// <summary>Counts one more part of a search query, such as a clause or an attribute, and fails the query if it has too many.</summary>
    public void CountPart()
    {
        if (++_parts > QueryLimits.PartsMax)
        {
            throw SyntaxError($"Query has more than {QueryLimits.PartsMax} parts");
        }
    }

    /// <summary>Counts bytes towards the length of the query, and fails the query if it is too long.</summary>
    public void CountBytes(int length)
    {
        _length += length;
        if (_length > QueryLimits.LengthMax)
        {
            throw new SearchException($"Query is longer than {QueryLimits.LengthMax} bytes");
        }
    }
}
