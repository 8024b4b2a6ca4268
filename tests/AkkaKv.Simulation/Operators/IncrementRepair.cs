using System.Globalization;
using System.Text.RegularExpressions;
using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Operators;

/// <summary>
/// Without <c>appendfsync always</c>, a loss of power can leave a hole before the last block of an increment, which a node cannot tell from damage. Without a quorum it then exits, and the
/// manual tells the operator to truncate the increment at the offset that the node names.
/// </summary>
internal static partial class IncrementRepair
{
    /// <summary>Returns whether any node needed it.</summary>
    public static bool TryRun(ClusterWorld world)
    {
        if (world.Options is { HasQuorum: true } or { AppendFsync: "always" })
            return false;
        var damaged = world.DataHosts.Where(node => node is { IsServing: false, FailedStarts: > 2 } && Damage().IsMatch(node.StartError)).ToList();
        foreach (var node in damaged)
        {
            var damage = Damage().Match(node.StartError).Groups;
            node.Kill();
            world.Count("truncate-increment");
            world.Trace.Note(node.Name, $"has {damage["path"]} truncated at {damage["offset"]}");
            using var file = node.Disk.Mount().Open(damage["path"].Value, FileMode.Open, FileAccess.Write);
            file.SetLength(long.Parse(damage["offset"].Value, CultureInfo.InvariantCulture));
            file.Sync();
        }

        return damaged.Count > 0;
    }

    [GeneratedRegex(@"(?<path>/\S+\.incr\.aof): .*? at offset (?<offset>\d+)")]
    private static partial Regex Damage();
}
