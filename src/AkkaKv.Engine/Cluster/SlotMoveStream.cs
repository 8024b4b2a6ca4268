using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Keyspace;
using AkkaKv.Persistence.Rdb;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.Cluster;

/// <summary>
/// Filters the replication stream during a slot move down to the writes that the target must apply. The target cannot execute a command that also names keys of
/// other slots, so the resulting values of the moving keys are sent instead.
/// </summary>
public sealed class SlotMoveStream
{
    private const int BufferKept = 256 * 1024;

    private readonly KeyValueStore _store;
    private readonly EngineModules _modules;
    private readonly ShardScope _scope;
    private readonly SlotMove _move;
    private readonly KeyCommandWriter _commands;
    private readonly RequestParser _parser = new() { BulkLengthMax = int.MaxValue };
    private readonly RequestBatch _batch = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    /// <summary>The slots whose written keys are sent as values for the current batch.</summary>
    private readonly HashSet<int> _slotsSentAsValues = [];
    private byte[] _bytes = new byte[4096];
    private int _length;
    private int _database;
    private bool _areFunctionsChanged;

    internal SlotMoveStream(KeyValueStore store, EngineModules modules, ShardScope scope, SlotMove move)
    {
        _store = store;
        _modules = modules;
        _scope = scope;
        _move = move;
        _commands = new KeyCommandWriter(Output);
    }

    private enum MovingKeyOverlap
    {
        None,
        Whole,
        Partly,

        /// <summary>An element goes from a moving list to one that stays. The target needs only the pop, and not a queue's whole backlog.</summary>
        SourceList,
    }

    /// <summary>The commands that have not yet been sent to the slot move's target shard.</summary>
    public OutputBuffer Output { get; } = new();

    /// <summary>The number of commands written to <see cref="Output"/> for the slot move's target shard.</summary>
    public long CommandCount => _commands.Count;

    /// <summary>Whether the slot move must restart, because a command without key arguments (FLUSHALL, SWAPDB) has changed keys.</summary>
    public bool IsBroken { get; private set; }

    /// <summary>Whether a function library was loaded or removed since the last call.</summary>
    public bool TakeFunctionChange()
    {
        bool areChanged = _areFunctionsChanged;
        _areFunctionsChanged = false;
        return areChanged;
    }

    /// <summary>Buffers a piece of the replication stream.</summary>
    public void Append(ReadOnlySpan<byte> bytes)
    {
        if (_bytes.Length - _length < bytes.Length)
        {
            Array.Resize(ref _bytes, Math.Max(_length + bytes.Length, _bytes.Length * 2));
        }

        bytes.CopyTo(_bytes.AsSpan(_length));
        _length += bytes.Length;
    }

    /// <summary>
    /// Passes on to the slot move's target those buffered writes that affect the moving keys. The buffer must hold complete commands that this node has
    /// executed.
    /// </summary>
    public void EndOfCommand()
    {
        if (_length == 0)
        {
            return;
        }

        _batch.Clear();
        if (_parser.Parse(_bytes, 0, _length, _batch, out _) != ParseStatus.Ok)
        {
            throw new InvalidOperationException("What is propagated ends within a command.");
        }

        FindSlotsToSendAsValues();
        for (int i = 0; i < _batch.Count; i++)
        {
            Forward(_batch[i]);
        }

        _batch.Clear();
        _length = 0;
        if (_bytes.Length > BufferKept)
        {
            _bytes = new byte[4096];
        }
    }

