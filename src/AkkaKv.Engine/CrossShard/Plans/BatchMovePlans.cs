using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>A move of several elements, as a removal and an insertion. Only those elements travel, however large the collections are.</summary>
/// <remarks>The first probe reads the source. A malformed command has no probes, and gets the error that it gets on one shard.</remarks>
internal abstract class BatchMovePlan(ClientCommand command) : CallPlan
{
    protected ClientCommand Command => command;

    protected CommandKey Source => command.Keys[0];

    protected CommandKey Destination => command.Keys[1];

    /// <summary>The length for which a blocking command waits.</summary>
    protected virtual long LengthMin => 1;

    public static BatchMovePlan? Of(ClientCommand command) => command.Row.Name switch
    {
        "lmovem" or "blmovem" => new ListBatchMovePlan(command),
        "zmove" or "bzmove" => new SortedSetRangeMovePlan(command),
        "zmovemember" => new SortedSetMemberMovePlan(command),
        _ => null,
    };

    public override IEnumerable<AwaitRequest>? FindAwaited(IPlanSteps decision) => FindError(decision) is null && !CanMove(decision)
        ?
        [
            new AwaitRequest
            {
                Key = ByteString.CopyFrom(Source.Name),
                Database = command.Database,
                IsSortedSet = this is SortedSetMovePlan,
                LengthMin = LengthMin > 1 ? LengthMin : 0,
            },
        ]
        : null;

    public override void Issue(IPlanSteps decision)
    {
        if (FindError(decision) is { } error)
        {
            decision.AddKnownReply(error);
            return;
        }

        ReplyWriter own = command.Session.Reply;
        var reply = new ReplyWriter(new OutputBuffer()) { RespVersion = own.RespVersion, ShortestDoubles = own.ShortestDoubles };
        if (CanMove(decision))
        {
            Array.ForEach(Move(decision, reply), write => decision.AddReply(PieceKind.Ignored, decision.Run(write)));
        }
        else
        {
            reply.NullArray();
        }

        decision.AddKnownReply(reply.Output.ToArray());
    }

    protected abstract bool CanMove(IPlanSteps decision);

    protected abstract bool HasWrongDestination(IPlanSteps decision);

    /// <summary>Writes the reply, and returns the commands that move the elements.</summary>
    protected abstract ShardCommand[] Move(IPlanSteps decision, ReplyWriter reply);

    private byte[]? FindError(IPlanSteps decision)
    {
        if (FindSyntaxError(decision, command, [.. command.Words], keyPosition: 1) is { } error)
        {
            return error;
        }

        byte[] elements = decision.Read(Probes[0]);
        return elements is [(byte)'-', ..] ? elements
            : !decision.HasRoomFor(elements.Length) ? "-CROSSSLOT The elements to move exceed 256 MB; give the keys a common hash tag\r\n"u8.ToArray()
            : HasWrongDestination(decision) ? WrongType.ToArray()
            : null;
    }
}

/// <summary>LMOVEM and BLMOVEM.</summary>
internal sealed class ListBatchMovePlan : BatchMovePlan
{
    private readonly ListBatchMove _move;

    public ListBatchMovePlan(ClientCommand command)
        : base(command)
    {
        bool blocks = command.Row.Has(CommandFlags.Blocking);
        TimeoutSeconds = blocks ? ReadTimeout(command.Words[ListBatchMove.TimeoutIndex]) : null;
        if (ListBatchMove.Parse(command.Arguments.View, blocks, out _move).IsEmpty)
        {
            (long first, long last) = _move.PopsLeft ? (0L, _move.Count - 1) : (-_move.Count, -1L);
            Probes.AddRange(command.On(Source, "LRANGE", ClientCommand.Word(first), ClientCommand.Word(last)), command.On(Destination, "TYPE"));
        }
    }

    protected override long LengthMin => _move.LengthMin;

    protected override bool CanMove(IPlanSteps decision) => decision.ReadValue(Probes[0]).Items.Count >= LengthMin;

    protected override bool HasWrongDestination(IPlanSteps decision) => decision.ReadValue(Probes[1]).Text is not ("list" or "none") && CanMove(decision);

