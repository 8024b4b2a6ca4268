using AkkaKv.Backup.Staging;
using AkkaKv.Commands.Search;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Replay;

/// <summary>Replays an RDB snapshot by writing its keys as the same commands that a slot move sends. These commands overwrite existing keys.</summary>
internal sealed class BaseSnapshotReplay : RdbKeyReader
{
    /// <summary>The largest value sent in one RESTORE. A larger value is sent in parts, so that it does not stall the target.</summary>
    public const int WholeValueBytesMax = 256 * 1024;

    private const int StepsPerSlice = 16;

    private readonly SelectedKeyWriter _writer;
    private readonly OutputBuffer _output = new();
    private readonly KeyCommandWriter _commands;
    private readonly ReplicationCommandAssembler _parsed = new();
    private readonly Queue<(int Database, KeyValueStore Store)> _largeValues = [];

    public BaseSnapshotReplay(JobEventLoop loop, SelectedKeyWriter writer)
        : base(loop) => (_writer, _commands) = (writer, new KeyCommandWriter(_output));

    /// <summary>If set, the selected keys are only counted here by slot, and not written.</summary>
    public long[]? KeysBySlot { get; init; }

    /// <summary>
    /// Replays the RDB snapshot. Returns the state needed to replay the replication stream that follows it: the selected database, the function libraries and
    /// the search index definitions.
    /// </summary>
    public async Task<ReplayStreamState> RunAsync(string name, IAsyncEnumerable<ReadOnlyMemory<byte>> pieces, JobProgress progress, CancellationToken stop)
    {
        var (libraries, indexes) = (FunctionLibrarySet.Empty, IndexDefinitionSet.Empty);
        await ChunkedParserInput.ReadAsync(name, pieces, TakeAsync, End, stop);
        return new ReplayStreamState(StreamDatabase, libraries, indexes, ContinuesRedis88);

        async ValueTask TakeAsync(ReadOnlyMemory<byte> slice)
        {
            if (Feed(slice.Span) < slice.Length)
            {
                throw new InvalidDataException("more bytes follow the end of the RDB");
            }

            progress.DoneBytes += slice.Length;
            while (_largeValues.TryDequeue(out var large))
            {
                using (large.Store)
                {
                    await WriteInPartsAsync(large.Database, large.Store, stop);
                }
            }

            if (_writer.Target.IsFull)
            {
                await _writer.Target.MakeRoomAsync(stop);
            }
        }

        void End()
        {
            Complete();
            (libraries, indexes) = (libraries.With(Libraries), IndexDefinitionSet.Of(Indexes));
        }
    }

    public override void Dispose()
    {
        while (_largeValues.TryDequeue(out var large))
        {
            large.Store.Dispose();
        }

        _output.Clear();
        base.Dispose();
    }

    protected override void OnText(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, in RdbKeyMetadata facts)
    {
        if (Admits(key))
        {
            _writer.WriteString(DatabaseIndex, key, value, facts.ExpireAtMs);
        }
    }

    protected override void OnValue(KeyValueEntry entry)
    {
        _writer.Target.NoteValue(DatabaseIndex, entry);
        if (!Admits(entry.Key))
        {
            return;
        }

        if (entry.MemoryUsage <= WholeValueBytesMax)
        {
            _commands.Write(entry);
        }
        else
        {
            _commands.Remove(entry.Key);
            _largeValues.Enqueue((DatabaseIndex, TakeStore()));
        }

        PassCommands(DatabaseIndex);
    }

    /// <summary>Whether a key from the snapshot should be written to the destination. An expired one is, because the log may extend it.</summary>
    private bool Admits(ReadOnlySpan<byte> key)
    {
        if (!_writer.Selection.Needs(key))
        {
            _writer.Skip(key, exists: true);
            return false;
        }

        if (KeysBySlot is { } counts)
        {
            counts[KeySlot.Of(key)]++;
            return false;
        }

        (_writer.Target as SpooledHistory)?.CountKey(key);
        return true;
    }

    private async Task WriteInPartsAsync(int database, KeyValueStore store, CancellationToken stop)
    {
        using var snapshot = store.TryBeginSnapshot(inParts: true)!;
        var commands = _commands;
        while (!snapshot.IsFinished)
        {
            stop.ThrowIfCancellationRequested();
            snapshot.Continue(
                StepsPerSlice,
                ref commands,
                static (ref KeyCommandWriter it, int _, KeyValueEntry entry) => it.Write(entry),
                static (ref KeyCommandWriter it, int _, in LargeValueSnapshotPart part) => it.Write(part));
            PassCommands(database);
            if (_writer.Target.IsFull)
            {
                await _writer.Target.MakeRoomAsync(stop);
            }

            await Task.Yield();
        }

        // Discard the pending key metadata (access clocks and encodings), because only the target of a slot move accepts it.
        _commands.FlushStrings();
        _output.Restart();
    }

    private void PassCommands(int database)
    {
        foreach (var run in _output)
        {
            var batch = _parsed.Parse(run.Span);
            for (var i = 0; i < batch.Count; i++)
            {
                _writer.Write(database, ReplicationCommandClassifier.RowOf(batch[i]), batch[i]);
            }
        }

        _output.Restart();
    }
}
