using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>The set of Unicode code points that a literal character, an escape or a character class in a regular expression matches.</summary>
internal sealed class CharacterSet
{
    // The two-letter names of the Unicode general categories, in the order of UnicodeCategory.
    private const string CategoryNames = "LuLlLtLmLoMnMcMeNdNlNoZsZlZpCcCfCsCoPcPdPsPePiPfPoSmScSkSoCn";

    // The named character classes of regular expressions. Each range is written as its first and last character.
    private static readonly (string Name, string Ranges)[] NamedClasses =
    [
        ("alnum", "09AZaz"), ("alpha", "AZaz"), ("ascii", "\0\x7F"), ("blank", "\t\t  "), ("cntrl", "\0\x1F\x7F\x7F"), ("digit", "09"), ("graph", "!~"),
        ("lower", "az"), ("print", " ~"), ("punct", "!/:@[`{~"), ("space", "\t\r  "), ("upper", "AZ"), ("word", "09AZaz__"), ("xdigit", "09AFaf"),
    ];

    private readonly Predicate<Rune> _contains;
    private readonly ulong _lowAscii;
    private readonly ulong _highAscii;

    /// <param name="contains">Tests whether a code point is in the set.</param>
    /// <param name="steps">The maximum cost of testing one character against the set, in the steps that count towards a JSON path's work limit.</param>
    public CharacterSet(Predicate<Rune> contains, int steps)
    {
        (_contains, Steps) = (contains, steps);
        for (int code = 0; code < 64; code++)
        {
            _lowAscii |= contains(new Rune(code)) ? 1UL << code : 0;
            _highAscii |= contains(new Rune(64 + code)) ? 1UL << code : 0;
        }
    }

    /// <summary>The cost of testing a non-ASCII character against this character set, in the units of a JSON path's work limit.</summary>
    public int Steps { get; }

    public static bool IsWord(Rune rune) => Rune.GetUnicodeCategory(rune)
        is <= UnicodeCategory.LetterNumber or UnicodeCategory.ConnectorPunctuation;

    /// <summary>Gets the test for a named character class such as <c>alpha</c>; null if the name is unknown.</summary>
    public static Predicate<Rune>? OfName(string name) => Array.Find(NamedClasses, known => known.Name == name).Ranges is { } ranges
        ? rune => IsInRanges(ranges, rune.Value)
        : null;

    /// <summary>
    /// Returns a test for a Unicode general category such as <c>Lu</c>, or for all categories that start with a letter such as <c>L</c>; null if the name is
    /// unknown.
    /// </summary>
    public static Predicate<Rune>? OfCategory(string name)
    {
        int categories = 0;
        for (int category = 0; name.Length > 0 && category < CategoryNames.Length / 2; category++)
        {
            categories |= CategoryNames.AsSpan(2 * category, 2).StartsWith(name) ? 1 << category : 0;
        }

        return categories == 0 ? null : rune => ((categories >> (int)Rune.GetUnicodeCategory(rune)) & 1) != 0;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool Contains(Rune rune) => rune.IsAscii ? (((rune.Value < 64 ? _lowAscii : _highAscii) >> (rune.Value & 63)) & 1) != 0 : _contains(rune);

    private static bool IsInRanges(string ranges, int code)
    {
        for (int at = 0; at < ranges.Length; at += 2)
        {
            if (code >= ranges[at] && code <= ranges[at + 1])
            {
                return true;
            }
        }

        return false;
    }
}
