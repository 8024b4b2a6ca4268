using System.Text;
using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// The target cluster of a live copy. It tracks which restore point of the copy's local staging archive the target holds, and writes nothing to the target
/// until there is a restore point to apply.
/// </summary>
/// <param name="loop">The job's event loop.</param>
/// <param name="target">The cluster that the copy writes to.</param>
/// <param name="sourceName">
/// A description of the source cluster. The copy stores it in marker keys on the target cluster, so that a later run can recognise an unfinished copy from the
/// same source.
/// </param>
/// <param name="options">The copy's options, which decide whether the initial load may delete keys that the target cluster already has.</param>
/// <param name="progress">The job's progress.</param>
internal sealed class LiveCopyTargetCluster(JobEventLoop loop, ClusterRestoreTarget target, string sourceName, CopyOptions options, JobProgress progress)
{
    public const string Job = "copy";

    /// <summary>The marker keys are written with every transaction, so they name only a few losses.</summary>
    private const int MarkedLossesMax = 5;

    private readonly CopyReloadTarget _marking = new(target, progress);
    private readonly AclUserCopier _users = new(loop, target);
    private IReadOnlyList<string> _sentUsers = [];
    private IReadOnlyList<string> _sentSettings = [];
    private IReadOnlyList<string> _reportedRules = [];
    private TargetClusterState? _state;
    private RestorePointReplayer? _replayer;
    private long _completedClears = -1;

    /// <summary>What an earlier follower has left out. Without its snapshots, this one cannot find that again.</summary>
    private string _inheritedLosses = "";

    /// <summary>
    /// The restore point whose data the target cluster holds; null while a restore point is being applied, or if the cluster's state is unknown.
    /// </summary>
    public RestorePoint? Applied { get; private set; }

    public bool HasBegun { get; private set; }

    /// <summary>How many times a restore point was applied to the target.</summary>
    public long Steps { get; private set; }

    /// <summary>
    /// Whether the operator has allowed the live copy to delete the target cluster's keys before its initial load. That takes --replace. If an earlier copy
    /// filled the target, it also takes --force, because --replace may just be left over on the command line.
    /// </summary>
    public bool MayReplace => options.Replaces && !HasBegun && (options.Forces || _state?.Mark is not { Job: Job });

    /// <summary>A counter that changes whenever the copy clears hash slots on the target cluster in order to refill them.</summary>
    public long Clears => _marking.Clears;

    /// <inheritdoc cref="AclUserCopier.FindUnsupported"/>
    public IReadOnlyList<string> LeftOutUsers { get; private set; } = [];

    /// <inheritdoc cref="ClusterRestoreTarget.PlacementIfSharded"/>
    public KeyPlacement? PlacementIfSharded => target.PlacementIfSharded;

    /// <summary>
    /// At a standby, which gets its primary's feeds and keeps no users of its own: the <see cref="StandbyRole.Login"/> of the primary. Null for a copy.
    /// </summary>
    public string? PrimaryLogin { get; set; }

    private TargetClusterState State => PrimaryLogin is { Length: > 0 } login
        ? _state! with { ProtectedUsers = [.. _state.ProtectedUsers, Encoding.Latin1.GetString(Encoding.UTF8.GetBytes(login))] }
        : _state!;

    public async Task<long> CountKeysAsync(CancellationToken stop) => (await target.InspectAsync(stop)).Keys;

    /// <summary>
    /// Throws if this live copy may not overwrite the target cluster. If the target holds an earlier run of the same copy, returns the name of the restore
    /// point at which that run was suspended; otherwise null.
    /// </summary>
    public async Task<string?> AdmitAsync(CancellationToken stop)
    {
        var former = _state;
        _state = await target.InspectAsync(stop);
        if (_state.Mark is { Job: Job } own && own.Description == sourceName)
        {
            return own.SuspendedAt;
        }

        if (former?.Mark is not null && _state.Mark is null)
        {
            throw RestoreTargetLock.MarksAreGone(Job);
        }

        if (!options.Replaces && _state.Mark is { } mark)
        {
            throw new BackupException(BackupFailureKind.InUse,
                $"The target belongs to a {mark.Job} from {mark.Description}, but this source is {sourceName}. Add --replace to remove the target's data.");
        }

        if (!options.Replaces && _state.Keys > 0)
        {
            throw new BackupException(BackupFailureKind.InUse, $"The target has {Plural.Of(_state.Keys, "key")}. Add --replace to remove the target's data.");
        }

        return null;
    }

