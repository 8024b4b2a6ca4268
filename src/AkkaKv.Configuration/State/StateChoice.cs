using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.Configuration.State;

/// <summary>Which directory below <c>data-dir</c> a process keeps its files in.</summary>
/// <remarks>
/// A process with a name has that of its name. One without a name is told from others by its address, and must find its files when that has changed: a container gets
/// another address with every start, and a port is changed in the configuration. Several processes may share <c>data-dir</c>, and must never open each other's files. So a directory goes over to
/// another address only where it is the only one that it can be, nobody has it open, and the process is not declared to follow a master, whose data would take the place of those that lie there.
/// </remarks>
/// <param name="Folder">The directory's name.</param>
/// <param name="Before">The address of the process that used it last, if that was another one.</param>
internal sealed record StateChoice(string Folder, string? Before = null)
{
    /// <summary>Whether another port was served from it. Such a process may be about to start, too.</summary>
    public bool HasOtherPort(NodeSettings settings) => Before is not null && NodeHome.PortOf(Before) != NodeHome.PortOf(settings.Name);

    /// <summary>Chooses for a process; looks, and changes nothing.</summary>
    public static StateChoice Of(IDisk disk, NodeSettings settings)
    {
        if (settings.OwnsDataDir)
            return new StateChoice("");
        if (settings.IsNamed)
            return new StateChoice(settings.Name);
        var homes = NodeHome.All(disk, settings.DataDir, directory => StateFiles.HasAny(disk, directory, settings));
        if (homes.FirstOrDefault(home => home.Address == settings.Name) is { } own)
            return new StateChoice(own.Folder);
        var unnamed = homes.Where(home => home.Address is not null).ToList();
        if (unnamed is [var only] && MayTake(only, settings) && !StateDirectory.IsInUse(disk, Path.Combine(settings.DataDir, only.Folder)))
            return new StateChoice(only.Folder, only.Address);
        return new StateChoice(FreeFolder(settings, homes));
    }

    private static bool MayTake(NodeHome home, NodeSettings settings) =>
        settings.FoundShards is null
        && (home.Port == NodeHome.PortOf(settings.Name) || (settings.Replication.ReplicaOf is null && !settings.Cluster.Enabled));

    /// <summary>The directory of the address, unless somebody took that with him to another one.</summary>
    private static string FreeFolder(NodeSettings settings, IReadOnlyList<NodeHome> homes)
    {
        var folder = settings.Name;
        for (var number = 2; homes.Any(home => home.Folder == folder); number++)
            folder = $"{settings.Name}-{number}";
        return folder;
    }
}
