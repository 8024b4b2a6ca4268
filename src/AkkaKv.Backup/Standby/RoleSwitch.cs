using AkkaKv.Backup.Copying;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Standby;

/// <summary>The follower's part of a switch: demotes the primary, applies its last writes, and promotes the standby.</summary>
/// <remarks>
/// Each step may be repeated, and the roles in the two catalogs say which is next. The standby is promoted only after every master of the primary has
/// confirmed the demotion, so a kill leaves one primary or none, and the next follower finishes the switch. The primary is reinstated only after
/// the standby has left the role from which this switch could promote it.
/// </remarks>
internal sealed class RoleSwitch(JobEventLoop loop, PairedCluster own, PairedCluster primary, StandbyReplay replay)
{
    private const long LastPointWaitMs = 3_000;
    private const long OutboxWaitMs = 3_000;
    private const long OutboxPollMs = 10;
    private const long OutboxStalledAfterMs = 1_000;

    /// <summary>Longer than a failover, and the time after which the status reports a stalled feed.</summary>
    private const long CallOffAfterMs = 10_000;

    private bool _hasFeeds;
    private long _stalledMs;

    /// <summary>Whether a standby with the given role may follow a cluster, which is so until the switch away from that cluster has ended.</summary>
    public static bool IsSourceOf(StandbyRole standby, string standbyId, StandbyRole source) => source.Peer == standbyId && source switch
    {
        { Kind: StandbyRoleKind.Primary } => source.Generation == standby.Generation,
        { Kind: StandbyRoleKind.Demoted } => source.Generation == standby.Generation + 1,
        _ => false,
    };

    /// <summary>Makes the demoted cluster of a switch that was called off the primary again. A failure is thrown, and the call may then be repeated.</summary>
    public static async Task RevertAsync(StandbyRole role, PairedCluster own, PairedCluster primary, CancellationToken stop)
    {
        var source = await primary.ReadAsync(stop);
        var demoted = DemotedBy(role, own.Id, source);
        var reinstated = demoted with { Kind = StandbyRoleKind.Primary, Generation = role.Generation };

        // A primary that is not demoted yet changes too, so that an earlier follower's late demotion fails.
        if (source == demoted || (source != reinstated && source.Kind == StandbyRoleKind.Primary && IsSourceOf(role, own.Id, source)))
        {
            await primary.ChangeAsync(source, reinstated, stop);
        }

        await own.ReplaceAsync(role, role with { Kind = StandbyRoleKind.Standby }, stop);
    }

    /// <summary>Gives a switch up for good. <see cref="RevertAsync"/> is the next step.</summary>
    public async Task CallOffAsync(StandbyRole role, string reason, CancellationToken stop)
    {
        loop.Log.Warning("The switch is called off, because {0}. The other cluster gets its role back", reason);
        await own.ReplaceAsync(role, role with { Kind = StandbyRoleKind.Reverting }, stop);
    }

