using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that a data node that discards its files leaves those of the sentinel in its process alone. The other sentinels would make up for the loss, so no
/// client would notice it.
/// </summary>
internal static class SentinelFileChecker
{
    public static void Watch(ClusterSimulation world)
    {
        HashSet<SimulatedNodeProcess> hadFile = [];
        world.Logged += (host, _) =>
        {
            if (host is not { HasData: true, HasSentinel: true, Process: { } process } || world.Options.Layout != DataNodeLayout.FoundShards)
            {
                return;
            }

            if (host.Disk.Files.Any(file => file.Path == $"{host.Directory}/sentinel.json"))
            {
                hadFile.Add(process);
            }
            else if (hadFile.Contains(process))
            {
                world.Fail("sentinel's file", $"{host.Name} has removed its sentinel.json");
            }
        };
    }
}
