using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// Updates a destination server's data from one restore point to another. Slots with an unbroken replication history only get the new part of the log; all
/// others are cleared and rebuilt from snapshot and log.
/// </summary>
internal sealed class RestorePointReplayer(JobEventLoop loop, IArchiveReader archive, IReplayTarget target, JobProgress progress)
{
    /// <summary>The replay state (selected database, functions and search indexes) at each log position that an earlier replay has reached.</summary>
    private readonly Dictionary<(string ChainId, long Offset), ReplayStreamState> _states = [];
    private readonly HashSet<string> _reportedLosses = [];
    private FunctionLibrarySet? _sentLibraries;
    private IndexDefinitionSet? _sentIndexes;

    /// <summary>What was left out of the restore point that was written last.</summary>
    public IReadOnlyList<string> LeftOut => _sentIndexes?.SkipErrors ?? [];

    /// <summary>Gives the state at a position from which the replay goes on, so that it is not read from the chain's snapshot.</summary>
    public void Assume(ShardRestorePosition position, ReplayStreamState state) => _states[(position.ChainId, position.Offset)] = state;

    /// <summary>The database that a shard's stream has selected at the point that was written last.</summary>
    public int DatabaseAt(ShardRestorePosition position) => _states[(position.ChainId, position.Offset)].Database;

    /// <summary>
    /// Updates the data on the destination server from restore point <paramref name="from"/> to restore point <paramref name="to"/>, and commits the result. A
    /// null <paramref name="from"/> means that the destination is empty.
    /// </summary>
    public async Task AdvanceAsync(RestorePoint? from, RestorePoint to, CancellationToken stop)
    {
        var plan = await ReplayStepPlan.FindAsync(archive, from, to, stop);
        var stale = SlotSet.All.In(plan.Point.Placement);
        foreach (var shard in plan.Shards)
        {
            stale = stale.Except(await ContinueAsync(shard, stop));
        }

        // Under other rules, the earlier point's keys may be in any slot.
        var held = from is null ? SlotSet.None : stale.Intersect(SlotsOf(from).In(from.Placement).Cover(stale.Placement));
        if (!held.IsEmpty)
        {
            await target.ClearAsync(held, null, stop);
        }

        await FillAsync(plan.Point, stale.Intersect(SlotsOf(to)), stop);
    }

    /// <summary>Writes a restore point's keys into the given empty slots, and commits them with the point's functions and search indexes.</summary>
    public async Task FillAsync(RestorePoint point, SlotSet slots, CancellationToken stop)
    {
        // Send the functions and search indexes again: a destination shard whose keys must be rewritten may have lost them too.
        if (!slots.IsEmpty)
        {
            (_sentLibraries, _sentIndexes) = (null, null);
        }

        while (true)
        {
            foreach (var part in point.Shards.Select(shard => shard with { Slots = shard.Slots.Intersect(slots) }).Where(part => !part.Slots.IsEmpty))
            {
                await BuildAsync(part, stop);
            }

            await SendLibrariesAsync(point, stop);
            await SendIndexesAsync(point, stop);
            var lost = await target.CommitAsync(stop);
            if (lost.IsEmpty)
            {
                break;
            }

            (slots, _sentLibraries, _sentIndexes) = (lost.Cover(point.Placement), null, null);
            loop.Log.Warning("The target may have lost writes. Writing {0} again", Plural.Of(slots.Count, "slot"));
            await target.ClearAsync(slots, null, stop);
        }

        foreach (var passed in _states.Keys.Except(point.Shards.Select(shard => (shard.ChainId, shard.Offset))).ToList())
        {
            _states.Remove(passed);
        }
    }

    private static SlotSet SlotsOf(RestorePoint point) => new(point.Shards.SelectMany(shard => shard.Slots.Ranges));

    /// <summary>Replays the log for the slots whose replication history is unbroken since the earlier restore point, and returns those slots.</summary>
    private async Task<SlotSet> ContinueAsync(ShardReplayStep shard, CancellationToken stop)
    {
        if (shard is not (var to, { } path, var slots))
        {
            return SlotSet.None;
        }

        var writer = new SelectedKeyWriter(target, new ReplayKeySelection(slots, null), new SwapDbMap([]));
        var log = new LogReplay(writer, await FindStateAsync(path.Start, stop), progress);
        foreach (var (chainId, start, end) in path.Steps)
        {
            await log.RunAsync(ShardReplay.NameOfLog(archive, chainId), archive.ReadLogAsync(chainId, start, end, stop), stop);
        }

        if (log.HasFlushed)
        {
            _sentIndexes = null;
        }

        if (log.IsStuck)
        {
            return SlotSet.None;
        }

        _states[(to.ChainId, to.Offset)] = log.State;
        return slots;
    }

    private async Task BuildAsync(ShardRestorePosition shard, CancellationToken stop) => _states[(shard.ChainId, shard.Offset)] =
        await new ShardReplay(loop, archive, target, progress).RunAsync(shard, new ReplayKeySelection(shard.Slots, null), stop);

    private async ValueTask<ReplayStreamState> FindStateAsync(ShardRestorePosition position, CancellationToken stop)
    {
        // After a restart the replay state (selected database, functions and search indexes) is not cached, so rebuild it by reading the snapshot and its log.
        if (!_states.ContainsKey((position.ChainId, position.Offset)))
        {
            await BuildAsync(position with { Slots = SlotSet.None }, stop);
        }

        return _states[(position.ChainId, position.Offset)];
    }

    private async Task<FunctionLibrarySet> FindLibrariesAsync(RestorePoint point, CancellationToken stop)
    {
        var libraries = FunctionLibrarySet.Empty;
        foreach (var shard in point.Shards)
        {
            libraries = libraries.Union((await FindStateAsync(shard, stop)).Libraries);
        }

        return libraries;
    }

    private async Task SendLibrariesAsync(RestorePoint point, CancellationToken stop)
    {
        var libraries = await FindLibrariesAsync(point, stop);
        if (!libraries.IsSameAs(_sentLibraries))
        {
            await target.BroadcastAsync([libraries.ToCommand(keepsOthers: false)], stop);
        }

        _sentLibraries = libraries;
    }

    /// <summary>Ignores shards without slots: they receive no index changes, so they may still have an index that was dropped.</summary>
    private async Task<IndexDefinitionSet> FindIndexesAsync(RestorePoint point, CancellationToken stop)
    {
        var indexes = IndexDefinitionSet.Empty;
        foreach (var shard in point.Shards.Where(shard => !shard.Slots.IsEmpty))
        {
            indexes = indexes.Union((await FindStateAsync(shard, stop)).Indexes);
        }

        return indexes;
    }

    private async Task SendIndexesAsync(RestorePoint point, CancellationToken stop)
    {
        var indexes = await FindIndexesAsync(point, stop);
        foreach (var loss in indexes.SkipErrors.Concat(indexes.Notices).Where(_reportedLosses.Add))
        {
            loop.Log.Warning("{0}", loss);
        }

        if (_sentIndexes is null || indexes.ChangesFrom(_sentIndexes).Count > 0)
        {
            await target.SetIndexesAsync(indexes, stop);
        }

        _sentIndexes = indexes;
    }
}
