using System.Text;

namespace AkkaKv.Keyspace.Values.Json.Paths;

/// <summary>Translates what RedisJSON's regular expressions, which are Rust's, commonly write otherwise than those of .NET, and measures them.</summary>
internal static class PatternSyntax
{
    private const long SizeCap = 1 << 24;

    private static readonly (string Name, string Members)[] NamedClasses =
    [
        ("[:alnum:]", "0-9A-Za-z"),
        ("[:alpha:]", "A-Za-z"),
        ("[:ascii:]", @"\x00-\x7F"),
        ("[:blank:]", @"\t "),
        ("[:cntrl:]", @"\x00-\x1F\x7F"),
        ("[:digit:]", "0-9"),
        ("[:graph:]", "!-~"),
        ("[:lower:]", "a-z"),
        ("[:print:]", " -~"),
        ("[:punct:]", @"!-/:-@\x5B-`{-~"),
        ("[:space:]", @"\t-\r "),
        ("[:upper:]", "A-Z"),
        ("[:word:]", "0-9A-Za-z_"),
        ("[:xdigit:]", "0-9A-Fa-f"),
    ];

    /// <param name="pattern">The pattern, valid or not.</param>
    /// <param name="size">How many characters and classes it has when its counted repetitions are written out.</param>
    public static string Translate(string pattern, out long size)
    {
        var result = new StringBuilder();
        var groups = new Stack<(long SizeBefore, bool WasMultiline)>();
        bool isMultiline = false;
        long last = 0;
        size = 0;
        for (int at = 0; at < pattern.Length;)
        {
            ReadOnlySpan<char> rest = pattern.AsSpan(at);
            int length = 1;
            if (TryReadCount(rest, out long count, out int countLength))
            {
                long repeated = Math.Min(last * Math.Max(count, 1), SizeCap);
                (size, last, length) = (size + repeated - last, repeated, countLength);
            }
            else if (rest.StartsWith("(?P<"))
            {
                groups.Push((size, isMultiline));
                result.Append("(?");
                at += 3;
                continue;
            }
            else if (rest[0] == '(')
            {
                // Flags hold to the end of their group, or of the enclosing one if they stand alone.
                int flagsEnd = rest.StartsWith("(?") ? 2 + rest[2..].IndexOfAnyExcept("imsx-") : 0;
                bool setsLines = flagsEnd > 2 && rest[..flagsEnd].Contains('m');
                bool inside = setsLines ? !rest[..rest.IndexOf('m')].Contains('-') : isMultiline;
                groups.Push((size, flagsEnd > 2 && rest[flagsEnd] == ')' ? inside : isMultiline));
                isMultiline = inside;
            }
            else if (rest[0] == ')' && groups.TryPop(out (long SizeBefore, bool WasMultiline) group))
            {
                (last, isMultiline) = (size - group.SizeBefore, group.WasMultiline);
            }
            else if (rest[0] is not ('*' or '+' or '?'))
            {
                (size, last) = (size + 1, 1);
                at += CopyAtom(rest, isMultiline, result);
                continue;
            }

            result.Append(rest[..length]);
            at += length;
        }

        return result.ToString();
    }

    /// <summary>Reads <c>{n}</c>, <c>{n,}</c> or <c>{n,m}</c>, and gives the last number.</summary>
    private static bool TryReadCount(ReadOnlySpan<char> rest, out long count, out int length)
    {
        count = 0;
        length = rest[0] == '{' ? 2 + rest[1..].IndexOfAnyExcept("0123456789,") : 0;
        if (length < 3 || rest[length - 1] != '}')
        {
            return false;
        }

        foreach (char digit in rest[1..(length - 1)].TrimEnd(','))
        {
            count = digit == ',' ? 0 : Math.Min((count * 10) + (digit - '0'), SizeCap);
        }

        return true;
    }

    /// <summary>Copies a character, an escape or a class, and returns its length in the pattern.</summary>
    private static int CopyAtom(ReadOnlySpan<char> rest, bool isMultiline, StringBuilder result)
    {
        if (rest[0] == '[')
        {
            return CopyClass(rest, result);
        }

        // In .NET the dollar sign also matches before a final line feed.
        int length = rest[0] == '\\' ? Math.Min(2, rest.Length) : 1;
        result.Append(rest[0] == '$' && !isMultiline ? @"\z" : rest[..length]);
        return length;
    }

    private static int CopyClass(ReadOnlySpan<char> rest, StringBuilder result)
    {
        int at = rest.StartsWith("[^") ? 2 : 1;
        at += rest[at..].StartsWith(']') ? 1 : 0;
        result.Append(rest[..at]);
        while (at < rest.Length && rest[at] != ']')
        {
            int length = rest[at] == '\\' ? Math.Min(2, rest.Length - at) : 1;
            ReadOnlySpan<char> members = rest.Slice(at, length);
            foreach ((string name, string named) in NamedClasses)
            {
                if (rest[at..].StartsWith(name))
                {
                    members = named;
                    length = name.Length;
                }
            }

            result.Append(members);
            at += length;
        }

        result.Append(at < rest.Length ? "]" : "");
        return at + 1;
    }
}