    /// <summary>
    /// If a command of the batch has both moving and staying keys, picks the slots of every command that spans slots. Their keys are sent as values, which
    /// already reflect the whole batch, so no command may be sent for them as well. Commands of the remaining slots are sent unchanged; otherwise a script
    /// that also adds to a long stream would send that stream every time.
    /// </summary>
    private void FindSlotsToSendAsValues()
    {
        int databaseBefore = _database;
        bool isPartly = false;
        _slotsSentAsValues.Clear();
        for (int i = 0; i < _batch.Count; i++)
        {
            MovingKeyOverlap overlap = Follow(_batch[i]);
            isPartly |= overlap == MovingKeyOverlap.Partly;
            if (overlap is MovingKeyOverlap.Whole or MovingKeyOverlap.Partly && SpansSlots(_batch[i]))
            {
                foreach ((int position, _) in _keys)
                {
                    _slotsSentAsValues.Add(_scope.Rules.SlotOf(_batch[i][position]));
                }
            }
        }

        _database = databaseBefore;
        if (!isPartly)
        {
            _slotsSentAsValues.Clear();
        }
    }

    private bool SpansSlots(in RequestArguments request)
    {
        for (int i = 1; i < _keys.Count; i++)
        {
            if (_scope.Rules.SlotOf(request[_keys[i].Position]) != _scope.Rules.SlotOf(request[_keys[0].Position]))
            {
                return true;
            }
        }

        return false;
    }

    private void Forward(in RequestArguments request)
    {
        MovingKeyOverlap overlap = Follow(request);
        if (overlap == MovingKeyOverlap.None)
        {
            return;
        }

        if (_slotsSentAsValues.Count > 0 && _slotsSentAsValues.Contains(_scope.Rules.SlotOf(request[_keys[0].Position])))
        {
            SendValues(request);
            return;
        }

        _commands.Select(_database);
        if (overlap == MovingKeyOverlap.SourceList)
        {
            // RPOPLPUSH has no argument for the end.
            _commands.Pop(request[1], fromLeft: request.Count > 3 && Ascii.EqualsIgnoreCase(request[3], "LEFT"u8));
        }
        else
        {
            _commands.Write(request);
        }
    }

    private MovingKeyOverlap Follow(in RequestArguments request)
    {
        if (Ascii.EqualsIgnoreCase(request[0], "SELECT"u8))
        {
            DecimalNumber.TryParse(request[1], out long number);
            _database = (int)number;
            return MovingKeyOverlap.None;
        }

        if (CommandTable.Default.FindForCall(request) is not { } row)
        {
            return MovingKeyOverlap.None;
        }

        if (row.Parent?.Name == "function")
        {
            _areFunctionsChanged = true;
            return MovingKeyOverlap.None;
        }

        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        IsBroken |= row.Keys.Count == 0 && row.Has(CommandFlags.Write) && !ChangesOnlyModule(row);
        int moving = 0;
        foreach ((int position, _) in _keys)
        {
            moving += _move.Has(_scope.Rules.SlotOf(request[position])) ? 1 : 0;
        }

        if (moving == 0)
        {
            return MovingKeyOverlap.None;
        }

        if (moving == _keys.Count)
        {
            return MovingKeyOverlap.Whole;
        }

        return row.Name is "lmove" or "rpoplpush" && _move.Has(_scope.Rules.SlotOf(request[1])) ? MovingKeyOverlap.SourceList : MovingKeyOverlap.Partly;
    }

    private bool ChangesOnlyModule(CommandRow row) => Array.Exists(_modules.All, module => module.ChangesNoKeys(row));

    private void SendValues(in RequestArguments request)
    {
        foreach ((int position, _) in _keys)
        {
            ReadOnlySpan<byte> key = request[position];
            if (!_move.Has(_scope.Rules.SlotOf(key)))
            {
                continue;
            }

            // Look for the key in every database, because COPY may have written it to a database other than the selected one.
            for (int i = 0; i < _store.DatabaseCount; i++)
            {
                KeyValueEntry entry = _store[i].Find(key);
                if (entry.Exists)
                {
                    _commands.Select(i);
                    _commands.Write(entry);
                }
                else if (i == _database)
                {
                    _commands.Select(i);
                    _commands.Remove(key);
                }
            }
        }
    }
}