    protected override ShardCommand[] Move(IPlanSteps decision, ReplyWriter reply)
    {
        byte[][] elements = [.. decision.ReadValue(Probes[0]).Items.Select(element => element.Bytes)];
        byte[][] reversed = [.. Enumerable.Reverse(elements)];
        reply.Array(elements.Length);
        Array.ForEach(_move.ArrivesInSourceOrder ? elements : reversed, element => reply.Bulk(element));
        return
        [
            Command.On(Source, _move.PopsLeft ? "LPOP" : "RPOP", ClientCommand.Word(elements.Length)),
            Command.On(Destination, _move.PushesLeft ? "LPUSH" : "RPUSH", _move.PushesInSourceOrder ? elements : reversed),
        ];
    }
}

/// <summary>A move between sorted sets, as ZADD and ZREM. The second probe fails if the destination has another type.</summary>
internal abstract class SortedSetMovePlan(ClientCommand command) : BatchMovePlan(command)
{
    /// <summary>The members to move, in the reply's order, each with its score as a probe has returned it.</summary>
    protected abstract List<(byte[] Member, RespValue Score)> Select(IPlanSteps decision);

    protected override bool CanMove(IPlanSteps decision) => Select(decision).Count > 0;

    protected override bool HasWrongDestination(IPlanSteps decision) => decision.Read(Probes[1]) is [(byte)'-', ..];

    protected override ShardCommand[] Move(IPlanSteps decision, ReplyWriter reply)
    {
        List<(byte[] Member, RespValue Score)> moved = Select(decision);
        List<byte[]> pairs = [];
        reply.Array(moved.Count);
        foreach ((byte[] member, RespValue score) in moved)
        {
            byte[] digits = score.Kind == RespKind.Double ? score.DoubleDigits.ToArray() : score.Bytes;
            DoubleReader.TryParseLimit(digits, out double number);
            reply.Array(2);
            reply.Bulk(member);
            reply.Double(number);
            pairs.AddRange(digits, member);
        }

        return [Command.On(Destination, "ZADD", [.. pairs]), Command.On(Source, "ZREM", [.. moved.Select(pair => pair.Member)])];
    }
}

/// <summary>ZMOVE and BZMOVE.</summary>
internal sealed class SortedSetRangeMovePlan : SortedSetMovePlan
{
    public SortedSetRangeMovePlan(ClientCommand command)
        : base(command)
    {
        bool blocks = command.Row.Has(CommandFlags.Blocking);
        TimeoutSeconds = blocks ? ReadTimeout(command.Words[SortedSetRangeMove.TimeoutIndex]) : null;
        if (!SortedSetRangeMove.Parse(command.Arguments.View, blocks, out SortedSetRangeMove move).IsEmpty)
        {
            return;
        }

        (byte[] zero, byte[] withScores) = (ClientCommand.Word(0), ClientCommand.Word("WITHSCORES"));
        Probes.Add(move.IsByScore
            ? command.On(
                Source, "ZRANGEBYSCORE", command.Words[SortedSetRangeMove.MinIndex], command.Words[SortedSetRangeMove.MaxIndex], withScores,
                ClientCommand.Word("LIMIT"), zero, ClientCommand.Word(move.Count))
            : command.On(Source, move.FromTop ? "ZREVRANGE" : "ZRANGE", zero, ClientCommand.Word(move.Count - 1), withScores));
        Probes.Add(command.On(Destination, "ZCARD"));
    }

    /// <summary>RESP3 has an array for each member, and RESP2 one for all.</summary>
    protected override List<(byte[] Member, RespValue Score)> Select(IPlanSteps decision) =>
        [.. decision.ReadValue(Probes[0]).Items.SelectMany(item => item.Kind == RespKind.Array ? item.Items : [item]).Chunk(2)
            .Select(pair => (pair[0].Bytes, pair[1]))];
}

/// <summary>ZMOVEMEMBER.</summary>
internal sealed class SortedSetMemberMovePlan : SortedSetMovePlan
{
    private readonly SortedSetMemberMove _move;
    private readonly byte[][] _members = [];

    public SortedSetMemberMovePlan(ClientCommand command)
        : base(command)
    {
        if (SortedSetMemberMove.Parse(command.Arguments.View, out _move).IsEmpty)
        {
            _members = [.. command.Words.GetRange(_move.First, _move.Count).Distinct(ByteKeyComparer.Instance)];
            Probes.AddRange(command.On(Source, "ZMSCORE", _members), command.On(Destination, "ZMSCORE", _members));
        }
    }

    protected override List<(byte[] Member, RespValue Score)> Select(IPlanSteps decision)
    {
        RespValue present = decision.ReadValue(Probes[1]);
        return [.. _members.Zip(decision.ReadValue(Probes[0]).Items).Where((pair, index) => !pair.Second.IsNull && _move.Allows(!present[index].IsNull))];
    }
}
