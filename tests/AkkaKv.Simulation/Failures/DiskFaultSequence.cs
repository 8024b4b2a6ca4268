using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// A sequence of faults at one host: its disk misbehaves, other events make it write its files, and then it crashes. Independent random faults seldom line up
/// like this, but a disk fault only shows after a write and a restart. When one sequence ends, the next begins.
/// </summary>
internal sealed class DiskFaultSequence(FaultContext scene, SimulatedHost victim, Queue<string> steps)
{
    public static readonly SimulatedFault[] All = [new("disk-chain", (scene, _) => PlanNext(scene)) { ChanceMin = 0.25, LastsAllRound = true }];

    private const long PauseMaxMs = 3_000;
    private const long LookEveryMs = 200;
    private const long DowntimeMaxMs = 500;

    /// <summary>How long to wait for an injected fault's effect to appear in the affected node's INFO.</summary>
    private const long EffectMs = 800;

    private static readonly string[] Troubles = ["full-disk", "failing-writes", "failing-fsyncs", "failing-renames", "slow-disk", "crash-at-rename",
        "crash-in-write"];
    private static readonly string[] Changes = ["terminate", "terminate", "fall-behind", "fall-behind", "sentinel-failover", "save", "rewrite"];
    private static readonly string[] Crashes = ["kill", "kill", "kill", "power-cut", "power-cut", "power-cut", "power-cut", "kill-group", "power-cut-group"];

    private Action? _repairDisk;

    private static bool PlanNext(FaultContext scene)
    {
        scene.Later(scene.Random.Between(LookEveryMs, 1_000), () => Begin(scene));
        return true;
    }

    private static void Begin(FaultContext scene)
    {
        var (world, random) = (scene.World, scene.Random);
        var candidates = random.Chance(0.9)
            ? world.DataHosts.Where(node => world.Monitoring.InfoOf(node) is { IsAtWork: true })
            : world.SentinelHosts.Where(sentinel => sentinel.IsServing);
        if (scene.Pick(candidates) is not { } victim)
        {
            PlanNext(scene);
            return;
        }

        var steps = Enumerable.Range(0, random.Pick(0, 1, 1, 1, 1, 2)).Select(_ => scene.PickFault(Changes)).ToList();
        steps.Insert((int)random.Between(0, steps.Count), scene.PickFault(Troubles));
        new DiskFaultSequence(scene, victim, new Queue<string>(steps)).Step();
    }

    private void Step()
    {
        if (!steps.TryDequeue(out var name))
        {
            scene.Lasting(0, DowntimeMaxMs, () => scene.Cause(scene.Random.Pick(Crashes), victim));
            End();
            return;
        }

        // Decide whether the next fault overlaps the current one or waits until the host has recovered. The host should run for a while before the fault
        // sequence ends with a crash.
        var isTrouble = Troubles.Contains(name);
        var overlaps = steps.TryPeek(out var next) && (isTrouble || (Troubles.Contains(next) && scene.Random.Chance(0.7)));
        var gapMs = overlaps ? scene.Random.Between(0, 500) : 0;
        var durationMs = isTrouble ? (steps.Count + 1) * PauseMaxMs : gapMs;
        var hasHappened = false;
        var repair = scene.Lasting(durationMs, durationMs + DowntimeMaxMs, () => hasHappened = scene.Cause(name, victim));
        if (isTrouble)
        {
            _repairDisk = repair;
        }

        if (isTrouble && !hasHappened)
        {
            End();
        }
        else if (overlaps || !hasHappened)
        {
            scene.Later(gapMs, Step);
        }
        else
        {
            AwaitWork(scene.World.Queue.NowMs);
        }
    }

    private void AwaitWork(long sinceMs) => scene.Later(LookEveryMs, () =>
    {
        var isAtWork = scene.World.Monitoring.InfoOf(victim) is { IsAtWork: true } info && info.AskedAtMs > sinceMs + EffectMs;
        if (isAtWork || scene.World.Queue.NowMs - sinceMs >= PauseMaxMs - LookEveryMs)
        {
            Step();
        }
        else
        {
            AwaitWork(sinceMs);
        }
    });

    /// <summary>
    /// Ends the fault sequence. The disk is repaired after a random delay, so the crashed host may restart either before or after the repair.
    /// </summary>
    private void End()
    {
        scene.Later(scene.Random.Between(0, scene.Random.Pick(10, 1_000)), _repairDisk!);
        PlanNext(scene);
    }
}
