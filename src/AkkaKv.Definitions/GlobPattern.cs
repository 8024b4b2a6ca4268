using System.Text;

namespace AkkaKv.Definitions;

/// <summary>
/// Redis's glob patterns (KEYS, SCAN MATCH, PSUBSCRIBE, CONFIG GET, ACL): <c>*</c> any run, <c>?</c> any one byte, <c>[abc]</c>, <c>[^abc]</c> and <c>[a-z]</c>
/// one byte of a set, <c>\x</c> the byte x itself. Matches bytes, not characters, and allocates nothing. Time is bounded by pattern length times text length:
/// only the last star backtracks, because it can absorb anything that an earlier star could.
/// </summary>
public static class GlobPattern
{
    /// <summary>Whether the whole <paramref name="text"/> matches <paramref name="pattern"/>. Case folding is ASCII only.</summary>
    /// <remarks>As in Redis, an empty text matches only an empty pattern, not even <c>*</c>. Callers therefore check <see cref="IsMatchAll"/> first.</remarks>
    public static bool IsMatch(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text, bool ignoreCase = false) =>
        IsMatch(pattern, text, ignoreCase, long.MaxValue, out _);

    /// <summary>Also counts the pattern's bytes that backtracking reads again, and returns false once they exceed <paramref name="stepsMax"/>.</summary>
    public static bool IsMatch(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text, bool ignoreCase, long stepsMax, out long steps)
    {
        steps = 0;
        if (text.IsEmpty)
        {
            return pattern.IsEmpty;
        }

        // Most patterns start with plain bytes, and most texts differ from them there.
        int inPattern = 0;
        while (!ignoreCase && inPattern < pattern.Length && inPattern < text.Length && (char)pattern[inPattern] is not ('*' or '?' or '[' or '\\'))
        {
            if (pattern[inPattern] != text[inPattern])
            {
                return false;
            }

            inPattern++;
        }

        int inText = inPattern;
        int afterStar = -1;
        int starText = 0;
        while (inText < text.Length)
        {
            if (inPattern < pattern.Length && pattern[inPattern] == '*')
            {
                inPattern = SkipStars(pattern, inPattern);
                if (inPattern == pattern.Length)
                {
                    return true;
                }

                afterStar = inPattern;
                starText = inText;
            }
            else if (inPattern < pattern.Length && MatchesOne(pattern, ref inPattern, text[inText], ignoreCase))
            {
                inText++;
            }
            else if (afterStar >= 0 && steps <= stepsMax)
            {
                // A set that has failed may reach to the pattern's end.
                steps += (inPattern < pattern.Length && pattern[inPattern] == '[' ? pattern.Length : inPattern) - afterStar;
                inPattern = afterStar;
                inText = ++starText;
            }
            else
            {
                return false;
            }
        }

        return SkipStars(pattern, inPattern) == pattern.Length;
    }

    /// <summary>Matches the UTF-8 bytes of a name, for callers off the data path. Here <c>*</c> also matches an empty name.</summary>
    public static bool MatchesName(string pattern, string name) => pattern == "*" || IsMatch(Encoding.UTF8.GetBytes(pattern), Encoding.UTF8.GetBytes(name));

    /// <summary>Whether the pattern is <c>*</c>, which callers answer without looking at the text.</summary>
    public static bool IsMatchAll(ReadOnlySpan<byte> pattern) => pattern.Length == 1 && pattern[0] == '*';

    private static int SkipStars(ReadOnlySpan<byte> pattern, int position)
    {
        while (position < pattern.Length && pattern[position] == '*')
        {
            position++;
        }

        return position;
    }

    /// <summary>Matches one byte against the pattern element at <paramref name="position"/>, and advances past the element if they match.</summary>
    private static bool MatchesOne(ReadOnlySpan<byte> pattern, ref int position, byte value, bool ignoreCase)
    {
        switch (pattern[position])
        {
            case (byte)'?':
                position++;
                return true;
            case (byte)'[':
                return MatchesSet(pattern, ref position, value, ignoreCase);
            case (byte)'\\' when position + 1 < pattern.Length:
                if (!Same(pattern[position + 1], value, ignoreCase))
                {
                    return false;
                }

                position += 2;
                return true;
            default:
                if (!Same(pattern[position], value, ignoreCase))
                {
                    return false;
                }

                position++;
                return true;
        }
    }

    /// <summary>
    /// Matches one byte against a bracketed set in a glob pattern. The set ends at <c>]</c> or at the pattern's end; a range may be written backwards; an
    /// escaped byte keeps its case.
    /// </summary>
    private static bool MatchesSet(ReadOnlySpan<byte> pattern, ref int position, byte value, bool ignoreCase)
    {
        int at = position + 1;
        bool negated = at < pattern.Length && pattern[at] == '^';
        if (negated)
        {
            at++;
        }

        bool found = false;
        while (at < pattern.Length && pattern[at] != ']')
        {
            if (pattern[at] == '\\' && at + 1 < pattern.Length)
            {
                found |= pattern[at + 1] == value;
                at += 2;
            }
            else if (at + 2 < pattern.Length && pattern[at + 1] == '-')
            {
                found |= InRange(pattern[at], pattern[at + 2], value, ignoreCase);
                at += 3;
            }
            else
            {
                found |= Same(pattern[at], value, ignoreCase);
                at++;
            }
        }

        if (found == negated)
        {
            return false;
        }

        position = Math.Min(at + 1, pattern.Length);
        return true;
    }

    /// <summary>
    /// Whether a byte is in a glob pattern's range. Bytes above 127 sort first, because Redis compares plain C chars, which are usually signed.
    /// </summary>
    private static bool InRange(byte first, byte last, byte value, bool ignoreCase)
    {
        (sbyte low, sbyte high) = ((sbyte)first, (sbyte)last);
        if (low > high)
        {
            (low, high) = (high, low);
        }

        sbyte candidate = (sbyte)value;
        if (ignoreCase)
        {
            (low, high, candidate) = ((sbyte)ToLower((byte)low), (sbyte)ToLower((byte)high), (sbyte)ToLower(value));
        }

        return candidate >= low && candidate <= high;
    }

    private static bool Same(byte a, byte b, bool ignoreCase) => a == b || (ignoreCase && ToLower(a) == ToLower(b));

    private static byte ToLower(byte value) => value is >= (byte)'A' and <= (byte)'Z' ? (byte)(value + 32) : value;
}
