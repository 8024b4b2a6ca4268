using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Failures;
using AkkaKv.Slots;

namespace AkkaKv.Simulation.Moves;

/// <summary>
/// Simulates an operator who moves hash slots. The commands go to any node that claims to be a master, even one that has been replaced or has lost its data.
/// </summary>
internal static class SlotMoveOperations
{
    private const long ToolTimeoutMs = 10_000;

    public static readonly SimulatedFault[] All =
    [
        new("move-slots", MoveOnce) { Fits = options => options.HasShards, ChanceMin = 0.8 },
        new("keep-moving-slots", KeepMoving) { Fits = options => options.Shards > 1, ChanceMin = 0.6, LastsAllRound = true },
        new("cancel-moves", Cancel) { Fits = options => options.HasShards },
    ];

    private static bool MoveOnce(FaultContext scene, SimulatedHost host)
    {
        var monitoring = scene.World.Monitoring;
        if ((monitoring.InfoOf(host) is { IsMaster: true } ? host : scene.Pick(monitoring.Masters)) is not { } source)
        {
            return false;
        }

        Move(scene, source);
        return true;
    }

    /// <summary>
    /// Keeps starting slot moves, normally one at a time. If a master cannot serve clients, a move away from that master starts at once, even while other moves
    /// are running.
    /// </summary>
    private static bool KeepMoving(FaultContext scene, SimulatedHost host)
    {
        var world = scene.World;
        Next();
        return true;

        void Next() => scene.Later(scene.Random.Between(200, 900), () =>
        {
            var troubled = world.DataHosts.Where(
                node => world.Monitoring.InfoOf(node) is { IsMaster: true, IsAtWork: false } && world.Moves.Active.All(move => move.Source != node));
            if (scene.Pick(troubled) is { } source)
            {
                Move(scene, source);
            }
            else if (world.Moves.Active.Count == 0)
            {
                MoveOnce(scene, scene.Pick(world.Monitoring.Masters) ?? host);
            }
            else if (scene.Random.Chance(0.1))
            {
                KeepSlot(scene, scene.Pick(world.Moves.Active)!.Source);
            }

            Next();
        });
    }

    private static void Move(FaultContext scene, SimulatedHost source) =>
        scene.World.Cli.Ask(source, SimulatedClusterTopology.DataPort, ["CLUSTER", "NODES"], reply =>
    {
        var masters = ClusterNodesLine.Read(reply).FindAll(node => node.IsMaster);
        if (masters.Find(node => node.IsMyself)?.Slots is not { Count: > 0 } owned || scene.Pick(masters.Where(node => !node.IsMyself)) is not { } target)
        {
            return;
        }

        var random = scene.Random;
        var chosen = owned[(int)random.Between(0, owned.Count - 1)];
        if (random.Chance(0.15))
        {
            Reshard(scene.World, source, (int)random.Between(chosen.First, chosen.Last), target.Id);
            return;
        }

        var bounds = owned.Where(range => range == chosen || random.Chance(0.6)).SelectMany(range =>
        {
            var length = Math.Max(1, range.Count / random.Pick(1, 1, 2, 2, 4));
            var first = random.Chance(0.5) ? range.First : range.Last - length + 1;
            return new[] { $"{first}", $"{first + length - 1}" };
        });
        scene.World.Cli.Order(source, ["CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", .. bounds, "NODE", target.Id]);
    });

    /// <summary>Sends the commands that <c>redis-cli --cluster reshard</c> sends to the source for one slot.</summary>
    private static void Reshard(ClusterSimulation world, SimulatedHost source, int slot, string targetId)
    {
        world.Trace.Note("operator", $"reshards slot {slot} of {source}");
        var link = world.Cli.Connect(source, SimulatedClusterTopology.DataPort);
        string[][] commands = [["CLUSTER", "SETSLOT", $"{slot}", "MIGRATING", targetId], ["CLUSTER", "SETSLOT", $"{slot}", "NODE", targetId],
            ["CLUSTER", "GETSLOTMIGRATIONS"]];
        link.Send(commands, ToolTimeoutMs, (replies, _) =>
        {
            link.Close();

            // Check the message field as well as the state, to be sure that the slot move has copied no keys yet. A move that reconnects after copying keys is
            // also in the connecting state, but has a message.
            if (replies is [{ IsError: false }, { IsError: false }, { Items: [var newest, ..] }]
                && SlotMoveMonitor.Field(newest, "slot_ranges").Text == $"{slot}-{slot}"
                && SlotMoveMonitor.Field(newest, "state").Text == ObservedSlotMove.Connecting && SlotMoveMonitor.Field(newest, "message").Text == "")
            {
                world.MoveChecker.NoteAcceptedUnchecked(SlotMoveMonitor.Field(newest, "name").Text);
            }
        });
    }

    private static bool Cancel(FaultContext scene, SimulatedHost host)
    {
        if (!host.HasData)
        {
            return false;
        }

        scene.World.MoveChecker.NoteCancellation(host, slot: null);
        scene.World.Cli.Order(host, ["CLUSTER", "CANCELSLOTMIGRATIONS"]);
        return true;
    }

    /// <summary>Does what <c>redis-cli --cluster fix</c> does for a slot, whether or not it is moving.</summary>
    private static void KeepSlot(FaultContext scene, SimulatedHost source)
    {
        var slot = (int)scene.Random.Between(0, KeySlot.Count - 1);
        scene.World.MoveChecker.NoteCancellation(source, slot);
        scene.World.Cli.Order(source, ["CLUSTER", "SETSLOT", $"{slot}", "STABLE"]);
    }
}
