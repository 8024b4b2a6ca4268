using AkkaKv.Settings;

namespace AkkaKv.Server.RedisConf;

/// <summary>One line of a configuration of Redis's.</summary>
/// <param name="Place">File and line, as compilers write them.</param>
/// <param name="Line">The line's number as redis-server counts, for which the options of the command line are lines behind the file's.</param>
/// <param name="Text">The line as it stands there.</param>
/// <param name="Name">The first word, in small letters.</param>
/// <param name="Words">The others, unquoted.</param>
internal sealed record RedisDirective(string Place, int Line, string Text, string Name, IReadOnlyList<string> Words);

/// <summary>A line with which Redis does not start.</summary>
/// <param name="place">File and line.</param>
/// <param name="line">See <see cref="RedisDirective.Line"/>.</param>
/// <param name="text">The line as it stands there.</param>
/// <param name="reason">Why, in Redis's words where it has some.</param>
internal sealed class RedisConfException(string place, int line, string text, string reason) : FormatException($"{place}: {reason}")
{
    public RedisConfException(RedisDirective directive, string reason)
        : this(directive.Place, directive.Line, directive.Text, reason)
    {
    }

    /// <summary>Says it as redis-server does; tools look for these lines.</summary>
    public void Write(TextWriter error)
    {
        error.WriteLine();
        error.WriteLine($"*** FATAL CONFIG FILE ERROR (Redis {Commands.RedisCompatibility.Version}) ***");
        error.WriteLine($"Reading the configuration file, at line {line}");
        error.WriteLine($">>> '{Masked(text)}'");
        error.WriteLine(reason);
    }

    /// <summary>The line without what it says of a password: what a container prints goes into logs that many read.</summary>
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
