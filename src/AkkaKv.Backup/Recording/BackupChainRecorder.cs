using AkkaKv.Backup.Archives;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// Records a shard's snapshot and log across broken connections and failovers, and takes a new snapshot when the master cannot continue the log.
/// </summary>
internal sealed class BackupChainRecorder(BackupRecorderContext run, string shard, CancellationToken stop) : IDisposable
{
    private const long RetryMinMs = 100;
    private const long RetryMaxMs = 300_000;

    private readonly CancellationTokenSource _closed = CancellationTokenSource.CreateLinkedTokenSource(stop);
    private ChainReplicationSession? _session;
    private long _retryAt = long.MinValue;
    private long _retryMs = RetryMinMs;
    private long _lastPointBeforeMs = run.Options.LastPointMs;
    private bool _hasTakenSnapshot;
    private bool _isRecovering;

    public string Shard => shard;

    public string Topic { get; } = $"Stream of {shard}";

    /// <summary>The state of the replication log that follows the shard's base snapshot; null until that snapshot is stored.</summary>
    public BackupChainLogState? Log { get; private set; }

    /// <summary>The estimated bytes of the base snapshot that are still to be read.</summary>
    public long BytesLeft { get; set; }

    public bool IsStreaming => _session is { IsStreaming: true };

    public bool Awaits(MasterOffsetCheckpoint checkpoint) => _session?.Awaits(checkpoint) == true;

    /// <summary>
    /// Passes a checkpoint (a master's committed replication offset) to the backup's replication connection. If no connection is open, connects to that master
    /// instead, because the checkpoint proves that it is a working master.
    /// </summary>
    public void Commit(MasterOffsetCheckpoint checkpoint)
    {
        if (_session is not null)
        {
            _session.Commit(checkpoint);
        }
        else if (run.Loop.NowMs >= _retryAt && !run.Writer.IsFull)
        {
            run.Watch(ConnectAsync(checkpoint.Master));
        }
    }

    public void BeginBase(HostPort master)
    {
        run.Progress.SnapshotCount++;
        if (Log is null)
        {
            run.Loop.Log.Info("Taking a snapshot of {0} from {1}", shard, master);
        }
        else
        {
            var advice = run.Options.KeepsHistory
                ? "If the shard was replaced by an empty one, only earlier restore points have its former data: restore with --at. Otherwise, if"
                : "If";
            run.Loop.Log.Warning(
                "{0} cannot continue the stream of {1}, so a new base snapshot is taken. {2} this happens often, raise repl-backlog-size",
                master, shard, advice);
        }

        EndChain();
        _hasTakenSnapshot = true;
        _lastPointBeforeMs = run.LastPoint?.TimeMs ?? _lastPointBeforeMs;
    }

    public void Adopt(BackupChain chain)
    {
        var ageMs = Math.Max(0, (run.ReadUnixMs() - chain.FirstPointMs) ?? 0);
        Log = new BackupChainLogState(chain, run.Loop.NowMs - ageMs) { ReachedMs = _lastPointBeforeMs };
        if (_closed.IsCancellationRequested)
        {
            EndChain();
        }
    }

    /// <summary>
    /// Records that the backup has caught up with the master: its replication log has reached a checkpoint (a committed offset) that was taken while the backup
    /// was streaming.
    /// </summary>
    public void NoteCaughtUp()
    {
        if (_isRecovering)
        {
            run.Resolve(Topic);
        }

        (_retryMs, _hasTakenSnapshot, _isRecovering) = (RetryMinMs, false, false);
        run.Changed.Notify();
    }

    public void EndChain()
    {
        if (Log is not null)
        {
            run.Writer.EndChain(Log.Id);
        }

        Log = null;
    }

    /// <summary>
    /// Closes the replication connection to the master. A later backup run may go on recording from the same offset, unless the backup chain was ended.
    /// </summary>
    public void Dispose()
    {
        _closed.Cancel();
        _closed.Dispose();
    }

    private async Task ConnectAsync(HostPort master)
    {
        using (_session = new ChainReplicationSession(run, this, master, _closed.Token))
        {
            await _session.RunAsync();
        }

        // Taking a snapshot is expensive for the master. So wait longer before each retry if the last attempt took a snapshot but then failed to catch up with
        // the master's replication stream.
        if (_hasTakenSnapshot)
        {
            _retryMs = Math.Min(_retryMs * 3, RetryMaxMs);
        }

        _retryAt = run.Loop.NowMs + (_hasTakenSnapshot ? _retryMs : RetryMinMs);
        (_session, _hasTakenSnapshot, _isRecovering) = (null, false, true);
    }
}
