using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>
/// Remembers the replies to a request's calls at other shards from run to run. Those shards execute the calls as probes and undo them. When a run has had
/// all its replies, the round commits its writes.
/// </summary>
/// <remarks>
/// The round's locks and its one time keep a reply true. It then depends only on the call and on the run's earlier writes to the same keys, so these name
/// it. A run that has gone astray on a guessed reply can therefore add useless calls, but no wrong ones.
/// </remarks>
/// <param name="isOn">Whether all shards take calls. Otherwise the request gets copies of its keys.</param>
internal sealed class RemoteCalls(bool isOn)
{
    private const long BytesMax = 64 * 1024 * 1024;

    /// <summary>About the memory of a call, beside its words.</summary>
    private const int CallBytes = 256;

    private readonly Dictionary<byte[], Repetitions> _byName = new(ByteKeyComparer.Instance);
    private readonly HashSet<byte[]> _copied = new(ByteKeyComparer.Instance);
    private readonly Dictionary<string, List<ShardCommand>> _probes = [];
    private readonly RepeatedClock<long> _times = new();
    private readonly ArrayBufferWriter<byte> _name = new();
    private readonly List<(int Position, KeySpec Spec)> _keys = [];

    // The current or last run.
    private readonly List<RemoteCall> _made = [];
    private readonly Dictionary<byte[], int> _lastWriteByKey = new(ByteKeyComparer.Instance);
    private int _lastFlush;
    private int _run;
    private int _count;
    private long _bytes;
    private long _replyBytes;

    public bool IsOn => isOn;

    /// <summary>The seconds of <c>os.clock</c>.</summary>
    public RepeatedClock<double> LuaClock { get; } = new();

    /// <summary>Whether the request's round can commit writes.</summary>
    public bool MayWrite { get; set; }

    /// <summary>Whether a run has called one of the <see cref="GrowingCommands"/>, at any shard.</summary>
    public bool MayGrowMuch { get; set; }

    /// <summary>Whether all keys of other shards are copied.</summary>
    public bool CopiesAll { get; private set; } = !isOn;

    /// <summary>Whether the last run has had the same data as the one before it.</summary>
    public bool HasKeptLocks { get; private set; }

    /// <summary>Whether the calls or their replies take too much memory to go on this way.</summary>
    public bool IsFull => _bytes > BytesMax || _replyBytes > CopyPlan.BytesMax;

    /// <summary>The writes of a run that has had all its replies, in their order.</summary>
    public IEnumerable<ShardCommand> Writes => _made.Where(call => call.Writes).Select(call => call.ToCommit());

    /// <summary>Whether the calls for a key run on a copy of it.</summary>
    public bool IsCopied(byte[] key) => CopiesAll || _copied.Contains(key);

    /// <summary>Gives the next runs a copy of a key.</summary>
    public void Copy(byte[] key) => _copied.Add(key);

    /// <summary>Gives the next runs copies of all keys, and forgets the calls and their replies.</summary>
    public void CopyAll()
    {
        (CopiesAll, _bytes, _replyBytes) = (true, 0, 0);
        _byName.Clear();
        _made.Clear();
    }

    /// <summary>Keeps the calls of the last run from being probed.</summary>
    public void ForgetLastRun() => _made.Clear();

    /// <summary>Chooses the probes for the calls of the last run.</summary>
    /// <param name="keepsLocks">Whether the round has held its locks since that run. Otherwise all replies are outdated.</param>
    public void PrepareProbes(bool keepsLocks)
    {
        HasKeptLocks = keepsLocks;
        if (!keepsLocks)
        {
            _times.Forget();
            LuaClock.Forget();
            foreach (RemoteCall call in _byName.Values.SelectMany(same => same.Calls))
            {
                call.ForgetReply();
            }
        }

        _probes.Clear();
        foreach (var ofShard in _made.GroupBy(call => call.Shard))
        {
            List<RemoteCall> calls = [.. ofShard];
            IEnumerable<RemoteCall> needed = calls[..(calls.FindLastIndex(call => call.Reply is null) + 1)].Where(call => call.Writes || call.Reply is null);
            _probes[ofShard.Key] = [.. needed.Select(call => call.ToProbe())];
        }
    }

