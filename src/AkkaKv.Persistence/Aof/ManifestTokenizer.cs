using System.Globalization;
using System.Text;

namespace AkkaKv.Persistence.Aof;

/// <summary>Splits and quotes the words of a manifest line, with the quoting rules of redis.conf.</summary>
internal static class ManifestTokenizer
{
    /// <summary>
    /// Splits a line of the AOF manifest into words at whitespace. Returns false if a quote is not closed, or if a closing quote is followed by anything but
    /// whitespace.
    /// </summary>
    public static bool TrySplit(string line, out List<string> words)
    {
        words = [];
        for (var at = 0; at < line.Length;)
        {
            if (char.IsWhiteSpace(line[at]))
            {
                at++;
                continue;
            }

            if (!TryWord(line, ref at, out var word))
            {
                return false;
            }

            words.Add(word);
        }

        return true;
    }

    /// <summary>Quotes a file name for a manifest line, if necessary.</summary>
    public static string Quote(string name)
    {
        if (name.Length > 0 && name.All(letter => letter is > ' ' and not ('"' or '\'' or '\\') and not (char)0x7f))
        {
            return name;
        }

        var quoted = new StringBuilder("\"");
        foreach (var letter in name)
        {
            if (letter is '"' or '\\')
            {
                quoted.Append('\\').Append(letter);
            }
            else if (letter is < ' ' or (char)0x7f)
            {
                quoted.Append(CultureInfo.InvariantCulture, $"\\x{(int)letter:x2}");
            }
            else
            {
                quoted.Append(letter);
            }
        }

        return quoted.Append('"').ToString();
    }

    private static bool TryWord(string line, ref int at, out string word)
    {
        var text = new StringBuilder();
        var quote = line[at] is '"' or '\'' ? line[at++] : '\0';
        while (at < line.Length)
        {
            var letter = line[at];
            if (quote == '\0' ? char.IsWhiteSpace(letter) : letter == quote)
            {
                break;
            }

            text.Append(letter == '\\' && quote != '\0' && at + 1 < line.Length ? Escaped(line, quote, ref at) : letter);
            at++;
        }

        word = text.ToString();
        if (quote == '\0')
        {
            return true;
        }

        var isClosed = at < line.Length;
        at++;
        return isClosed && (at >= line.Length || char.IsWhiteSpace(line[at]));
    }

    /// <summary>Decodes an escape sequence, and moves <paramref name="at"/> to its last character.</summary>
    private static char Escaped(string line, char quote, ref int at)
    {
        if (quote == '\'')
        {
            return line[at + 1] == '\'' ? line[++at] : '\\';
        }

        if (line[at + 1] == 'x' && at + 3 < line.Length
            && byte.TryParse(line.AsSpan(at + 2, 2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var value))
        {
            at += 3;
            return (char)value;
        }

        return line[++at] switch
        {
            'n' => '\n',
            'r' => '\r',
            't' => '\t',
            'b' => '\b',
            'a' => '\a',
            var other => other,
        };
    }
}