    /// <summary>Sets the archive from which all further restore points are read.</summary>
    public void Attach(IArchiveReader archive, RestorePoint? applied)
    {
        (_replayer, Applied) = (new RestorePointReplayer(loop, archive, _marking, progress), applied);
        if (applied is not null)
        {
            (_sentUsers, progress.CompleteUntilMs) = (applied.Users, applied.TimeMs);
        }
    }

    /// <summary>Begins at a standby that has a point already, given the state of each of its shards' streams. Stops any earlier follower.</summary>
    public async Task ResumeAsync(IArchiveReader archive, RestorePoint applied, IEnumerable<ReplayStreamState> states, CancellationToken stop)
    {
        Attach(archive, applied);
        foreach (var (shard, state) in applied.Shards.Zip(states))
        {
            _replayer!.Assume(shard, state);
        }

        await target.BeginAsync(stop);
        (HasBegun, _inheritedLosses) = (true, target.LeftOut);
        await ProbeAsync(stop);
    }

    /// <inheritdoc cref="RestorePointReplayer.DatabaseAt"/>
    public int DatabaseAt(ShardRestorePosition shard) => _replayer!.DatabaseAt(shard);

    public async Task AdvanceAsync(RestorePoint point, CancellationToken stop)
    {
        if (!HasBegun)
        {
            await BeginAsync(stop);
        }

        var from = Applied;
        Applied = null;
        if (from is null)
        {
            await _marking.ClearAsync(SlotSet.All, null, stop);
        }

        await _replayer!.AdvanceAsync(from, point, stop);
        await CompleteAsync(point, stop);
    }

    /// <summary>
    /// Clears the given hash slots on the target cluster and refills them from the last applied restore point. Also rewrites the Redis functions and ACL users.
    /// </summary>
    public async Task RebuildAsync(SlotSet slots, CancellationToken stop)
    {
        var point = Applied!;
        (Applied, slots) = (null, slots.Cover(point.Placement));
        await _marking.ClearAsync(slots, null, stop);
        await _replayer!.FillAsync(point, slots, stop);
        await CompleteAsync(point, stop);
    }

    /// <summary>
    /// Checks the copy's target cluster while there is no new restore point to apply: detects whether it was promoted to normal use, and rewrites any data that
    /// it has lost.
    /// </summary>
    public Task WatchAsync(CancellationToken stop) =>
        !HasBegun ? AdmitAsync(stop) : Applied is { } point ? AdvanceAsync(point, stop) : target.CommitAsync(stop);

    /// <summary>
    /// Writes a marker to every shard of the target cluster. The live copy's next update can then detect whether a shard has lost any of the data copied so
    /// far.
    /// </summary>
    public Task ProbeAsync(CancellationToken stop) => target.SetCompleteAsync(true, stop);

    /// <summary>
    /// Stores the name of the last applied restore point, if any, in the target cluster, so that the live copy can resume from there when it is run again.
    /// </summary>
    public Task SuspendAsync(CancellationToken stop) =>
        HasBegun && Applied is { } point ? target.SuspendAsync(CopyStagingArchive.NameOf(point), stop) : Task.CompletedTask;

    /// <summary>
    /// Ends the live copy and opens its target cluster for normal use. If that fails with a transient error, the target cluster stays a standby.
    /// </summary>
    public async Task FinishAsync(CancellationToken stop)
    {
        Applied = null;
        try
        {
            await target.FinishAsync(stop);
        }
        catch (BackupException e) when (e.IsTransient)
        {
            await target.BeginAsync(stop);
            throw;
        }
    }

