using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Backup.Replay;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Execution;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Backup.Targets;

/// <summary>
/// A batch of RESP-encoded commands for the target cluster, each with the hash slots of its keys. Commands are assigned to shards only when the batch is sent,
/// because slots may move until then.
/// </summary>
/// <param name="placement">The target's rules.</param>
internal sealed class CommandBatch(KeyPlacement placement)
{
    /// <summary>
    /// The size at which a batch is full. A master executes its share of a batch without interruption, which takes a few milliseconds at this size.
    /// </summary>
    public const int FullBytes = 512 * 1024;

    private const int FullCount = 4096;

    private const int PairBytesMax = 1024;
    private const int FramingBytesMax = 32;
    private const int ShownKeyBytesMax = 100;

    private readonly List<BatchedCommand> _entries = [];
    private readonly List<int> _slots = [];
    private readonly List<(int Position, KeySpec Spec)> _keys = [];
    private readonly RequestBuilder _part = new();
    private ArrayBufferWriter<byte> _bytes = new();

    public int Count => _entries.Count;

    /// <summary>The factor by which the batch may exceed its usual size; see <see cref="RestoreTargetLock.BatchScale"/>.</summary>
    public int Scale { get; set; } = 1;

    public bool IsFull => _bytes.WrittenCount >= Scale * FullBytes || Count >= Scale * FullCount;

    /// <summary>Whether any command in the batch uses keys of more than one hash slot, and so may move data between slots.</summary>
    public bool HasCrossSlotCommand => _slots.Count > Count;

    private static ReadOnlySpan<byte> SetHeader => "*3\r\n$3\r\nSET\r\n"u8;

    public ref BatchedCommand this[int index] => ref CollectionsMarshal.AsSpan(_entries)[index];

    public ReadOnlySpan<byte> BytesOf(int index) => _bytes.WrittenSpan[this[index].Bytes];

    public ReadOnlySpan<byte> BytesOf(int first, int last) => _bytes.WrittenSpan[this[first].Bytes.Start..this[last].Bytes.End];

    public ReadOnlySpan<int> SlotsOf(int index) => CollectionsMarshal.AsSpan(_slots)[this[index].Slots];

    public void AddString(int database, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        if (ImportMarkerKeys.IsKey(key))
        {
            return;
        }

        var bytes = (long)key.Length + value.Length;
        var (start, isPair) = (Reserve(bytes, 3), bytes <= PairBytesMax);
        if (!isPair)
        {
            _bytes.Write(SetHeader);
        }

        RequestWriter.WriteArgument(_bytes, key);
        RequestWriter.WriteArgument(_bytes, value);
        _slots.Add(placement.SlotOf(key));
        _entries.Add(new BatchedCommand(database, start.._bytes.WrittenCount, (_slots.Count - 1).._slots.Count, isPair));
    }

    public void Add(int database, params ReadOnlySpan<byte[]> words) => Add(database, new OwnedRequestArguments(words).View);

    /// <summary>
    /// Adds a command to the batch, unless it writes one of the keys that record an unfinished restore or copy. The source cluster has such keys if it is
    /// itself being restored or copied into.
    /// </summary>
    public void Add(int database, in RequestArguments command)
    {
        _keys.Clear();
        if (CommandTable.Default.FindForCall(command) is not { } row || !row.AcceptsCount(command.Count) || !TryFindKeys(row, command))
        {
            throw new BackupException(BackupFailureKind.Other,
                $"The source has the command {Show(command[0])}, which AkkaKv cannot apply to a key. It may belong to a module or a newer server.");
        }

        if (_keys.Count == 1 || !TrySplit(database, row, command))
        {
            AddWhole(database, command);
        }
    }

    public void AddRemoval(int database, ReadOnlySpan<byte> key) => AddPart(database, BeginPart("UNLINK"u8, key));

    /// <summary>Parses a copy of the batch's command at the given index.</summary>
    public RequestArguments Parse(int index)
    {
        byte[] bytes = [.. this[index].IsPair ? SetHeader : [], .. BytesOf(index)];
        var parsed = new RequestBatch();
        new RequestParser { BulkLengthMax = int.MaxValue }.Parse(bytes, 0, bytes.Length, parsed, out _);
        return parsed[0];
    }

    /// <summary>Describes a command for messages by its name and first key, without any value.</summary>
    public string Describe(int index)
    {
        var command = Parse(index);
        _keys.Clear();
        TryFindKeys(CommandTable.Default.FindForCall(command)!, command);
        return $"{Show(command[0]).ToUpperInvariant()} of the key \"{Show(command[_keys[0].Position])}\" in database {this[index].Database}";
    }

    public void Clear()
    {
        _entries.Clear();
        _slots.Clear();
        _part.Clear();
        if (_bytes.Capacity > 8 * Scale * FullBytes)
        {
            _bytes = new();
        }

        _bytes.ResetWrittenCount();
    }

    private static string Show(ReadOnlySpan<byte> bytes) =>
        string.Concat(bytes[..Math.Min(bytes.Length, ShownKeyBytesMax)].ToArray().Select(one => one is >= 32 and < 127 ? $"{(char)one}" : $"\\x{one:x2}"));

