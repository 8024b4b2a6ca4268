using System.Globalization;
using System.Text;

namespace AkkaKv.Modules.Json.Paths.Patterns;

/// <summary>Parses the characters, escapes and character classes of a regular expression. On an error it skips to the end of the text.</summary>
internal sealed class RegexSyntaxReader(string text)
{
    /// <summary>The maximum nesting depth of groups and classes in a regular expression, as in RedisJSON.</summary>
    public const int NestingMax = 250;

    private int _at;

    public bool IsInvalid { get; private set; }

    public bool IgnoresCase { get; set; }

    public ReadOnlySpan<char> Rest => text.AsSpan(_at);

    public void Fail() => (IsInvalid, _at) = (true, text.Length);

    public bool Accept(string token)
    {
        bool isNext = Rest.StartsWith(token);
        _at += isNext ? token.Length : 0;
        return isNext;
    }

    /// <summary>Reads the regular expression's text up to the delimiter <paramref name="end"/>, and skips the delimiter.</summary>
    public string ReadUntil(string end) => Take(Rest.IndexOf(end), end.Length);

    /// <summary>Reads the pattern's next <paramref name="length"/> characters, and skips <paramref name="skipped"/> more.</summary>
    public string Take(int length, int skipped = 0)
    {
        if ((uint)length > (uint)Rest.Length)
        {
            Fail();
            return "";
        }

        _at += length + skipped;
        return text.Substring(_at - skipped - length, length);
    }

    public Rune ReadRune()
    {
        Rune.DecodeFromUtf16(Rest, out Rune rune, out int length);
        Take(length == 0 ? -1 : length);
        return rune;
    }

    /// <summary>Parses one regular expression element that matches a single character: a literal, an escape or a character class.</summary>
    public CharacterSet ReadSet()
    {
        int start = _at;
        Predicate<Rune> contains = ReadMember(depth: 0);
        return new CharacterSet(contains, _at - start);
    }

    private static Predicate<Rune> Inverted(Predicate<Rune> set, bool isInverted) => isInverted ? rune => !set(rune) : set;

    /// <summary>Case is ignored before a set is inverted, so that <c>(?i)[^a]</c> does not match <c>A</c>.</summary>
    private Predicate<Rune> Folded(Predicate<Rune>? set)
    {
        if (set is null)
        {
            Fail();
            return _ => false;
        }

        return IgnoresCase ? rune => set(rune) || set(Rune.ToLowerInvariant(rune)) || set(Rune.ToUpperInvariant(rune)) : set;
    }

    /// <param name="depth">The nesting depth of the character classes that are open.</param>
    private Predicate<Rune> ReadMember(int depth)
    {
        if (depth > 0 && Accept("[:"))
        {
            bool isInverted = Accept("^");
            return Inverted(Folded(CharacterSet.OfName(ReadUntil(":]"))), isInverted);
        }

        if (Accept("["))
        {
            return ReadClass(depth + 1);
        }

        if (Rest is ['\\', var letter and ('d' or 'D' or 's' or 'S' or 'w' or 'W' or 'p' or 'P'), ..])
        {
            Take(2);
            Predicate<Rune> set = char.ToLowerInvariant(letter) switch
            {
                'd' => Rune.IsDigit,
                's' => Rune.IsWhiteSpace,
                'w' => CharacterSet.IsWord,
                _ => Folded(CharacterSet.OfCategory(Accept("{") ? ReadUntil("}") : Take(1))),
            };
            return Inverted(set, char.IsAsciiLetterUpper(letter));
        }

        int first = ReadCharacter();
        int last = depth > 0 && Rest is ['-', not ']', ..] && Accept("-") ? ReadCharacter() : first;
        return Folded(first <= last ? rune => rune.Value >= first && rune.Value <= last : null);
    }

    private Predicate<Rune> ReadClass(int depth)
    {
        bool isInverted = Accept("^");
        List<Predicate<Rune>> members = [];
        do
        {
            // Reject the set operators for regex character classes, such as intersection and difference. They are not supported and must not be read as literal
            // characters.
            if (depth > NestingMax || Rest is ['&', '&', ..] or ['-', '-', ..] or ['~', '~', ..])
            {
                Fail();
            }

            members.Add(ReadMember(depth));
        }
        while (!IsInvalid && !Accept("]"));

        return rune =>
        {
            foreach (Predicate<Rune> member in members)
            {
                if (member(rune))
                {
                    return !isInverted;
                }
            }

            return isInverted;
        };
    }

    private int ReadCharacter()
    {
        if (!Accept("\\"))
        {
            return ReadRune().Value;
        }

        Rune escaped = ReadRune();
        int code = escaped.Value switch
        {
            'a' => '\a',
            'f' => '\f',
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'v' => '\v',
            'x' => ReadCode(2),
            'u' => ReadCode(4),
            'U' => ReadCode(8),
            _ => escaped.IsAscii && !Rune.IsLetterOrDigit(escaped) ? escaped.Value : -1,
        };
        if (!Rune.IsValid(code))
        {
            Fail();
        }

        return code;
    }

    private int ReadCode(int digits) =>
        int.TryParse(Accept("{") ? ReadUntil("}") : Take(digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int code) ? code : -1;
}
