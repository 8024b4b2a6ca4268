namespace AkkaKv.Platform;

/// <summary>
/// Runs queued actions one at a time, in order. It protects state that no actor can own, because that state outlives the actor systems. Thread-safe.
/// </summary>
/// <param name="workers">The worker threads that run the queued actions, so that an action never runs inside <see cref="Post"/>.</param>
/// <param name="failed">Receives the exception that a queued action throws, before the next action runs.</param>
public sealed class SerialQueue(IBackgroundWorkRunner workers, Action<Exception> failed)
{
    private readonly Queue<Action> _steps = new();
    private readonly Lock _gate = new();
    private bool _isRunning;

    private SerialQueue? Parent { get; init; }

    /// <summary>Returns a queue whose actions run in order with this one's, and whose exceptions go to another handler.</summary>
    public SerialQueue Share(Action<Exception> ownFailed) => new(workers, ownFailed) { Parent = this };

    /// <summary>Queues an action to run after all actions that were queued before it.</summary>
    public void Post(Action step)
    {
        if (Parent is not null)
        {
            Parent.Post(() => Run(step));
            return;
        }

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

    /// <summary>Queues an action after a delay. Disposing the result cancels the action, unless it has already been queued.</summary>
    public IDisposable PostAfter(TimeSpan delay, Action step) => workers.RunAfter(delay, () => Post(step));

    private void RunSteps()
    {
        while (TakeStep() is { } step)
        {
            Run(step);
        }
    }

    private void Run(Action step)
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

    private Action? TakeStep()
    {
        lock (_gate)
        {
            _isRunning = _steps.TryDequeue(out var step);
            return step;
        }
    }
}
