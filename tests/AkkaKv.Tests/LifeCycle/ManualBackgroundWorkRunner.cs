using AkkaKv.Platform;

namespace AkkaKv.Tests.LifeCycle;

/// <summary>A test double for background workers. It runs short work items immediately, and fires timers when the test advances the clock.</summary>
internal sealed class ManualBackgroundWorkRunner : IBackgroundWorkRunner
{
    private readonly List<DelayedWorkItem> _timers = [];
    private TimeSpan _now;

    public int TimerCount => _timers.Count;

    public void Advance(TimeSpan time)
    {
        TimeSpan end = _now + time;
        while (_timers.MinBy(timer => timer.Due) is { } next && next.Due <= end)
        {
            _now = next.Due;
            next.Dispose();
            next.Work();
        }

        _now = end;
    }

    public void Run(IThreadPoolWorkItem work) => work.Execute();

    public void Run(Action work) => work();

    public IDisposable RunAfter(TimeSpan delay, Action work)
    {
        _timers.Add(new DelayedWorkItem(_timers, _now + delay, work));
        return _timers[^1];
    }

    public void RunLong(string name, Action work) => throw new NotSupportedException();

    public IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step) => new ImmediateWorker(step);

    public bool WaitUntil(Func<bool> isDone, TimeSpan timeout) => throw new NotSupportedException();

    private sealed class ImmediateWorker(Func<WorkerNextStep> step) : IBackgroundJobThread
    {
        public void Wake()
        {
            while (step() is { HasEnded: false, WaitMs: 0 })
            {
            }
        }
    }

    private sealed class DelayedWorkItem(List<DelayedWorkItem> pending, TimeSpan due, Action work) : IDisposable
    {
        public TimeSpan Due => due;

        public Action Work => work;

        public void Dispose() => pending.Remove(this);
    }
}
