using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// A restore or copy run's exclusive claim on its target cluster. It keeps a marker key in each shard, and uses the marker keys to detect lost writes after
/// a failure. For a copy it also keeps import-mode on.
/// </summary>
/// <remarks>
/// Every transaction writes a new value to its shard's marker key, under a WATCH that was acknowledged before the transaction was sent. After reconnecting, the
/// job first rewrites each marker key, on whichever shard owns it by then. This aborts any transaction still in flight, so the key's value shows for certain
/// whether the last transaction was applied. An unexpected value means that writes were lost, or that a newer run has taken over.
/// </remarks>
internal sealed class RestoreTargetLock(JobEventLoop loop, TargetMasters masters, TargetClusterOptions options)
{
    private readonly JobMarkerKeyValue _identity = new(options.Job, options.Description, loop.Machine.Random.NextHex(16));
    private readonly List<JobMarkerKeyState> _marks = [];
    private readonly Dictionary<TargetShard, JobMarkerKeyState> _markOf = [];

    /// <summary>
    /// The ids of earlier restore or copy runs whose marker keys were on the target cluster when the current run started. The current run may overwrite those
    /// keys.
    /// </summary>
    private HashSet<string>? _formerRuns;

    /// <summary>The target cluster's masters at the time when the restore or copy last finished recovering from a failure.</summary>
    private IReadOnlyList<TargetShard>? _known;
    private long _knownSinceMs;
    private long _sequence;

    /// <summary>
    /// How many times the usual size a batch should have. A transaction must wait for the WATCH after the previous one, so a distant target gets larger
    /// ones instead of several at once: a megabyte for each millisecond of the round trip, as far as its memory allows.
    /// </summary>
    public int BatchScale => _known is not { Count: > 0 } shards ? 1 : (int)Math.Clamp(
        shards.Max(shard => 2 * (shard.RoundTripMs ?? 0)), 1, shards.Min(shard => shard.MasterInfo.BatchBytesMax) / CommandBatch.FullBytes);

    /// <summary>Whether the job has begun and is not finishing yet.</summary>
    public bool IsWriting { get; set; }

    /// <summary>Whether the job turns on <c>import-mode</c> at the target's masters and expects it to stay on.</summary>
    public bool KeepsImportMode => IsWriting && options is { ReplaysLog: true, Standby: null };

    /// <summary>
    /// Whether the target is fully loaded. The flag is stored in the job's progress marker keys on the target, and is cleared if the target loses data.
    /// </summary>
    public bool IsComplete { get; set; }

    /// <inheritdoc cref="JobMarkerKeyValue.LeftOut"/>
    public string LeftOut { get; set; } = "";

    /// <summary>
    /// How far the restore or copy had got when it was suspended, and the target's key count at that time. Both are stored in the job's progress marker keys,
    /// unless the target has lost data.
    /// </summary>
    public (string Position, long Keys)? Suspension { get; set; }

    /// <summary>The slots that may have lost data since the caller last reset this set.</summary>
    public SlotSet Lost { get; set; } = SlotSet.None;

    /// <summary>
    /// The progress marker keys that a suspended restore or copy left on the target cluster; set only if the caller may reuse the data already written. If the
    /// markers have changed when the new run starts, every hash slot is assumed to have lost data.
    /// </summary>
    public IReadOnlyDictionary<string, string>? Inherited { get; set; }

    /// <summary>
    /// The error raised when a running restore or copy finds that its marker keys have disappeared from the target cluster. Only an operator can tell whether
    /// the cluster was promoted to normal use or has lost data.
    /// </summary>
    public static BackupException MarksAreGone(string job) => new(
        BackupFailureKind.InUse,
        $"The target's marker keys are gone, as after a promotion. This {job} has stopped, because clients may be using the target. "
            + "If it was not promoted, it has lost data: start again with --replace.");

