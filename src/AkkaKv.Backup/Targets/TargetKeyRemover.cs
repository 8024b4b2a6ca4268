using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>Removes keys from the destination cluster of a restore or copy. The marker keys that record the job's progress are kept.</summary>
internal sealed class TargetKeyRemover(TargetMasters masters, RestoreTargetLock claim, TargetShardBatchSender sender)
{
    public async Task RunAsync(SlotSet slots, int? database, byte[]? glob, bool mayFlush, CancellationToken stop)
    {
        if (mayFlush)
        {
            await FlushAsync(database, stop);
        }

        // Scan each shard for keys to remove. If the shards were just flushed, the scan finds only keys that the flush missed because their slot was moving.
        var left = slots.Cover(masters.Placement);
        while (!left.IsEmpty)
        {
            TargetShard? shard = null;
            await claim.RetryAsync(() => (shard = masters.OwnerOf(left.Ranges[0].First)).RefreshMasterInfoAsync(stop), stop);
            foreach (var used in shard!.MasterInfo.UsedDatabases.Where(used => database is null || used == database))
            {
                await SweepAsync(shard, used, slots, glob, stop);
            }

            await claim.CheckAsync(stop);
            if (masters.Shards.Contains(shard))
            {
                left = left.Except(shard.Slots);
            }
        }
    }

    private Task FlushAsync(int? database, CancellationToken stop) => claim.RunEverywhereAsync(
        shard => database >= shard.MasterInfo.Databases
            ? new()
            : new ShardTransaction().With(database ?? 0, database is null ? "FLUSHALL" : "FLUSHDB", "ASYNC"),
        stop);

    /// <summary>
    /// Scans one shard's database and removes the selected keys. Ends early if the connection is replaced, because a cursor is valid only for one master and
    /// its slots.
    /// </summary>
    private async Task SweepAsync(TargetShard shard, int database, SlotSet slots, byte[]? glob, CancellationToken stop)
    {
        var batch = new CommandBatch(masters.Placement);
        var cursor = "0";
        do
        {
            RespValue? page = null;
            await claim.RetryAsync(
                async () => page = masters.Shards.Contains(shard) ? await shard.ScanAsync(database, cursor, glob, claim.BatchScale, stop) : null, stop);
            if (page is null)
            {
                return;
            }

            cursor = page[0].Text;
            foreach (var key in page[1].Items.Where(key => slots.HasKey(key.Bytes)))
            {
                batch.AddRemoval(database, key.Bytes);
            }

            await sender.ApplyAsync(batch, stop);
        }
        while (cursor != "0");
    }
}