    public List<ShardCommand> ProbesAt(string shard) => _probes.GetValueOrDefault(shard) ?? [];

    public void BeginRun()
    {
        _run++;
        _times.BeginRun();
        LuaClock.BeginRun();
        _replyBytes = _byName.Values.SelectMany(same => same.Calls).Sum(call => call.Reply?.LongLength ?? 0);
        _made.Clear();
        _lastWriteByKey.Clear();
        _lastFlush = 0;
    }

    /// <summary>The reply to the run's next TIME.</summary>
    public byte[] ReplyToTime(long nowMicroseconds)
    {
        (long seconds, long microseconds) = Math.DivRem(_times.Read(nowMicroseconds), 1_000_000);
        var reply = new ReplyWriter(new OutputBuffer());
        reply.Array(2);
        reply.BulkInteger(seconds);
        reply.BulkInteger(microseconds);
        return reply.Output.ToArray();
    }

    /// <summary>Adds a call to the run. It has a reply if an earlier run has made the same call after the same writes.</summary>
    public RemoteCall Make(ShardCommand command)
    {
        RequestArguments request = new OwnedRequestArguments([.. command.Words]).View;
        CommandRow row = CommandTable.Default.FindForCall(request)!;
        _keys.Clear();
        CommandKeyExtractor.TryFind(row, request, _keys);
        WriteName(command);
        if (!_byName.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(_name.WrittenSpan, out Repetitions? same))
        {
            _byName[_name.WrittenSpan.ToArray()] = same = new Repetitions();
        }

        (same.Used, same.Run) = (same.Run == _run ? same.Used : 0, _run);
        if (same.Used == same.Calls.Count)
        {
            // PFCOUNT stores its result in the value, which spares the next one its work.
            same.Calls.Add(new RemoteCall(++_count, command, row.Has(CommandFlags.Write) || (MayWrite && row.Name == "pfcount")));
            _bytes += CallBytes + _name.WrittenCount;
        }

        RemoteCall call = same.Calls[same.Used++];
        _made.Add(call);
        _lastFlush = KeyspaceCommands.Flushes(row) ? call.Id : _lastFlush;
        foreach ((int position, _) in call.Writes ? _keys : [])
        {
            _lastWriteByKey[command.Words[position]] = call.Id;
        }

        return call;
    }

    private void WriteName(ShardCommand command)
    {
        _name.ResetWrittenCount();
        AddToName(_lastFlush);
        AddToName(command.Database);
        AddToName(command.Series is null ? 0 : 1);
        AddToName(command.Session.Reply.RespVersion);
        AddToName(command.Words.Count);
        foreach (byte[] word in command.Words.Append(Encoding.UTF8.GetBytes(command.Shard)).Append(command.Series?.ToByteArray() ?? []))
        {
            AddToName(word.Length);
            _name.Write(word);
        }

        // A command without keys lists them, and so depends on every write.
        IEnumerable<int> writes = _keys.Count > 0
            ? _keys.Select(key => _lastWriteByKey.GetValueOrDefault(command.Words[key.Position]))
            : _made.Where(call => call.Writes && call.Shard == command.Shard).Select(call => call.Id);
        foreach (int write in writes)
        {
            AddToName(write);
        }
    }

    private void AddToName(int number) => _name.Write(MemoryMarshal.AsBytes(new ReadOnlySpan<int>(in number)));

    /// <summary>The calls of one name. Each has its own reply, because a read such as SRANDMEMBER may give another.</summary>
    private sealed class Repetitions
    {
        public List<RemoteCall> Calls { get; } = [];

        public int Run { get; set; }

        /// <summary>How many of them <see cref="Run"/> has made.</summary>
        public int Used { get; set; }
    }
}
