namespace AkkaKv.Settings;

/// <summary>
/// Paths of settings: names joined by dots. A name that contains a dot is quoted, as in HOCON: <c>akkakv.sentinel.masters."eu.orders".host</c>.
/// </summary>
public static class SettingPath
{
    /// <summary>Appends a name to a path.</summary>
    public static string Join(string path, string name) => name.Contains('.') ? $"{path}.\"{name}\"" : $"{path}.{name}";

    /// <summary>The names of a path, without quotes.</summary>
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
