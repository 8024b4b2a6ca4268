using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Keys;

/// <summary>
/// Parses SCAN's cursor like C's strtoul: decimal digits with an optional sign (a minus wraps around). An empty text is 0, and a zero byte ends the text.
/// Leading blanks, trailing text and more than 64 bits are refused.
/// </summary>
public static class ScanCursor
{
    /// <summary>
    /// Parses a SCAN cursor by the rules of the configured <c>redis-version</c>. Redis 8.8 skips leading white space, and refuses an empty text and plain
    /// negative numbers.
    /// </summary>
    public static bool TryParse(ReadOnlySpan<byte> text, bool asRedis8, out ulong cursor)
    {
        if (!asRedis8)
        {
            return TryParse(text, out cursor);
        }

        cursor = 0;
        text = CString.Of(text);
        ReadOnlySpan<byte> number = text.TrimStart(" \t\n\v\f\r"u8);
        return !number.IsEmpty && !(DecimalNumber.TryParse(text, out long signed) && signed < 0) && TryParse(number, out cursor);
    }

    /// <summary>Parses all of <paramref name="text"/> as a SCAN cursor. Returns false where Redis would reply "invalid cursor".</summary>
    public static bool TryParse(ReadOnlySpan<byte> text, out ulong cursor)
    {
        cursor = 0;
        text = CString.Of(text);
        if (text.IsEmpty)
        {
            return true;
        }

        bool negative = text[0] == '-';
        ReadOnlySpan<byte> digits = text[0] is (byte)'-' or (byte)'+' ? text[1..] : text;
        if (digits.IsEmpty)
        {
            return false;
        }

        foreach (byte character in digits)
        {
            uint digit = (uint)(character - '0');
            if (digit > 9 || cursor > (ulong.MaxValue - digit) / 10)
            {
                return false;
            }

            cursor = cursor * 10 + digit;
        }

        cursor = negative ? 0 - cursor : cursor;
        return true;
    }
}
