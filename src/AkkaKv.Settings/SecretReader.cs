using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>
/// Reads secret settings, each from <c>PATH</c> or from the file in <c>PATH-file</c>. All readers of one path share one <see cref="RotatingSecret"/>.
/// </summary>
/// <remarks>
/// If both a secret and its file are set, the later source of configuration wins, and setting both in one source is an error. An empty secret does not
/// replace a file.
/// </remarks>
internal sealed class SecretReader(SettingsReader reader)
{
    private readonly Dictionary<string, RotatingSecret> _secrets = new(StringComparer.Ordinal);
    private readonly List<SecretFile> _files = [];

    /// <summary>The secret files that were read so far.</summary>
    public IReadOnlyList<SecretFile> Files => _files;

    /// <summary>Reads a secret setting that reference.conf defines.</summary>
    /// <param name="path">The path of the secret's setting.</param>
    /// <param name="previous">The secret's value before its last rotation. A <c>.previous</c> file takes precedence.</param>
    /// <param name="fileLengthMin">The shortest secret that a file may hold.</param>
    public RotatingSecret Read(string path, string previous = "", int fileLengthMin = 0)
    {
        if (_secrets.TryGetValue(path, out var known))
        {
            return known;
        }

        var given = new CurrentAndPreviousSecret(reader.Text(path), previous);
        return _secrets[path] = Choose(path, given, reader.Text(SecretSettings.FileSettingOf(path)), fileLengthMin);
    }

    /// <summary>Reads an optional secret from a user-defined section; null if it is not given.</summary>
    public RotatingSecret? ReadOptional(string path)
    {
        var (given, file) = (reader.OptionalText(path), reader.OptionalText(SecretSettings.FileSettingOf(path)) ?? "");
        return given is null && file.Length == 0 ? null : Choose(path, new CurrentAndPreviousSecret(given ?? ""), file);
    }

    /// <summary>A secret that can only come from a file; null if none is named.</summary>
    public RotatingSecret? ReadOptionalFile(string path) =>
        reader.OptionalText(SecretSettings.FileSettingOf(path)) is { Length: > 0 } file ? Choose(path, CurrentAndPreviousSecret.None, file) : null;

    private RotatingSecret Choose(string path, CurrentAndPreviousSecret given, string fileName, int fileLengthMin = 0)
    {
        if (fileName.Length == 0)
        {
            return new RotatingSecret(given);
        }

        if (given.IsSet)
        {
            reader.Report(SecretSettings.FileSettingOf(path), $"expected nothing, because {path} is given");
        }

        var file = new SecretFile(path, fileName) { DeclaredPrevious = given.Previous, LengthMin = fileLengthMin };
        if (file.Load(reader.Disk) is { } problem)
        {
            reader.Report(SecretSettings.FileSettingOf(path), $"expected a file with the secret, but {problem}");
        }

        _files.Add(file);
        return file.Secret;
    }
}
