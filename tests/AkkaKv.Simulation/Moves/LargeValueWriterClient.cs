using System.Text;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Simulation.Workloads;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// A simulated client that keeps overwriting a large value while its hash slot is being moved. Whether the move's target shard keeps up depends on the other
/// injected faults.
/// </summary>
internal sealed class LargeValueWriterClient(FaultContext scene, ObservedSlotMove move, SimulatedRespClient link, string key)
{
    public static readonly SimulatedFault[] All =
    [
        new("bulk-writes-during-moves", (scene, _) => MoveFaults.DuringMoves(scene, state => state == ObservedSlotMove.Following ? 0.7 : 0, Begin))
        {
            Fits = options => options.HasBulkWriter,
            ChanceMin = 1,
            LastsAllRound = true,
        },
    ];

    private const string Counted = "large writes during moves";

    /// <summary>The most large writes in one simulation, because each costs milliseconds of real time.</summary>
    private const int WritesMax = 200;

    /// <summary>
    /// The pause between large writes. It limits the data written between two timer ticks of the slot move's source to what <see cref="MoveMemoryChecker"/>
    /// tolerates.
    /// </summary>
    private const long PauseMs = 20;

    private const long TimeoutMs = 2_000;

    private static readonly string Value = new('v', 1 << 20);

    private static bool MayWrite(ClusterSimulation world) => world.Counts.GetValueOrDefault(Counted) < WritesMax;

    private static void Begin(FaultContext scene, ObservedSlotMove move, SimulatedHost target)
    {
        if (!MayWrite(scene.World))
        {
            return;
        }

        var key = Enumerable.Range(0, int.MaxValue).Select(number => $"bulk:{number}").First(name => move.Has(KeySlot.Of(Encoding.ASCII.GetBytes(name))));
        scene.World.Trace.Note("fault", $"a client writes {key} in bulk while it moves to {target}");
        var link = scene.World.Cli.Connect(move.Source, SimulatedClusterTopology.DataPort);
        scene.RepairWhenHealed(link.Close);
        new LargeValueWriterClient(scene, move, link, key).Write();
    }

    private void Write()
    {
        scene.World.Count(Counted);
        link.Call(["SET", key, Value], TimeoutMs, reply =>
        {
            if (reply is { IsError: false } && link.IsOpen && move.State == ObservedSlotMove.Following && MayWrite(scene.World))
            {
                scene.Later(PauseMs, Write);
            }
        });
    }
}
