using AkkaKv.Platform;

namespace AkkaKv.Node;

/// <summary>
/// Runs steps one at a time, in the order in which they were posted, for state that no actor can own because it outlives the actor systems. Safe from any
/// thread.
/// </summary>
/// <param name="workers">The worker threads that run the steps, so that a step never runs inside <see cref="Post"/>.</param>
/// <param name="failed">Receives the exception of a step, before the next step runs.</param>
public sealed class SerialQueue(IWorkers workers, Action<Exception> failed)
{
    private readonly Queue<Action> _steps = new();
    private readonly Lock _gate = new();
    private bool _isRunning;

    /// <summary>Runs a step after those that were posted before it.</summary>
    public void Post(Action step)
    {
        lock (_gate)
        {
            _steps.Enqueue(step);
            if (_isRunning)
            {
                return;
            }

            _isRunning = true;
        }
        workers.Run(RunSteps);
    }

    /// <summary>Posts a step after a delay. Disposing the result cancels it, unless it has been posted already.</summary>
    public IDisposable PostAfter(TimeSpan delay, Action step) => workers.RunAfter(delay, () => Post(step));

    private void RunSteps()
    {
        while (TakeStep() is { } step)
        {
            try
            {
                step();
            }
            catch (Exception e)
            {
                failed(e);
            }
        }
    }

    private Action? TakeStep()
    {
        lock (_gate)
        {
            _isRunning = _steps.TryDequeue(out var step);
            return step;
        }
    }
}
