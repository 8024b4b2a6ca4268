using System.Globalization;
using AkkaKv.Proof.Soak.Topology;

namespace AkkaKv.Proof.Soak.Watching;

/// <summary>The resource use of one run of a process at one moment.</summary>
/// <param name="AtUs">When the sample was taken, in microseconds of the run's clock.</param>
/// <param name="Name">The name of the sampled process.</param>
/// <param name="Start">How often the process had been started when it was sampled.</param>
/// <param name="ResidentKb">Resident memory in kilobytes.</param>
/// <param name="Handles">Open file descriptors.</param>
internal readonly record struct ResourceSample(long AtUs, string Name, int Start, long ResidentKb, int Handles);

/// <summary>Samples every process's resource use every few seconds. Needs /proc.</summary>
internal sealed class ResourceUsageSampler(SoakTestCluster topology, RunClock clock)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly List<ResourceSample> _samples = [];

    /// <summary>All resource samples; read them only after sampling has stopped.</summary>
    public IReadOnlyList<ResourceSample> Samples => _samples;

    /// <summary>Samples the processes' memory and handles until cancelled.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            foreach (NodeProcess node in topology.Nodes)
            {
                Look(node);
            }

            await Task.Delay(Period, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void Look(NodeProcess node)
    {
        try
        {
            string folder = $"/proc/{node.Id}";
            if (node.Id == 0 || !Directory.Exists(folder))
            {
                return;
            }

            string? line = File.ReadLines($"{folder}/status").FirstOrDefault(line => line.StartsWith("VmRSS:", StringComparison.Ordinal));
            if (line is null)
            {
                return;
            }

            long kb = long.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[1], CultureInfo.InvariantCulture);
            _samples.Add(new ResourceSample(clock.NowUs, node.Name, node.Starts, kb, Directory.EnumerateFiles($"{folder}/fd").Count()));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Skip this sample: the process has just exited, so its files in /proc are gone.
        }
    }
}
