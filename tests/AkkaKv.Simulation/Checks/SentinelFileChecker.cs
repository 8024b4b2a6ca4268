using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Checks;

/// <summary>
/// Checks that when a data node discards its files, it does not delete the files of a sentinel in the same process. No client would notice that bug, because
/// the other sentinels would make up for the lost state.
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
