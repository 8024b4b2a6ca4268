using AkkaKv.Backup.Copying;
using AkkaKv.Backup.Servers;
using AkkaKv.Backup.Targets;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Standby;

/// <summary>Keeps a standby level with its primary, and carries out the switch or promotion that the standby's role asks for.</summary>
/// <remarks>
/// It is a copy (<see cref="CopyJob"/>) that keeps nothing of value on its own disk. The roles are in the catalogs and the position is in the standby's marker
/// keys, so any machine can take over at any moment. Of two followers, the markers let only one write.
/// </remarks>
internal sealed class StandbyFollower(
    JobEventLoop loop, ServerConnectionOptions ownAccess, ServerConnectionOptions primaryAccess, string workDirectory, JobProgress progress) : IDisposable
{
    private const long RolePollMs = 200;
    private const long RetryMinMs = 500;
    private const long RetryMaxMs = 60_000;

    /// <summary>A command that still runs takes its request back first.</summary>
    private const long RequestMaxMs = StandbyPair.WaitMaxMs + 10_000;

    private const string LossAdvice = "To use the standby, run akkakv standby promote. To copy the primary as it is, run akkakv standby remove and "
        + "akkakv standby add there, and then akkakv standby follow --replace here.";

    private readonly PairedCluster _own = new(loop, ownAccess, progress);
    private readonly PairedCluster _primary = new(loop, primaryAccess, progress);
    private long _retryMs = RetryMinMs;
    private string _complaint = "";
    private bool _mustCopyAll;

    /// <summary>Runs until the cluster is no standby any more.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var directory = await WorkDirectory.LockAsync(loop, workDirectory);
        StandbyRole role;
        while ((role = await ReadRoleAsync(stop)).IsReadOnly)
        {
            try
            {
                await (role.Kind == StandbyRoleKind.Reverting ? RoleSwitch.RevertAsync(role, _own, _primary, stop) : FollowAsync(role, directory, stop));
            }
            catch (BackupException e)
            {
                Complain(e);
                _mustCopyAll |= e.Failure == BackupFailureKind.Damaged;

                // An attempt may cost the primary a snapshot of every shard.
                _retryMs = e.IsTransient ? RetryMinMs : Math.Min(2 * _retryMs, RetryMaxMs);
                for (var endMs = loop.NowMs + _retryMs; loop.NowMs < endMs && await ReadRoleAsync(stop) == role;)
                {
                    await loop.DelayAsync(RolePollMs, stop);
                }
            }
        }

        await directory.DeleteArchiveAsync();
        await _own.RemoveMarkersAsync(stop);
    }

    public void Dispose()
    {
        _own.Dispose();
        _primary.Dispose();
    }

    /// <summary>A command that was killed cannot take its request back, which must not take effect later when nobody expects it.</summary>
    private async Task<StandbyRole> ReadRoleAsync(CancellationToken stop)
    {
        var role = await _own.AwaitRoleAsync(stop);
        if (role.Kind is not (StandbyRoleKind.Asked or StandbyRoleKind.Promoting) || loop.Machine.Clock.UnixMs() - role.TimeMs < RequestMaxMs)
        {
            return role;
        }

        loop.Log.Warning("A request to make this cluster the primary could not be carried out in time, and is dropped");
        return await _own.ReplaceAsync(role, role with { Kind = StandbyRoleKind.Standby }, stop);
    }

    private void Complain(BackupException problem)
    {
        if (_complaint != problem.Message)
        {
            loop.Log.Warning("{0}", _complaint = problem.Message);
        }
    }

    /// <summary>Returns when the generation has ended.</summary>
    private async Task FollowAsync(StandbyRole role, WorkDirectory directory, CancellationToken stop)
    {
        var position = new StandbyProgress(role.Generation);
        var name = $"cluster {role.Peer} in generation {role.Generation}";
        using var cluster = await ClusterRestoreTarget.OpenAsync(
            loop, ownAccess, new TargetClusterOptions { Job = LiveCopyTargetCluster.Job, Description = name, Standby = position }, stop);

        // The operator has allowed the first load to replace the keys. A later one must not replace them with those of a primary that has lost its data.
        var isFirstLoad = (await cluster.InspectAsync(stop)).Mark?.Description != name;
        var target = new LiveCopyTargetCluster(
            loop, cluster, name, new CopyOptions { WorkDirectory = workDirectory, Replaces = true, Forces = isFirstLoad }, progress);
        await target.AdmitAsync(stop);
        if (!isFirstLoad && (!_mustCopyAll || role.Kind == StandbyRoleKind.Promoting))
        {
            await cluster.InheritStandbyAsync(start: null, stop);
        }

        if (role.Kind == StandbyRoleKind.Promoting && position.IsWhole)
        {
            // Taking the markers over stops an earlier follower before its next step.
            await cluster.BeginAsync(stop);
            await PromoteAsync(role, position.At!.TimeMs, stop);
            return;
        }

        var source = await ReadSourceAsync(role, stop);
        target.PrimaryLogin = source.Login;
        if (role.Kind == StandbyRoleKind.Demoted && !position.IsResumable && (isFirstLoad || !_mustCopyAll)
            && StandbyPosition.Parse(source.Start) is { } start)
        {
            // Only the markers can tell whether the start still holds, because another follower may have begun since the role was read.
            await cluster.InheritStandbyAsync(start, stop);
        }

        await directory.DeleteArchiveAsync();
        await using var work = await CopyStagingArchive.OpenAsync(loop, directory, stop);
        var replay = new StandbyReplay(
            loop, work, target, position, new SourceDataLossDetector(loop, work.Reader, target, _primary.Reader, _own.Reader) { Advice = LossAdvice });
        if (position.IsResumable)
        {
            loop.Log.Info("Following {0} from where the standby is", name);
            await replay.ResumeAsync(await cluster.ReadDefinitionsAsync(stop), stop);
        }
        else
        {
            loop.Log.Info("Copying all keys of {0}", name);
            target.Attach(work.Reader, applied: null);
        }

        // From here on the markers have the position. The primary's record of it would be wrong after the first write.
        if (role.Kind == StandbyRoleKind.Demoted)
        {
            await _own.ChangeAsync(role, role with { Kind = StandbyRoleKind.Standby }, stop);
        }

        replay.OnRole(role);
        work.Record(_primary.Reader);
        await KeepLevelAsync(role.Generation, replay, stop);
    }

    private async Task<StandbyRole> ReadSourceAsync(StandbyRole role, CancellationToken stop)
    {
        var source = await _primary.ReadAsync(stop);
        if (_primary.Id == role.Peer && RoleSwitch.IsSourceOf(role, _own.Id, source))
        {
            return source;
        }

        if (role.Kind is StandbyRoleKind.Asked or StandbyRoleKind.Switching && _primary.Id == role.Peer)
        {
            await _own.ReplaceAsync(role, role with { Kind = StandbyRoleKind.Standby }, stop);
        }

        throw new BackupException(BackupFailureKind.Unreachable,
            $"{primaryAccess.Address} is not the primary of this cluster's generation {role.Generation}, but cluster {_primary.Id} with the role "
                + $"{source.Name} in generation {source.Generation}. Unless a switch is under way, run akkakv standby follow again.");
    }

    private async Task KeepLevelAsync(long generation, StandbyReplay replay, CancellationToken stop)
    {
        for (var firstPointMs = replay.PointMs; ;)
        {
            await replay.FollowAsync(RolePollMs, stop);
            if (replay.PointMs != firstPointMs)
            {
                (_retryMs, _mustCopyAll) = (RetryMinMs, false);
            }

            var role = await ReadRoleAsync(stop);
            if (!role.IsReadOnly || role.Generation != generation)
            {
                return;
            }

            replay.OnRole(role);
            if (role.Kind == StandbyRoleKind.Reverting)
            {
                // The streams stay open, because the primary's next writes may soon exceed its backlog.
                await RoleSwitch.RevertAsync(role, _own, _primary, stop);
            }
            else if (replay.SwitchNeedsSnapshot)
            {
                // The pause of writes would grow with the data, and the standby would delete its keys while the primary has no role.
                await new RoleSwitch(loop, _own, _primary, replay).CallOffAsync(role, "the standby must copy a shard again", stop);
            }
            else if (role.Kind == StandbyRoleKind.Promoting && replay.IsWhole)
            {
                await replay.FollowAsync(waitMs: 0, stop);
                await replay.CheckAsync();
                if (replay.IsWhole)
                {
                    await PromoteAsync(role, replay.PointMs, stop);
                    return;
                }
            }
            else if (role.Kind is StandbyRoleKind.Asked or StandbyRoleKind.Switching && replay.IsWhole && await TrySwitchAsync(role, replay, stop))
            {
                return;
            }
        }
    }

    private async Task<bool> TrySwitchAsync(StandbyRole role, StandbyReplay replay, CancellationToken stop)
    {
        try
        {
            await new RoleSwitch(loop, _own, _primary, replay).RunAsync(role, stop);
            return true;
        }
        catch (BackupException e) when (e.IsTransient && replay.IsWhole)
        {
            Complain(e);
            return false;
        }
    }

    private Task<StandbyRole> PromoteAsync(StandbyRole role, long pointMs, CancellationToken stop) =>
        _own.ChangeAsync(role, StandbyPair.AfterForce(role, pointMs), stop);
}
