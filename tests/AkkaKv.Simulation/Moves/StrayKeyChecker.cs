using System.Text;
using System.Text.RegularExpressions;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Checks that a shard logs it when it loads a backup with keys of slots that it no longer owns, as happens if the backup predates a slot move. Such keys must
/// not be dropped silently.
/// </summary>
internal static partial class StrayKeyChecker
{
    private const long AnswerMaxMs = 6_000;

    /// <summary>Runs a restore. If the backup has keys of slots that the shard does not own, checks that one of the shard's nodes logs this.</summary>
    public static void Check(ClusterSimulation world, List<SimulatedHost> shard, byte[] backup, Action restore)
    {
        var keys = LastingKey().Matches(Encoding.Latin1.GetString(backup)).Select(match => match.Value).ToList();
        var strayBefore = ForeignOf(world, shard, keys);
        var isLogged = false;
        world.Logged += OnLogged;
        restore();
        var stray = ForeignOf(world, shard, strayBefore);
        world.Logged -= OnLogged;
        if (stray.Count == 0)
        {
            return;
        }

        world.Count("restores with stray keys");
        if (!isLogged)
        {
            throw new InvariantViolation(
                "stray keys", $"the backup has {stray.Count} keys of other shards' slots, such as {stray[0]}, but no node that loaded it has logged that");
        }

        void OnLogged(SimulatedHost host, string line) =>
            isLogged |= shard.Contains(host) && line.Contains("of slots that its shard does not own", StringComparison.Ordinal);
    }

    /// <summary>Returns those of the given keys whose hash slots the shard does not own, according to its master; empty if it has no master.</summary>
    private static List<string> ForeignOf(ClusterSimulation world, List<SimulatedHost> shard, List<string> keys)
    {
        if (keys.Count == 0 || !world.Options.HasShards || world.Monitoring.Masters.Intersect(shard).FirstOrDefault() is not { } master)
        {
            return [];
        }

        List<ClusterNodesLine>? nodes = null;
        world.Cli.Ask(master, SimulatedClusterTopology.DataPort, ["CLUSTER", "NODES"], reply => nodes = ClusterNodesLine.Read(reply));
        world.RunUntil(() => nodes is not null, AnswerMaxMs);
        return nodes?.Find(node => node is { IsMyself: true, IsMaster: true }) is { Slots: var owned }
            ? keys.FindAll(key => KeySlot.Of(Encoding.ASCII.GetBytes(key)) is var slot && !owned.Any(range => range.First <= slot && slot <= range.Last))
            : [];
    }

    /// <summary>
    /// Matches the names of the workload's keys that never expire during a simulation. The names are too short to be compressed, so they can be found in an RDB
    /// file's raw bytes.
    /// </summary>
    [GeneratedRegex(@"\{w\d+\}\d:(string|list|hash)")]
    private static partial Regex LastingKey();
}
