using AkkaKv.Configuration;
using AkkaKv.Hocon;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>The <c>--set</c> options of <c>akkakv start</c>. Those of the first start become part of the configuration; later ones hold for one run.</summary>
internal static class StartOptions
{
    /// <summary>The lines of a configuration file that have the same effect as the options.</summary>
    public static IEnumerable<string> ToHocon(LoadedConfiguration loaded, IEnumerable<string> sets) =>
        from path in PathsOf(sets)
        let entry = loaded.Effective.Settings[path].Entry
        let value = entry.Items is { } items ? HoconText.List(items) : HoconText.Value(entry.Text)
        select $"{string.Join('.', SettingPath.Split(path).Select(HoconText.Name))} = {value}";

    /// <summary>The paths of the options that a start without them would not have.</summary>
    public static IEnumerable<string> FindUnsaved(LoadedConfiguration loaded, LoadedConfiguration saved, IEnumerable<string> sets) =>
        from path in PathsOf(sets)
        where path.StartsWith("akkakv.", StringComparison.Ordinal)
        where !saved.Effective.Settings.TryGetValue(path, out var setting) || setting.Entry.Text != loaded.Effective.Settings[path].Entry.Text
        select path;

    /// <summary>The directory follows <c>--data-dir</c> alone, so that it can be moved.</summary>
    private static IEnumerable<string> PathsOf(IEnumerable<string> sets) => sets.Select(set => set.Split('=')[0].Trim()).Except(["akkakv.data-dir"]);
}
