using System.Text;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Cli.Prompting;

/// <summary>Recognises the lines that must stay out of the history.</summary>
/// <remarks>
/// The server's filter for MONITOR sees only valid commands. A line at the prompt may be unfinished, mistyped or meant for Redis, so this one hides more.
/// </remarks>
internal static class SecretLines
{
    /// <summary>Returns the name of the line's command if the line may hold a secret; otherwise null.</summary>
    public static string? Shorten(string line)
    {
        // A text from the clipboard may have several lines.
        foreach (var part in line.Split('\n').Prepend(line))
        {
            var words = InlineArgumentQuoting.Split(Encoding.UTF8.GetBytes(part))
                ?? part.Split([' ', '\t', '\r', '\n', '"', '\''], StringSplitOptions.RemoveEmptyEntries);
            if (FindName([.. words.SkipWhile(word => word.All(char.IsAsciiDigit)).Select(word => word.ToLowerInvariant())]) is { } name)
            {
                return name;
            }
        }

        return null;
    }

    private static string? FindName(string[] words) => words switch
    {
        ["auth", _, ..] => "AUTH",
        ["hello" or "migrate", .. var rest] when rest.Any(word => word is "auth" or "auth2") => words[0].ToUpperInvariant(),
        ["acl", "setuser", _, ..] => "ACL SETUSER",
        ["config" or "sentinel", _, .. var rest] when rest.SkipLast(1).Any(NamesSecret) => words[0].ToUpperInvariant(),
        _ when words.Any(HasLoginInUrl) => CommandGuide.Find(words)?.Name ?? "",
        _ => null,
    };

    private static bool NamesSecret(string word) => ConfigTable.Find(word)?.Is(SettingTraits.Password | SettingTraits.Secret) == true
        || ((string[])["pass", "secret", "rename-command"]).Any(part => word.Contains(part, StringComparison.Ordinal));

    private static bool HasLoginInUrl(string word) => word.Split("://", 2) is [_, var rest] && rest.Split('@') is [var login, _, ..]
        && (login.Contains(':') || !login.Contains('/'));
}
