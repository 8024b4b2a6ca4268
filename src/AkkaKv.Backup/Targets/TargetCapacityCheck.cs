using System.Globalization;
using AkkaKv.Definitions;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>Refuses a restore whose keys a master cannot hold, even without the keys that are replaced or may be evicted.</summary>
/// <remarks>
/// The estimate includes the replication backlog. It allows up to about 12 bytes a key and 1 MB too much, and leaves out what clients write meanwhile. Search
/// indexes count unless --match or --slots is given; of their distinct words and tags, only those in the first 32 MB of one shard count.
/// </remarks>
internal sealed class TargetCapacityCheck(RestoreFootprint footprint, SlotSet slots, byte[]? glob)
{
    /// <summary>A key's share of the hash table's empty places, which MEMORY USAGE leaves out.</summary>
    private const int SlackBytesPerKey = 12;

    /// <summary>A transaction is held in the connection's buffer and in its queue.</summary>
    private const int TransactionCopies = 2;

    public async Task RunAsync(TargetShard shard, CancellationToken stop)
    {
        await shard.RefreshMasterInfoAsync(stop);
        var (share, master) = (footprint.Of(shard.Slots), shard.MasterInfo);
        if (share.ArgumentBytesMax > master.ArgumentBytesMax || share.RequestBytesMax >= master.RequestBytesMax)
        {
            throw Refusal(shard, $"a value has {share.ArgumentBytesMax} bytes. Raise its proto-max-bulk-len and client-query-buffer-limit");
        }

        if (master.MaxMemory == 0 || share.Keys == 0)
        {
            return;
        }

        // The backup of a full cache must go into a cache of the same size, so keys that may be evicted need only fit into the limit itself.
        var lacking = Math.Max(share.Bytes - master.MaxMemory, await FindLackingBytesAsync(shard, share, stop));
        if (lacking > 0)
        {
            throw Refusal(shard, $"the keys take about {ByteSizeFormatter.Format(share.Bytes)} there, and it lacks {ByteSizeFormatter.Format(lacking)}. "
                + "Raise its maxmemory, add shards or remove keys", lacksMemory: true);
        }
    }

    private static BackupException Refusal(TargetShard shard, string reason, bool lacksMemory = false) =>
        new(BackupFailureKind.Other, $"The restore does not fit into {shard.Connection.Address}: {reason}, and run this again. Nothing was changed.")
        {
            IsTooLarge = lacksMemory,
        };

    private async Task<long> FindLackingBytesAsync(TargetShard shard, RestoreFootprint.Share share, CancellationToken stop)
    {
        var master = shard.MasterInfo;
        var (keys, bytes) = master.EvictsAnyKey ? (0, 0)
            : master.EvictsExpiringKeys ? (share.PersistentKeys, share.PersistentBytes)
            : (share.Keys, share.Bytes);
        var needed = bytes + (SlackBytesPerKey * keys) + Math.Min(share.RequestBytes, master.UnusedBacklogBytes)
            + (TransactionCopies * Math.Min(share.RequestBytes, master.BatchBytesMax + share.RequestBytesMax));
        if (master.EvictsAnyKey || (glob is null && shard.Slots.Except(slots).IsEmpty))
        {
            return needed + master.MemoryWithoutKeys - master.MaxMemory;
        }

        var lacking = needed + master.CountedMemory - master.MaxMemory;
        foreach (var database in master.UsedDatabases)
        {
            for (string? cursor = null; cursor != "0" && lacking > 0;)
            {
                var page = await shard.ScanAsync(database, cursor ?? "0", glob: null, scale: 1, stop);
                lacking -= await MeasureRemovableAsync(shard, database, page[1].Items, stop);
                cursor = page[0].Text;
            }
        }

        return lacking;
    }

    private async Task<long> MeasureRemovableAsync(TargetShard shard, int database, IReadOnlyList<RespValue> keys, CancellationToken stop)
    {
        var (requests, total) = (new OutputBuffer(), 0L);
        RequestWriter.Write(requests, "SELECT", database.ToString(CultureInfo.InvariantCulture));
        foreach (var key in keys)
        {
            RequestWriter.Write(requests, new OwnedRequestArguments("MEMORY"u8.ToArray(), "USAGE"u8.ToArray(), key.Bytes).View);
            RequestWriter.Write(requests, new OwnedRequestArguments("PEXPIRETIME"u8.ToArray(), key.Bytes).View);
        }

        RequestWriter.Write(requests, "SELECT", "0");
        shard.Connection.Send(requests);
        await shard.ReadAsync("SELECT", stop);
        foreach (var key in keys)
        {
            var (usage, expiry) = (await shard.ReadAsync("MEMORY USAGE", stop), await shard.ReadAsync("PEXPIRETIME", stop));
            if (!usage.IsNull && (IsReplaced(key.Bytes) || (shard.MasterInfo.EvictsExpiringKeys && expiry.Integer >= 0)))
            {
                total += usage.Integer + SlackBytesPerKey;
            }
        }

        await shard.ReadAsync("SELECT", stop);
        return total;
    }

    private bool IsReplaced(byte[] key) =>
        ImportMarkerKeys.IsPartialValue(key) || (slots.HasKey(key) && (glob is null || GlobPattern.IsMatch(glob, key)));
}
