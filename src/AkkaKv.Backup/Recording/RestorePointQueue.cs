using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Recording;

/// <summary>
/// Creates restore points, in order, from checkpoints (replication offsets) taken on all masters together. A restore point is added as soon as the backup has
/// received each master's replication stream up to its checkpoint.
/// </summary>
internal sealed class RestorePointQueue(BackupRecorderContext run, ClusterLayoutMonitor cluster)
{
    private const string OrderTopic = "Order across shards";
    private const int LapsedHoldsMin = 3;

    /// <summary>
    /// The backup briefly pauses the replies of all masters to get a consistent restore point. It reports a problem once failed pauses add up to this many
    /// milliseconds. Pauses are rate-limited, so that takes 20 seconds.
    /// </summary>
    private const long LapsedTotalMaxMs = 400;

    private readonly Queue<(CheckpointRound Round, bool HadHold)> _rounds = new();
    private long _lapsedHolds;

    public bool IsEmpty => _rounds.Count == 0;

    /// <summary>
    /// Whether all masters have answered the checkpoint request for the next restore point, so that it waits only for their replication streams to arrive up to
    /// those checkpoints.
    /// </summary>
    public bool AwaitsLogs => _rounds.TryPeek(out var next) && next.Round.Outstanding == 0;

    public void Enqueue(CheckpointRound round, bool hadHold) => _rounds.Enqueue((round, hadHold));

    /// <summary>Adds the restore points for which all data have arrived, and discards the sets of checkpoints that cannot become a restore point.</summary>
    public void Advance()
    {
        while (_rounds.TryPeek(out var next) && next.Round.Outstanding == 0 && !run.Writer.IsFull)
        {
            var owners = next.Round.ListOwners();
            if (owners.Exists(owner => owner.Shard.Feed.Awaits(owner.Checkpoint)))
            {
                return;
            }

            _rounds.Dequeue();
            if (CheckpointRound.FindMismatch(next.Round.Answers.Select(answer => answer.Checkpoint), cluster.Assigned) is not null)
            {
                cluster.IsSuspect = true;
            }
            else if (owners.TrueForAll(owner => owner.Shard.Feed.Log is { } log && owner.Checkpoint.ReachedBy.Contains(log)))
            {
                Add(next.Round.TimeMs, owners, next.HadHold);
            }
        }
    }

    private void Add(long timeMs, List<(ShardRecorder Shard, MasterOffsetCheckpoint Checkpoint)> owners, bool hadHold)
    {
        if (owners.Count > 1 && owners.TrueForAll(owner => owner.Checkpoint.CanHold) && !owners.TrueForAll(owner => owner.Checkpoint.WasSettled))
        {
            return;
        }

        var isOrdered = owners.Count == 1 || owners.TrueForAll(owner => owner.Checkpoint.WasHeld);
        if (hadHold)
        {
            CountHold(isOrdered);
        }

        if (!isOrdered && !run.IsContinuous && run.Options.HoldMs > 0 && owners.TrueForAll(owner => owner.Checkpoint.CanHold))
        {
            return;
        }

        ShardRestorePosition[] positions =
            [.. owners.Select(owner => new ShardRestorePosition(owner.Shard.Feed.Log!.Id, owner.Checkpoint.Offset, owner.Checkpoint.Slots))];
        if (!cluster.Assigned.IsAll)
        {
            run.Warn("Slots", "some slots are assigned to no master, so keys in them are not recorded");
        }

        var point = new RestorePoint(timeMs, positions, isOrdered, owners[0].Checkpoint.Users) { Settings = owners[0].Checkpoint.Settings };
        run.Writer.AddPoint(point);
        if (run.LastPoint is null && run.IsContinuous)
        {
            run.Progress.Begin("following");
        }

        (run.LastPoint, run.ProgressedAt) = (point, run.Loop.NowMs);
    }

    private void CountHold(bool hasLasted)
    {
        _lapsedHolds = hasLasted ? 0 : _lapsedHolds + 1;
        if (hasLasted)
        {
            run.Resolve(OrderTopic);
        }

        if (_lapsedHolds < LapsedHoldsMin || _lapsedHolds * run.Options.HoldMs < LapsedTotalMaxMs)
        {
            return;
        }

        var advice = $"the masters do not all answer within {run.Options.HoldMs} ms. Run this closer to the cluster, raise --max-pause, "
            + $"or give up the order across shards with --max-pause 0";
        if (!run.IsContinuous)
        {
            throw new BackupException(BackupFailureKind.Other, $"The shards cannot be backed up as of one moment: {advice}.");
        }

        run.Warn(OrderTopic, advice);
    }
}
