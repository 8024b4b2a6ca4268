namespace AkkaKv.Settings;

/// <summary>Which settings are secrets: never printed, logged or put into an error message.</summary>
public static class SecretSettings
{
    /// <summary>The text that is printed instead of a secret.</summary>
    public const string Mask = "********";

    private const string FileSuffix = "-file";

    /// <summary>Whether a setting is a secret, judged by the last part of its path.</summary>
    public static bool Is(string path)
    {
        ReadOnlySpan<char> name = path.AsSpan(path.LastIndexOf('.') + 1);
        return name is "secret" or "previous-secret" or "rules" or "rename-commands" || name.EndsWith("password", StringComparison.Ordinal);
    }

    /// <summary>The setting that names the file of a secret.</summary>
    public static string FileSettingOf(string path) => path + FileSuffix;

    /// <summary>
    /// For a secret setting <c>X</c>, returns <c>X-file</c>, which reads the same secret from a file, and vice versa. Returns null for settings that are not
    /// secrets.
    /// </summary>
    public static string? AlternativeOf(string path) =>
        Is(path) ? FileSettingOf(path)
        : path.EndsWith(FileSuffix, StringComparison.Ordinal) && Is(path[..^FileSuffix.Length]) ? path[..^FileSuffix.Length]
        : null;
}
