using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Links;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Faults that target slot moves. A move of a few keys takes only milliseconds, so randomly timed faults would miss it. These faults slow a move down, or are
/// triggered when it enters a given state.
/// </summary>
internal static class MoveFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("slow-moves", SlowDown) { Fits = options => options.HasShards, ChanceMin = 0.6, LastsAllRound = true },
        new("cuts-during-moves", (scene, _) => DuringMoves(scene, CutChance, Cut))
        {
            Fits = options => options.HasShards,
            ChanceMin = 0.4,
            LastsAllRound = true,
        },
        new("failovers-during-moves", (scene, _) => DuringMoves(scene, FailoverChance, FailOver))
        {
            Fits = options => options.HasShards,
            ChanceMin = 0.4,
            LastsAllRound = true,
        },
    ];

    /// <summary>Connections between masters are far slower than all others, as between regions.</summary>
    private static bool SlowDown(FaultContext scene, SimulatedHost host)
    {
        var world = scene.World;
        List<SimulatedTcpEndpoint> slowed = [];
        world.Fabric.Opened += OnOpened;
        scene.RepairWhenHealed(() =>
        {
            world.Fabric.Opened -= OnOpened;
            slowed.ForEach(end => end.ExtraDelayUs = 0);
        });
        return true;

        void OnOpened(SimulatedTcpEndpoint client)
        {
            var masters = world.Monitoring.Masters.Where(master => master.Address == client.Host || master.Address == client.Peer.Host).ToList();
            if (client.Peer.Port != SimulatedClusterTopology.DataPort || masters is not [var one, var other] || world.Monitoring.ShardOf(one).Contains(other))
            {
                return;
            }

            // Keep the added delay below 2 s, because a slot handover is abandoned if the target shard takes that long to answer.
            client.ExtraDelayUs = 1000 * scene.Random.Pick(50, 150, 150, 700, 1_000, 1_500);
            slowed.Add(client);
        }
    }

    /// <summary>
    /// Injects a fault each time a slot move enters a new state, with the probability given for that state, until the simulation repairs all faults.
    /// <paramref name="strike"/> injects the fault, and gets the move and its target node.
    /// </summary>
    public static bool DuringMoves(FaultContext scene, Func<string, double> chanceOf, Action<FaultContext, ObservedSlotMove, SimulatedHost> strike)
    {
        scene.World.Moves.Entered += OnEntered;
        scene.RepairWhenHealed(() => scene.World.Moves.Entered -= OnEntered);
        return true;

        void OnEntered(ObservedSlotMove move)
        {
            if (move.Target is { } target && scene.Random.Chance(chanceOf(move.State)))
            {
                strike(scene, move, target);
            }
        }
    }

    /// <summary>The probability of cutting a network link when a slot move enters the given state. The cut affects the later stages of the move.</summary>
    private static double CutChance(string state) => state switch
    {
        ObservedSlotMove.Connecting => 0.2,
        ObservedSlotMove.Paused => 0.6,
        ObservedSlotMove.Copying or ObservedSlotMove.Following => 0.1,
        _ => 0,
    };

    /// <summary>
    /// The probability of a failover when a slot move enters a state. A failover matters most while the slots' new owner is being decided, a state that is
    /// usually too short to observe.
    /// </summary>
    private static double FailoverChance(string state) => state switch
    {
        ObservedSlotMove.Deciding => 0.8,
        ObservedSlotMove.Copying or ObservedSlotMove.Following or ObservedSlotMove.Paused or ObservedSlotMove.Succeeded => 0.08,
        _ => 0,
    };

    /// <summary>
    /// Cuts one of the three network paths that a slot move needs: from the target to its replicas, from the source to the target, or from the source to the
    /// sentinels. The cut is usually shorter than a failover takes.
    /// </summary>
    private static void Cut(FaultContext scene, ObservedSlotMove move, SimulatedHost target)
    {
        var world = scene.World;
        var roll = scene.Random.Between(0, 9) + (move.State == ObservedSlotMove.Paused ? 5 : 0);
        var (one, others, port) = roll switch
        {
            < 6 => (target, world.Monitoring.ShardOf(target), SimulatedClusterTopology.DataPort),
            < 8 => (move.Source, [target], SimulatedClusterTopology.DataPort),
            _ => (move.Source, world.SentinelHosts.ToList(), SimulatedClusterTopology.ClusterPort),
        };
        var rules = MoveBlockingMisconfigurations.Block(world, [one], others, port, PacketDeliveryOutcome.Dropped);
        scene.RepairAfter(scene.Random.Between(200, 3_000), () => MoveBlockingMisconfigurations.Open(world, rules));
    }

    private static void FailOver(FaultContext scene, ObservedSlotMove move, SimulatedHost target) =>
        scene.Cause(scene.Random.Pick("failover", "failover", "kill"), scene.Random.Chance(0.7) ? target : move.Source);
}
