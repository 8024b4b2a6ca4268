using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Replay;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Standby;

/// <summary>Applies the points of a follower's staging archive to the standby in steps, and keeps its <see cref="StandbyProgress"/>.</summary>
/// <remarks>
/// A follower that resumes has no snapshots: its chains begin at the standby's position. It takes one for a shard only when that shard gains slots.
/// </remarks>
internal sealed class StandbyReplay(
    JobEventLoop loop, CopyStagingArchive work, LiveCopyTargetCluster target, StandbyProgress progress, SourceDataLossDetector guard)
{
    /// <summary>How often a point without new writes is applied, which keeps the reported lag true.</summary>
    private const long IdleStepMs = 1_000;

    /// <summary>How often the standby is checked for lost data while there are no points.</summary>
    private const long CheckIntervalMs = 2_000;

    /// <summary>The chains without a snapshot, by the names of their shards.</summary>
    private readonly Dictionary<string, string> _resumedChains = [];
    private readonly HashSet<string> _rebasedChains = [];
    private long _steppedAtMs = loop.NowMs;
    private long _offeredMs;

    /// <summary>The number of snapshots when the present switch began; null outside of one.</summary>
    private long? _snapshotsBeforeSwitch;

    /// <summary>Whether the standby has exactly the data of one point.</summary>
    public bool IsWhole => progress.IsWhole;

    /// <summary>The time of the last point that all shards have; 0 if there is none.</summary>
    public long PointMs => progress.At?.TimeMs ?? 0;

    /// <inheritdoc cref="LiveCopyTargetCluster.Clears"/>
    public long Clears => target.Clears;

    /// <summary>Whether the present switch would have to wait for a snapshot. No point is applied then, so the standby keeps its keys.</summary>
    public bool SwitchNeedsSnapshot => work.Progress.SnapshotCount > _snapshotsBeforeSwitch;

    /// <summary>Notes the standby's present role.</summary>
    public void OnRole(StandbyRole role) =>
        _snapshotsBeforeSwitch = role.Kind == StandbyRoleKind.Switching ? _snapshotsBeforeSwitch ?? work.Progress.SnapshotCount : null;

    /// <summary>Goes on from the position that the progress has. Call it before the archive records.</summary>
    public async Task ResumeAsync(ReplayStreamState definitions, CancellationToken stop)
    {
        var at = progress.At!;
        foreach (var shard in at.Shards)
        {
            _resumedChains[shard.Shard] = await work.AddChainWithoutSnapshotAsync(shard.Shard, shard.Stream, stop);
        }

        var point = PointOf(at);
        await target.ResumeAsync(work.Reader, point, at.Shards.Select(shard => definitions with { Database = shard.Stream.Database }), stop);
    }

    /// <summary>Applies the newest point, and waits at most the given time for one.</summary>
    public async Task FollowAsync(long waitMs, CancellationToken stop)
    {
        if (await work.WaitAsync(IsWorthApplying, waitMs, stop) is { } point)
        {
            await TryApplyAsync(point, stop);
        }

        if (target.Applied is not null && progress.Next is null && loop.NowMs - _steppedAtMs >= CheckIntervalMs)
        {
            await CheckAsync();
        }
    }

    /// <summary>Applies a point that was taken after this call began and has the given offsets. Returns false if none arrives in time.</summary>
    public async Task<bool> TryReachAsync(List<ShardStreamPosition> masters, long waitMs, CancellationToken stop)
    {
        var nowMs = loop.Machine.Clock.UnixMs();
        return await work.WaitAsync(point => point.TimeMs > nowMs && point.Shards.All(IsLevel), waitMs, stop) is { } last
            && !SwitchNeedsSnapshot && await TryApplyAsync(last, stop) && IsWhole;

        bool IsLevel(ShardRestorePosition shard) => masters.Exists(master => master.Slots.Equals(shard.Slots) && master.Stream.Offset <= shard.Offset);
    }

    /// <summary>Writes to every shard's marker, which is in database 0, and rewrites whatever the standby has lost.</summary>
    public Task CheckAsync() => StepAsync(target.Applied!, isContinuous: true);

    /// <inheritdoc cref="LiveCopyTargetCluster.MirrorAsync"/>
    public Task MirrorAsync(MasterDefinitions primary, IReadOnlyList<MasterDefinitions> own, string primaryLogin, CancellationToken stop)
    {
        target.PrimaryLogin = primaryLogin;
        return target.MirrorAsync(primary, own, stop);
    }

    private bool IsWorthApplying(RestorePoint point) => point.TimeMs != _offeredMs && !SwitchNeedsSnapshot && (target.Applied is not { } applied
        || !point.Shards.SequenceEqual(applied.Shards) || Math.Abs(point.TimeMs - applied.TimeMs) >= IdleStepMs || !IsWhole);

    private RestorePoint PointOf(StandbyPosition position) => new(
        position.TimeMs, [.. position.Shards.Select(shard => new ShardRestorePosition(_resumedChains[shard.Shard], shard.Stream.Offset, shard.Slots))],
        IsOrdered: false, Users: []);

    private async Task<bool> TryApplyAsync(RestorePoint point, CancellationToken stop)
    {
        _offeredMs = point.TimeMs;
        if (progress.Next is { } interrupted)
        {
            await FinishInterruptedStepAsync(PointOf(interrupted), stop);
        }

        await guard.CheckAsync(point, stop);
        var plan = await ReplayStepPlan.FindAsync(work.Reader, target.Applied, point, stop);
        if (plan.Shards.FirstOrDefault(shard => !shard.IsContinuous && _resumedChains.ContainsValue(shard.To.ChainId)) is { } lacking)
        {
            RequestSnapshot(lacking.To);
            return false;
        }

        var keepsSlots = target.Applied?.Shards.Count == point.Shards.Count && plan.Shards.All(shard => shard.Kept.Equals(shard.Path?.Start.Slots));
        await StepAsync(point, isContinuous: keepsSlots && plan.Shards.All(shard => shard.IsContinuous));
        work.KeepFrom(point);
        return true;
    }

    private void RequestSnapshot(ShardRestorePosition shard)
    {
        if (_rebasedChains.Add(shard.ChainId))
        {
            var hasSameRules = target.Applied?.Shards[0].Slots.Placement.Equals(shard.Slots.Placement) != false;
            loop.Log.Info(
                "{0} at the primary, so the standby waits for new snapshots", hasSameRules ? "Slots have moved" : "The placement rules have changed");
            work.RequestRebase();
        }
    }

    private async Task FinishInterruptedStepAsync(RestorePoint point, CancellationToken stop)
    {
        foreach (var shard in point.Shards)
        {
            if ((await work.Reader.FindChainAsync(shard.ChainId, stop)).End.Offset < shard.Offset)
            {
                throw new BackupException(BackupFailureKind.Damaged, "The primary no longer has the writes that the last follower was applying");
            }
        }

        await StepAsync(point, isContinuous: true);
    }

    /// <summary>A stop does not interrupt a step, so that it leaves the standby at a whole point.</summary>
    private async Task StepAsync(RestorePoint point, bool isContinuous)
    {
        var shards = new List<ShardStreamPosition>();
        foreach (var shard in point.Shards)
        {
            var known = point == target.Applied ? progress.At!.Shards[shards.Count] : null;
            var chain = known is null ? await work.Reader.FindChainAsync(shard.ChainId, CancellationToken.None) : null;
            shards.Add(known ?? new(chain!.Shard, chain.End with { Offset = shard.Offset }, shard.Slots));
        }

        var next = new StandbyPosition((progress.At?.Step ?? 0) + 1, point.TimeMs, shards);
        progress.Begin(next);
        if (!isContinuous)
        {
            progress.Invalidate();
        }

        await target.AdvanceAsync(point, CancellationToken.None);
        progress.Reach(next with
        {
            Shards = [.. shards.Zip(point.Shards, (shard, at) => shard with { Stream = shard.Stream with { Database = target.DatabaseAt(at) } })],
        });
        await target.ProbeAsync(CancellationToken.None);
        _steppedAtMs = loop.NowMs;
    }
}
