using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Truncates a damaged incremental AOF file at the offset that the node reports, as the manual tells operators to. Without <c>appendfsync always</c>, a power
/// cut can leave unwritten disk blocks before the end of the file. A node cannot tell such a gap from corruption, and exits unless its shard uses a quorum.
/// </summary>
internal static partial class AofIncrementRepair
{
    /// <summary>
    /// In a simulated cluster without a quorum, truncates the damaged AOF files of nodes that repeatedly fail to start. Returns whether any file was truncated.
    /// </summary>
    public static bool TryRun(ClusterSimulation world)
    {
        if (world.Options is { HasQuorum: true } or { AppendFsync: "always" })
        {
            return false;
        }

        return world.DataHosts.Count(node => node is { IsServing: false, FailedStarts: > 2 } && TryTruncate(world, node)) > 0;
    }

    /// <summary>
    /// If a node has reported a damaged offset in its last incremental AOF file, truncates the file there and deletes <c>quorum.json</c>, as the node's log
    /// advises.
    /// </summary>
    public static bool TryTruncate(ClusterSimulation world, SimulatedHost node)
    {
        if (Damage().Match(node.StartError) is not { Success: true, Groups: var damage })
        {
            return false;
        }

        var (path, offset) = (damage["path"].Value, long.Parse(damage["offset"].Value, CultureInfo.InvariantCulture));
        node.Kill();
        var disk = node.Disk.Mount();
        if (!disk.FileExists(path) || !IsLastWithCommands(disk, path))
        {
            return false;
        }

        world.Count("truncate-increment");
        world.Trace.Note(node.Name, $"has {path} truncated at {offset}");
        new StateFile(disk, Path.GetDirectoryName(Path.GetDirectoryName(path))!, "quorum.json").Delete();
        using var file = disk.Open(path, FileMode.Open, FileAccess.Write);
        file.SetLength(offset);
        file.Sync();
        node.NoteRepair();
        return true;
    }

    private static bool IsLastWithCommands(IDisk disk, string path)
    {
        var directory = Path.GetDirectoryName(path)!;
        var manifest = AofManifest.Parse(disk.ReadAllBytes(Path.Combine(directory, "appendonly.aof.manifest")));
        return manifest.Increments.Select(increment => Path.Combine(directory, increment.Name))
            .LastOrDefault(increment => disk.GetLength(increment) > 0) == path;
    }

    [GeneratedRegex(@"(?<path>/\S+\.incr\.aof): .*? at offset (?<offset>\d+)")]
    private static partial Regex Damage();
}
