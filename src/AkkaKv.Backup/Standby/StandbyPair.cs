using AkkaKv.Backup.Recording;
using AkkaKv.Backup.Stores;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Standby;

/// <summary>
/// The commands of <c>akkakv standby</c>, at one cluster of a pair. They only change its role and wait: the <see cref="StandbyFollower"/> does the rest. So
/// each may be killed, and run again.
/// </summary>
internal sealed class StandbyPair(JobEventLoop loop, PairedCluster own)
{
    /// <summary>How long a request for a switch or a promotion holds.</summary>
    public const long WaitMaxMs = 60_000;

    private const long PollMs = 50;
    private const string CalledOff = "The switch was called off, because a change feed is stalled at the primary, or the standby must copy a shard again.";

    private bool _hasSeenCallOff;

    /// <summary>The role after a forced promotion. It skips the generation that a switch would give, so the old side never takes it for one.</summary>
    public static StandbyRole AfterForce(StandbyRole role, long pointMs) =>
        new(StandbyRoleKind.Primary, role.Generation + 2, role.Peer) { TimeMs = pointMs, Login = role.Login };

    /// <summary>Makes this cluster the primary that the other may follow.</summary>
    public async Task<StandbyRole> AddAsync(PairedCluster standby, CancellationToken stop)
    {
        var (role, other) = await ReadBothAsync(standby, stop);
        if (role.IsReadOnly)
        {
            throw new BackupException(BackupFailureKind.InUse, "This cluster is a standby. Run this on the primary.");
        }

        if (role.Kind == StandbyRoleKind.Primary && role.Peer != standby.Id)
        {
            throw new BackupException(BackupFailureKind.InUse, $"This cluster has the standby {role.Peer}. Run akkakv standby remove first.");
        }

        var next = role.Kind == StandbyRoleKind.Primary && (role.Generation > other.Generation || (role.Generation == other.Generation && other.IsReadOnly))
            ? role
            : new(StandbyRoleKind.Primary, Math.Max(role.Generation, other.Generation) + 1, standby.Id);
        return await ChangeWithLoginAsync(role, next, standby, stop);
    }

    /// <summary>Makes this cluster the standby of the other. Returns whether it has archived its own data first, as a former primary does.</summary>
    public async Task<bool> FollowAsync(PairedCluster primary, bool replaces, Func<IArchiveStore> openArchive, JobProgress progress, CancellationToken stop)
    {
        var (role, source) = await ReadBothAsync(primary, stop);
        if (role.IsReadOnly && role.Peer == primary.Id && RoleSwitch.IsSourceOf(role, own.Id, source))
        {
            await ChangeWithLoginAsync(role, role, primary, stop);
            return false;
        }

        if (source.Kind != StandbyRoleKind.Primary || source.Peer != own.Id || source.Generation <= role.Generation)
        {
            throw new BackupException(BackupFailureKind.InUse, "The other cluster is not waiting for this standby. Run akkakv standby add there first.");
        }

        var wasPrimary = role.Kind is StandbyRoleKind.Primary or StandbyRoleKind.Demoted;
        if (!replaces && (await own.InspectAsync(stop)).Keys is > 0 and var keys)
        {
            throw new BackupException(BackupFailureKind.InUse,
                $"This cluster has {Plural.Of(keys, "key")}. Add --replace to {(wasPrimary ? "archive and " : "")}remove its data.");
        }

        if (wasPrimary)
        {
            var store = openArchive();
            role = await own.ChangeAsync(role, new(StandbyRoleKind.Demoted, role.Generation, role.Peer) { Login = role.Login }, stop);
            using var masters = new MasterRoll(loop);
            await masters.ConnectAsync(own.Reader, stop);
            await masters.ConfirmAsync(found => found == role, stop);
            await BackupJob.CreateAsync(loop, own.Reader.Access, store, new RecorderOptions { HoldMs = 0 }, progress, stop);
        }

        await ChangeWithLoginAsync(role, new(StandbyRoleKind.Standby, source.Generation, primary.Id), primary, stop);
        return wasPrimary;
    }

    /// <summary>Makes this standby the primary without a loss. Returns null if it is one already.</summary>
    public async Task<StandbyRole?> SwitchAsync(bool acceptsLoss, CancellationToken stop)
    {
        var role = await own.AwaitRoleAsync(stop);
        if (await IsPrimaryAsync(role, stop))
        {
            return null;
        }

        // Just after a switch, the former primary has yet to begin following. One that was called off must end first too.
        for (var endMs = loop.NowMs + WaitMaxMs; role.Kind is StandbyRoleKind.Demoted or StandbyRoleKind.Reverting && loop.NowMs < endMs;)
        {
            await loop.DelayAsync(PollMs, stop);
            role = await own.AwaitRoleAsync(stop);
        }

        if (role.Kind is not (StandbyRoleKind.Standby or StandbyRoleKind.Asked or StandbyRoleKind.Switching))
        {
            throw new BackupException(BackupFailureKind.InUse, $"This cluster is {role.Name}, and does not follow a primary. akkakv status shows more.");
        }

        await RefuseLeftOutAsync(acceptsLoss, stop);
        var asked = role with { Kind = StandbyRoleKind.Asked, TimeMs = loop.Machine.Clock.UnixMs() };
        if (role.Kind != StandbyRoleKind.Switching)
        {
            await own.ReplaceAsync(role, asked, stop);
        }

        return await AwaitPromotionAsync(asked, role with { Kind = StandbyRoleKind.Standby }, stop) switch
        {
            { Kind: StandbyRoleKind.Primary, Start.Length: > 0 } promoted => promoted,
            { Kind: StandbyRoleKind.Switching } => throw new BackupException(BackupFailureKind.Unreachable,
                "The switch has begun, and goes on by itself. Neither cluster may take writes until then. If the primary is lost, run akkakv standby promote."),
            { Kind: StandbyRoleKind.Reverting } => throw new BackupException(BackupFailureKind.Unreachable,
                $"{CalledOff} The other cluster takes writes again as soon as this one reaches it."),
            { Kind: StandbyRoleKind.Standby } when _hasSeenCallOff => throw new BackupException(BackupFailureKind.Unreachable,
                $"{CalledOff} The other cluster takes writes again. Repeat the switch when akkakv status has no warning on either."),
            _ => throw new BackupException(BackupFailureKind.Unreachable,
                "Nothing was switched, because the standby has not caught up with its primary, a change feed is stalled there, or a role was changed. "
                    + "akkakv status on both clusters shows which."),
        };
    }

