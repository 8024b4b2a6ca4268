namespace AkkaKv.Backup.Stores;

/// <summary>Retries calls to the backup archive's storage while it is unreachable or full, and logs each outage once.</summary>
internal sealed class ArchiveStoreRetrier(JobEventLoop loop, bool isEndless)
{
    private const long RetryTimeoutMs = 30_000;
    private const long FirstPauseMs = 50;
    private const long PauseMaxMs = 2_000;

    private int _failingCalls;

    /// <summary>The number of failed calls to the archive's store.</summary>
    public long Errors { get; private set; }

    /// <summary>
    /// Whether to retry when the archive's storage denies access. That makes sense once the credentials have worked, because they may be renewed.
    /// </summary>
    public bool RetriesAccessDenied { get; set; }

    public async Task<T> RunAsync<T>(Func<Task<T>> call, CancellationToken stop, IArchiveFileUpload? upload = null)
    {
        var (startMs, hasFailed) = (loop.NowMs, false);
        try
        {
            for (var pauseMs = FirstPauseMs; ; pauseMs = Math.Min(2 * pauseMs, PauseMaxMs))
            {
                try
                {
                    var result = await call();
                    if (hasFailed && _failingCalls == 1)
                    {
                        loop.Log.Info("The archive is available again.");
                    }

                    return result;
                }
                catch (BackupException e) when (e.IsTransient || (RetriesAccessDenied && e.Failure == BackupFailureKind.Denied))
                {
                    Errors++;
                    if (upload is { IsLost: true } || (!isEndless && hasFailed && loop.NowMs - startMs >= RetryTimeoutMs))
                    {
                        throw;
                    }

                    if (!hasFailed && _failingCalls++ == 0)
                    {
                        loop.Log.Warning("{0} Trying again.", e.Message);
                    }

                    hasFailed = true;
                }

                await loop.DelayAsync(pauseMs, stop);
            }
        }
        finally
        {
            if (hasFailed)
            {
                _failingCalls--;
            }
        }
    }

    public Task RunAsync(Func<Task> call, CancellationToken stop, IArchiveFileUpload? upload = null)
    {
        return RunAsync(CallAsync, stop, upload);

        async Task<bool> CallAsync()
        {
            await call();
            return true;
        }
    }
}
