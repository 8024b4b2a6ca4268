using AkkaKv.Platform;
using AkkaKv.Settings;
using Microsoft.Extensions.Logging;

namespace AkkaKv.Configuration;

/// <summary>The settings that CONFIG REWRITE has saved, as the last layer of a data node's configuration.</summary>
internal static class ConfigRewriteLayer
{
    /// <summary>
    /// Applies each saved setting, unless the configuration's value has changed since it was saved. A damaged file is an error, so that a node never starts
    /// without settings that an operator has saved.
    /// </summary>
    /// <param name="disk">The disk that holds the settings saved by CONFIG REWRITE.</param>
    /// <param name="directory">The node's own directory.</param>
    /// <param name="effective">The configuration; the saved settings are applied to it.</param>
    /// <param name="problems">Receives the configuration errors.</param>
    /// <returns>The paths of the saved settings that were applied, and of those that a changed configuration has overridden.</returns>
    public static (IReadOnlySet<string> Standing, IReadOnlyList<string> Overruled) Apply(
        IDisk disk, string directory, SettingsLayer effective, List<string> problems)
    {
        var standing = new HashSet<string>(StringComparer.Ordinal);
        var overruled = new List<string>();
        var file = new ConfigRewriteFile(disk, directory);
        try
        {
            foreach (ConfigRewriteEntry setting in file.Read())
            {
                string? declared = effective.Settings.TryGetValue(setting.Path, out (SettingEntry Entry, SettingSource Source) now) ? now.Entry.Text : null;
                if (ConfigRewriteFile.FingerprintOf(declared) != setting.InsteadOf || ComesFromFile(setting.Path, effective))
                {
                    overruled.Add(setting.Path);
                    continue;
                }

                standing.Add(setting.Path);
                if (setting.Text is { } text)
                {
                    effective.Set(setting.Path, LiteralSettingParser.Entry(text, declared is null ? null : now.Entry) with { IsRewritten = true },
                        new SettingSource(file.FilePath));
                }
                else
                {
                    effective.Remove(setting.Path);
                }
            }
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            problems.Add($"{file.FilePath}: {e.Message}");
        }
        return (standing, overruled);
    }

    /// <summary>
    /// Removes the settings saved by CONFIG REWRITE that a configuration change has overridden; otherwise they would apply again if the change were reverted.
    /// The caller must hold the state directory's lock.
    /// </summary>
    public static void Drop(IDisk disk, string directory, IReadOnlyList<string> overruled, ILogger log)
    {
        if (overruled.Count == 0)
        {
            return;
        }

        var file = new ConfigRewriteFile(disk, directory);
        try
        {
            file.Write([.. file.Read().Where(setting => !overruled.Contains(setting.Path))]);
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            NodeLog.RewriteNotDropped(log, file.FilePath, e.Message);
        }
    }

    private static bool ComesFromFile(string path, SettingsLayer effective) =>
        SecretSettings.Is(path) && effective.Settings.GetValueOrDefault(SecretSettings.FileSettingOf(path)).Entry is { Text.Length: > 0 };
}
