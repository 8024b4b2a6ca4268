using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>Parses setting values from environment variables or the command line. The values are taken literally, without HOCON's quoting or escapes.</summary>
internal static class LiteralSettingParser
{
    /// <summary>
    /// If the setting's default is a list, splits the text at commas; an empty text is the empty list. Brackets and quotes, as in a file, are accepted too.
    /// </summary>
    public static SettingEntry Entry(string text, SettingEntry? defaultValue)
    {
        if (defaultValue?.Items is null)
        {
            return new SettingEntry(text);
        }

        bool isAsInFile = text.StartsWith('[') && text.EndsWith(']');
        string[] items = (isAsInFile ? text[1..^1] : text).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (isAsInFile)
        {
            items = [.. items.Select(item => item is ['"', .. var inner, '"'] ? inner : item)];
        }

        return new SettingEntry(string.Join(',', items), items);
    }
}
