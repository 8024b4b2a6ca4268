using AkkaKv.Hocon;
using AkkaKv.Settings;

namespace AkkaKv.Configuration;

/// <summary>Turns a HOCON tree into flat settings: the full path of every value that is not an object.</summary>
internal static class HoconFlattener
{
    /// <summary>
    /// Lists the settings under the top-level HOCON key <paramref name="root"/>, in the order in which they are written. A setting whose value is <c>null</c>
    /// counts as not set and is left out.
    /// </summary>
    public static IEnumerable<(string Path, SettingEntry Entry)> Flatten(HoconObject document, string root) =>
        document.GetKey(root) is { } value ? Flatten(value, root) : [];

    private static IEnumerable<(string Path, SettingEntry Entry)> Flatten(HoconValue value, string path)
    {
        if (value.IsObject())
        {
            return value.GetObject()!.Items.SelectMany(item => Flatten(item.Value, SettingPath.Join(path, item.Key)));
        }

        if (value.IsArray())
        {
            string[] items = [.. value.GetArray().Select(Text)];
            return [(path, new SettingEntry(string.Join(',', items), items))];
        }
        return value.GetString() is { } text ? [(path, new SettingEntry(text))] : [];
    }

    private static string Text(HoconValue item) => item.IsString() ? item.GetString() ?? "" : item.ToString();
}
