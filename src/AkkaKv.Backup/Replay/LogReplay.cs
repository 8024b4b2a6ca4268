using AkkaKv.Commands.Handlers.Json;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;

namespace AkkaKv.Backup.Replay;

/// <summary>Replays a backup's replication stream into the restore target, starting at an offset for which the stream's state is known.</summary>
internal sealed class LogReplay(SelectedKeyWriter writer, ReplayStreamState start, JobProgress progress)
{
    private readonly ReplicationCommandAssembler _buffer = new();
    private bool _isInTransaction;
    private bool _hasUnexpectedSwap;

    /// <summary>
    /// The hash slots whose keys must be deleted on the restore target before the next write. The slots are collected and deleted together, because Valkey's
    /// replication stream flushes them one at a time and each deletion scans the target's keys.
    /// </summary>
    private SlotSet _trimmed = SlotSet.None;

    public ReplayStreamState State { get; private set; } = start;

    /// <summary>
    /// Whether the log replay cannot continue, so that the keys selected for the restore must be rebuilt from the base snapshot. The replay then writes nothing
    /// more.
    /// </summary>
    public bool IsStuck => _hasUnexpectedSwap || writer.LacksInput;

    /// <summary>Whether the replayed log contained a flush command, which may have dropped the search indexes on the server being restored.</summary>
    public bool HasFlushed { get; private set; }

    public async Task RunAsync(string name, IAsyncEnumerable<ReadOnlyMemory<byte>> log, CancellationToken stop)
    {
        await ChunkedParserInput.ReadAsync(name, log, slice => TakeAsync(slice, stop), Complete, stop);
        await ClearTrimmedAsync(stop);
    }

    private void Complete()
    {
        if (!IsStuck && (_buffer.IsInsideCommand || _isInTransaction))
        {
            throw new InvalidDataException("it ends inside a command or a transaction");
        }
    }

    private async ValueTask TakeAsync(ReadOnlyMemory<byte> slice, CancellationToken stop)
    {
        progress.DoneBytes += slice.Length;
        var batch = _buffer.Parse(slice.Span);
        for (var i = 0; i < batch.Count && !IsStuck; i++)
        {
            var command = batch[i];
            if (ReplicationCommandClassifier.IsSlotFlush(command))
            {
                Trim(ReplicationCommandClassifier.Ranges(command, 1));
                continue;
            }

            if (ReplicatedSearchCommands.IsCommand(command[0]) && !ReplicatedSearchCommands.HasKeys(command[0]))
            {
                State = State with { Indexes = State.Indexes.After(command) };
                continue;
            }

            var row = ReplicationCommandClassifier.RowOf(command);
            if (ReplicationCommandClassifier.WritesKeys(row))
            {
                if (!_trimmed.IsEmpty)
                {
                    await ClearTrimmedAsync(stop);
                }

                writer.Write(State.Database, row, State.ContinuesRedis88 ? JsonNumberRules.MarkAsRedis88(row, command) : command);
            }
            else if (row.Name is "flushall" or "flushdb")
            {
                HasFlushed = true;
                if (row.Name == "flushall" || State.Database == 0)
                {
                    State = State with { Indexes = IndexDefinitionSet.Empty };
                }

                await ClearAsync(writer.Selection.WrittenSlots, row.Name == "flushdb" ? writer.Databases[State.Database] : null, stop);
            }
            else
            {
                Follow(row, command);
            }

            if (!_isInTransaction && writer.Target.IsFull)
            {
                await writer.Target.MakeRoomAsync(stop);
            }
        }
    }

    private void Follow(CommandRow row, in RequestArguments command)
    {
        switch ((row.Parent ?? row).Name)
        {
            case "select":
                State = State with { Database = ReplicationCommandClassifier.Number(command[1]) };
                break;
            case "multi" or "exec":
                _isInTransaction = row.Name == "multi";
                break;
            case "function":
                State = State with { Libraries = State.Libraries.After(row.Name, command) };
                break;
            case "swapdb":
                _hasUnexpectedSwap = !writer.Databases.TryPassSwap(
                    ReplicationCommandClassifier.Number(command[1]), ReplicationCommandClassifier.Number(command[2]));
                break;
            case "trimslots":
                Trim(ReplicationCommandClassifier.Ranges(command, 3));
                break;
            case "cluster" when row.Name == "flushslot":
                Trim(new SlotSet([ReplicationCommandClassifier.Range(command[2], command[2])]));
                break;
            case "replconf" when StreamRecords.TryDecode(command, out var record) && record is null:
                throw new NotSupportedException($"it has {StreamRecords.Unreadable}");
            case "cluster" when row.Name is "setslot" or "syncslots":
            case "ping" or "replconf" or "publish" or "spublish" or "config" or "acl" or "script":
                break;
            default:
                throw ReplicationCommandClassifier.Unsupported(command);
        }
    }

    private void Trim(SlotSet slots) => _trimmed = _trimmed.Union(slots);

    private async Task ClearTrimmedAsync(CancellationToken stop)
    {
        if (_trimmed.IsEmpty)
        {
            return;
        }

        await writer.RemoveInputsAsync(_trimmed, stop);
        await ClearAsync(_trimmed.Intersect(writer.Selection.Slots), null, stop);
        _trimmed = SlotSet.None;
    }

    private Task ClearAsync(SlotSet slots, int? database, CancellationToken stop) =>
        slots.IsEmpty ? Task.CompletedTask : writer.Target.ClearAsync(slots, database, stop);
}