    /// <summary>Makes one attempt. A transient failure is thrown, and the attempt may then be repeated.</summary>
    public async Task RunAsync(StandbyRole role, CancellationToken stop)
    {
        // Whatever needs no pause comes first, above all the connections, which take several round trips each.
        using var sources = new MasterRoll(loop);
        using var masters = new MasterRoll(loop);
        await Task.WhenAll(sources.ConnectAsync(primary.Reader, stop), masters.ConnectAsync(own.Reader, stop));
        var source = await primary.ReadAsync(stop);
        if (!IsSourceOf(role, own.Id, source))
        {
            loop.Log.Warning("The switch is given up, because the other cluster is {0} in generation {1}", source.Name, source.Generation);
            await own.ReplaceAsync(role, role with { Kind = StandbyRoleKind.Standby }, stop);
            return;
        }

        if (source.Kind == StandbyRoleKind.Primary)
        {
            var shards = await sources.ConfirmAsync(_ => true, stop);
            await ReachAsync(shards, stop);

            // An outbox that is stuck, or a feed that the standby refuses, must stop the switch while there still is a primary.
            var early = await AwaitOutboxesAsync(sources, master => master.StalledMs < OutboxStalledAfterMs, stop) ?? throw FeedIsStalled();
            await MirrorAsync(early[shards[0].Shard], masters, source, stop);
        }

        if (role.Kind == StandbyRoleKind.Asked)
        {
            role = await own.ChangeAsync(role, role with { Kind = StandbyRoleKind.Switching }, stop);
            replay.OnRole(role);
        }

        var demoted = DemotedBy(role, own.Id, source);
        if (source != demoted)
        {
            loop.Log.Info("Demoting the primary");
            await primary.ChangeAsync(source, demoted, stop);
        }

        var owners = await sources.ConfirmAsync(found => found == demoted, stop);
        await ReachAsync(owners, stop);

        // The outboxes are read only now, because a transaction across shards may have ended after the demotion.
        var last = await AwaitOutboxesAsync(sources, master => master.WaitingEntries == 0, stop);
        if (last is null)
        {
            await CallOffIfStalledAsync(role, stop);
            throw FeedIsStalled();
        }

        if (_hasFeeds)
        {
            await ReachAsync(await sources.ConfirmAsync(_ => true, stop), stop);
        }

        await MirrorAsync(last[owners[0].Shard], masters, source, stop);
        var start = await FindStartAsync(masters, stop);
        loop.Log.Info("The standby has all writes of the primary. Promoting it");
        await own.ChangeAsync(
            role, role with { Kind = StandbyRoleKind.Primary, Generation = demoted.Generation, TimeMs = start.TimeMs, Start = start.ToString() },
            stop);
    }

    private static StandbyRole DemotedBy(StandbyRole standby, string standbyId, StandbyRole source) =>
        new(StandbyRoleKind.Demoted, standby.Generation + 1, standbyId) { TimeMs = standby.TimeMs, Login = source.Login };

    private static BackupException FeedIsStalled() =>
        new(BackupFailureKind.Unreachable, "Entries of a change feed have not reached its stream at the primary");

    /// <summary>Neither cluster takes writes meanwhile, and nothing says that the feed will ever go on.</summary>
    private async Task CallOffIfStalledAsync(StandbyRole role, CancellationToken stop)
    {
        if (_stalledMs >= CallOffAfterMs)
        {
            await CallOffAsync(role, "a change feed is stalled at the primary", stop);
        }
    }

    /// <summary>Returns null if a master is not ready in time.</summary>
    private async Task<Dictionary<string, MasterDefinitions>?> AwaitOutboxesAsync(
        MasterRoll sources, Func<MasterDefinitions, bool> isReady, CancellationToken stop)
    {
        for (var endMs = loop.NowMs + OutboxWaitMs; loop.NowMs < endMs; await loop.DelayAsync(OutboxPollMs, stop))
        {
            var found = await sources.ReadDefinitionsAsync(stop);
            _hasFeeds |= found.Values.Any(master => master.HasFeeds);
            _stalledMs = found.Values.Max(master => master.StalledMs);
            if (found.Values.All(isReady))
            {
                return found;
            }
        }

        return null;
    }

    private async Task MirrorAsync(MasterDefinitions definitions, MasterRoll masters, StandbyRole source, CancellationToken stop) =>
        await replay.MirrorAsync(definitions, [.. (await masters.ReadDefinitionsAsync(stop)).Values], source.Login, stop);

    private async Task ReachAsync(List<ShardStreamPosition> sources, CancellationToken stop)
    {
        if (!await replay.TryReachAsync(sources, LastPointWaitMs, stop))
        {
            throw new BackupException(BackupFailureKind.Unreachable, "The primary's last writes have not arrived, or its slots are moving");
        }
    }

    /// <summary>
    /// Finds the position in the standby's own streams from which the former primary will follow. The marker is written after it, so whatever clients write
    /// later either is in database 0 or follows a SELECT.
    /// </summary>
    private async Task<StandbyPosition> FindStartAsync(MasterRoll masters, CancellationToken stop)
    {
        var clears = replay.Clears;
        var shards = await masters.ConfirmAsync(_ => true, stop);
        await replay.CheckAsync();
        return replay.IsWhole && replay.Clears == clears
            ? new StandbyPosition(Step: 0, replay.PointMs, shards)
            : throw new BackupException(BackupFailureKind.Unreachable, "The standby has lost data during the switch");
    }
}
