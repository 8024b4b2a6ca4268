namespace AkkaKv.Settings;

/// <summary>
/// Paths of settings: names joined by dots. A name that contains a dot is quoted, as in HOCON: <c>akkakv.sentinel.masters."eu.orders".host</c>.
/// </summary>
public static class SettingPath
{
    /// <summary>Appends a name to a dotted setting path, and quotes the name if it contains a dot.</summary>
    public static string Join(string path, string name) => name.Contains('.') ? $"{path}.\"{name}\"" : $"{path}.{name}";

    /// <summary>Splits a dotted setting path into its names, and removes the quotes around them.</summary>
    public static string[] Split(string path)
    {
        var names = new List<string>();
        path += ".";
        for (int start = 0; start < path.Length;)
        {
            int quote = path[start] == '"' ? path.IndexOf("\".", start + 1, StringComparison.Ordinal) : -1;
            int dot = quote < 0 ? path.IndexOf('.', start) : quote + 1;
            names.Add(quote < 0 ? path[start..dot] : path[(start + 1)..quote]);
            start = dot + 1;
        }

        return [.. names];
    }
}