    /// <summary>
    /// Runs an operation on the target with retries, like <see cref="TargetMasters.RetryAsync"/>. Before each attempt, it determines whether every earlier
    /// transaction was applied.
    /// </summary>
    public Task RetryAsync(Func<Task> step, CancellationToken stop) => masters.RetryAsync(
        async () =>
        {
            if (_known != masters.Shards)
            {
                await RecoverAsync(stop);
            }

            await step();
        },
        stop);

    public async Task RunAsync(TargetShard shard, ShardTransaction transaction, CancellationToken stop)
    {
        var (mark, value) = (_markOf[shard], NextValue(shard, transaction.StepCommands));
        mark.Pending = (value, transaction.OnApplied);
        var begun = loop.Machine.Clock.Nanoseconds;
        await transaction.RunAsync(shard, mark, value, KeepsImportMode, stop);
        shard.RoundTripMs = Math.Min(shard.RoundTripMs ?? long.MaxValue, (loop.Machine.Clock.Nanoseconds - begun) / 1_000_000);
    }

    /// <summary>Runs a transaction on every master of the target. Starts over if a master or the slot assignment changes before all have run it.</summary>
    public Task RunEverywhereAsync(Func<TargetShard, ShardTransaction> transaction, CancellationToken stop) => RetryAsync(
        async () =>
        {
            await masters.EachAsync(shard => RunAsync(shard, transaction(shard), stop));
            await masters.EachAsync(shard => shard.CheckRoleAsync(stop));
        },
        stop);

    /// <summary>Checks whether the target has lost data, and adds the affected hash slots to <see cref="Lost"/>, without writing any data.</summary>
    public Task CheckAsync(CancellationToken stop) => RetryAsync(
        () => masters.EachAsync(async shard =>
        {
            await shard.CheckRoleAsync(stop);
            await shard.WatchAsync(_markOf[shard].Key, _markOf[shard].Confirmed, KeepsImportMode, stop);
        }),
        stop);

    /// <summary>Removes from the target the keys that mark an unfinished restore or copy, both this run's and those of earlier runs.</summary>
    public Task RemoveMarksAsync(CancellationToken stop) => masters.RetryAsync(() => RemoveMarksExceptAsync([], stop), stop);

    private static bool IsReported(string key) => key == JobMarkerKeyValue.KeyOf("restore", 0) || key == JobMarkerKeyValue.KeyOf("copy", 0);

    private static BackupException FollowerIsActive() => new(BackupFailureKind.InUse, "Another follower is writing to the standby.");

    private async Task RecoverAsync(CancellationToken stop)
    {
        var found = await masters.ReadMarkersAndRefreshAsync(stop);
        if (_formerRuns is null)
        {
            TakeOver(found);
        }

        RefuseNewerRun(found);
        RefuseFinishedTarget(found);
        _markOf.Clear();
        foreach (var shard in masters.Shards)
        {
            if (FindSilentDataLoss(shard) is { } reason)
            {
                Lose(shard.Slots, shard, reason);
            }

            // The marker key of slot 0 stays wherever that slot moves, and is removed last, because INFO looks only for that one.
            var mark = _marks.Where(mark => masters.OwnerOf(mark.Key) == shard).MaxBy(mark => IsReported(mark.Key));
            if (mark is null)
            {
                _marks.Add(mark = new JobMarkerKeyState(JobMarkerKeyValue.KeyOf(options.Job, shard.Slots.Ranges[0].First)));
            }

            mark.Slots = mark.Slots.Union(shard.Slots);
            _markOf[shard] = mark;
        }

        foreach (var mark in _marks)
        {
            Compare(mark, found.GetValueOrDefault(mark.Key));
        }

        await masters.EachAsync(shard => FenceAsync(shard, found, stop));

        // Rewrite each shard's marker key, so that this write comes after all keys that slot moves have brought to the shard. From then on, an intact marker
        // key proves that the shard has lost no writes.
        await masters.EachAsync(
            shard => RunAsync(shard, KeepsImportMode ? new ShardTransaction().With(0, "CONFIG", "SET", "import-mode", "yes") : new(), stop));
        _marks.RemoveAll(mark => !_markOf.ContainsValue(mark));
        await RemoveMarksExceptAsync(_marks, stop);
        foreach (var shard in masters.Shards)
        {
            _markOf[shard].Slots = shard.Slots;
        }

        if (_known is null)
        {
            _knownSinceMs = loop.NowMs;
        }

        _known = masters.Shards;
    }

