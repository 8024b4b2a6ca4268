using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Targets;

/// <summary>Gives functions and search indexes to a shard that has lost them with its keys, without changing those of the other shards.</summary>
internal sealed class LostShardDefinitions(TargetMasters masters, RestoreTargetLock claim, SlotSet slots)
{
    /// <summary>Functions come from another shard, because they may be newer than the backup. The backup names the indexes.</summary>
    public Task SupplyAsync(IndexDefinitionSet indexes, CancellationToken stop) => claim.RetryAsync(
        async () =>
        {
            await SupplyAsync(["FT._LIST"], healthy =>
                Task.FromResult(healthy.MasterInfo.HasCatalog ? indexes.ToCommandForReleased() : indexes.ToCommand(keepsOthers: true)), stop);
            await SupplyAsync(["FUNCTION", "LIST"], healthy => ReadFunctionsAsync(healthy, stop), stop);
        },
        stop);

    private static async Task<OwnedRequestArguments> ReadFunctionsAsync(TargetShard shard, CancellationToken stop) =>
        new("FUNCTION"u8.ToArray(), "RESTORE"u8.ToArray(), (await shard.Connection.RequireAsync(["FUNCTION", "DUMP"], stop)).Bytes, "REPLACE"u8.ToArray());

    private async Task SupplyAsync(string[] listing, Func<TargetShard, Task<OwnedRequestArguments>> makeCommand, CancellationToken stop)
    {
        var lists = await Task.WhenAll(masters.Shards.Select(shard => shard.Connection.RequireAsync(listing, stop)));
        var hasAny = masters.Shards.Zip(lists).ToLookup(pair => pair.Second.Items.Count > 0, pair => pair.First);
        foreach (var shard in hasAny[false].Where(shard => hasAny[true].Any() && !shard.Slots.Intersect(slots).IsEmpty))
        {
            var (transaction, command) = (new ShardTransaction(), await makeCommand(hasAny[true].First()));
            RequestWriter.Write(transaction.Next(0), command.View);
            await claim.RunAsync(shard, transaction, stop);
        }
    }
}
