using System.Text;

namespace AkkaKv.Hocon;

/// <summary>Writes values as HOCON.</summary>
public static class HoconText
{
    /// <summary>Puts a text in double quotes, escaped as in JSON.</summary>
    public static string Quote(string text)
    {
        var quoted = new StringBuilder("\"");
        foreach (char character in text)
        {
            quoted.Append(character switch
            {
                '"' => "\\\"",
                '\\' => "\\\\",
                '\n' => "\\n",
                '\r' => "\\r",
                '\t' => "\\t",
                < ' ' => $"\\u{(int)character:x4}",
                _ => character.ToString(),
            });
        }
        return quoted.Append('"').ToString();
    }

    /// <summary>The name of a setting or section: in quotes unless it is a plain word.</summary>
    public static string Name(string text) =>
        text.Length > 0 && text.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '_') ? text : Quote(text);

    /// <summary>Formats a HOCON value: numbers, durations, sizes and words unchanged, everything else in double quotes.</summary>
    public static string Value(string text)
    {
        bool plain = text.Length > 0 && text != "null" && text.All(character => char.IsAsciiLetterOrDigit(character) || character == '-');
        return plain ? text : Quote(text);
    }

    /// <summary>Formats items as a HOCON list in brackets.</summary>
    public static string List(IEnumerable<string> items) => "[" + string.Join(", ", items.Select(Value)) + "]";
}
