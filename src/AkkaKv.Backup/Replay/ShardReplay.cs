using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Staging;
using AkkaKv.Backup.Targets;

namespace AkkaKv.Backup.Replay;

/// <summary>Replays one shard's snapshot, and its log up to a restore point, into empty slots.</summary>
internal sealed class ShardReplay(JobEventLoop loop, IChainReader archive, IKeyWriteTarget target, JobProgress progress)
{
    private readonly SpooledHistory? _history = target as SpooledHistory;

    public static string NameOfLog(IChainReader archive, string chainId) => $"The log that follows {archive.NameOfBase(chainId)}";

    public async Task<ReplayStreamState> RunAsync(ShardRestorePosition shard, ReplayKeySelection selection, CancellationToken stop)
    {
        var chain = await archive.FindChainAsync(shard.ChainId, stop);
        var (doneBytes, name) = (progress.DoneBytes, NameOfLog(archive, chain.Id));
        if (await TryRunAsync(chain, shard, selection, stop) is { } state)
        {
            return state;
        }

        await new KeyDependencyFinder(selection).RunAsync(name, archive.ReadLogAsync(chain.Id, chain.BaseOffset, shard.Offset, stop), stop);
        await target.ClearAsync(selection.Slots, null, stop);
        progress.DoneBytes = doneBytes;
        _history?.Counts = default;
        return await TryRunAsync(chain, shard, selection, stop)
            ?? throw new BackupException(BackupFailureKind.Damaged, $"{name} is damaged: it has a SWAPDB that the archive does not list");
    }

    private async Task<ReplayStreamState?> TryRunAsync(BackupChain chain, ShardRestorePosition shard, ReplayKeySelection selection, CancellationToken stop)
    {
        var swaps = new SwapDbMap(chain.Events.Where(it => it.Offset >= chain.BaseOffset && it.Offset < shard.Offset));
        var writer = new SelectedKeyWriter(target, selection, swaps);
        using var snapshot = new BaseSnapshotReplay(loop, writer);
        var log = new LogReplay(writer, await snapshot.RunAsync(archive.NameOfBase(chain.Id), archive.ReadBaseAsync(chain.Id, stop), progress, stop), progress);

        // The commands so far have built the snapshot's keys, and are no later writes.
        _history?.Counts = (_history.Counts.Keys, 0);
        if (shard.Offset > chain.BaseOffset)
        {
            await log.RunAsync(NameOfLog(archive, chain.Id), archive.ReadLogAsync(chain.Id, chain.BaseOffset, shard.Offset, stop), stop);
        }

        await writer.RemoveInputsAsync(SlotSet.All, stop);
        return log.IsStuck ? null : log.State;
    }
}
