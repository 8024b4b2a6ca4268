using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Search;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Restoring;

/// <summary>
/// Wraps the target of a restore so that clearing hash slots removes only the keys that match a glob, and the temporary keys that the replay has created.
/// </summary>
internal sealed class KeyFilteredRestoreTarget(ClusterRestoreTarget target, byte[] glob) : IReplayTarget
{
    public bool IsFull => target.IsFull;

    public void Write(int database, in RequestArguments command) => target.Write(database, command);

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => target.WriteString(database, key, value);

    public ValueTask MakeRoomAsync(CancellationToken stop) => target.MakeRoomAsync(stop);

    public async Task ClearAsync(SlotSet slots, int? database, CancellationToken stop)
    {
        await target.ClearMatchingAsync(glob, slots, database, stop);
        await target.ClearMatchingAsync(ReplayKeySelection.TemporaryGlob.ToArray(), slots, database, stop);
    }

    public Task BroadcastAsync(OwnedRequestArguments command, CancellationToken stop) => target.BroadcastAsync(command, stop);

    public Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop) => target.SetIndexesAsync(indexes, stop);

    public Task<SlotSet> CommitAsync(CancellationToken stop) => target.CommitAsync(stop);
}
