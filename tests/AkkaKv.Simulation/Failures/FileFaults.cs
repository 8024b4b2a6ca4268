using AkkaKv.Persistence.Aof;
using AkkaKv.Platform;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Operators;

namespace AkkaKv.Simulation.Failures;

/// <summary>The data files of a member of a quorum are damaged, or replaced by older ones.</summary>
internal static class FileFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("flip-bit", FlipBit) { Fits = options => options.HasQuorum },
        new("zero-end", ZeroEnd) { Fits = options => options is { HasQuorum: true, AppendFsync: not null } },
        new("older-copy", GoBackToCopy) { Fits = options => options.HasQuorum },
        new("restore-one-node", BackupAndRestoreProcedure.RestoreOneNode) { Fits = BackupAndRestoreProcedure.Fits },
    ];

    /// <summary>Whether a path is one of a node's live RDB or append-only files, as opposed to an old copy that the node has set aside.</summary>
    public static bool IsDataFile(string path) =>
        (path.EndsWith("/dump.rdb", StringComparison.Ordinal) || path.Contains("/appendonlydir/", StringComparison.Ordinal))
        && !path.Contains("/kept/", StringComparison.Ordinal) && !path.Contains("/former", StringComparison.Ordinal);

    private static bool FlipBit(FaultContext scene, SimulatedHost host) => Damage(scene, host, () =>
    {
        if (host.Disk.FlipBit(IsDataFile) is not var (path, offset))
        {
            return null;
        }

        scene.World.Trace.Note(host.Name, $"has a flipped bit in {path} at offset {offset}");

        // Do not count the file as damaged if the flipped bit may be in an annotation of the append-only file (a line that starts with #), because the data may
        // then be unchanged.
        var before = host.Disk.Mount().ReadAllBytes(path).AsSpan(0, (int)offset);
        return before[(before.LastIndexOf((byte)'\n') + 1)..] is [] or [(byte)'#', ..] ? null : path;
    });

    /// <summary>
    /// Overwrites the end of a node's append-only file with zeros. After a reboot, such zeros would look like an interrupted write. The fault therefore applies
    /// only to a node that has served since its last reboot, and the zeros are gone after the next reboot.
    /// </summary>
    private static bool ZeroEnd(FaultContext scene, SimulatedHost host) => IsSound(scene, host) && Damage(scene, host, () =>
    {
        var path = host.Disk.ZeroEnd(path => IsDataFile(path) && path.EndsWith(".incr.aof", StringComparison.Ordinal), scene.Random.Pick(16, 512, 4_096));
        scene.World.Trace.Note(host.Name, $"has zeros at the end of {path ?? "no file"}");
        return path;
    });

    /// <summary>
    /// Kills a node and damages its files by calling the given delegate. The delegate returns the path of the file whose data it changed, or null.
    /// </summary>
    private static bool Damage(FaultContext scene, SimulatedHost host, Func<string?> damage)
    {
        var wasSound = IsSound(scene, host);
        if (!host.HasData || !scene.Budget.TrySpend(host))
        {
            return false;
        }

        scene.HoldDown(host);
        host.Kill();
        var loaded = wasSound ? ListAppendOnlyFiles(host) : [];
        if (damage() is { } path && loaded.Contains(path))
        {
            scene.World.OnDamaged(host);
        }

        return true;
    }

    /// <summary>
    /// Whether a node's data files are known to be intact: the node is serving, and no earlier fault may have cost it writes. Such files do not end in a
    /// partial write.
    /// </summary>
    private static bool IsSound(FaultContext scene, SimulatedHost host) =>
        !scene.Budget.IsSuspect(host) && scene.World.Monitoring.InfoOf(host) is { IsAtWork: true };

    private static List<string> ListAppendOnlyFiles(SimulatedHost host)
    {
        var (disk, directory) = (host.Disk.Mount(), $"{host.Directory}/appendonlydir");
        var manifest = $"{directory}/appendonly.aof.manifest";
        return disk.FileExists(manifest) ? [.. AofManifest.Parse(disk.ReadAllBytes(manifest)).FilesToLoad.Select(file => $"{directory}/{file.Name}")] : [];
    }

    /// <summary>
    /// Simulates restoring a node's disk from an older volume snapshot, after which the operator deletes <c>quorum.json</c> as the manual instructs.
    /// </summary>
    private static bool GoBackToCopy(FaultContext scene, SimulatedHost host)
    {
        if (!host.HasData || host.HasSentinel)
        {
            return false;
        }

        var copy = host.Disk.Snapshot();
        scene.RepairAfter(scene.DrawDurationMs(), () =>
        {
            if (!scene.Budget.TrySpend(host))
            {
                return;
            }

            host.Kill();
            scene.World.Trace.Note(host.Name, "goes back to an older copy of its disk");
            host.Disk.Wipe();
            host.Disk.Restore(copy, path => !path.EndsWith("/quorum.json", StringComparison.Ordinal));
        });
        return true;
    }
}
