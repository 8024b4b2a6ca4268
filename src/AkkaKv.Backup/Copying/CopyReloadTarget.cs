using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Copying;

/// <summary>
/// Marks the target cluster of a copy as incomplete before any of its hash slots are cleared for reloading. A later promotion of that cluster can then detect
/// that the reload was interrupted. Also watches the writes for rules of time series that stop.
/// </summary>
internal sealed class CopyReloadTarget(ClusterRestoreTarget target, JobProgress progress) : IReplayTarget
{
    /// <summary>How many times the cluster copy job has cleared a set of hash slots on the target cluster.</summary>
    public long Clears { get; private set; }

    public bool IsFull => target.IsFull;

    public StoppedRuleTracker StoppedRules { get; } = new(target.PlacementIfSharded);

    public void NoteValue(int database, KeyValueEntry entry) => StoppedRules.NoteValue(database, entry);

    public void Write(int database, in RequestArguments command)
    {
        StoppedRules.NoteCommand(database, command);
        target.Write(database, command);
    }

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => target.WriteString(database, key, value);

    public ValueTask MakeRoomAsync(CancellationToken stop) => target.MakeRoomAsync(stop);

    public Task BroadcastAsync(IReadOnlyList<OwnedRequestArguments> commands, CancellationToken stop) => target.BroadcastAsync(commands, stop);

    public Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop) => target.SetIndexesAsync(indexes, stop);

    public Task<SlotSet> CommitAsync(CancellationToken stop) => target.CommitAsync(stop);

    public async Task ClearAsync(SlotSet slots, int? database, CancellationToken stop)
    {
        Clears++;
        StoppedRules.NoteCleared(slots, database);
        progress.CompleteUntilMs = null;
        if (progress.Phase != "loading")
        {
            progress.Begin("loading");
        }

        await target.SetCompleteAsync(false, stop);
        await target.ClearAsync(slots, database, stop);
    }
}
