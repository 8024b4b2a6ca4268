using AkkaKv.Backup.Archives;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// The log ranges that take a shard from one restore point to a later position. They may span several backup chains, if new snapshots were taken in between.
/// </summary>
/// <param name="Start">The shard's position in the backup log at the restore point where the replay starts.</param>
/// <param name="Steps">The non-empty log ranges to replay, in stream order.</param>
internal sealed record LogReplayPlan(ShardRestorePosition Start, IReadOnlyList<(string ChainId, long From, long To)> Steps)
{
    /// <summary>
    /// Finds the log ranges that lead from a restore point to a later position of a shard. Returns null if that position does not follow from the restore
    /// point, or if part of the log is no longer in the archive.
    /// </summary>
    public static async Task<LogReplayPlan?> FindAsync(IArchiveReader archive, RestorePoint from, ShardRestorePosition to, CancellationToken stop)
    {
        var steps = new List<(string ChainId, long From, long To)>();
        var (chainId, end) = (to.ChainId, to.Offset);
        ShardRestorePosition? start;
        while ((start = from.Shards.FirstOrDefault(shard => shard.ChainId == chainId)) is null)
        {
            var chain = await archive.FindChainAsync(chainId, stop);
            if (await FindFormerAsync(archive, chain, stop) is not { } former || former.End.Offset < chain.BaseOffset)
            {
                return null;
            }

            steps.Insert(0, (chainId, chain.BaseOffset, end));
            (chainId, end) = (former.Id, chain.BaseOffset);
        }

        // The replay's start offset may lie beyond the offset of a newer snapshot, because the previous snapshot's log keeps growing while the newer snapshot
        // is being stored.
        steps.Insert(0, (chainId, start.Offset, end));
        return start.Offset > to.Offset
            ? null
            : new LogReplayPlan(start, [.. steps.Select(step => step with { From = Math.Max(step.From, start.Offset) }).Where(step => step.From < step.To)]);
    }

    /// <summary>
    /// Finds the older backup chain (a snapshot and its log) that the given chain replaces. Returns null if there is none, or if retention has removed it.
    /// </summary>
    public static async Task<BackupChain?> FindFormerAsync(IArchiveReader archive, BackupChain chain, CancellationToken stop)
    {
        try
        {
            return chain.Replaces is null ? null : await archive.FindChainAsync(chain.Replaces, stop);
        }
        catch (BackupException e) when (e.Failure == BackupFailureKind.Damaged)
        {
            return null;
        }
    }
}
