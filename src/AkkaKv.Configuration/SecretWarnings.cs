using System.Text.RegularExpressions;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>Warns about configured secrets that are probably mistakes. No output shows a secret, so nothing else would reveal the mistake.</summary>
internal static partial class SecretWarnings
{
    /// <summary>Returns one warning for each suspicious secret, without any part of the secret.</summary>
    public static IEnumerable<string> Of(LoadedConfiguration loaded)
    {
        foreach (var (path, where) in loaded.CutByComment)
        {
            var isSecretInForce = SecretSettings.Is(path) && loaded.Effective.Settings.GetValueOrDefault(path).Source?.Where == where;
            if (isSecretInForce || path.StartsWith("define.", StringComparison.Ordinal))
            {
                yield return $"{where}: {path}: ends at # or //, which starts a comment. Put the value in double quotes, or a space before the comment";
            }
        }

        foreach (var (path, (entry, source)) in loaded.Effective.Settings)
        {
            if (SecretSettings.Is(path) && source.Where is not null && !entry.IsRewritten
                && Describe(path.EndsWith(".rules", StringComparison.Ordinal) ? entry.Text.Trim() : entry.Text) is { } doubt)
            {
                yield return $"{source.Where}: {path}: {doubt}";
            }
        }

        foreach (var file in loaded.Settings!.SecretFiles)
        {
            if (Describe(file.Secret.Current) is { } doubt)
            {
                yield return $"{file.Path}: {file.Setting}: {doubt}";
            }
        }
    }

    private static string? Describe(string secret) => secret switch
    {
        "" => null,
        SecretSettings.Mask => "is the mask that 'akkakv check' prints. Replace it with the real secret",
        ['\'', .., '\''] or ['"', .., '"'] or ['“' or '„' or '‘', .., '”' or '“' or '’'] =>
            "has quotes around it, which are part of the secret. HOCON removes only straight double quotes; variables and secret files need none",
        _ when Variable().IsMatch(secret) => "names a variable, which is not replaced here. In a HOCON file, write ${NAME} outside of quotes",
        _ when secret.AsSpan().Trim().Length < secret.Length =>
            "begins or ends with white space, which is part of the secret. Remove it unless clients send it too",
        _ when secret.Contains('\n') => "has several lines, which are all part of the secret. Put it on one line",
        _ => null,
    };

    /// <summary>Matches an unexpanded variable reference in the syntax of HOCON, shells, Kubernetes or Windows.</summary>
    [GeneratedRegex(@"\$\{\??[A-Za-z_][^{}\s]*\}|\$\([A-Z_][A-Z0-9_]*\)|^\$[A-Z_][A-Z0-9_]*$|^%[A-Z_][A-Z0-9_]*%$")]
    private static partial Regex Variable();
}
