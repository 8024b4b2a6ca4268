using AkkaKv.Simulation.Disks;
using AkkaKv.Simulation.Failures;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>Simulated faults that hit a backup tool's process, its connections and the disk that holds its archive.</summary>
internal sealed class BackupToolFaults(BackupToolMachine host, IReadOnlyList<string> names, FaultContext scene)
{
    private static readonly (string Name, Action<BackupToolFaults, SimulatedBackupToolProcess> Happen)[] All =
    [
        ("tool-kill", (_, process) => process.Kill()),
        ("tool-terminate", (_, process) => process.Terminate()),
        ("tool-power-cut", (faults, _) => faults.CutPower()),
        ("tool-crash-at-disk", (faults, process) => faults.CrashAtDisk(process)),
        ("tool-pause", (faults, process) => faults.Pause(process)),
        ("tool-cut-off", (faults, _) => faults.CutOff()),
        ("tool-reset-connections", (faults, process) => faults.ResetConnections(process)),
        ("tool-stall-connections", (faults, process) => faults.StallConnections(process)),
        ("full-store", (faults, _) => faults.FillStore()),
        ("failing-store", (faults, _) => faults.BreakStore()),
    ];

    private long _healedAtMs = -1;

    public static IEnumerable<string> Names => All.Select(fault => fault.Name);

    /// <summary>Whether fault injection was active at this simulation time or later.</summary>
    public bool WereOnSince(long timeMs) => timeMs <= _healedAtMs;

    public void Begin()
    {
        _healedAtMs = long.MaxValue;
        PlanNext(scene.Random.Pick(2_000, 6_000));
    }

    public void Heal()
    {
        _healedAtMs = scene.World.Queue.NowMs;
        scene.RepairAll();
    }

    /// <summary>Injects one fault after a delay, unless fault injection has ended by then.</summary>
    public void StrikeAfter(long delayMs) => scene.Later(delayMs, () =>
    {
        if (_healedAtMs != long.MaxValue || scene.Pick(names) is not { } name || scene.Pick(host.Running) is not { } process)
        {
            return;
        }

        scene.World.Trace.Note("fault", $"{name} at {process}");
        scene.World.Count(name);
        All.Single(fault => fault.Name == name).Happen(this, process);
    });

    private void PlanNext(long periodMaxMs) => scene.Later(scene.Random.Between(1, periodMaxMs), () =>
    {
        StrikeAfter(0);
        PlanNext(periodMaxMs);
    });

    private void CutPower() => host.CutPower();

    private void CrashAtDisk(SimulatedBackupToolProcess process)
    {
        Action? crash = scene.Random.Chance(0.5) ? CutPower : process.Kill;
        scene.RepairWhenHealed(() => crash = null);
        host.Disk.CrashAfter((int)scene.Random.Between(1, 12), () => crash?.Invoke(), scene.Random.Pick(Enum.GetValues<CrashPoint>()));
    }

    private void Pause(SimulatedBackupToolProcess process)
    {
        process.Pause();
        RepairLater(process.Resume);
    }

    private void CutOff()
    {
        var share = scene.Random.Pick(0.3, 1);
        if (scene.Pick(scene.World.Sites)!.Hosts.Where(_ => scene.Random.Chance(share)).ToArray() is { Length: > 0 } hosts)
        {
            RepairLater(BackupToolMachine.CutOff(hosts));
        }
    }

    private void ResetConnections(SimulatedBackupToolProcess process)
    {
        foreach (var end in process.Connections.Where(_ => scene.Random.Chance(0.5)))
        {
            end.Reset();
            end.Peer.Reset();
        }
    }

    private void StallConnections(SimulatedBackupToolProcess process)
    {
        foreach (var end in process.Connections.Where(_ => scene.Random.Chance(0.5)))
        {
            scene.Random.Pick(end, end.Peer).Stall(1000 * scene.DrawDurationMs());
        }
    }

    private void FillStore()
    {
        host.Disk.Capacity = host.Disk.Used + scene.Random.Pick(0, 100, 20_000);
        RepairLater(() => host.Disk.Capacity = null);
    }

    private void BreakStore()
    {
        var (disk, chance) = (host.Disk, scene.Random.Pick(0.2, 1));
        (disk.FailWrites, disk.FailFsyncs, disk.FailRenames) = scene.Random.Pick<(double, double, double)>((chance, 0, 0), (0, chance, 0), (0, 0, chance));
        RepairLater(() => (disk.FailWrites, disk.FailFsyncs, disk.FailRenames) = (0, 0, 0));
    }

    private void RepairLater(Action repair) => scene.RepairAfter(scene.DrawDurationMs(), repair);
}
