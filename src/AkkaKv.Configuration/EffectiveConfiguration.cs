using AkkaKv.Hocon;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>
/// Writes the merged configuration as HOCON that can be loaded again. Secrets are masked, and each non-default value has a comment with its source.
/// </summary>
internal static class EffectiveConfiguration
{
    /// <summary>Writes the <c>akkakv</c> section of the merged configuration as HOCON.</summary>
    /// <param name="effective">The merged settings to write.</param>
    /// <param name="output">Receives the HOCON text.</param>
    /// <param name="masksSecrets">Whether secrets are masked; false only if the text is to be used as a configuration.</param>
    public static void Write(SettingsLayer effective, TextWriter output, bool masksSecrets = true)
    {
        var open = new List<string>();
        foreach ((string path, (SettingEntry entry, SettingSource source)) in Grouped(effective))
        {
            string[] parts = SettingPath.Split(path);
            int common = 0;
            while (common < open.Count && common < parts.Length - 1 && open[common] == parts[common])
            {
                common++;
            }

            Close(open, common, output);
            for (int depth = common; depth < parts.Length - 1; depth++)
            {
                output.WriteLine($"{Indent(depth)}{HoconText.Name(parts[depth])} {{");
                open.Add(parts[depth]);
            }
            output.WriteLine(
                $"{Indent(open.Count)}{HoconText.Name(parts[^1])} = {Show(path, entry, masksSecrets)}{(source.Where is null ? "" : $"  # {source.Where}")}");
        }
        Close(open, 0, output);
    }

    /// <summary>
    /// Orders the settings for output. Each section's settings stay together, in the order of reference.conf, and settings that only other files define come at
    /// the end of their section.
    /// </summary>
    private static IEnumerable<KeyValuePair<string, (SettingEntry Entry, SettingSource Source)>> Grouped(SettingsLayer effective)
    {
        var rank = new Dictionary<string, int>(StringComparer.Ordinal);
        string[] Sections(string path)
        {
            string[] names = SettingPath.Split(path);
            return [.. Enumerable.Range(1, names.Length - 1).Select(count => names.Take(count).Aggregate(SettingPath.Join))];
        }
        foreach (string path in effective.Settings.Keys)
        {
            foreach (string section in Sections(path).Append(path))
            {
                rank.TryAdd(section, rank.Count);
            }
        }
        string Key(string path) => string.Concat(Sections(path).Append(path).Select(section => rank[section].ToString("d6", null)));
        return effective.Settings
            .Where(setting => setting.Key.StartsWith("akkakv.", StringComparison.Ordinal))
            .OrderBy(setting => Key(setting.Key), StringComparer.Ordinal);
    }

    private static string Show(string path, SettingEntry entry, bool masksSecrets)
    {
        if (masksSecrets && SecretSettings.Is(path) && entry.Text.Length > 0)
        {
            return HoconText.Quote(SecretSettings.Mask);
        }

        return entry.Items is null ? HoconText.Value(entry.Text) : HoconText.List(entry.Items);
    }

    private static void Close(List<string> open, int depth, TextWriter output)
    {
        while (open.Count > depth)
        {
            open.RemoveAt(open.Count - 1);
            output.WriteLine($"{Indent(open.Count)}}}");
        }
    }

    private static string Indent(int depth) => new(' ', depth * 2);
}
