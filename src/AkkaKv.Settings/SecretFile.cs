using AkkaKv.Platform;

namespace AkkaKv.Settings;

/// <summary>The file from which a secret setting is read. After a rotation, the old secret is in <c>FILE.previous</c> beside it.</summary>
/// <param name="Setting">The path of the secret's setting, without <c>-file</c>.</param>
/// <param name="Path">The path of the file that holds the secret.</param>
public sealed record SecretFile(string Setting, string Path)
{
    /// <summary>The secret's current value.</summary>
    public RotatingSecret Secret { get; } = new(CurrentAndPreviousSecret.None);

    /// <summary>
    /// The paths of the secret's file and of its <c>.previous</c> file, in the order in which they must be read. A rotation writes the <c>.previous</c> file
    /// first, so a reader never sees the new secret without the old one.
    /// </summary>
    public IReadOnlyList<string> Paths => [Path, PreviousPath];

    /// <summary>Whether the secret decrypts a private key. Such a secret may be empty, and changes together with the key.</summary>
    public bool IsKeyPassword => Setting.StartsWith("akkakv.tls.", StringComparison.Ordinal);

    /// <summary>Whether the secret's file is a pipe, such as a shell's <c>&lt;(command)</c>. Reading a pipe again finds nothing, or blocks.</summary>
    public bool IsPipe { get; private set; }

    /// <summary>The shortest secret that is accepted, in characters.</summary>
    internal int LengthMin { get; init; }

    /// <summary>The secret's value before its last rotation, as given in the configuration. A <c>.previous</c> file takes precedence.</summary>
    internal string DeclaredPrevious { get; init; } = "";

    private string PreviousPath => Path + ".previous";

    /// <summary>
    /// Extracts the secret from file contents that were read from <see cref="Paths"/>. Returns an error message if the secret is unusable, otherwise null.
    /// </summary>
    public string? TryRead(FileGroupReadResult contents, out CurrentAndPreviousSecret secret)
    {
        secret = CurrentAndPreviousSecret.None;
        try
        {
            var current = Decode(contents, Path);
            if (current.Length == 0 && !IsKeyPassword)
            {
                return $"{Path} is empty";
            }

            var previous = contents.Exists(PreviousPath) ? Decode(contents, PreviousPath) : "";
            secret = new CurrentAndPreviousSecret(current, previous.Length > 0 ? previous : DeclaredPrevious);
            return null;
        }
        catch (Exception e) when (e is IOException or FormatException)
        {
            return e.Message;
        }
    }

    /// <summary>Reads the secret for the first time. Returns why it cannot be used, or null.</summary>
    internal string? Load(IDisk disk)
    {
        if (TryRead(FileGroupReadResult.Read(disk, Paths), out var secret) is { } problem)
        {
            return problem;
        }

        Secret.Change(secret);
        try
        {
            var target = disk.ResolveLinks(Path);
            IsPipe = target.Contains("/pipe:[", StringComparison.Ordinal) || (secret.IsSet && disk.GetStatus(target) is { Length: 0 });
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private string Decode(FileGroupReadResult contents, string path)
    {
        var text = contents.GetText(path).TrimEnd('\r', '\n');
        if (string.IsNullOrWhiteSpace(text))
        {
            return "";
        }

        // Reject a secret that is not valid UTF-8. All invalid bytes decode to the same replacement character, so different secrets would become equal.
        if (text.AsSpan().ContainsAny('\0', '\uFFFD'))
        {
            throw new FormatException($"{path} is not UTF-8 text");
        }

        return text.Length >= LengthMin ? text : throw new FormatException($"{path} has fewer than {LengthMin} characters");
    }
}
