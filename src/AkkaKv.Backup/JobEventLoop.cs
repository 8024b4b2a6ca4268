using AkkaKv.Network;
using AkkaKv.Platform;

namespace AkkaKv.Backup;

/// <summary>
/// Runs the asynchronous methods of a backup, restore or copy one step at a time, so that they need no locks and the simulator decides their order.
/// </summary>
internal sealed class JobEventLoop(MachineServices machine, ILog log) : SynchronizationContext
{
    private readonly SerialQueue _steps = new(machine.Workers, defect => log.Error(defect, "An internal error occurred. Please report this as a bug"));

    public MachineServices Machine => machine;

    public ILog Log => log;

    /// <summary>The current time of the monotonic clock, in milliseconds.</summary>
    public long NowMs => machine.Clock.MonotonicMs;

    /// <summary>Starts an asynchronous operation on the event loop of the backup, restore or copy. May be called from any thread.</summary>
    public Task<T> RunAsync<T>(Func<Task<T>> job)
    {
        var outcome = new TaskCompletionSource<T>();
        Post(async () =>
        {
            try
            {
                outcome.SetResult(await job());
            }
            catch (Exception e)
            {
                outcome.SetException(e);
            }
        });
        return outcome.Task;
    }

    /// <summary>Queues a step on the job's event loop. Safe from any thread. Cancellation tokens must be cancelled in such a step.</summary>
    public void Post(Action step) => _steps.Post(() =>
    {
        var outer = Current;
        SetSynchronizationContext(this);
        try
        {
            step();
        }
        finally
        {
            SetSynchronizationContext(outer);
        }
    });

    public override void Post(SendOrPostCallback d, object? state) => Post(() => d(state));

    public Task DelayAsync(long delayMs, CancellationToken stop) => new EventLoopConditionVariable(this).WaitAsync(delayMs, stop);

    /// <summary>Runs disk I/O or a long computation on a worker thread, outside the loop.</summary>
    public Task<T> OffloadAsync<T>(Func<T> work)
    {
        var outcome = new TaskCompletionSource<T>();
        machine.Workers.Run(() =>
        {
            try
            {
                var result = work();
                Post(() => outcome.SetResult(result));
            }
            catch (Exception e)
            {
                Post(() => outcome.SetException(e));
            }
        });
        return outcome.Task;
    }

    /// <inheritdoc cref="OffloadAsync{T}"/>
    public Task OffloadAsync(Action work) => OffloadAsync(() =>
    {
        work();
        return true;
    });
}
