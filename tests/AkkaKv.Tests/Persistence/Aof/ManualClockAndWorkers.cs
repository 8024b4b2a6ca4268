using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.Tests.Persistence.Aof;

/// <summary>A clock that the test sets, and workers whose steps the test runs one at a time.</summary>
internal sealed class ManualClockAndWorkers : IClock, IBackgroundWorkRunner
{
    private readonly Dictionary<string, SteppedWorker> _workers = [];

    public MachineServices Machine => MachineServices.Real with { Clock = this, Workers = this };

    public long MonotonicMs { get; set; } = 1;

    public long Nanoseconds => MonotonicMs * 1_000_000;

    public long LeaseMs => MonotonicMs;

    public DateTimeOffset UtcNow => DateTimeOffset.FromUnixTimeMilliseconds(MonotonicMs);

    /// <summary>Runs one step of a worker. False if it is waiting or has ended.</summary>
    public bool Step(string name) => _workers[name].TryStep();

    /// <summary>Runs the steps of a worker until it waits.</summary>
    public void Drain(string name)
    {
        for (var steps = 0; Step(name); steps++)
        {
            Assert.True(steps < 100, $"{name} does not come to rest");
        }
    }

    public bool HasEnded(string name) => _workers[name].HasEnded;

    public IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step) => _workers[name] = new SteppedWorker(this, step);

    public void Run(IThreadPoolWorkItem work) => throw new NotSupportedException();

    public void Run(Action work) => throw new NotSupportedException();

    public void RunLong(string name, Action work) => throw new NotSupportedException();

    public IDisposable RunAfter(TimeSpan delay, Action work) => throw new NotSupportedException();

    public bool WaitUntil(Func<bool> isDone, TimeSpan timeout) => throw new NotSupportedException();

    private sealed class SteppedWorker(IClock clock, Func<WorkerNextStep> step) : IBackgroundJobThread
    {
        private WorkerNextStep _next = WorkerNextStep.WhenWoken;
        private long _steppedAtMs;
        private bool _isWoken;

        public bool HasEnded => _next.HasEnded;

        public void Wake() => _isWoken = true;

        public bool TryStep()
        {
            var isDue = _next.WaitMs != Timeout.Infinite && clock.MonotonicMs >= _steppedAtMs + _next.WaitMs;
            if (HasEnded || !(isDue || _isWoken))
            {
                return false;
            }

            if (_next.WaitMs != 0)
            {
                _isWoken = false;
            }

            (_steppedAtMs, _next) = (clock.MonotonicMs, step());
            return true;
        }
    }
}
