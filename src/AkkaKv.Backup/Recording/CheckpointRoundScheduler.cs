namespace AkkaKv.Backup.Recording;

/// <summary>
/// Decides when a continuous backup next requests a checkpoint from all masters, whether those checkpoints may become a restore point, and whether the masters
/// must pause their client replies meanwhile.
/// </summary>
/// <remarks>A point without that pause is unordered: it still has every write that was acknowledged before its time.</remarks>
internal sealed class CheckpointRoundScheduler(BackupRecorderContext run, ClusterLayoutMonitor cluster, RestorePointQueue points)
{
    /// <summary>
    /// The interval between two backup checkpoint pauses, as a multiple of the length of one pause. Masters withhold their replies during a pause, so this
    /// keeps clients waiting for at most 2% of the time.
    /// </summary>
    public const int HoldSpacing = 50;

    /// <summary>As <see cref="HoldSpacing"/>, for the time in which masters refuse new transactions across shards.</summary>
    private const int SettleSpacing = 10;

    private const long StragglerWaitMinMs = 500;
    private const long StartIntervalMaxMs = 100;

    private CheckpointRound? _last;
    private long _holdAt = long.MinValue;

    /// <summary>
    /// Why the last round of checkpoints (committed offsets requested from all masters) was not eligible to become a restore point; null if it was eligible.
    /// </summary>
    public string? IneligibleReason { get; private set; }

    /// <summary>
    /// Returns when the backup next asks all masters for a checkpoint (their replication offset). An unresponsive master delays that request only briefly.
    /// Masters that are always slow get more time, because otherwise no round of checkpoints would ever be complete.
    /// </summary>
    public long DueAt(List<ShardRecorder> shards)
    {
        if (_last is null)
        {
            return run.Loop.NowMs;
        }

        var intervalMs = run.LastPoint is null ? Math.Min(run.Options.PointIntervalMs, StartIntervalMaxMs) : run.Options.PointIntervalMs;
        var stragglerWaitMs = _last.Outstanding == 0 ? 0 : shards.Select(shard => 2 * shard.LatencyMs).Append(StragglerWaitMinMs).Max();
        var transactionWaitMs = _last.Transactions is { Answers.IsOver: false }
            ? 2 * TransactionBarrier.LengthMaxMs
            : Math.Min(SettleSpacing * (_last.Transactions?.BusyMs ?? 0), 2 * TransactionBarrier.LengthMaxMs);
        return _last.StartedAt + Math.Max(intervalMs, Math.Max(stragglerWaitMs, transactionWaitMs));
    }

    public void Start(List<ShardRecorder> shards)
    {
        var timeMs = Math.Max(run.ReadUnixMs(), run.IsContinuous ? (_last?.TimeMs ?? run.Options.LastPointMs) + 1 : 0);
        var available = shards.FindAll(shard => shard.IsAvailable);
        var owners = available.FindAll(shard => shard.Last is { Slots.IsEmpty: false });
        IneligibleReason = FindIneligibleReason(available, owners);
        var wantsHold = run.Options.HoldMs > 0 && owners.Count > 1 && owners.TrueForAll(shard => shard.Last!.CanHold);
        var mayHold = run.Loop.NowMs >= _holdAt;
        var seeksPoint = IneligibleReason is null && (run.IsContinuous || (points.IsEmpty && (mayHold || !wantsHold)));
        var hold = seeksPoint && wantsHold && mayHold ? new CheckpointBarrier(run.Loop, owners.Count, run.Options.HoldMs) : null;

        _last = new CheckpointRound(timeMs, run.Loop.NowMs, seeksPoint)
        {
            Transactions = seeksPoint && owners.Count > 1 && owners.TrueForAll(shard => shard.Last!.CanHold) ? new(run.Loop, owners.Count) : null,
        };
        if (seeksPoint)
        {
            points.Enqueue(_last, hold is not null);
        }

        if (hold is not null)
        {
            run.Watch(RateLimitHoldsAsync(hold, _last.Transactions!));
        }

        foreach (var shard in available)
        {
            run.Watch(shard.TakeCheckpointAsync(_last, owners.Contains(shard), owners.Contains(shard) ? hold : null));
        }
    }

    private string? FindIneligibleReason(List<ShardRecorder> available, List<ShardRecorder> owners)
    {
        if (CheckpointRound.FindMismatch(available.Select(shard => shard.Last).OfType<MasterOffsetCheckpoint>(), cluster.Assigned) is { } mismatch)
        {
            cluster.IsSuspect = true;
            return mismatch;
        }

        if (run.Options.Clock is { IsUndecided: true })
        {
            return "this machine's clock has jumped, and the source has not told its time yet";
        }

        if (run.Writer.IsFull)
        {
            return "writing to the archive is too slow";
        }

        return owners.Find(shard => !shard.Feed.IsStreaming) is { } waiting ? $"the base or stream of {waiting.Name} is not being stored" : null;
    }

    private async Task RateLimitHoldsAsync(CheckpointBarrier hold, TransactionBarrier transactions)
    {
        _holdAt = long.MaxValue;
        await transactions.Answers.WaitAsync(CancellationToken.None);
        var (startedAt, startedNs) = (run.Loop.NowMs, run.Loop.Machine.Clock.Nanoseconds);
        run.Hold = hold;
        await hold.WaitAsync(CancellationToken.None);
        var heldMs = Math.Min((run.Loop.Machine.Clock.Nanoseconds - startedNs) / 1e6, hold.LengthMaxMs);
        _holdAt = startedAt + (long)(heldMs * HoldSpacing);
    }
}
