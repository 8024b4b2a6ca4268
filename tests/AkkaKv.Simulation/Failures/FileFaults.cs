using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Failures;

/// <summary>The data files of a member of a quorum are damaged, or replaced by older ones.</summary>
internal static class FileFaults
{
    public static readonly Fault[] All =
    [
        new("flip-bit", (scene, host) => Damage(scene, host, () => host.Disk.FlipBit(IsDataFile)?.ToString())) { Fits = options => options.HasQuorum },
        new("zero-end", ZeroEnd) { Fits = options => options is { HasQuorum: true, AppendFsync: not null } },
        new("older-copy", GoBackToCopy) { Fits = options => options.HasQuorum },
        new("restore-one-node", BackupRestore.RestoreOneNode) { Fits = BackupRestore.Fits },
    ];

    /// <summary>The files with keys, except those that a node has put aside.</summary>
    public static bool IsDataFile(string path) =>
        (path.EndsWith("/dump.rdb", StringComparison.Ordinal) || path.Contains("/appendonlydir/", StringComparison.Ordinal))
        && !path.Contains("/kept/", StringComparison.Ordinal) && !path.Contains("/former", StringComparison.Ordinal);

    /// <summary>Kills a node and damages its files. The delegate returns where, for the trace.</summary>
    private static bool Damage(FaultScene scene, Host host, Func<string?> damage)
    {
        if (!host.HasData || !scene.Budget.TrySpend(host))
            return false;
        scene.HoldDown(host);
        host.Kill();
        scene.World.Trace.Note(host.Name, $"has damage in {damage() ?? "no file"}");
        return true;
    }

    /// <summary>Across a restart of the machine such zeros look like an interrupted write, so the node must have served since the last one, and they do not outlast the next.</summary>
    private static bool ZeroEnd(FaultScene scene, Host host) =>
        !scene.Budget.IsSuspect(host) && scene.World.Monitoring.InfoOf(host) is { IsAtWork: true }
        && Damage(scene, host, () => host.Disk.ZeroEnd(path => IsDataFile(path) && path.EndsWith(".incr.aof", StringComparison.Ordinal), scene.Random.Pick(16, 512, 4_096)));

    /// <summary>A volume is restored from a snapshot, and the operator deletes <c>quorum.json</c> as the manual says.</summary>
    private static bool GoBackToCopy(FaultScene scene, Host host)
    {
        if (!host.HasData || host.HasSentinel)
            return false;
        var copy = host.Disk.Snapshot();
        scene.RepairAfter(scene.DrawDurationMs(), () =>
        {
            if (!scene.Budget.TrySpend(host))
                return;
            host.Kill();
            scene.World.Trace.Note(host.Name, "goes back to an older copy of its disk");
            host.Disk.Wipe();
            host.Disk.Restore(copy, path => !path.EndsWith("/quorum.json", StringComparison.Ordinal));
        });
        return true;
    }
}
