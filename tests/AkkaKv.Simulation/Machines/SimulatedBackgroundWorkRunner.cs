using AkkaKv.Platform;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Machines;

/// <summary>The background work of one simulated process. Each work item runs without interruption, after a random delay.</summary>
internal sealed class SimulatedBackgroundWorkRunner(ProcessLifetime life, MachineClocksAndSpeed hardware, SimulatedClock clock, SimulationRandom random)
    : IBackgroundWorkRunner
{
    private const long PoolDelayMaxUs = 100;
    private const long StallPollUs = 10_000;
    private const int StepsPerWaitMax = 100_000;

    private readonly LinkedList<Action> _pending = [];

    public void Run(IThreadPoolWorkItem work) => Run(work.Execute);

    public void Run(Action work) => Plan((hardware.PoolWorkMs * 1_000) + random.Between(0, PoolDelayMaxUs), work);

    public void RunLong(string name, Action work) => Plan(random.Between(0, hardware.BackgroundDelayMaxUs), work, needsDisk: true, name);

    /// <summary>Runs work at once, unless the disk is stalled.</summary>
    public void RunOnDisk(Action work)
    {
        if (hardware.IsDiskStalled)
        {
            RunLong("", work);
        }
        else
        {
            work();
        }
    }

    public IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step) => new SimulatedWorker(this, name, step);

    public IDisposable RunAfter(TimeSpan delay, Action work)
    {
        var timer = new DelayedWorkCancellation();
        life.After(clock.TrueUs(delay), () =>
        {
            if (!timer.IsCancelled)
            {
                work();
            }
        });
        return timer;
    }

    /// <summary>A simulated thread cannot block, so the waiting caller runs the pending background work itself.</summary>
    public bool WaitUntil(Func<bool> isDone, TimeSpan timeout)
    {
        for (var steps = 0; !isDone(); steps++)
        {
            if (steps < StepsPerWaitMax && RunNext())
            {
                continue;
            }

            if (timeout == Timeout.InfiniteTimeSpan && !life.IsOver)
            {
                throw new InvariantViolation("progress", "a process waits for something that none of its background work brings about");
            }

            life.Spend(Math.Max(0, timeout.Ticks) * TimeSpan.NanosecondsPerTick);
            return false;
        }
        return true;
    }

    /// <summary>Runs the oldest pending background work item now, without waiting for its scheduled time. Returns false if none is pending.</summary>
    public bool RunNext()
    {
        if (_pending.First is not { } first)
        {
            return false;
        }

        _pending.Remove(first);
        first.Value();
        return true;
    }

    private void Plan(long delayUs, Action work, bool needsDisk = false, string name = "")
    {
        var entry = _pending.AddLast(work);
        life.After(delayUs, Attempt);

        void Attempt()
        {
            if (entry.List is null)
            {
                return;
            }

            if (needsDisk && (hardware.IsDiskStalled || hardware.StalledWorker == name))
            {
                life.After(StallPollUs, Attempt);
                return;
            }

            _pending.Remove(entry);
            work();
        }
    }

    private sealed class SimulatedWorker(SimulatedBackgroundWorkRunner workers, string name, Func<WorkerNextStep> step) : IBackgroundJobThread
    {
        private IDisposable? _timeout;
        private bool _isParked = true;
        private bool _isWoken;

        public void Wake()
        {
            if (!_isParked)
            {
                _isWoken = true;
                return;
            }
            _timeout?.Dispose();
            _isParked = false;
            workers.RunLong(name, Step);
        }

        private void Step()
        {
            var next = step();
            if (next.HasEnded)
            {
                return;
            }

            if (next.WaitMs == 0 || _isWoken)
            {
                _isWoken &= next.WaitMs == 0;
                workers.RunLong(name, Step);
                return;
            }
            _isParked = true;
            _timeout = next.WaitMs == Timeout.Infinite ? null : workers.RunAfter(TimeSpan.FromMilliseconds(next.WaitMs), Wake);
        }
    }

    private sealed class DelayedWorkCancellation : IDisposable
    {
        public bool IsCancelled { get; private set; }

        public void Dispose() => IsCancelled = true;
    }
}