    private void TakeOver(SortedDictionary<string, string> found)
    {
        _formerRuns = [.. found.Values.Select(value => JobMarkerKeyValue.Parse(value).Run)];
        var former = JobMarkerKeyValue.Summarize(found.Values, masters.Shards);
        IsComplete = former is { IsComplete: true } && former.Job == options.Job;
        LeftOut = former?.Job == options.Job ? former.LeftOut : "";
        if (Inherited is null)
        {
            return;
        }

        _marks.AddRange(Inherited.Select(pair => new JobMarkerKeyState(pair.Key) { Confirmed = pair.Value, Slots = SlotSet.All }));
        if (options.Standby is not null)
        {
            if (!found.SequenceEqual(Inherited))
            {
                throw FollowerIsActive();
            }
        }
        else if (former?.SuspendedAt is null)
        {
            Lose(SlotSet.All, masters.Shards[0], "it has changed since it was inspected");
        }
    }

    private void RefuseNewerRun(SortedDictionary<string, string> found)
    {
        if (found.Values.Select(JobMarkerKeyValue.Parse)
            .FirstOrDefault(mark => mark.Run != _identity.Run && _formerRuns?.Contains(mark.Run) != true) is { } newer)
        {
            // A target that restarts from an old snapshot can have the marker keys of a run that ended long ago. Only an operator can tell.
            throw new BackupException(BackupFailureKind.InUse,
                $"Another {newer.Job} has taken over the target, so this {options.Job} has stopped. The other is: {newer.Description}. "
                    + "If that one had ended before, the target has lost data: start again with --replace.");
        }
    }

    /// <summary>
    /// Throws if the marker keys are gone and the target appears to have been promoted to normal use. Such a target must not be mistaken for one that has lost
    /// its data, because the job would then overwrite it.
    /// </summary>
    private void RefuseFinishedTarget(SortedDictionary<string, string> found)
    {
        if (_known is { } known && found.Count == 0
            && masters.Shards.Any(shard => !shard.MasterInfo.Imports
            && (shard.MasterInfo.Keys > 0 || known.Any(old => old.MasterInfo.RunId == shard.MasterInfo.RunId))))
        {
            throw MarksAreGone(options.Job);
        }
    }

    /// <summary>
    /// Returns a reason why a shard may have lost data even though all of the job's progress marker keys have the expected values; null if there is no such
    /// reason.
    /// </summary>
    private string? FindSilentDataLoss(TargetShard shard)
    {
        if (_known is null || !IsWriting)
        {
            return null;
        }

        var (facts, old) = (shard.MasterInfo, _known.FirstOrDefault(old => old.Name == shard.Name));
        if (KeepsImportMode && !facts.Imports)
        {
            return "import-mode was off, so keys may have expired";
        }

        if (KeepsImportMode && facts.RunId != old?.MasterInfo.RunId && facts.UptimeMs <= loop.NowMs - _knownSinceMs && facts.HasDroppedData)
        {
            return "keys have expired after a restart";
        }

        // A master that served between two that this run has seen may have been restarted, and so have had import-mode off.
        var hasFailedOver = old is null ? facts.WasPromoted : old.ReplicationId != shard.ReplicationId;
        if (KeepsImportMode && old is not null && hasFailedOver && facts.WasPromoted && facts.FormerReplicationId != old.ReplicationId)
        {
            return "another master has served in between, and may have expired keys";
        }

        return hasFailedOver && !facts.HasQuorum && !shard.Slots.Equals(old?.Slots) ? "it has failed over without a quorum while slots moved" : null;
    }

