using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Shuffles the data nodes' availability zones just before fault injection begins, and checks afterwards that the sentinels have spread each shard over the
/// zones again.
/// </summary>
internal sealed class ZoneSpreadCheck(ClusterSimulation world)
{
    /// <summary>The prefix of the log lines that sentinels write when they move nodes to spread a shard over the availability zones.</summary>
    public const string RepairLine = "To spread the shards over the zones";

    private const long BeginMaxMs = 40_000;
    private const long RepairMaxMs = 400_000;
    private const long StableMs = 3_000;

    private bool Applies => world.Options is { Layout: DataNodeLayout.FoundShards, Zones.Length: > 0 };

    /// <summary>
    /// Shuffles the data nodes' availability zones, and may start a spare node. If a shard is then badly spread over the zones, runs the simulation until the
    /// sentinels begin to repair that.
    /// </summary>
    public void Disturb()
    {
        if (!Applies)
        {
            return;
        }

        var nodes = world.DataHosts.ToList();
        foreach (var (node, zone) in nodes.Zip(nodes.Select(node => node.Zone).OrderBy(_ => world.Random.Next()).ToList()))
        {
            node.Zone = zone;
            world.Cli.Order(node, ["CONFIG", "SET", "availability-zone", zone], _ => world.Cli.Order(node, ["CONFIG", "REWRITE"]));
        }

        if (world.Random.Chance(0.4) && world.Hosts.FirstOrDefault(host => host is { HasData: true, IsWanted: false, Process: null }) is { } spare)
        {
            spare.IsWanted = true;
            spare.Start();
            world.Run(StableMs);
        }

        var hasBegun = false;
        void OnLogged(SimulatedHost host, string line) => hasBegun |= line.StartsWith(RepairLine, StringComparison.Ordinal);
        world.Logged += OnLogged;
        world.RunUntil(() => hasBegun || FindFlaw() is null, BeginMaxMs);
        world.Logged -= OnLogged;
        if (hasBegun)
        {
            world.Count("zone repair");
        }
    }

    /// <summary>Runs until the shards are spread over the zones. Returns false if the sentinels do not assign nodes by zone in this simulation.</summary>
    public bool Await()
    {
        if (!Applies)
        {
            return false;
        }

        var (flaw, seenAtMs) = ("", world.Queue.NowMs);
        bool IsDone()
        {
            if (FindFlaw() is { } found)
            {
                (flaw, seenAtMs) = (found, world.Queue.NowMs);
            }

            return world.Queue.NowMs - seenAtMs >= StableMs;
        }

        return world.RunUntil(IsDone, RepairMaxMs) ? true : throw new InvariantViolation("zones", flaw);
    }

    /// <summary>
    /// Describes a shard whose nodes could span more zones; null if there is none. Shards in this check have three members, so every additional zone is an
    /// improvement. Also null while a quorum member is gone, because the sentinels repair nothing then.
    /// </summary>
    private string? FindFlaw()
    {
        var masters = world.Monitoring.Masters.ToList();
        var shards = masters.Select(world.Monitoring.ShardOf).ToList();
        if (masters.Zip(shards).Any(shard => world.Monitoring.InfoOf(shard.First)!.Quorum!.Members.Count > shard.Second.Count))
        {
            return null;
        }

        foreach (var shard in shards)
        {
            foreach (var outsider in world.DataHosts.Except(shard).Except(masters))
            {
                var other = shards.Find(one => one.Contains(outsider));
                if (shard.Count < world.Options.NodesPerShard && other is null)
                {
                    return $"the shard of {string.Join(' ', shard)} lacks a member, and {outsider} is free";
                }

                if (shard.Except(masters)
                    .FirstOrDefault(replica => Gain(shard, outsider, replica) + (other is null ? 0 : Gain(other, replica, outsider)) > 0) is { } misplaced)
                {
                    return $"{outsider} should replace {misplaced} among {string.Join(' ', shard.Select(node => $"{node}/{node.Zone}"))}";
                }
            }
        }

        return null;
    }

    private int Gain(List<SimulatedHost> shard, SimulatedHost incoming, SimulatedHost outgoing) =>
        CountZones(shard.Except([outgoing]).Append(incoming)) - CountZones(shard);

    private int CountZones(IEnumerable<SimulatedHost> shard) => Math.Min(world.Options.NodesPerShard, shard.DistinctBy(node => node.Zone).Count());
}
