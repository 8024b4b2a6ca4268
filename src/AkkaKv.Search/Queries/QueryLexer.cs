using System.Buffers;
using System.Text;

namespace AkkaKv.Search.Queries;

/// <summary>Splits a search query into tokens. A copy of this struct advances independently of the original, which is how the parser looks ahead.</summary>
/// <remarks>As in Redis, punctuation that is not query syntax, such as the dot in <c>a.b</c>, only separates tokens.</remarks>
internal struct QueryLexer(byte[] text, bool isDialect1)
{
    private static readonly SearchValues<byte> Signs = SearchValues.Create("\"|(){}[]:;-~*%"u8);
    private static readonly SearchValues<byte> Escapable = SearchValues.Create(" \t\n\v\f\r!\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~"u8);

    private int _position;
    private int _ignored;
    private QueryToken _last;

    /// <summary>Removes the backslashes before punctuation and white space.</summary>
    public static ReadOnlySpan<byte> Unescape(ReadOnlySpan<byte> escaped)
    {
        if (!escaped.Contains((byte)'\\'))
        {
            return escaped;
        }

        byte[] plain = new byte[escaped.Length];
        int length = 0;
        for (int i = 0; i < escaped.Length; i++)
        {
            i += IsEscape(escaped, i) ? 1 : 0;
            plain[length++] = escaped[i];
        }

        return plain.AsSpan(0, length);
    }

    /// <summary>
    /// Reads the next token. The end-of-query token gets the offset of the token before it, because Redis reports an incomplete query at that offset.
    /// </summary>
    public QueryToken Next()
    {
        while (_position < text.Length)
        {
            if (text[_position] <= ' ')
            {
                _position++;
                continue;
            }

            if (Read(_position) is { } token)
            {
                return _last = token;
            }

            // Limit the number of separator characters in a search query, because skipping one costs as much as reading a token.
            if (++_ignored > QueryLimits.PartsMax)
            {
                throw new SearchException($"Query has more than {QueryLimits.PartsMax} separators at offset {_position}");
            }

            _position++;
        }

        return new QueryToken(TokenKind.End, _last.Offset, default);
    }

    private static bool IsEscape(ReadOnlySpan<byte> bytes, int at) => bytes[at] == '\\' && at + 1 < bytes.Length && Escapable.Contains(bytes[at + 1]);

    private QueryToken? Read(int start)
    {
        char first = At(start);
        if (first == '@' && WordEnd(start + 1) is int nameEnd && nameEnd > start + 1)
        {
            return Take(TokenKind.Field, start, start + 1, nameEnd, nameEnd);
        }

        if (first == '=' && At(start + 1) == '>')
        {
            return Take(TokenKind.Arrow, start, start, start + 2, start + 2);
        }

        if (!isDialect1 && _last.Kind == TokenKind.Field && (first is '<' or '>' || (first is '=' or '!' && At(start + 1) == '=')))
        {
            int end = start + (At(start + 1) == '=' ? 2 : 1);
            return Take(TokenKind.Comparison, start, start, end, end);
        }

        if (first == 'w' && QuotedEnd(start + 1) is int quotedEnd && quotedEnd > start + 3)
        {
            bool isParameter = At(start + 2) == '$';
            QueryToken wildcard = Take(TokenKind.Pattern, start, start + (isParameter ? 3 : 2), quotedEnd - 1, quotedEnd);
            return wildcard with { Pattern = TermPatternKind.Wildcard, NamesParameter = isParameter };
        }

        return ReadTerm(start) ?? (Signs.Contains(text[start]) ? Take(TokenKind.Sign, start, start, start + 1, start + 1) : null);
    }

    // Reads a term token, which may have a wildcard star on either or both sides.
    private QueryToken? ReadTerm(int start)
    {
        bool starBefore = At(start) == '*';
        if (ReadValue(starBefore ? start + 1 : start) is not { } value)
        {
            return null;
        }

        bool starAfter = At(_position) == '*';
        _position += starAfter ? 1 : 0;
        return !starBefore && !starAfter ? value : value with
        {
            Kind = TokenKind.Pattern,
            Offset = start,
            Pattern = !starBefore ? TermPatternKind.Prefix : starAfter ? TermPatternKind.Infix : TermPatternKind.Suffix,
        };
    }

    private QueryToken? ReadValue(int start)
    {
        int end = QuotedEnd(start);
        if (end > start)
        {
            return Take(TokenKind.Quoted, start, start + 1, end - 1, end);
        }

        if (At(start) == '$')
        {
            end = WordEnd(start + 1);
            return end > start + 1 ? Take(TokenKind.Parameter, start, start + 1, end, end) with { NamesParameter = true } : null;
        }

        (int wordEnd, int numberEnd) = (WordEnd(start), NumberEnd(start));
        end = Math.Max(wordEnd, numberEnd);
        return end > start ? Take(wordEnd > numberEnd ? TokenKind.Word : TokenKind.Number, start, start, end, end) : null;
    }

    private QueryToken Take(TokenKind kind, int offset, int textStart, int textEnd, int end)
    {
        _position = end;
        return new QueryToken(kind, offset, text.AsMemory(textStart..textEnd));
    }

    // Returns the offset in the query text of the end of the word that begins at start, or start itself if no word begins at that offset. The methods that scan
    // other kinds of token work the same way.
    private readonly int WordEnd(int start)
    {
        int end = start;
        while (end < text.Length)
        {
            int length = text[end] >= 0x80 || text[end] == '_' || char.IsAsciiLetterOrDigit((char)text[end]) ? 1 : IsEscape(text, end) ? 2 : 0;
            if (length == 0)
            {
                break;
            }

            end += length;
        }

        return end;
    }

    private readonly int QuotedEnd(int start)
    {
        char quote = At(start);
        if (isDialect1 || quote is not ('"' or '\''))
        {
            return start;
        }

        int end = start + 1;
        while (end < text.Length && text[end] != quote)
        {
            end += text[end] == '\\' ? 2 : 1;
        }

        return end < text.Length ? end + 1 : start;
    }

    private readonly int NumberEnd(int start)
    {
        int digits = start + (At(start) is '-' or '+' ? 1 : 0);
        if (digits + 3 <= text.Length && Ascii.EqualsIgnoreCase(text.AsSpan(digits, 3), "inf"u8) && WordEnd(digits) == digits + 3)
        {
            return digits + 3;
        }

        int end = DigitsEnd(digits);
        if (At(end) == '.')
        {
            // Dialect 1 needs digits on both sides of the decimal point; later dialects accept digits on either side.
            (bool before, bool after) = (end > digits, char.IsAsciiDigit(At(end + 1)));
            end = (isDialect1 ? before && after : before || after) ? DigitsEnd(end + 1) : end;
        }

        if (end == digits || (isDialect1 && At(start) == '+'))
        {
            return start;
        }

        int exponent = end + (At(end + 1) is '-' or '+' ? 2 : 1);
        return At(end) is 'e' or 'E' && char.IsAsciiDigit(At(exponent)) ? DigitsEnd(exponent) : end;
    }

    private readonly int DigitsEnd(int start)
    {
        int end = start;
        while (char.IsAsciiDigit(At(end)))
        {
            end++;
        }

        return end;
    }

    private readonly char At(int position) => position < text.Length ? (char)text[position] : '\0';
}