    private void Compare(JobMarkerKeyState mark, string? value)
    {
        if (mark.Confirmed is null || value == mark.Confirmed || (value is not null && value == mark.Pending?.Value))
        {
            return;
        }

        if (_known is null && Inherited is not null && options.Standby is not null)
        {
            throw FollowerIsActive();
        }

        // Report a changed marker key as data loss only if this restore or copy has finished its first check of the target cluster, or resumes a suspended run.
        // Before that it has written no data that could be lost.
        if (_known is not null || Inherited is not null)
        {
            Lose(mark.Slots, masters.OwnerOf(mark.Key), value is null ? "its marker key is gone" : "its marker key has an older value");
        }

        mark.Confirmed = null;
    }

    /// <summary>
    /// Aborts any transaction still in flight on a shard, by rewriting the progress marker keys that such transactions WATCH. This run's own marker key is
    /// written last, so that the connection keeps watching it.
    /// </summary>
    private async Task FenceAsync(TargetShard shard, SortedDictionary<string, string> found, CancellationToken stop)
    {
        foreach (var mark in _marks.Where(mark => masters.OwnerOf(mark.Key) == shard).OrderBy(mark => mark == _markOf[shard]))
        {
            var value = found.GetValueOrDefault(mark.Key);
            if (mark.Confirmed is null && value is not null && JobMarkerKeyValue.Parse(value).Run != _identity.Run)
            {
                value = await InterruptAsync(shard, mark.Key, stop);
            }

            await shard.WatchAsync(mark.Key, value, needsImportMode: false, stop);
            await new ShardTransaction().RunAsync(shard, mark, mark.Confirmed is null ? NextValue(shard) : value!, needsImportMode: false, stop);
        }
    }

    /// <summary>
    /// Stops an earlier restore or copy run that is still writing, by overwriting its marker key without WATCH; a watched transaction would lose every race
    /// against that run. The XX option keeps a delayed duplicate of this SET from recreating the key after the job has finished.
    /// </summary>
    private async Task<string> InterruptAsync(TargetShard shard, string key, CancellationToken stop)
    {
        var value = NextValue(shard);
        shard.Connection.Send("SET", key, value, "XX");
        await shard.ReadAsync($"SET {key}", stop);
        return value;
    }

    private async Task RemoveMarksExceptAsync(List<JobMarkerKeyState> kept, CancellationToken stop)
    {
        while (true)
        {
            var found = await masters.ReadMarkersAndRefreshAsync(stop);
            RefuseNewerRun(found);
            var surplus = found.Where(pair => !kept.Exists(mark => mark.Key == pair.Key)).OrderBy(pair => IsReported(pair.Key)).ToList();
            if (surplus.Count == 0)
            {
                return;
            }

            foreach (var (key, value) in surplus)
            {
                // Delete this run's marker key with DELIFEQ, so that a delayed duplicate of the command does no harm. An earlier run's marker key needs DEL,
                // because that run may keep changing the value.
                await masters.OwnerOf(key).Connection.RequireAsync(JobMarkerKeyValue.Parse(value).Run == _identity.Run
                    ? ["DELIFEQ", key, value]
                    : ["DEL", key], stop);
            }
        }
    }

    private void Lose(SlotSet slots, TargetShard shard, string reason)
    {
        if (!slots.Except(Lost).IsEmpty)
        {
            loop.Log.Warning(
                "The target {0} may have lost data: {1}. {2} must be written again.", shard.Connection.Address, reason, Plural.Of(slots.Count, "slot"));
        }

        (Lost, IsComplete) = (Lost.Union(slots), false);
        options.Standby?.Invalidate();
    }

    private string NextValue(TargetShard shard, long stepCommands = 0) =>
        (_identity with
        {
            Sequence = ++_sequence,
            Marks = masters.Shards.Count,
            IsComplete = IsComplete && Lost.IsEmpty,
            LeftOut = LeftOut,
            PointMs = options.Standby is null ? null : IsComplete ? options.Standby.At?.TimeMs ?? 0 : 0,
            Progress = Lost.IsEmpty ? options.Standby?.Describe(shard.Slots, stepCommands) ?? "" : "",
            Suspension = Lost.IsEmpty ? Suspension : null,
        }).ToString();
}
