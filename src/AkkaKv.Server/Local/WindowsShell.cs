using System.Text.RegularExpressions;

namespace AkkaKv.Server.Local;

/// <summary>Formats a command line for both cmd and PowerShell, because a program cannot know which of them its user types in.</summary>
/// <remarks>No quoting hides a variable from both: cmd still expands <c>%NAME%</c>, and PowerShell <c>$NAME</c>.</remarks>
internal static partial class WindowsShell
{
    /// <summary>Formats a program's path and its arguments.</summary>
    public static string Line(IReadOnlyList<string> words) => string.Join(' ', [QuoteProgram(words[0]), .. words.Skip(1).Select(Quote)]);

    /// <summary>PowerShell takes a line that starts with a quote for a string, so the quote opens after the drive.</summary>
    private static string QuoteProgram(string path) => path is [_, ':', ..] ? path[..2] + Quote(path[2..]) : Quote(path);

    private static string Quote(string word) =>
        word.Length > 0 && word.All(character => char.IsLetterOrDigit(character) || @"\/._-+=:".Contains(character))
            ? word
            : $"\"{BackslashesBeforeQuote().Replace(word, "$0$0").Replace("\"", "\"\"")}\"";

    /// <summary>A backslash is an escape only where a quote follows, including the closing one.</summary>
    [GeneratedRegex("""\\+(?="|\z)""")]
    private static partial Regex BackslashesBeforeQuote();
}
