using System.Buffers;
using System.Buffers.Binary;
using System.Buffers.Text;
using AkkaKv.Backup.Staging;
using AkkaKv.Backup.Targets;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Replay;

/// <summary>
/// Forwards the replayed writes of the selected keys to the destination of a restore or copy, translating key names and database numbers on the way.
/// </summary>
internal sealed class SelectedKeyWriter(IKeyWriteTarget target, ReplayKeySelection selection, SwapDbMap databases)
{
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly RequestBuilder _request = new();
    private readonly SortedSet<int> _databasesWithInputs = [];

    public IKeyWriteTarget Target => target;

    public ReplayKeySelection Selection => selection;

    public SwapDbMap Databases => databases;

    /// <summary>
    /// Whether a write was skipped during replay because it reads a key that is not selected for the restore. From that write on, the selected keys have wrong
    /// values.
    /// </summary>
    public bool LacksInput { get; private set; }

    /// <summary>Writes a string key that is selected for replay to the target.</summary>
    public void WriteString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, long expireAtMs)
    {
        if (expireAtMs == Database.NoExpiry)
        {
            target.WriteString(Use(database), selection.NameOf(key), value);
            return;
        }

        Begin("SET"u8);
        _request.Add(selection.NameOf(key));
        _request.Add(value);
        _request.Add("PXAT"u8);
        Add(Math.Max(1, expireAtMs));
        target.Write(Use(database), _request.Build());
    }

    public void Write(int database, CommandRow row, in RequestArguments command)
    {
        ReplicationCommandClassifier.FindKeys(row, command, _keys);
        var (needed, changesNeeded) = (0, false);
        foreach (var (position, spec) in _keys)
        {
            if (selection.Needs(command[position]))
            {
                (needed, changesNeeded) = (needed + 1, changesNeeded || _keys.Count == 1 || ReplicationCommandClassifier.IsWritten(spec));
            }
            else
            {
                Skip(command[position], exists: row.Name is not ("del" or "unlink"));
            }
        }

        if (!changesNeeded)
        {
            return;
        }

        if (ReplicationCommandClassifier.ArgumentsPerKey(row) > 0)
        {
            target.Write(Use(database), NeededPart(row, command, needed));
        }
        else if (needed == _keys.Count)
        {
            WriteWhole(database, row, command);
        }
        else
        {
            LacksInput = true;
        }
    }

    /// <summary>
    /// Records a key that is left out of the replay. Backup verification looks among such keys for marker keys, which show that the source cluster was itself
    /// in the middle of a restore.
    /// </summary>
    public void Skip(ReadOnlySpan<byte> key, bool exists)
    {
        if (target is SpooledHistory history && selection.Slots.HasKey(key))
        {
            history.NoteMark(key, exists);
        }
    }

    /// <summary>
    /// Removes helper keys from the restore target: keys that were replayed under temporary names only because selected keys are computed from them. Only those
    /// whose original names hash to the given slots are removed.
    /// </summary>
    public async Task RemoveInputsAsync(SlotSet slots, CancellationToken stop)
    {
        foreach (var input in selection.Inputs.Where(input => slots.HasKey(input)))
        {
            Begin("UNLINK"u8);
            _request.Add(selection.NameOf(input));
            foreach (var database in _databasesWithInputs)
            {
                target.Write(database, _request.Build());
            }

            if (target.IsFull)
            {
                await target.MakeRoomAsync(stop);
            }
        }
    }

    private void WriteWhole(int database, CommandRow row, in RequestArguments command)
    {
        if ((selection.HasGlob || selection.HasInputs) && ReplicationCommandClassifier.ReadsByPattern(row, command))
        {
            throw new NotSupportedException($"SORT has made {IncompatibleKey.Quote(command[_keys[^1].Position])} from keys that it does not name. "
                + $"Restore without --match, into an empty server");
        }

        var databaseAt = ReplicationCommandClassifier.DatabaseArgument(row, command);
        var isAsking = row.Name == "restore-asking";
        var (payloadAt,
            droppedAt) = (ReplicationCommandClassifier.PayloadWithoutChecksum(row, command), ReplicationCommandClassifier.FindMigrationJustId(row, command));
        if ((databaseAt, payloadAt, droppedAt) == (0, 0, 0) && !isAsking && !selection.HasInputs)
        {
            target.Write(Use(database), command);
            return;
        }

        Begin(isAsking ? "RESTORE"u8 : command[0]);
        _keys.Sort(static (a, b) => a.Position.CompareTo(b.Position));
        for (int i = 1, key = 0; i < command.Count; i++)
        {
            if (key < _keys.Count && _keys[key].Position == i)
            {
                _request.Add(selection.NameOf(command[_keys[key++].Position]));
            }
            else if (i == databaseAt)
            {
                Add(Use(ReplicationCommandClassifier.Number(command[i])));
            }
            else if (i == payloadAt)
            {
                AddWithChecksum(command[i]);
            }
            else if (i != droppedAt)
            {
                _request.Add(command[i]);
            }
        }

        target.Write(Use(database), _request.Build());
    }

    private RequestArguments NeededPart(CommandRow row, in RequestArguments command, int needed)
    {
        // Replay MSETNX as MSET, because a master propagates MSETNX only if it did set its keys.
        Begin(row.Name == "msetnx" ? "MSET"u8 : command[0]);
        if (row.Name == "msetex")
        {
            Add(needed);
        }

        var width = ReplicationCommandClassifier.ArgumentsPerKey(row);
        var optionsAt = _keys[^1].Position + width;
        if (optionsAt > command.Count)
        {
            throw ReplicationCommandClassifier.Unsupported(command);
        }

        foreach (var (position, _) in _keys)
        {
            if (needed < _keys.Count && !selection.Needs(command[position]))
            {
                continue;
            }

            _request.Add(selection.NameOf(command[position]));
            for (var i = 1; i < width; i++)
            {
                _request.Add(command[position + i]);
            }
        }

        for (var i = optionsAt; i < command.Count; i++)
        {
            _request.Add(command[i]);
        }

        return _request.Build();
    }

    private int Use(int database)
    {
        var final = databases[database];
        if (selection.HasInputs)
        {
            _databasesWithInputs.Add(final);
        }

        return final;
    }

    private void Begin(ReadOnlySpan<byte> name)
    {
        _request.Clear();
        _request.Add(name);
    }

    private void AddWithChecksum(ReadOnlySpan<byte> payload)
    {
        var copy = ArrayPool<byte>.Shared.Rent(payload.Length);
        payload.CopyTo(copy);
        BinaryPrimitives.WriteUInt64LittleEndian(copy.AsSpan(payload.Length - sizeof(ulong)), Crc64.Append(0, payload[..^sizeof(ulong)]));
        _request.Add(copy.AsSpan(0, payload.Length));
        ArrayPool<byte>.Shared.Return(copy);
    }

    private void Add(long number)
    {
        Span<byte> digits = stackalloc byte[DecimalNumber.MaxLength];
        Utf8Formatter.TryFormat(number, digits, out var length);
        _request.Add(digits[..length]);
    }
}
