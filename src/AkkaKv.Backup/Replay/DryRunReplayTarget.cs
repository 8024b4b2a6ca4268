using System.Text;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// A dummy target cluster for verifying a backup by replaying it. It counts keys and writes, and refuses data that the real target cluster could not store.
/// </summary>
internal sealed class DryRunReplayTarget(JobEventLoop loop, int databases) : IReplayTarget, IDisposable
{
    private readonly KeyValueStore _scratch = new(1, loop.Machine.Random.NextUInt64());

    /// <summary>The number of keys read from snapshots, and of writes read from logs.</summary>
    public (long Keys, long Writes) Counts { get; set; }

    /// <summary>An optional array that receives the number of keys in each slot.</summary>
    public long[]? KeysBySlot { get; init; }

    public bool IsFull => false;

    /// <summary>
    /// The marker keys found in the backup. A restore sets such keys while it runs, so they show that the source cluster was itself being restored.
    /// </summary>
    public HashSet<string> RestoreMarks { get; } = [];

    public void NoteMark(ReadOnlySpan<byte> key, bool exists)
    {
        if (!ImportMarkerKeys.IsOfRestore(key))
        {
            return;
        }

        if (exists)
        {
            RestoreMarks.Add(Encoding.Latin1.GetString(key));
        }
        else
        {
            RestoreMarks.Remove(Encoding.Latin1.GetString(key));
        }
    }

    public void CountKey(int database, ReadOnlySpan<byte> key)
    {
        RequireDatabase(database);
        Counts = (Counts.Keys + 1, Counts.Writes);
        if (KeysBySlot is { } counts)
        {
            counts[KeySlot.Of(key)]++;
        }
    }

    public void Write(int database, in RequestArguments command)
    {
        RequireDatabase(database);
        Counts = (Counts.Keys, Counts.Writes + 1);
        var row = ReplicationCommandClassifier.RowOf(command);
        if (ReplicationCommandClassifier.DatabaseArgument(row, command) is > 0 and var position)
        {
            RequireDatabase(ReplicationCommandClassifier.Number(command[position]));
        }

        if (row.Name != "restore")
        {
            return;
        }

        if (!DumpPayload.IsIntact(command[3]) || !DumpPayload.TryLoad(command[3], _scratch[0], command[1]))
        {
            throw new NotSupportedException($"RESTORE gives {IncompatibleKey.Quote(command[1])} a value that AkkaKv cannot read");
        }

        _scratch[0].Remove(command[1]);
        _scratch.ReclaimSome(int.MaxValue);
    }

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) => CountKey(database, key);

    public ValueTask MakeRoomAsync(CancellationToken stop) => ValueTask.CompletedTask;

    public Task ClearAsync(SlotSet slots, int? database, CancellationToken stop)
    {
        if (database is null or 0)
        {
            RestoreMarks.RemoveWhere(key => slots.Has(KeySlot.Of(Encoding.Latin1.GetBytes(key))));
        }

        return Task.CompletedTask;
    }

    public Task BroadcastAsync(OwnedRequestArguments command, CancellationToken stop) => Task.CompletedTask;

    public Task SetIndexesAsync(IndexDefinitionSet indexes, CancellationToken stop) => Task.CompletedTask;

    public Task<SlotSet> CommitAsync(CancellationToken stop) => Task.FromResult(SlotSet.None);

    public void Dispose() => _scratch.Dispose();

    private void RequireDatabase(int database)
    {
        if (database >= databases)
        {
            throw new NotSupportedException(
                $"it has keys in database {database}, and the target's last database is {databases - 1}. Give the target more databases");
        }
    }
}
