using AkkaKv.Search.Queries;

namespace AkkaKv.Search.Text;

/// <summary>Compares indexed words and tags with the patterns of a query. A character is one byte and the UTF-8 continuation bytes after it.</summary>
internal static class TermMatcher
{
    /// <summary>Whether <paramref name="pattern"/> selects <paramref name="term"/>.</summary>
    public static bool Matches(TermPattern pattern, ReadOnlySpan<byte> term) => pattern.Kind switch
    {
        TermPatternKind.Exact => term.SequenceEqual(pattern.Text),
        TermPatternKind.Prefix => term.StartsWith(pattern.Text),
        TermPatternKind.Suffix => term.EndsWith(pattern.Text),
        TermPatternKind.Infix => term.IndexOf(pattern.Text) >= 0,
        TermPatternKind.Wildcard => MatchesWildcard(pattern.Text, term),
        _ => !term.IsEmpty && IsWithinEdits(pattern.Text, term, pattern.EditsMax),
    };

    /// <summary>
    /// Whether a fuzzy pattern selects a stem. Redis keeps stems among the words, behind a plus sign, so <c>%walk%</c> finds "walking" with one edit. That
    /// edit inserts the sign, or puts it in place of the pattern's first character.
    /// </summary>
    public static bool MatchesStem(TermPattern pattern, ReadOnlySpan<byte> stem) => pattern.Kind == TermPatternKind.Fuzzy
        && (IsWithinEdits(pattern.Text, stem, pattern.EditsMax - 1)
            || IsWithinEdits(pattern.Text.AsSpan(CharacterLength(pattern.Text)), stem, pattern.EditsMax - 1));

    /// <summary>The bytes of the first character; 0 for an empty text.</summary>
    public static int CharacterLength(ReadOnlySpan<byte> text)
    {
        int length = Math.Min(1, text.Length);
        while (length < text.Length && (text[length] & 0xC0) == 0x80)
        {
            length++;
        }

        return length;
    }

    // Matches a wildcard pattern. It backtracks only to the last star, so the time is at most the product of the two lengths.
    private static bool MatchesWildcard(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> term)
    {
        (int inPattern, int inTerm) = (0, 0);
        (int afterStar, int starEnd) = (-1, 0);
        while (inTerm < term.Length)
        {
            int next = inPattern < pattern.Length ? pattern[inPattern] : -1;
            int escape = next == '\\' && inPattern + 1 < pattern.Length ? 1 : 0;
            if (next == '*')
            {
                (afterStar, starEnd) = (++inPattern, inTerm);
            }
            else if (next == '?')
            {
                inPattern++;
                inTerm += CharacterLength(term[inTerm..]);
            }
            else if (next >= 0 && pattern[inPattern + escape] == term[inTerm])
            {
                inPattern += 1 + escape;
                inTerm++;
            }
            else if (afterStar >= 0)
            {
                starEnd += CharacterLength(term[starEnd..]);
                (inPattern, inTerm) = (afterStar, starEnd);
            }
            else
            {
                return false;
            }
        }

        return !pattern[inPattern..].ContainsAnyExcept((byte)'*');
    }

    // Whether two terms are within a given Levenshtein distance. At the first difference it tries a replacement, an insertion and a deletion, so three edits
    // take at most 40 passes.
    private static bool IsWithinEdits(ReadOnlySpan<byte> left, ReadOnlySpan<byte> right, int edits)
    {
        if (edits == 0)
        {
            return left.SequenceEqual(right);
        }

        while (!left.IsEmpty || !right.IsEmpty)
        {
            int first = CharacterLength(left);
            int second = CharacterLength(right);
            if (first != second || (first == 1 ? left[0] != right[0] : !left[..first].SequenceEqual(right[..second])))
            {
                return IsWithinEdits(left[first..], right[second..], edits - 1)
                    || IsWithinEdits(left[first..], right, edits - 1)
                    || IsWithinEdits(left, right[second..], edits - 1);
            }

            left = left[first..];
            right = right[second..];
        }

        return true;
    }
}
