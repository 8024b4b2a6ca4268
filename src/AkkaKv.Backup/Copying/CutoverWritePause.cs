namespace AkkaKv.Backup.Copying;

/// <summary>
/// Pauses writes on all masters of a copy's source cluster, for one attempt at a cutover. The pause ends by itself if the attempt stalls, so that a broken
/// target cluster cannot take the source down.
/// </summary>
/// <param name="loop">The job's event loop.</param>
/// <param name="source">The source cluster of the copy.</param>
/// <param name="readActivity">Returns a counter that changes while the cutover attempt makes progress.</param>
internal sealed class CutoverWritePause(JobEventLoop loop, LiveCopyClusterReader source, Func<long> readActivity) : IDisposable
{
    public const long StallMaxMs = 15_000;

    private const long RenewalIntervalMs = 250;

    private readonly List<PausedMaster> _masters = [];
    private readonly CancellationTokenSource _lost = new();
    private readonly EventLoopConditionVariable _changed = new(loop);
    private Task _renewal = Task.CompletedTask;
    private Task _call = Task.CompletedTask;
    private Task? _unpausing;
    private bool _isRenewing = true;
    private long _endMs;

    /// <summary>Cancelled when the source's write pause has ended early.</summary>
    public CancellationToken Lost => _lost.Token;

    /// <summary>Why the source's write pause ended early; null if it has not, or if a stop request ended it.</summary>
    public BackupException? Problem { get; private set; }

    public bool IgnoresStop { get; set; }

    public async Task BeginAsync(CancellationToken stop)
    {
        var masters = await source.FindMastersAsync(stop);
        loop.Log.Info("Pausing the source's writes for the cutover, at {0}.", string.Join(", ", masters.Select(master => master.Address)));
        foreach (var master in masters)
        {
            _masters.Add(new PausedMaster(loop, master, await source.ConnectAsync(master.Address, stop)));
        }

        await EachAsync(master => master.RenewAsync());
        _renewal = RenewPeriodicallyAsync(stop);
    }

    /// <summary>Checks that the pause was not interrupted, and returns each master's current replication offset.</summary>
    public async Task<List<(SlotSet Slots, long Offset)>> ReadOffsetsAsync()
    {
        await EachAsync(master => master.RenewAsync());
        return [.. _masters.Select(master => (master.Slots, master.Offset))];
    }

    /// <summary>
    /// Sets the write pause on all masters of the copy's source cluster to expire after the given time, and checks that the pause has not been interrupted so
    /// far.
    /// </summary>
    public async Task EndAfterAsync(long lengthMs)
    {
        await StopRenewingAsync();
        await EachAsync(master => lengthMs > 0 ? master.EndAfterAsync(lengthMs) : master.RenewAsync());
        _endMs = loop.NowMs + lengthMs;
        if (lengthMs == 0)
        {
            await UnpauseAsync();
        }
    }

    public async Task EndAsync()
    {
        await StopRenewingAsync();
        await UnpauseAsync();
    }

    /// <summary>
    /// Keeps the source cluster's sentinels from failing over its paused masters, until the write pause ends at the time set by <see cref="EndAfterAsync"/>.
    /// </summary>
    public async Task GuardAsync(CancellationToken stop)
    {
        if (loop.NowMs >= _endMs || !_masters.Exists(master => master.HasSentinels))
        {
            return;
        }

        loop.Log.Info(
            "This process keeps running until the pause ends, so that the source's sentinels do not fail over. Stop this process once the clients have moved.");
        try
        {
            while (loop.NowMs < _endMs)
            {
                await EachAsync(master => master.UnblockSentinelsAsync());
                await loop.DelayAsync(RenewalIntervalMs, stop);
            }
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            loop.Log.Warning("The source's sentinels may now promote a replica, which takes writes that are not copied.");
        }
    }

    public void Dispose()
    {
        _masters.ForEach(master => master.Dispose());
        _lost.Dispose();
    }

    private async Task RenewPeriodicallyAsync(CancellationToken stop)
    {
        var (activity, activeAtMs) = (readActivity(), loop.NowMs);
        try
        {
            while (_isRenewing && !await _changed.WaitAsync(RenewalIntervalMs, CancellationToken.None))
            {
                if (!IgnoresStop)
                {
                    stop.ThrowIfCancellationRequested();
                }

                if (activity != readActivity())
                {
                    (activity, activeAtMs) = (readActivity(), loop.NowMs);
                }

                if (loop.NowMs - activeAtMs > StallMaxMs)
                {
                    throw new BackupException(BackupFailureKind.Unreachable, $"There was no progress for {StallMaxMs / 1000} s");
                }

                await EachAsync(master => master.RenewAsync());
            }
        }
        catch (Exception e) when (e is BackupException or OperationCanceledException)
        {
            Problem = e as BackupException;
            _lost.Cancel();
            await UnpauseAsync();
        }
    }

    private Task StopRenewingAsync()
    {
        _isRenewing = false;
        _changed.Notify();
        return _renewal;
    }

    private Task UnpauseAsync()
    {
        return _unpausing ??= RunAsync();

        async Task RunAsync()
        {
            await Task.WhenAny(_call);
            await Task.WhenAll(_masters.Select(master => master.EndAsync(source)));
        }
    }

    /// <summary>
    /// Runs an operation on all of the source's masters, after the previous operation has ended. Once an operation has failed, all later operations fail too.
    /// </summary>
    private Task EachAsync(Func<PausedMaster, Task> call)
    {
        return _call = RunAsync(_call);

        async Task RunAsync(Task former)
        {
            await former;
            Lost.ThrowIfCancellationRequested();
            await Task.WhenAll(_masters.Select(call));
        }
    }
}