    /// <summary>Makes this cluster a primary without asking the other. Returns null if it is one already.</summary>
    public async Task<StandbyRole?> PromoteAsync(bool acceptsLoss, CancellationToken stop)
    {
        var role = await own.AwaitRoleAsync(stop);
        if (await IsPrimaryAsync(role, stop))
        {
            return null;
        }

        // A demoted cluster has applied nothing yet, so its data are whole.
        if (role.Kind == StandbyRoleKind.Demoted)
        {
            return await ForceAsync(role, stop);
        }

        await RefuseLeftOutAsync(acceptsLoss, stop);
        var promoting = role with { Kind = StandbyRoleKind.Promoting, TimeMs = loop.Machine.Clock.UnixMs() };
        if (await own.ReplaceAsync(role, promoting, stop) is { IsReadOnly: true } other && other != promoting)
        {
            throw new BackupException(BackupFailureKind.InUse, $"This cluster's role has changed to {other.Name} meanwhile. Run this again.");
        }

        var before = role.Kind is StandbyRoleKind.Switching or StandbyRoleKind.Reverting ? role : role with { Kind = StandbyRoleKind.Standby };
        var found = await AwaitPromotionAsync(promoting, before, stop);
        return !found.IsReadOnly ? found
            : acceptsLoss ? await ForceAsync(found, stop)
            : throw new BackupException(BackupFailureKind.Different,
                "Nothing was promoted, because the standby is not at a whole point, or its follower does not run. "
                    + "With --accept-data-loss it is promoted as it is, and may lack any key or have a part of a transaction.");
    }

    /// <summary>Ends the pair at its primary. The standby stays one until it is promoted.</summary>
    public async Task RemoveAsync(CancellationToken stop)
    {
        var role = await own.AwaitRoleAsync(stop);
        if (role.IsReadOnly)
        {
            throw new BackupException(BackupFailureKind.InUse, "This cluster is a standby. Run akkakv standby promote first.");
        }

        if (role.Kind == StandbyRoleKind.Primary)
        {
            await own.ChangeAsync(role, new(StandbyRoleKind.None, role.Generation, ""), stop);
        }
    }

    private async Task<(StandbyRole Own, StandbyRole Other)> ReadBothAsync(PairedCluster other, CancellationToken stop)
    {
        var roles = (await own.AwaitRoleAsync(stop), await other.ReadAsync(stop));
        return own.Id != other.Id
            ? roles
            : throw new BackupException(BackupFailureKind.Usage, $"{other.Reader.Access.Address} belongs to this cluster. Name the other one.");
    }

    private async Task<StandbyRole> ChangeWithLoginAsync(StandbyRole role, StandbyRole next, PairedCluster peer, CancellationToken stop)
    {
        next = next with { Login = peer.Reader.Access.User };
        return next == role ? role : await own.ChangeAsync(role, next, stop);
    }

    private async Task<bool> IsPrimaryAsync(StandbyRole role, CancellationToken stop)
    {
        if (role.Kind == StandbyRoleKind.None)
        {
            throw new BackupException(BackupFailureKind.InUse, "This cluster is no standby. akkakv standby follow makes it one.");
        }

        if (role.Kind == StandbyRoleKind.Primary)
        {
            await own.RemoveMarkersAsync(stop);
        }

        return role.Kind == StandbyRoleKind.Primary;
    }

    private async Task RefuseLeftOutAsync(bool acceptsLoss, CancellationToken stop)
    {
        if (!acceptsLoss && (await own.InspectAsync(stop)).Mark is { LeftOut.Length: > 0 } mark)
        {
            throw new BackupException(
                BackupFailureKind.Different, $"The standby lacks data of its primary. Add --accept-data-loss to use it as it is: {mark.LeftOut}");
        }
    }

    private async Task<StandbyRole> ForceAsync(StandbyRole role, CancellationToken stop)
    {
        var promoted = await own.ChangeAsync(role, AfterForce(role, pointMs: 0), stop);
        await own.RemoveMarkersAsync(stop);
        return promoted;
    }

    /// <summary>Waits for the follower, and returns the role after that. A request that is still open is taken back, or it would take effect later.</summary>
    private async Task<StandbyRole> AwaitPromotionAsync(StandbyRole request, StandbyRole before, CancellationToken stop)
    {
        var role = request;
        for (var endMs = loop.NowMs + WaitMaxMs; role.Kind > StandbyRoleKind.Standby && loop.NowMs < endMs && !stop.IsCancellationRequested;)
        {
            await loop.DelayAsync(PollMs, CancellationToken.None);
            role = await own.AwaitRoleAsync(CancellationToken.None);
            _hasSeenCallOff |= role.Kind == StandbyRoleKind.Reverting;
        }

        if (role.IsReadOnly)
        {
            role = await own.ReplaceAsync(request, before, CancellationToken.None);
        }

        stop.ThrowIfCancellationRequested();
        if (!role.IsReadOnly)
        {
            await own.RemoveMarkersAsync(stop);
        }

        return role;
    }
}
