using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.Engine.CrossShard.Scouts;

/// <summary>Gets the replies to a scout's commands with keys, and notes their keys and their calls to other shards for the next run.</summary>
/// <param name="scope">The slot map.</param>
/// <param name="calls">Gets the calls, but never a reply: the round asks again when it has locked their keys.</param>
/// <param name="askHere">Runs a question at the coordinator's shard. Returns null if it is refused.</param>
internal sealed class ScoutCalls(ShardScope scope, RemoteCalls calls, Func<ScoutQuestion, List<byte[]>?> askHere) : ICoordinatorSteps
{
    private static readonly byte[] Nil = "$-1\r\n"u8.ToArray();

    private readonly ScoutWrites _writes = new();
    private readonly HashSet<byte[]> _keys = new(ByteKeyComparer.Instance);

    // The replies for the parts of the current command, by shard. Its plan runs again after each answer of another shard, and gets them in the same order.
    private readonly Dictionary<string, List<byte[]>> _replies = [];
    private readonly Dictionary<string, int> _repliesUsed = [];
    private bool _isCopied;
    private long _bytes;

    public string Shard { get; } = scope.Cluster!.ShardName;

    public byte[] AbsentKey => field ??= KeyCopies.PrefixIn(Enumerable.Range(0, KeySlot.Count).FirstOrDefault(scope.Cluster!.Owns));

    /// <summary>The keys of all commands so far.</summary>
    public IEnumerable<byte[]> Keys => _keys;

    /// <summary>What another shard must answer before the current command can be tried again.</summary>
    public ScoutQuestion? Question { get; private set; }

    /// <summary>Whether a reply cannot be had, or the scout takes too much memory.</summary>
    public bool IsLost { get => field || calls.IsFull || _bytes + _writes.ValueBytes > CopyPlan.BytesMax; private set; }

    /// <summary>Returns a command's reply, which is nil if the script does not use it; null if there is a <see cref="Question"/>.</summary>
    public byte[]? TryRun(ClientCommand command, bool usesReply)
    {
        _keys.UnionWith(command.Keys.Select(key => key.Name));
        List<CommandKey> foreign = command.Keys.FindAll(key => key.Shard != Shard);
        CallPlan? plan = TentativeRun.UsesUnnamedKeys(command.Row) ? null : CallPlan.For(command, onlyReads: false);
        _isCopied = plan is null || foreign.Exists(key => calls.IsCopied(key.Name));
        foreach (CommandKey key in _isCopied && command.Row.Module != BuiltInModule.TimeSeries ? foreign : [])
        {
            calls.Copy(key.Name);
        }

        _repliesUsed.Clear();
        byte[]? reply = plan is null ? Nil
            : command.SpansShards ? new ImmediateSteps(this, part => Call(part, usesReply: true)).TryRun(plan)
            : Call(new ShardCommand(command.Keys[0].Shard, command.Words, command), usesReply);
        if (reply is not null)
        {
            _replies.Clear();
        }

        return reply;
    }

    /// <summary>Takes the answer to <see cref="Question"/>; null if the shard has given none.</summary>
    public void Answer(List<byte[]>? replies)
    {
        Learn(Question!, replies);
        Question = null;
    }

    public byte[] Read(ShardCommand probe) => probe.Reply ?? Call(probe, usesReply: true) ?? Nil;

    public bool HasRoomFor(long bytes) => bytes <= CopyPlan.BytesMax;

    private byte[]? Call(ShardCommand part, bool usesReply)
    {
        int index = _repliesUsed.GetValueOrDefault(part.Shard);
        _repliesUsed[part.Shard] = index + 1;
        _replies.TryAdd(part.Shard, []);
        if (index == _replies[part.Shard].Count && (Question is null || part.Shard == Shard))
        {
            Begin(part, usesReply);
        }

        return _replies[part.Shard].ElementAtOrDefault(index);
    }

    private void Begin(ShardCommand part, bool usesReply)
    {
        RequestArguments request = new OwnedRequestArguments([.. part.Words]).View;
        var call = ClientCommand.Of(part.Session, CommandTable.Default.FindForCall(request)!, request, part.Database, scope);
        _bytes += request.TotalLength;

        // Since the command was planned, a slot may have moved.
        if (call.Keys.Count == 0 || call.Keys.Exists(key => key.Shard != part.Shard))
        {
            IsLost = true;
            return;
        }

        byte[]? known = part.Shard == Shard || _isCopied ? null : calls.Make(part).Reply;
        if (known is not null || !usesReply)
        {
            Finish(call, known ?? Nil);
        }
        else if (_writes.Ask(call) is not { } question)
        {
            IsLost = true;
        }
        else if (part.Shard == Shard)
        {
            Learn(question, askHere(question));
        }
        else
        {
            Question = question;
        }
    }

    private void Learn(ScoutQuestion question, List<byte[]>? replies)
    {
        if (replies is null || replies.Count != question.Probes.Count)
        {
            IsLost = true;
            return;
        }

        // The round will fetch all these replies at once.
        _bytes += question.Shard == Shard ? 0 : replies[question.CallIndex].Length;
        Finish(question.Call, replies[question.CallIndex]);
        _writes.Learn(question, replies);
    }

    private void Finish(ClientCommand call, byte[] reply)
    {
        _replies[call.Keys[0].Shard].Add(reply);
        if (call.Row.Has(CommandFlags.Write))
        {
            _writes.Add(call);
        }
    }
}