    /// <summary>Gives a standby the users, feeds and protection that its primary has now, as far as its masters have others.</summary>
    public async Task MirrorAsync(MasterDefinitions primary, IReadOnlyList<MasterDefinitions> own, CancellationToken stop)
    {
        if (own.Any(master => AclUserCopier.Differ(master.Users, primary.Users, State)))
        {
            await _users.ApplyAsync([.. own.SelectMany(master => master.Users)], primary.Users, present: [], State, stop);
        }

        if (await target.ProtectAsync(primary.Settings.Except(_sentSettings), stop) is { } warning)
        {
            loop.Log.Warning("{0}", warning);
        }

        if (own.Any(master => master.Feeds != primary.Feeds)
            && (await target.ConfigureAsync([$"{Setting.Feeds.Name} {primary.Feeds}"], stop)).Values.FirstOrDefault() is { } refusal)
        {
            throw new BackupException(BackupFailureKind.Unreachable, refusal);
        }
    }

    private async Task BeginAsync(CancellationToken stop)
    {
        // Check again that the target cluster may be overwritten, because reading the source cluster may have taken a long time.
        var suspendedAt = await AdmitAsync(stop);
        if (Applied is not null && suspendedAt != CopyStagingArchive.NameOf(Applied))
        {
            Applied = null;
        }

        await target.BeginAsync(stop);
        HasBegun = true;
    }

    private async Task CompleteAsync(RestorePoint point, CancellationToken stop)
    {
        // Send the ACL users if they have changed, and also after slots were rebuilt on the target: a shard that has lost keys may have lost its users too.
        var sendsUsers = _completedClears != Clears || !_sentUsers.SequenceEqual(point.Users);
        if (sendsUsers)
        {
            // A new follower does not know which users the primary has deleted, so it removes all that the primary lacks.
            var before = PrimaryLogin is not null && _sentUsers.Count == 0 ? [.. State.Users.Select(name => $"user {name}")] : _sentUsers;
            await _users.ApplyAsync(before, point.Users, present: _completedClears == Clears ? _sentUsers : [], State, stop);
            LeftOutUsers = [.. AclUserCopier.FindUnsupported(point.Users, State)];
        }

        if (options.WithSettings && !_sentSettings.SequenceEqual(point.Settings))
        {
            foreach (var warning in (await target.ConfigureAsync(point.Settings.Except(_sentSettings), stop)).Values)
            {
                loop.Log.Warning("{0}", warning);
            }

            _sentSettings = point.Settings;
        }
        else if (point.Settings.Except(_sentSettings).ToList() is { Count: > 0 } changed)
        {
            if (await target.ProtectAsync(changed, stop) is { } warning)
            {
                loop.Log.Warning("{0}", warning);
            }

            var feeds = changed.Where(setting => PrimaryLogin is not null && SettingsRestorer.NameOf(setting) == Setting.Feeds.Name);
            foreach (var refusal in (await target.ConfigureAsync(feeds, stop)).Values)
            {
                loop.Log.Warning("{0}", refusal);
            }

            _sentSettings = point.Settings;
        }

        foreach (var warning in _marking.StoppedRules.Losses.Except(_reportedRules))
        {
            loop.Log.Warning("{0}", warning);
        }

        _reportedRules = _marking.StoppedRules.Losses;
        string[] losses = [.. _reportedRules, .. _replayer!.LeftOut, .. LeftOutUsers];
        var leftOut = string.Join(". ", losses.Take(MarkedLossesMax)) + (losses.Length > MarkedLossesMax ? ". The log of the copy names more" : "");
        leftOut = leftOut.Length > 0 ? leftOut : _inheritedLosses;
        if (sendsUsers || leftOut != target.LeftOut)
        {
            target.LeftOut = leftOut;
            await target.SetCompleteAsync(true, stop);
        }

        Steps++;
        (Applied, _sentUsers, _completedClears, progress.CompleteUntilMs) = (point, point.Users, Clears, point.TimeMs);
    }
}
