using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>Which directory below <c>data-dir</c> a process keeps its files in.</summary>
/// <remarks>
/// A process with a configured name uses the directory of that name. A process without a name is identified by its address, yet must find its files after the
/// address changes: a container gets a new address at every start, and a port may be reconfigured. Several processes may share <c>data-dir</c>, and must never
/// open each other's files. A process therefore takes over the directory of another address only if that directory is the only candidate and no process has it
/// open. If the port differs, the process must also not be configured as a replica, because its master's data would replace the files.
/// </remarks>
/// <param name="Folder">The directory's name.</param>
/// <param name="Before">The address of the process that last used the directory, if that address was different.</param>
internal sealed record StateDirectoryChoice(string Folder, string? Before = null)
{
    /// <summary>
    /// Whether the chosen state directory was last used by a process on a different port. That process may be about to restart and need its directory back.
    /// </summary>
    public bool HasOtherPort(NodeSettings settings) => Before is not null && NodeDirectoryInfo.PortOf(Before) != NodeDirectoryInfo.PortOf(settings.Name);

    /// <summary>Chooses the directory for a process, without changing anything on the disk.</summary>
    /// <exception cref="IOException">The disk has failed.</exception>
    public static StateDirectoryChoice Of(IDisk disk, NodeSettings settings)
    {
        if (settings.OwnsDataDir)
        {
            return new StateDirectoryChoice(new SharedDataDirectory(disk, settings).ChooseFolder());
        }

        if (settings.IsNamed)
        {
            return new StateDirectoryChoice(settings.Name);
        }

        var homes = NodeDirectoryInfo.All(disk, settings.DataDir, directory => StateFiles.HasAny(disk, directory, settings));
        if (homes.FirstOrDefault(home => home.Address == settings.Name) is { } own)
        {
            return new StateDirectoryChoice(own.Folder);
        }

        var unnamed = homes.Where(home => home.Address is not null).ToList();
        if (unnamed is [var only] && MayTake(only, settings) && !StateDirectory.IsInUse(disk, Path.Combine(settings.DataDir, only.Folder)))
        {
            return new StateDirectoryChoice(only.Folder, only.Address);
        }

        return new StateDirectoryChoice(FreeFolder(settings, homes));
    }

    private static bool MayTake(NodeDirectoryInfo home, NodeSettings settings) =>
        settings.AutoShards is null
        && (home.Port == NodeDirectoryInfo.PortOf(settings.Name) || (settings.Replication.ReplicaOf is null && !settings.Cluster.Enabled));

    /// <summary>
    /// Returns a directory name made from the process's address. A number is appended if a process with another address already uses the directory of that
    /// name.
    /// </summary>
    private static string FreeFolder(NodeSettings settings, IReadOnlyList<NodeDirectoryInfo> homes)
    {
        var folder = settings.Name;
        for (var number = 2; homes.Any(home => home.Folder == folder); number++)
        {
            folder = $"{settings.Name}-{number}";
        }

        return folder;
    }
}
