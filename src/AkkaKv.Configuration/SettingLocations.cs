using AkkaKv.Platform;

namespace AkkaKv.Configuration;

/// <summary>Records the <c>file:line</c> at which each setting is defined in a HOCON file or in the files that it includes.</summary>
internal sealed class SettingLocations(IDisk disk)
{
    /// <summary>The location of each setting and section, by path.</summary>
    public Dictionary<string, string> Lines { get; } = new(StringComparer.Ordinal);

    /// <summary>The unquoted HOCON values that are directly followed by a comment marker, with no space before the marker.</summary>
    public List<(string Path, string Where)> CutByComment { get; } = [];

    /// <summary>Records the file and line of each setting in a HOCON text. The text must already have been parsed without errors.</summary>
    public void Locate(string file, string text, string prefix = "")
    {
        var cut = HoconLocator.Locate(text, (path, line) => Add(Join(prefix, path), $"{file}:{line}"), (at, name) =>
        {
            string included = Path.Combine(Path.GetDirectoryName(file) ?? "", name);
            Locate(included, disk.ReadAllText(included), Join(prefix, at));
        });
        CutByComment.AddRange(cut.Select(value => (Join(prefix, value.Path), $"{file}:{value.Line}")));
    }

    private static string Join(string prefix, string path) => prefix.Length == 0 ? path : path.Length == 0 ? prefix : $"{prefix}.{path}";

    private void Add(string path, string where)
    {
        // A HOCON path such as a.b.c also defines its parents a and a.b, so record this line for them too. A later explicit definition of a parent replaces
        // that location.
        for (int dot = path.IndexOf('.'); dot >= 0; dot = path.IndexOf('.', dot + 1))
        {
            Lines.TryAdd(path[..dot], where);
        }

        Lines[path] = where;
    }
}
