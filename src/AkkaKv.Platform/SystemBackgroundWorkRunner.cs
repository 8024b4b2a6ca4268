using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

namespace AkkaKv.Platform;

/// <summary>The threads and timers of .NET.</summary>
public sealed class SystemBackgroundWorkRunner : IBackgroundWorkRunner
{
    /// <summary>Keeps pending timers alive, because the garbage collector stops an unreferenced timer.</summary>
    private static readonly ConcurrentDictionary<DelayedWork, bool> Pending = new();

    private SystemBackgroundWorkRunner()
    {
    }

    /// <summary>The shared instance that runs work on .NET's threads and timers.</summary>
    public static SystemBackgroundWorkRunner Instance { get; } = new();

    /// <inheritdoc/>
    public void Run(IThreadPoolWorkItem work) => ThreadPool.UnsafeQueueUserWorkItem(work, preferLocal: false);

    /// <inheritdoc/>
    public void Run(Action work) => ThreadPool.UnsafeQueueUserWorkItem(static work => work(), work, preferLocal: false);

    /// <inheritdoc/>
    /// <remarks>
    /// If the operating system cannot create a thread, because it is out of file descriptors or at its process limit, the work runs on the thread pool instead.
    /// </remarks>
    public void RunLong(string name, Action work)
    {
        try
        {
            new Thread(work.Invoke) { IsBackground = true, Name = name }.Start();
        }
        catch (OutOfMemoryException)
        {
            Run(work);
        }
    }

    /// <inheritdoc/>
    public IBackgroundJobThread StartWorker(string name, Func<WorkerNextStep> step)
    {
        var worker = new BackgroundWorkerThread(step);
        RunLong(name, worker.Run);
        return worker;
    }

    /// <inheritdoc/>
    public IDisposable RunAfter(TimeSpan delay, Action work) => new DelayedWork(delay, work);

    /// <inheritdoc/>
    public bool WaitUntil(Func<bool> isDone, TimeSpan timeout)
    {
        var start = Stopwatch.GetTimestamp();
        for (var spinner = default(SpinWait); !isDone(); spinner.SpinOnce())
        {
            if (timeout != Timeout.InfiniteTimeSpan && Stopwatch.GetElapsedTime(start) >= timeout)
            {
                return false;
            }
        }
        return true;
    }

    [SuppressMessage("Design", "CA1001", Justification = "Wake may be called after the job has ended, so the event is left to its finalizer.")]
    private sealed class BackgroundWorkerThread(Func<WorkerNextStep> step) : IBackgroundJobThread
    {
        private readonly AutoResetEvent _woken = new(initialState: false);

        public void Wake() => _woken.Set();

        public void Run()
        {
            InlineActorPolicy.Forbid();
            for (var next = WorkerNextStep.WhenWoken; !next.HasEnded; next = step())
            {
                if (next.WaitMs != 0)
                {
                    _woken.WaitOne(next.WaitMs);
                }
            }
        }
    }

    private sealed class DelayedWork : IDisposable
    {
        /// <summary>
        /// Delays shorter than this make a pool thread sleep instead of using a timer, which fires up to a kernel tick late (4 ms on most systems).
        /// </summary>
        private static readonly TimeSpan TimerResolution = TimeSpan.FromMilliseconds(2);

        private readonly Action _work;
        private readonly Timer _timer;

        public DelayedWork(TimeSpan delay, Action work)
        {
            _work = work;
            _timer = new Timer(static delayed => ((DelayedWork)delayed!).Elapse(), this, Timeout.Infinite, Timeout.Infinite);
            Pending[this] = true;
            if (delay > TimeSpan.Zero && delay < TimerResolution)
            {
                ThreadPool.UnsafeQueueUserWorkItem(
                    static state => state.Delayed.SleepAndElapse(state.Delay), (Delayed: this, Delay: delay), preferLocal: false);
            }
            else
            {
                _timer.Change(delay, Timeout.InfiniteTimeSpan);
            }
        }

        public void Dispose() => TryEnd();

        private void SleepAndElapse(TimeSpan delay)
        {
            Thread.Sleep(delay);
            Elapse();
        }

        private void Elapse()
        {
            if (TryEnd())
            {
                _work();
            }
        }

        private bool TryEnd()
        {
            _timer.Dispose();
            return Pending.TryRemove(this, out _);
        }
    }
}
