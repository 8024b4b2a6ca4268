using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Moves;

namespace AkkaKv.Simulation.Operators;

/// <summary>An operator moves slots, and adds or removes shards.</summary>
internal static class ReshardingOperatorActions
{
    public static readonly SimulatedFault[] All =
    [
        .. SlotMoveOperations.All,
        .. MoveFaults.All,
        .. MoveBlockingMisconfigurations.All,
        .. LargeValueWriterClient.All,
        new("drain", Drain) { Fits = options => options.HasShards },
        new("grow", (scene, _) => Grow(scene)) { Fits = options => options.HasShards, ChanceMin = 0.3 },
        new("shrink", Shrink) { Fits = options => options.Layout == DataNodeLayout.FoundShards, ChanceMin = 0.4 },
    ];

    private static bool Send(FaultContext scene, SimulatedHost host, params string[] command)
    {
        if (host.HasData)
        {
            scene.World.Cli.Order(host, command);
        }

        return host.HasData;
    }

    private static bool Drain(FaultContext scene, SimulatedHost host)
    {
        if (!Send(scene, host, "CLUSTER", "LEAVE", "ON"))
        {
            return false;
        }

        scene.RepairAfter(scene.DrawDurationMs(), () => Send(scene, host, "CLUSTER", "LEAVE", "OFF"));
        return true;
    }

    private static bool Grow(FaultContext scene)
    {
        var world = scene.World;
        var added = world.Hosts.Where(host => host is { HasData: true, IsWanted: false, Process: null }).ToList();
        if (added.Count == 0)
        {
            return false;
        }

        world.Topology.DeclaredShards = world.Options.Shards + 1;
        foreach (var host in added)
        {
            host.IsWanted = true;
            world.Queue.AfterMs(scene.Random.Between(0, 1_000), host.Start);
        }
        return true;
    }

    /// <summary>Stops some nodes for good, as scaling down does.</summary>
    private static bool Shrink(FaultContext scene, SimulatedHost host)
    {
        var world = scene.World;
        var perShard = world.Options.NodesPerShard;
        var candidates = world.DataHosts.Where(node => node is { HasSentinel: false, IsServing: true }).ToList();
        var leaving = (scene.Random.Chance(0.5) ? scene.GroupOf(host).Intersect(candidates) : candidates.OrderBy(_ => scene.Random.Next()))
            .Take(perShard).ToList();
        if (leaving.Count == 0 || world.DataHosts.Count() - leaving.Count < perShard)
        {
            return false;
        }

        leaving.ForEach(node => NodeRemoval.Begin(world, node));
        scene.Budget.NoteRemoval();
        return true;
    }
}
