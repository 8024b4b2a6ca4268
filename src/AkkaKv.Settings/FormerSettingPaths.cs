namespace AkkaKv.Settings;

/// <summary>Paths that settings had in earlier releases. Configurations and the file of CONFIG REWRITE may still use them.</summary>
public static class FormerSettingPaths
{
    private static readonly Dictionary<string, string> Moved = new(StringComparer.Ordinal) { [$"{RedisParameters.Section}.availability-zone"] = "akkakv.zone" };

    /// <summary>All setting paths that only earlier releases used.</summary>
    public static IEnumerable<string> All => Moved.Keys;

    /// <summary>Maps a setting's path from an earlier release to its current path; any other path is returned unchanged.</summary>
    public static string Resolve(string path) => Moved.GetValueOrDefault(path, path);

    /// <summary>
    /// Moves a setting saved by CONFIG REWRITE from its former path to its current one. A saved setting carries a fingerprint of the configured value that it
    /// overrides. A fingerprint of "no value" becomes that of an empty string, which is the new path's default in reference.conf.
    /// </summary>
    internal static ConfigRewriteEntry Resolve(ConfigRewriteEntry setting) => Moved.TryGetValue(setting.Path, out var path)
        ? new ConfigRewriteEntry(
            path, setting.Text, setting.InsteadOf == ConfigRewriteFile.FingerprintOf(null) ? ConfigRewriteFile.FingerprintOf("") : setting.InsteadOf)
        : setting;
}
