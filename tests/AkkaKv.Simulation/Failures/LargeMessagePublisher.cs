using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Failures;

/// <summary>A client publishes large messages as fast as a node accepts them, mostly while another node is slow or cut off.</summary>
/// <remarks>
/// The publisher connects to a replica, which relays each message to every data node. It avoids the master, which would also put the messages into the
/// replication stream.
/// </remarks>
internal sealed class LargeMessagePublisher(FaultContext scene, SimulatedRespClient link)
{
    public static readonly SimulatedFault[] All =
        [new("bulk-publishing", (scene, _) => Plan(scene)) { Fits = options => options.HasBulkPublisher, ChanceMin = 1, LastsAllRound = true }];

    private const string Counted = "large messages";

    /// <summary>The most large messages published in one simulation, because each costs milliseconds of real time.</summary>
    private const int MessagesMax = 80;

    private const long TimeoutMs = 2_000;
    private const long TroubleMinMs = 2_000;

    private static readonly string[] Troubles = ["pause", "isolate", "cut-from-peers", "long-commands"];
    private static readonly string[][] Requests = [["PUBLISH", "bulk", new string('m', 1 << 20)], ["ROLE"]];

    private static bool Plan(FaultContext scene)
    {
        if (scene.World.Counts.GetValueOrDefault(Counted) >= MessagesMax)
        {
            return false;
        }

        scene.Later(scene.Random.Between(0, 4_000), () => Begin(scene));
        return true;
    }

    private static void Begin(FaultContext scene)
    {
        var world = scene.World;
        if (scene.Pick(world.DataHosts.Where(node => world.Monitoring.InfoOf(node) is { IsMaster: false })) is not { } replica)
        {
            return;
        }

        if (scene.Random.Chance(0.8) && scene.Pick(world.DataHosts.Except([replica])) is { } other)
        {
            scene.Lasting(TroubleMinMs, long.MaxValue, () => scene.Cause(scene.PickFault(Troubles), other));
        }

        world.Trace.Note("fault", $"a client publishes in bulk at {replica}");
        var link = world.Cli.Connect(replica, SimulatedClusterTopology.DataPort);
        scene.RepairWhenHealed(link.Close);
        new LargeMessagePublisher(scene, link).Publish();
    }

    private void Publish() => link.Send(Requests, TimeoutMs, (replies, _) =>
    {
        if (replies is not [{ IsError: false }, { Items: [{ Text: "slave" }, ..] }])
        {
            return;
        }

        scene.World.Count(Counted);
        if (scene.World.Counts[Counted] < MessagesMax && link.IsOpen)
        {
            Publish();
        }
    });
}
