using System.Text;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;
using AkkaKv.Commands.Handlers.TimeSeries;
using AkkaKv.Commands.Search;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Keyspace;
using AkkaKv.Keyspace.Snapshots;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Search.Indexes;

namespace AkkaKv.Backup.Staging;

/// <summary>
/// The final values of the keys to restore, as commands on the local disk. Exactly one command touches each key: a value that needs several is built under
/// another name and then renamed.
/// </summary>
internal sealed class StagedKeys : IDisposable
{
    private const int StepsPerSlice = 16;

    private readonly SpoolFile _file;
    private readonly CommandSpool _spool;
    private readonly OutputBuffer _output = new();
    private readonly KeyCommandWriter _commands;
    private readonly ReplicationCommandAssembler _parsed = new();
    private readonly RequestBuilder _request = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>The wanted keys whose values are too large for one command, and have not been added yet.</summary>
    private readonly HashSet<(int Database, string Key)> _largeKeys = [];
    private SearchIndex[] _indexes = [];
    private bool _hasCountedVocabulary;
    private int _database;
    private int _slot;

    /// <summary>The name under which the current value is built; null if it is written under its own, or left out.</summary>
    private byte[]? _partialName;

    public StagedKeys(JobEventLoop loop, StagingOptions options)
    {
        (Options, _file) = (options, new SpoolFile(loop, options.Directory));
        (_spool, _commands) = (new CommandSpool(_file), new KeyCommandWriter(_output));
    }

    public StagingOptions Options { get; }

    public RestoreFootprint Footprint { get; } = new();

    /// <summary>The search indexes that will be restored with the keys. Their memory is measured by indexing the keys here.</summary>
    public IndexDefinitionSet Indexes { get; set; } = IndexDefinitionSet.Empty;

    public long ExpiredKeys { get; private set; }

    /// <summary>The number of time series with a rule that stops if the target has slots, and the quoted name of one.</summary>
    public (long Count, string Example) SeriesWithSplitRules { get; private set; }

    public async Task AddAsync(KeyValueStore store, CancellationToken stop)
    {
        var (self, cursor) = (this, 0UL);
        _indexes = Options.MeasuresIndexes ? [.. Indexes.Definitions.Select(definition => new SearchIndex(definition, store))] : [];
        for (_database = 0; _database < store.DatabaseCount; _database += cursor == 0 ? 1 : 0)
        {
            cursor = store[_database].Scan(cursor, ref self, static (ref StagedKeys it, KeyValueEntry entry) => it.Visit(entry));
            await _spool.MakeRoomAsync(stop);
        }

        _hasCountedVocabulary |= _indexes.Any(index => index.VocabularyBytes > 0);
        Array.ForEach(_indexes, index => index.Dispose());

        // Only a snapshot can deliver a value in parts.
        using var snapshot = _largeKeys.Count > 0 ? store.TryBeginSnapshot(inParts: true)! : null;
        while (snapshot is { IsFinished: false })
        {
            snapshot.Continue(
                StepsPerSlice,
                ref self,
                static (ref StagedKeys it, int database, KeyValueEntry entry) => it.VisitLarge(database, entry),
                static (ref StagedKeys it, int database, in LargeValueSnapshotPart part) => it.VisitPart(database, part));
            await _spool.MakeRoomAsync(stop);
        }

        if (_largeKeys.Count > 0 || _partialName is not null)
        {
            throw new InvalidOperationException("The snapshot has not delivered every large value.");
        }
    }

    public Task WriteAsync(IKeyWriteTarget target, SlotSet slots, JobProgress progress, CancellationToken stop)
    {
        progress.Begin("restoring", _spool.Bytes);
        return _spool.ReadAsync(Send, () => target.IsFull ? target.MakeRoomAsync(stop) : ValueTask.CompletedTask, stop);

        void Send(int database, int slot, in RequestArguments command)
        {
            progress.DoneBytes += command.TotalLength;
            if (!slots.Has(slot))
            {
                return;
            }

            if (command.Count == 3 && command[0].SequenceEqual("SET"u8))
            {
                target.WriteString(database, command[1], command[2]);
            }
            else
            {
                target.Write(database, command);
            }
        }
    }

    public void Dispose()
    {
        _output.Clear();
        _file.Dispose();
    }

