using AkkaKv.Backup;
using AkkaKv.Backup.Recovery;
using AkkaKv.Backup.Restoring;
using AkkaKv.Simulation.Backups;
using AkkaKv.Simulation.Checks;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Operators;

/// <summary>Does what <c>akkakv recover</c> does with copies of stopped machines' directories. The new cluster is another site.</summary>
internal sealed class SurvivorRecovery(ClusterSimulation world)
{
    private const long StepMaxMs = 300_000;

    private readonly BackupToolMachine _tool = new(world, world.Random.Fork());

    /// <summary>The losses that the operator has had to accept.</summary>
    public List<string> Losses { get; } = [];

    /// <summary>Copies a machine's directory to the operator's disk, and returns its path there.</summary>
    public string Copy(SimulatedHost host, Func<string, byte[], byte[]?>? change = null)
    {
        var copy = $"/copies/{world.Random.Next():x}";
        var files = host.Disk.Snapshot().Files.Where(file => file.Path.StartsWith(host.Directory + "/", StringComparison.Ordinal))
            .Select(file => (File: file, Bytes: change is null ? file.Bytes : change(file.Path, file.Bytes))).Where(one => one.Bytes is not null)
            .Select(one => one.File with { Path = copy + one.File.Path[host.Directory.Length..], Bytes = one.Bytes! });
        _tool.Disk.Restore(new DiskSnapshot([], [.. files]), path => path.StartsWith(copy + "/", StringComparison.Ordinal));
        return copy;
    }

    /// <summary>Founds a cluster of one machine, restores the copies into it, and returns that machine.</summary>
    public SimulatedHost Recover(params IEnumerable<string> copies)
    {
        world.Count("recover");
        var site = world.AddSite(RosterWorld.Plain, world.Random.Fork());
        site.Start();
        var founder = site.Hosts[0];
        if (new ConvergenceChecker(site).Await(StepMaxMs) is { } missing)
        {
            throw new InvariantViolation("recover", missing);
        }

        Losses.Clear();
        var process = _tool.Start(async (loop, stop) =>
        {
            using var data = await SurvivingData.OpenAsync(loop, copies, stop);
            data.Findings.Concat(data.Losses).ToList().ForEach(line => world.Trace.Note("recover", line));
            Losses.AddRange(data.Losses);
            var options = new RestoreOptions { WithSettings = data.Settings.Count > 0 };
            return await RestoreJob.FromDirectoriesAsync(loop, data, BackupToolMachine.AccessTo(founder), options, new JobProgress(), stop);
        });
        if (!world.RunUntil(() => process.HasEnded, StepMaxMs))
        {
            throw new InvariantViolation("recover", "the restore does not end");
        }

        process.GetResult();
        return founder;
    }
}
