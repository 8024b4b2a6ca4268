namespace AkkaKv.Backup;

/// <summary>A condition variable of a <see cref="JobEventLoop"/>: check the condition, then wait, in a loop.</summary>
internal sealed class EventLoopConditionVariable(JobEventLoop loop)
{
    private readonly List<TaskCompletionSource<bool>> _waiters = [];

    /// <summary>Wakes all tasks that are waiting for this signal. They resume later on the event loop, not inside this call.</summary>
    public void Notify()
    {
        foreach (var waiter in _waiters)
        {
            Wake(waiter, isNotified: true);
        }

        _waiters.Clear();
    }

    public Task WaitAsync(CancellationToken stop) => WaitAsync(long.MaxValue, stop);

    /// <summary>Waits for the next notification. Returns false after the timeout.</summary>
    public async Task<bool> WaitAsync(long timeoutMs, CancellationToken stop)
    {
        var waiter = new TaskCompletionSource<bool>();
        _waiters.Add(waiter);
        using var timer = timeoutMs == long.MaxValue
            ? null
            : loop.Machine.Workers.RunAfter(TimeSpan.FromMilliseconds(Math.Max(0, timeoutMs)), () => Wake(waiter, isNotified: false));
        using var stopping = stop.Register(() => Wake(waiter, isNotified: false));
        var wasNotified = await waiter.Task;
        _waiters.Remove(waiter);
        stop.ThrowIfCancellationRequested();
        return wasNotified;
    }

    private void Wake(TaskCompletionSource<bool> waiter, bool isNotified) => loop.Post(() => waiter.TrySetResult(isNotified));
}