    private void Visit(KeyValueEntry entry)
    {
        _slot = Options.Slots.Placement.SlotOf(entry.Key);
        if (!Options.Slots.Has(_slot) || ImportMarkerKeys.IsPartialValue(entry.Key))
        {
            return;
        }

        if (entry.IsExpired(Options.ExpiredAtMs))
        {
            ExpiredKeys++;
            return;
        }

        if (RuleLinks.HasRuleAcrossSlots(entry, Options.Slots.Placement))
        {
            SeriesWithSplitRules = (SeriesWithSplitRules.Count + 1, IncompatibleKey.Quote(entry.Key));
        }

        var bytes = entry.MemoryUsage;
        Footprint.AddKey(_slot, bytes + MeasureIndexing(entry.Key), expires: entry.ExpireAtMs != Database.NoExpiry);
        if (entry.Type != DataType.String && bytes > BaseSnapshotReplay.WholeValueBytesMax)
        {
            _largeKeys.Add((_database, Encoding.Latin1.GetString(entry.Key)));
        }
        else
        {
            AddWhole(entry);
        }
    }

    private long MeasureIndexing(ReadOnlySpan<byte> key)
    {
        var bytes = 0L;
        foreach (var index in _indexes)
        {
            if (_database == 0 && index.Covers(key))
            {
                bytes -= CountedBytesOf(index);
                index.Refresh(key, Options.ExpiredAtMs);
                bytes += CountedBytesOf(index);
            }
        }

        return bytes;
    }

    /// <summary>Later parts of a backup mostly repeat the words of the first. Counting those again would refuse a restore that fits.</summary>
    private long CountedBytesOf(SearchIndex index) => index.UsedBytes - (_hasCountedVocabulary ? index.VocabularyBytes : 0);

    private void VisitLarge(int database, KeyValueEntry entry)
    {
        if (entry.Type != DataType.String && TryBeginLarge(database, entry))
        {
            AddWhole(entry);
        }
    }

    private void VisitPart(int database, in LargeValueSnapshotPart part)
    {
        if (part.Kind == SnapshotPartKind.Start && TryBeginLarge(database, part.Key))
        {
            BeginPartial();
        }

        if (_partialName is null)
        {
            return;
        }

        _commands.Write(part);
        PassCommands();
        if (part.Kind == SnapshotPartKind.End)
        {
            EndPartial(part.Key);
        }
    }

    private bool TryBeginLarge(int database, KeyValueEntry entry)
    {
        (_database, _slot) = (database, Options.Slots.Placement.SlotOf(entry.Key));
        return _largeKeys.Remove((database, Encoding.Latin1.GetString(entry.Key)));
    }

    private void AddWhole(KeyValueEntry entry)
    {
        var before = _commands.Count;
        _commands.Write(entry);
        if (_commands.Count == before + 1)
        {
            PassCommands();
            return;
        }

        BeginPartial();
        PassCommands();
        EndPartial(entry);
    }

    private void BeginPartial()
    {
        _partialName = ImportMarkerKeys.PartialValueIn(_slot);
        Add(new OwnedRequestArguments("UNLINK"u8.ToArray(), _partialName).View);
    }

    private void EndPartial(KeyValueEntry entry)
    {
        Add(new OwnedRequestArguments("RENAME"u8.ToArray(), _partialName!, entry.Key.ToArray()).View);
        _partialName = null;

        // Discard the pending key metadata, which only the target of a slot move accepts.
        _commands.FlushStrings();
        _output.Restart();
    }

    private void PassCommands()
    {
        foreach (var run in _output)
        {
            var batch = _parsed.Parse(run.Span);
            for (var i = 0; i < batch.Count; i++)
            {
                Add(_partialName is null ? batch[i] : WithKey(batch[i], _partialName));
            }
        }

        _output.Restart();
    }

    private RequestArguments WithKey(in RequestArguments command, byte[] key)
    {
        ReplicationCommandClassifier.FindKeys(ReplicationCommandClassifier.RowOf(command), command, _keys);
        _request.Clear();
        for (var i = 0; i < command.Count; i++)
        {
            _request.Add(i == _keys[0].Position ? key : command[i]);
        }

        return _request.Build();
    }

    private void Add(in RequestArguments command)
    {
        Footprint.AddCommand(_slot, command);
        _spool.Add(_database, _slot, command);
    }
}
