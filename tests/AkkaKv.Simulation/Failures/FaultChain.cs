using AkkaKv.Simulation.Clusters;

namespace AkkaKv.Simulation.Failures;

/// <summary>
/// Several faults at one host, one after the other: its disk misbehaves, things happen that make it write its files, and then it crashes. A disk's fault matters only when something is written,
/// and shows only after a restart, so independent faults seldom get that far.
/// </summary>
internal sealed class FaultChain(FaultScene scene, Host victim, Queue<string> steps)
{
    public static readonly Fault[] All = [new("disk-chain", Begin) { ChanceMin = 0.35 }];

    private const long PauseMaxMs = 4_000;
    private const long LookEveryMs = 250;
    private const long DowntimeMaxMs = 500;

    private static readonly string[] Troubles = ["full-disk", "failing-writes", "failing-fsyncs", "failing-renames", "slow-disk", "crash-at-rename", "crash-in-write"];
    private static readonly string[] Changes = ["terminate", "terminate", "fall-behind", "fall-behind", "sentinel-failover", "save", "rewrite"];
    private static readonly string[] Crashes = ["kill", "kill", "power-cut", "power-cut", "power-cut", "kill-group", "power-cut-group"];

    private Action? _repairDisk;

    private static bool Begin(FaultScene scene, Host host)
    {
        // Faults that overlap at one host would mostly find its process down.
        if (scene.Pick(scene.GroupOf(host).Where(member => member is { HasRouter: false, IsServing: true } && !scene.Budget.IsSuspect(member))) is not { } victim)
            return false;
        var random = scene.Random;
        var steps = Enumerable.Range(0, random.Pick(0, 1, 1, 1, 2)).Select(_ => scene.PickFault(Changes)).ToList();
        steps.Insert((int)random.Between(0, steps.Count), scene.PickFault(Troubles));
        new FaultChain(scene, victim, new Queue<string>(steps)).Step();
        return true;
    }

    private void Step()
    {
        if (!steps.TryDequeue(out var name))
        {
            Crash();
            return;
        }

        var (isTrouble, lengthMaxMs) = (Troubles.Contains(name), (steps.Count + 1) * PauseMaxMs);
        if (isTrouble)
            _repairDisk = scene.Lasting(lengthMaxMs, lengthMaxMs, () => scene.Cause(name, victim));
        else
            scene.Lasting(0, DowntimeMaxMs, () => scene.Cause(name, victim));

        // The next step comes in the middle of this one, or when the victim has got over it. Before the crash it should have worked for a while.
        if (steps.Count > 0 && scene.Random.Chance(isTrouble || _repairDisk is null ? 0.8 : 0.3))
            scene.Later(scene.Random.Between(0, 1_000), Step);
        else
            AwaitWork(scene.World.Queue.NowMs);
    }

    private void AwaitWork(long sinceMs) => scene.Later(LookEveryMs, () =>
    {
        const long EffectMs = 1_200;
        var isAtWork = scene.World.Monitoring.InfoOf(victim) is { IsAtWork: true } info && info.AskedAtMs > sinceMs + EffectMs;
        if (isAtWork || scene.World.Queue.NowMs - sinceMs >= PauseMaxMs - LookEveryMs)
            Step();
        else
            AwaitWork(sinceMs);
    });

    private void Crash()
    {
        scene.Lasting(0, 4 * DowntimeMaxMs, () => scene.Cause(scene.Random.Pick(Crashes), victim));
        scene.Later(scene.Random.Between(0, scene.Random.Pick(10, 2_000)), _repairDisk!);
    }
}
