using AkkaKv.Definitions.Parameters;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>Detects the files that nodes keep in their directories.</summary>
internal static class StateFiles
{
    /// <summary>Lists the names of the RDB and append-only files in a directory that a node with these settings would load.</summary>
    public static IReadOnlyList<string> Data(IDisk disk, string directory, NodeSettings settings)
    {
        var found = new List<string>();
        if (disk.FileExists(Path.Combine(directory, settings.Get(Setting.DbFileName))))
        {
            found.Add(settings.Get(Setting.DbFileName));
        }

        var appendOnly = Path.Combine(directory, settings.Get(Setting.AppendDirName));
        if (disk.DirectoryExists(appendOnly) && disk.ListFiles(appendOnly).Any(path => path.EndsWith(".manifest", StringComparison.Ordinal)))
        {
            found.Add(settings.Get(Setting.AppendDirName));
        }

        // Redis before version 7 keeps its append-only file directly in the data directory.
        if (disk.FileExists(Path.Combine(directory, settings.Get(Setting.AppendFileName))))
        {
            found.Add(settings.Get(Setting.AppendFileName));
        }

        return found;
    }

    /// <summary>Whether a directory contains a data node's data, or a file of settings saved by CONFIG REWRITE.</summary>
    public static bool HasDataOrSavedSettings(IDisk disk, string directory, NodeSettings settings) =>
        Data(disk, directory, settings).Count > 0 || disk.FileExists(Path.Combine(directory, "settings.json"));

    /// <summary>Whether a directory contains data or state files for any of the roles (data node, sentinel) that the given settings enable.</summary>
    public static bool HasAny(IDisk disk, string directory, NodeSettings settings) =>
        (settings.Has(RoleSet.Data) && (HasDataOrSavedSettings(disk, directory, settings)
            || disk.FileExists(Path.Combine(directory, ShardAssignmentFile.Name))))
        || (settings.Has(RoleSet.Sentinel) && disk.FileExists(Path.Combine(directory, "sentinel.json")));
}
