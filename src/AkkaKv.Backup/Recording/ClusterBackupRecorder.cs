using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Servers;

namespace AkkaKv.Backup.Recording;

/// <summary>Records a live cluster into an archive.</summary>
/// <remarks>
/// Each shard has a replication link for its snapshot and replication stream (<see cref="BackupChainRecorder"/>), and a connection that asks for the committed
/// offset, called a checkpoint (<see cref="MasterCheckpointClient"/>). A <see cref="CheckpointRound"/> asks all masters at once. The streams are archived up to
/// these checkpoints, which become a restore point if they cover all slots (<see cref="RestorePointQueue"/>).
/// <para><c>backup</c> is this class with an archive. <c>restore</c> is an archive with <c>ShardReplay</c> and <c>ClusterRestoreTarget</c>. <c>copy</c> is
/// both, with a local archive between them.</para>
/// <list type="number">
/// <item>This class reads each master as an observer, a replica that no quorum or <c>WAIT</c> counts. A snapshot (the base) and the stream after it (the log)
/// form a <c>BackupChain</c>.</item>
/// <item>For a <c>RestorePoint</c> it waits until no transaction across shards is half done (<c>TransactionBarrier</c>). It sends <c>CHECKPOINT MARK</c> to
/// all masters, and then <c>CHECKPOINT COMMIT</c>. In between, <c>ReplyDurabilityGate</c> holds the replies to later writes, so no client can act on such a
/// reply before every shard is marked. Only bytes up to a committed mark go to the archive.</item>
/// <item><c>ShardReplay</c> turns each chain into commands, limited to the slots that its shard owned at the point. So the archive need not record slot moves.
/// A key of another slot that a command such as <c>RENAME</c> needs is replayed under a temporary name (<c>KeyDependencyFinder</c>). A copy goes on from point
/// to point (<c>RestorePointReplayer</c>). A restore executes the commands itself (<c>SpooledHistory</c>), and passes on only the final values
/// (<c>StagedKeys</c>).</item>
/// <item><c>ClusterRestoreTarget</c> sends them to the target's masters in transactions, each of which also updates a progress key. After a failover that key
/// shows whether a transaction was applied, and a <c>WATCH</c> on it aborts a transaction that arrives late.</item>
/// </list>
/// </remarks>
internal sealed class ClusterBackupRecorder(
    JobEventLoop loop, ClusterFinder finder, ServerConnectionOptions access, IArchiveWriter writer, RecorderOptions options, JobProgress progress)
{
    /// <summary>How long a one-time backup may go without progress before it fails.</summary>
    public const long NoProgressTimeoutMs = 60_000;

    private const string PointsTopic = "Restore points";
    private const long QuietGapMaxMs = 10_000;

    private readonly List<ShardRecorder> _shards = [];
    private long? _rebaseRequestedAt;

    /// <summary>
    /// Runs a one-time backup: takes new base snapshots and adds exactly one restore point. The caller must flush the archive writer afterwards.
    /// </summary>
    public Task<RestorePoint> RecordOnceAsync(CancellationToken stop) => RunAsync(isContinuous: false, stop);

    /// <summary>
    /// Adds restore points until the recorder is stopped. Fails only for a wrong address or login at the start, or when the archive writer fails.
    /// </summary>
    public Task FollowAsync(CancellationToken stop) => RunAsync(isContinuous: true, stop);

    /// <summary>Requests a new base snapshot for every shard, one after the other, regardless of the size of the shard's log.</summary>
    public void RequestRebase() => _rebaseRequestedAt = loop.NowMs;

    private async Task<RestorePoint> RunAsync(bool isContinuous, CancellationToken stop)
    {
        var layout = await ClusterLayoutMonitor.FindFirstAsync(loop, finder, access, isContinuous ? long.MaxValue : NoProgressTimeoutMs, stop);
        var run = new BackupRecorderContext(loop, access, writer, options, progress, isContinuous);
        var cluster = new ClusterLayoutMonitor(run, finder, layout);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
        try
        {
            progress.Begin("reading");
            run.Watch(cluster.RunAsync(ended.Token));
            FollowLayout(run, cluster, ended.Token);
            if (isContinuous)
            {
                Resume();
            }

            return await RecordAsync(run, cluster, ended.Token);
        }
        finally
        {
            Close(ended);
            await run.JoinAsync();
        }
    }

    private async Task<RestorePoint> RecordAsync(BackupRecorderContext run, ClusterLayoutMonitor cluster, CancellationToken stop)
    {
        var points = new RestorePointQueue(run, cluster);
        var rounds = new CheckpointRoundScheduler(run, cluster, points);
        while (true)
        {
            await run.WaitForHoldAsync(stop);
            await run.CheckTasksAsync();
            points.Advance();
            if (!run.IsContinuous && run.LastPoint is { } point)
            {
                return point;
            }

            if (loop.NowMs >= rounds.DueAt(_shards))
            {
                FollowLayout(run, cluster, stop);
                WatchProgress(run, points, rounds.IneligibleReason);
                if (run.LastPoint is not null && rounds.IneligibleReason is null)
                {
                    RebaseOldest();
                }

                rounds.Start(_shards);
            }

            await run.Changed.WaitAsync(rounds.DueAt(_shards) - loop.NowMs, stop);
        }
    }

    /// <summary>
    /// Starts a new base snapshot for the shard with the oldest one, among the shards that are due. Only one shard is snapshotted at a time, because snapshots
    /// compete for the network and the backup storage.
    /// </summary>
    private void RebaseOldest()
    {
        if (_shards.Exists(shard => shard.IsRebasing))
        {
            return;
        }

        var due = _shards.Where(
            shard => shard.Feed is { IsStreaming: true, Log: { } log } && (log.StartedAt <= _rebaseRequestedAt || log.IsWorthReplacing(options, loop.NowMs)));
        due.MinBy(shard => shard.Feed.Log!.StartedAt)?.BeginRebase();
    }

    /// <summary>
    /// Resumes the backup chains (a snapshot and its log) that the previous run left open. If that run ended while replacing a shard's base snapshot, the shard
    /// has two chains; the one that restore points refer to is continued, and the other is ended.
    /// </summary>
    private void Resume()
    {
        foreach (var chain in writer.Resumable.OrderByDescending(chain => chain.FirstPointMs))
        {
            if (_shards.Find(shard => shard.Name == chain.Shard) is { Feed.Log: null } owner)
            {
                owner.Feed.Adopt(chain);
            }
            else
            {
                writer.EndChain(chain.Id);
            }
        }
    }

    private void FollowLayout(BackupRecorderContext run, ClusterLayoutMonitor cluster, CancellationToken stop)
    {
        var masters = cluster.Layout.Masters;
        foreach (var gone in _shards.FindAll(shard => !masters.Any(master => master.Shard == shard.Name)))
        {
            _shards.Remove(gone);
            gone.Dispose();
            gone.EndChains();
        }

        foreach (var master in masters)
        {
            var shard = _shards.Find(known => known.Name == master.Shard);
            if (shard is null)
            {
                _shards.Add(shard = new ShardRecorder(run, cluster, master.Shard, stop));
            }

            shard.Follow(master.Address);
        }
    }

    private void WatchProgress(BackupRecorderContext run, RestorePointQueue points, string? obstacle)
    {
        if (run.LastPoint is null)
        {
            progress.TotalBytes = progress.DoneBytes + _shards.Sum(shard => shard.Feed.BytesLeft);
        }

        if (points.AwaitsLogs && !writer.IsFull)
        {
            run.ProgressedAt = loop.NowMs;
        }

        var stalledMs = loop.NowMs - run.ProgressedAt;
        if (obstacle is null)
        {
            run.Resolve(PointsTopic);
        }
        else if (stalledMs > QuietGapMaxMs)
        {
            run.Warn(PointsTopic, $"none can be taken, because {obstacle}");
        }

        // A one-time backup fails if it makes no progress for too long. The timeout must cover several attempts to take a restore point. Masters may hold back
        // replies during an attempt, and the longer they may do so, the further apart the attempts are.
        if (!run.IsContinuous && stalledMs > NoProgressTimeoutMs + (3L * CheckpointRoundScheduler.HoldSpacing * options.HoldMs))
        {
            var detail = run.Problem is var (topic, message) ? $" {topic}: {message}." : "";
            throw new BackupException(BackupFailureKind.Unreachable,
                $"The backup has made no progress for {stalledMs / 1000} s, because {obstacle ?? "the masters keep changing"}.{detail}");
        }
    }

    private void Close(CancellationTokenSource ended)
    {
        ended.Cancel();
        foreach (var shard in _shards)
        {
            shard.Dispose();
        }

        _shards.Clear();
    }
}
