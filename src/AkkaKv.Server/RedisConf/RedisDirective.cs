using AkkaKv.Definitions;
using AkkaKv.Settings;

namespace AkkaKv.Server.RedisConf;

/// <summary>One directive of a Redis configuration.</summary>
/// <param name="Location">The location, as file:line.</param>
/// <param name="Line">The directive's line number as redis-server counts it, with the command line's options after the file's lines.</param>
/// <param name="Text">The line's original text.</param>
/// <param name="Name">The directive's first word, in lower case.</param>
/// <param name="Words">The directive's arguments, unquoted.</param>
internal sealed record RedisDirective(string Location, int Line, string Text, string Name, IReadOnlyList<string> Words);

/// <summary>A configuration line that prevents the start, as it would in Redis.</summary>
/// <param name="location">The directive's location, as file:line.</param>
/// <param name="line">The directive's line number; see <see cref="RedisDirective.Line"/>.</param>
/// <param name="text">The line's original text.</param>
/// <param name="reason">The error, in Redis's wording where it has one.</param>
internal sealed class RedisConfException(string location, int line, string text, string reason) : FormatException($"{location}: {reason}")
{
    public RedisConfException(RedisDirective directive, string reason)
        : this(directive.Location, directive.Line, directive.Text, reason)
    {
    }

    /// <summary>Prints the error as redis-server does; tools look for these lines.</summary>
    public void Write(TextWriter error)
    {
        error.WriteLine();
        error.WriteLine($"*** FATAL CONFIG FILE ERROR (Redis {ReportedRedisVersions.Version}) ***");
        error.WriteLine($"Reading the configuration file, at line {line}");
        error.WriteLine($">>> '{Masked(text)}'");
        error.WriteLine(reason);
    }

    /// <summary>Masks the passwords in a line, because a container's output goes into widely read logs.</summary>
    private static string Masked(string line)
    {
        string[] words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        int shown = Array.ConvertAll(words, word => word.ToLowerInvariant()) switch
        {
            ["requirepass" or "masterauth" or "primaryauth" or "tls-key-file-pass" or "tls-client-key-file-pass", ..] => 1,
            ["user" or "rename-command", ..] or ["sentinel", "sentinel-pass", ..] => 2,
            ["sentinel", "auth-pass" or "rename-command", ..] => 3,
            _ => words.Length,
        };
        return words.Length > shown ? $"{string.Join(' ', words[..shown])} {SecretSettings.Mask}" : line;
    }
}