    private bool TryFindKeys(CommandRow row, in RequestArguments command)
    {
        if (row.SingleKeyPosition == 0)
        {
            return CommandKeyExtractor.TryFind(row, command, _keys) && _keys.Count > 0;
        }

        _keys.Add((row.SingleKeyPosition, row.Keys[0]));
        return true;
    }

    /// <summary>Conditions such as NX and XX can be dropped when a command is split, because a master propagates a command only if it took effect.</summary>
    private bool TrySplit(int database, CommandRow row, in RequestArguments command)
    {
        switch (row.Name)
        {
            case "del" or "unlink":
                for (var i = 1; i < command.Count; i++)
                {
                    AddRemoval(database, command[i]);
                }

                return true;
            case "mset" or "msetnx" or "msetex" when _keys[^1].Position + 1 < command.Count:
                foreach (var (position, _) in _keys)
                {
                    BeginPart("SET"u8, command[position]).Add(command[position + 1]);
                    for (var i = _keys[^1].Position + 2; i < command.Count; i++)
                    {
                        if (!Ascii.EqualsIgnoreCase(command[i], "NX"u8) && !Ascii.EqualsIgnoreCase(command[i], "XX"u8))
                        {
                            _part.Add(command[i]);
                        }
                    }

                    AddPart(database, _part);
                }

                return true;
            case "smove" when placement.SlotOf(command[1]) != placement.SlotOf(command[2]):
                BeginPart("SREM"u8, command[1]).Add(command[3]);
                AddPart(database, _part);
                BeginPart("SADD"u8, command[2]).Add(command[3]);
                AddPart(database, _part);
                return true;
            case var _ when ReplicationCommandClassifier.ArgumentsPerKey(row) is > 0 and var width && _keys[^1].Position + width == command.Count:
                AddBySlot(database, command, width);
                return true;
            default:
                return false;
        }
    }

    /// <summary>
    /// Splits a multi-key command into one command per hash slot. Repeated occurrences of a key stay in the same command, because a command may validate all
    /// its writes before it applies any.
    /// </summary>
    private void AddBySlot(int database, in RequestArguments command, int width)
    {
        var keys = new List<(int Slot, int Position)>(_keys.Count);
        foreach (var (position, _) in _keys)
        {
            keys.Add((placement.SlotOf(command[position]), position));
        }

        foreach (var group in keys.GroupBy(key => key.Slot, key => key.Position))
        {
            _part.Clear();
            _part.Add(command[0]);
            foreach (var position in group.SelectMany(first => Enumerable.Range(first, width)))
            {
                _part.Add(command[position]);
            }

            AddPart(database, _part);
        }
    }

    private RequestBuilder BeginPart(ReadOnlySpan<byte> name, ReadOnlySpan<byte> key)
    {
        _part.Clear();
        _part.Add(name);
        _part.Add(key);
        return _part;
    }

    private void AddPart(int database, RequestBuilder part)
    {
        var command = part.Build();
        if (ImportMarkerKeys.IsKey(command[1]))
        {
            return;
        }

        _slots.Add(placement.SlotOf(command[1]));
        Encode(database, command, _slots.Count - 1);
    }

    private void AddWhole(int database, in RequestArguments command)
    {
        if (ImportMarkerKeys.IsKey(command[_keys[0].Position]))
        {
            return;
        }

        var firstSlot = _slots.Count;
        foreach (var (position, _) in _keys)
        {
            var slot = placement.SlotOf(command[position]);
            if (_slots.Count == firstSlot || _slots[^1] != slot)
            {
                _slots.Add(slot);
            }
        }

        Encode(database, command, firstSlot);
    }

    private void Encode(int database, in RequestArguments command, int firstSlot)
    {
        var start = Reserve(command.TotalLength, command.Count);
        RequestWriter.Write(_bytes, command);
        _entries.Add(new BatchedCommand(database, start.._bytes.WrittenCount, firstSlot.._slots.Count, IsPair: false));
    }

    /// <summary>
    /// Reserves buffer space for a whole command, and returns the offset at which the command will start. Reserving it all at once keeps the CRLF after a huge
    /// value from doubling the buffer's size.
    /// </summary>
    private int Reserve(long argumentBytes, int argumentCount)
    {
        var bytes = argumentBytes + ((argumentCount + 1L) * FramingBytesMax);
        if (_bytes.WrittenCount + bytes > Array.MaxLength)
        {
            throw new BackupException(BackupFailureKind.Other,
                "The source has a command or transaction of more than 2 GB, which cannot be applied. Start from a snapshot that was taken after it.");
        }

        _bytes.GetSpan((int)bytes);
        return _bytes.WrittenCount;
    }

    /// <summary>
    /// One command in a batch for the target cluster. An entry for a plain string holds only the key and value, and is sent as part of an MSET.
    /// </summary>
    public record struct BatchedCommand(int Database, Range Bytes, Range Slots, bool IsPair)
    {
        public bool IsApplied { get; set; }
    }
}
