using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Failures;

/// <summary>Faults that slow processes down without stopping them. None of them justifies replacing a master.</summary>
internal static class ProcessSlowdownFaults
{
    public static readonly SimulatedFault[] All =
    [
        new("long-commands", RunLongCommands),

        // Inject overload only when down-after-milliseconds is short. The fault's pauses grow with that setting, and longer ones would take too much simulated
        // time.
        new("overload", Overload) { Fits = options => options.DownAfterMs <= 1_000 },
        new("stalled-fsyncs", (scene, _) => StallFsyncs(scene)) { Fits = options => !options.SentinelsShareHosts },
    ];

    /// <summary>
    /// A simulated long command uses up its run time in timer ticks of this length, so that it makes no progress while its process is paused.
    /// </summary>
    private const long StepMs = 20;

    private const double PauseGrowth = 1.1;

    /// <summary>Keeps a node busy executing commands almost all the time, while the other threads of its process keep running.</summary>
    private static bool RunLongCommands(FaultContext scene, SimulatedHost host)
    {
        if (host is not { HasData: true, HasSentinel: false, IsServing: true, Process: { } process })
        {
            return false;
        }

        var (downAfterMs, isOver) = (scene.World.Options.DownAfterMs, false);
        scene.RepairAfter(scene.DrawDurationMs(), () => isOver = true);
        Begin();
        return true;

        void Begin()
        {
            process.Threads.HoldKeyspace();
            Advance(scene.Random.Between(downAfterMs / 2, 2 * downAfterMs));
        }

        void Advance(long leftMs) => process.Life.After(StepMs * 1000, () =>
        {
            if (leftMs > StepMs && !isOver)
            {
                Advance(leftMs - StepMs);
                return;
            }

            process.Threads.ReleaseKeyspace();
            if (!isOver)
            {
                process.Life.After(scene.Random.Between(5_000, 50_000), Begin);
            }
        });
    }

    /// <summary>Simulates CPU starvation: pauses a process repeatedly, a little longer each time, until the pauses exceed down-after-milliseconds.</summary>
    private static bool Overload(FaultContext scene, SimulatedHost host)
    {
        if (host.Process is not { Life: var life })
        {
            return false;
        }

        var (downAfterMs, endMs) = (scene.World.Options.DownAfterMs, scene.World.Queue.NowMs + scene.DrawDurationMs());
        Starve(0.4 * downAfterMs);
        return true;

        void Starve(double longestMs)
        {
            if (life.IsOver || scene.World.Queue.NowMs >= endMs || longestMs > 1.7 * downAfterMs)
            {
                return;
            }

            var pauseMs = Pause(scene, life, longestMs);
            scene.Later(pauseMs + scene.Random.Between(200, 500), () => Starve(longestMs * PauseGrowth));
        }
    }

    private static long Pause(FaultContext scene, ProcessLifetime life, double longestMs)
    {
        var pauseMs = scene.Random.Between((long)(0.9 * longestMs), (long)longestMs);
        life.Pause();
        scene.RepairAfter(pauseMs, () => life.Resume(scene.Random));
        return pauseMs;
    }

    /// <summary>The sentinels' disks take seconds for an fsync, all at once, as on shared storage.</summary>
    private static bool StallFsyncs(FaultContext scene)
    {
        var (sentinels, stallMs) = (scene.World.SentinelHosts.ToList(), scene.Random.Pick(1_500, 3_000));
        sentinels.ForEach(sentinel => sentinel.Hardware.BlockingSyncMs = stallMs);
        scene.RepairAfter(scene.DrawDurationMs(), () => sentinels.ForEach(sentinel => sentinel.Hardware.BlockingSyncMs = 0));
        return true;
    }
}
