using System.Text;
using AkkaKv.Backup.Replay;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Staging;

/// <summary>Collects the writes of a snapshot and its log on the local disk, and then executes them to find the final values.</summary>
/// <remarks>
/// To bound the memory, the writes are dealt into partitions by key, and each partition gets an engine of its own. Keys that a command uses together share
/// a partition, and every partition gets the flushes.
/// <para>The values of about 32 MB of snapshot and log are in memory at a time. Keys that the log's commands use together are held together.</para>
/// </remarks>
internal sealed class SpooledHistory : IKeyWriteTarget, IDisposable
{
    private const int ClearLabel = -1;
    private const int AllDatabases = -1;
    private const int BytesPerCommand = 32;
    private const int PartitionChunkBytes = 32 * 1024;

    private readonly JobEventLoop _loop;
    private readonly StagingOptions _options;
    private readonly SpoolFile _file;
    private readonly CommandSpool _writes;
    private readonly LinkedKeyGroups _groups = new();
    private readonly RequestBuilder _request = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private bool _readsUnnamedKeys;

    public SpooledHistory(JobEventLoop loop, StagingOptions options)
    {
        (_loop, _options, _file) = (loop, options, new SpoolFile(loop, options.Directory));
        _writes = new CommandSpool(_file);
    }

    /// <summary>The number of keys read from snapshots, and of writes read from logs.</summary>
    public (long Keys, long Writes) Counts { get; set; }

    /// <summary>The marker keys in the backup, which show that the source was itself being restored.</summary>
    public HashSet<string> RestoreMarks { get; } = [];

    public bool IsFull => _writes.IsFull;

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

    public void CountKey(ReadOnlySpan<byte> key) => Counts = (Counts.Keys + (IsWanted(key) ? 1 : 0), Counts.Writes);

    public void Write(int database, in RequestArguments command)
    {
        RequireDatabase(database);
        var row = ReplicationCommandClassifier.RowOf(command);
        if (ReplicationCommandClassifier.DatabaseArgument(row, command) is > 0 and var databaseAt)
        {
            RequireDatabase(ReplicationCommandClassifier.Number(command[databaseAt]));
        }

        ReplicationCommandClassifier.FindKeys(row, command, _keys);
        Counts = (Counts.Keys, Counts.Writes + (IsWanted(command[_keys[0].Position]) ? 1 : 0));
        if (_keys.Count > 1 && row.Name is "del" or "unlink" or "mset")
        {
            WriteEachKey(database, command, ReplicationCommandClassifier.ArgumentsPerKey(row));
            return;
        }

        var hash = LinkedKeyGroups.HashOf(command[_keys[0].Position]);
        for (var i = 1; i < _keys.Count; i++)
        {
            _groups.Link(hash, LinkedKeyGroups.HashOf(command[_keys[i].Position]));
        }

        _readsUnnamedKeys |= ReplicationCommandClassifier.ReadsByPattern(row, command);
        _writes.Add(database, hash, command);
    }

    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        RequireDatabase(database);
        _request.Clear();
        _request.Add("SET"u8);
        _request.Add(key);
        _request.Add(value);
        _writes.Add(database, LinkedKeyGroups.HashOf(key), _request.Build());
    }

    public ValueTask MakeRoomAsync(CancellationToken stop) => _writes.MakeRoomAsync(stop);

    public Task ClearAsync(SlotSet slots, int? database, CancellationToken stop)
    {
        if (database is null or 0)
        {
            RestoreMarks.RemoveWhere(key => slots.HasKey(Encoding.Latin1.GetBytes(key)));
        }

        var words = new OwnedRequestArguments(Encoding.ASCII.GetBytes(slots.ToString()), Encoding.ASCII.GetBytes(slots.Placement.ToString()));
        _writes.Add(database ?? AllDatabases, ClearLabel, words.View);
        return Task.CompletedTask;
    }

    /// <summary>Executes the writes, and adds the keys that result. <paramref name="name"/> names their source in messages.</summary>
    public async Task FoldAsync(string name, StagedKeys result, CancellationToken stop)
    {
        using var file = new SpoolFile(_loop, _options.Directory);
        foreach (var partition in await PartitionAsync(file, stop))
        {
            using var engine = new ScratchEngine(_loop, _options, name);
            await partition.ReadAsync(Apply, () => ValueTask.CompletedTask, stop);
            await result.AddAsync(engine.Store, stop);

            void Apply(int database, int label, in RequestArguments command)
            {
                if (label != ClearLabel)
                {
                    engine.Execute(database, command);
                }
                else if (SlotSet.TryParse(Encoding.ASCII.GetString(command[0]), out var slots))
                {
                    engine.Clear(slots.In(KeyPlacement.Parse(Encoding.ASCII.GetString(command[1]))), database == AllDatabases ? null : database);
                }
            }
        }
    }

    public void Dispose() => _file.Dispose();

    private bool IsWanted(ReadOnlySpan<byte> key) => _options.Slots.IsAll || _options.Slots.HasKey(key);

    /// <summary>Splits a command whose keys are independent, so that it links none of them.</summary>
    private void WriteEachKey(int database, in RequestArguments command, int width)
    {
        foreach (var (position, _) in _keys)
        {
            _request.Clear();
            _request.Add(command[0]);
            for (var i = 0; i < width; i++)
            {
                _request.Add(command[position + i]);
            }

            _writes.Add(database, LinkedKeyGroups.HashOf(command[position]), _request.Build());
        }
    }

    private async Task<CommandSpool[]> PartitionAsync(SpoolFile file, CancellationToken stop)
    {
        var count = _readsUnnamedKeys ? 1 : 1 + (int)((_writes.Bytes + (BytesPerCommand * _writes.Count)) / _options.PartitionBytes);
        if (count == 1)
        {
            return [_writes];
        }

        CommandSpool[] partitions = [.. Enumerable.Range(0, count).Select(_ => new CommandSpool(file, PartitionChunkBytes))];
        var last = partitions[0];
        await _writes.ReadAsync(Deal, () => last.MakeRoomAsync(stop), stop);
        _file.Dispose();
        return partitions;

        void Deal(int database, int label, in RequestArguments command)
        {
            foreach (var partition in label == ClearLabel ? partitions : partitions.AsSpan(_groups.GroupOf(label) % count, 1))
            {
                (last = partition).Add(database, label, command);
            }
        }
    }

    private void RequireDatabase(int database)
    {
        if (database >= _options.Databases)
        {
            throw new NotSupportedException(
                $"it has keys in database {database}, and the target's last database is {_options.Databases - 1}. Give the target more databases");
        }
    }
}
