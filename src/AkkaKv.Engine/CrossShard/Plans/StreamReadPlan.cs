using System.Globalization;
using AkkaKv.Definitions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>XREAD or XREADGROUP, as one such command for each stream. Only the entries of the reply travel.</summary>
/// <remarks>
/// XREADGROUP must deliver nothing if one of its streams gives an error. So each stream is first probed with <c>CLIENT ROUTED PEEK</c>, which replies with
/// the command's error, with null if the command has something to return, or with the <see cref="StreamWait"/> for which it would block.
/// </remarks>
internal sealed class StreamReadPlan : CallPlan
{
    /// <summary>A consumer has no pending entries after this id, so reading them only shows that it is alive.</summary>
    private const string AfterAllPending = "18446744073709551615-18446744073709551614";

    private readonly ClientCommand _command;
    private readonly bool _registersWaiters;
    private readonly List<ShardCommand> _reads = [];
    private readonly List<ShardCommand> _peeks = [];

    /// <summary>The position of each option's name.</summary>
    private readonly List<int> _options = [];
    private StreamWait[] _waits = [];

    /// <param name="command">A command for which <see cref="Applies"/> holds.</param>
    /// <param name="request">The request that it belongs to.</param>
    /// <param name="registersWaiters">Whether a consumer exists and counts as seen as soon as it blocks, as since Redis 7.2.</param>
    public StreamReadPlan(ClientCommand command, RequestPlan request, bool registersWaiters)
    {
        (_command, _registersWaiters) = (command, registersWaiters && command.Row.Name == "xreadgroup");
        if (!TryFindOptions())
        {
            return;
        }

        if (!request.IsTransaction && _options.FindLast(option => command.Is(option, "BLOCK"u8)) is > 0 and var block)
        {
            TimeoutSeconds = ReadTimeout(command.Words[block + 1]) / 1000;
        }

        // As in Redis, CLAIM is ignored from the first stream on whose history is read.
        bool claims = true;
        foreach (CommandKey key in command.Keys)
        {
            byte[] id = command.Words[key.Position + command.Keys.Count];
            _reads.Add(new ShardCommand(key.Shard, WordsFor(key, id, claims), command));
            claims &= !IsForGroup || IsSymbol(id, '>');
        }

        _peeks.AddRange(IsForGroup || TimeoutSeconds is not null ? _reads.Select(read => Peek(read.Shard, read.Words)) : []);
        Probes.AddRange(request.Kind == LockKind.Read ? [.. _peeks, .. _reads] : _peeks);
    }

    private bool IsForGroup => _command.Row.Name == "xreadgroup";

    public static bool Applies(ClientCommand command) => command.Row.Name is "xread" or "xreadgroup";

    /// <summary>Whether a write leaves a key's type and groups as they are, so that a probe before it gives the errors that one after it would give.</summary>
    public static bool KeepsErrors(ClientCommand command) => command.Row.FullName
        is "xadd" or "xack" or "xackdel" or "xnack" or "xdel" or "xdelex" or "xtrim" or "xsetid" or "xclaim" or "xautoclaim" or "xreadgroup"
        or "xgroup|setid" or "xgroup|createconsumer" or "xgroup|delconsumer";

    public override IEnumerable<AwaitRequest>? FindAwaited(IPlanSteps decision)
    {
        List<RespValue> peeks = _peeks.ConvertAll(decision.ReadValue);
        if (peeks.Exists(peek => peek.IsNull || peek.IsError))
        {
            return null;
        }

        foreach (CommandKey key in _registersWaiters ? _command.Keys : [])
        {
            decision.Run(new ShardCommand(key.Shard, WordsFor(key, ClientCommand.Word(AfterAllPending), claims: false), _command));
        }

        _waits = [.. peeks.Select(peek => StreamWait.Parser.ParseFrom(peek.Bytes))];
        return _command.Keys.Zip(_waits, (key, wait) => new AwaitRequest { Key = ByteString.CopyFrom(key.Name), Database = _command.Database, Stream = wait });
    }

    /// <summary>Replaces each <c>$</c> by its present meaning. Otherwise the entry that wakes the request would count as old.</summary>
    public override OwnedRequestArguments Pin(OwnedRequestArguments request)
    {
        List<byte[]> words = request.View.ToList();
        foreach ((CommandKey key, StreamWait wait) in _command.Keys.Zip(_waits))
        {
            int id = key.Position + _waits.Length;
            if (IsSymbol(words[id], '$'))
            {
                words[id] = ClientCommand.Word(string.Create(CultureInfo.InvariantCulture, $"{wait.AfterMs}-{wait.AfterSequence}"));
            }
        }

        return new OwnedRequestArguments([.. words]);
    }

    public override void Issue(IPlanSteps decision)
    {
        List<ShardCommand> peeks = _reads.Count > 0 ? _peeks : [Peek(decision.Shard, _command.Words)];
        if (peeks.Select(decision.Read).FirstOrDefault(reply => reply is [(byte)'-', ..]) is { } error)
        {
            decision.AddKnownReply(error);
        }
        else if (_reads.Count == 0)
        {
            decision.AddKnownReply([(byte)'-', .. CommonErrorReplies.Syntax, .. "\r\n"u8]);
        }
        else
        {
            decision.AddReply(PieceKind.Streams, _reads.ConvertAll(decision.Run));
        }
    }

    /// <summary>Redis compares these ids as C strings.</summary>
    private static bool IsSymbol(byte[] id, char symbol) => id.Length > 0 && id[0] == symbol && (id.Length == 1 || id[1] == 0);

    private ShardCommand Peek(string shard, IEnumerable<byte[]> words) =>
        new(shard, [ClientCommand.Word("CLIENT"), ClientCommand.Word("ROUTED"), ClientCommand.Word("PEEK"), .. words], _command);

    /// <summary>Returns false unless the options end where the keys begin, and each key has an id.</summary>
    private bool TryFindOptions()
    {
        int index = 1;
        for (; index < _command.Keys[0].Position - 1 && !_command.Is(index, "STREAMS"u8); index += LengthOf(index))
        {
            _options.Add(index);
        }

        return index == _command.Keys[0].Position - 1 && index + 1 + (2 * _command.Keys.Count) == _command.Words.Count;
    }

    private int LengthOf(int option) => _command.Is(option, "GROUP"u8) ? 3 : _command.Is(option, "NOACK"u8) ? 1 : 2;

    private List<byte[]> WordsFor(CommandKey key, byte[] id, bool claims) =>
    [
        _command.Words[0],
        .. _options.Where(option => claims || !_command.Is(option, "CLAIM"u8)).SelectMany(option => _command.Words.GetRange(option, LengthOf(option))),
        ClientCommand.Word("STREAMS"), key.Name, id,
    ];
}
