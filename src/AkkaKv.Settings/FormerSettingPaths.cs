namespace AkkaKv.Settings;

/// <summary>Paths that settings had in earlier releases. Configurations and the file of CONFIG REWRITE may still use them.</summary>
public static class FormerSettingPaths
{
    private static readonly Dictionary<string, string> Moved = new(StringComparer.Ordinal) { [$"{RedisParameters.Section}.availability-zone"] = "akkakv.zone" };

    /// <summary>All setting paths that only earlier releases used.</summary>
    public static IEnumerable<string> All => Moved.Keys;

    /// <summary>Today's path of a setting.</summary>
    public static string Resolve(string path) => Moved.GetValueOrDefault(path, path);

    /// <summary>Moves a rewritten setting to its current path, whose default in reference.conf is the empty text rather than no value.</summary>
    internal static RewrittenSetting Resolve(RewrittenSetting setting) => Moved.TryGetValue(setting.Path, out var path)
        ? new RewrittenSetting(
            path, setting.Text, setting.InsteadOf == RewrittenSettings.FingerprintOf(null) ? RewrittenSettings.FingerprintOf("") : setting.InsteadOf)
        : setting;
}
