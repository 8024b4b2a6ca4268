using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard.Plans;

/// <summary>LMOVE, RPOPLPUSH and their blocking forms, as a pop and a push. Only the element travels, however long the lists are.</summary>
internal sealed class ListMovePlan : CallPlan
{
    private readonly ClientCommand _command;
    private readonly ShardCommand _element;
    private readonly ShardCommand _destinationType;

    public ListMovePlan(ClientCommand command)
    {
        _command = command;
        _element = command.On(command.Keys[0], "LINDEX", ClientCommand.Word(PopsLeft ? 0 : -1));
        _destinationType = command.On(command.Keys[1], "TYPE");
        Probes.AddRange(_element, _destinationType);
        TimeoutSeconds = command.Row.Name[0] == 'b' ? ReadTimeout(command.Words[^1]) : null;
    }

    private bool HasDirections => _command.Row.Name.EndsWith("lmove", StringComparison.Ordinal);

    private bool PopsLeft => HasDirections && _command.Is(3, "LEFT"u8);

    private bool PushesLeft => !HasDirections || _command.Is(4, "LEFT"u8);

    public static bool Applies(ClientCommand command) => command.Row.Name is "lmove" or "blmove" or "rpoplpush" or "brpoplpush";

    public override IEnumerable<AwaitRequest>? FindAwaited(IPlanSteps decision) => decision.ReadValue(_element).IsNull && FindSyntaxError(decision) is null
        ? [new AwaitRequest { Key = ByteString.CopyFrom(_command.Keys[0].Name), Database = _command.Database }]
        : null;

    public override void Issue(IPlanSteps decision)
    {
        RespValue element = decision.ReadValue(_element);
        if (FindSyntaxError(decision) is { } error)
        {
            decision.AddKnownReply(error);
        }
        else if (element.IsNull || element.IsError)
        {
            decision.AddKnownReply(decision.Read(_element));
        }
        else if (decision.ReadValue(_destinationType).Text is not ("list" or "none"))
        {
            decision.AddKnownReply(WrongType);
        }
        else if (!decision.HasRoomFor(element.Bytes.Length))
        {
            decision.AddKnownReply(TooLargeToSend);
        }
        else
        {
            int pop = decision.Run(_command.On(_command.Keys[0], PopsLeft ? "LPOP" : "RPOP"));
            decision.AddReply(PieceKind.First, pop, decision.Run(_command.On(_command.Keys[1], PushesLeft ? "LPUSH" : "RPUSH", element.Bytes)));
        }
    }

    private byte[]? FindSyntaxError(IPlanSteps decision) => FindSyntaxError(decision, _command, [.. _command.Words], keyPosition: 1);
}

/// <summary>SMOVE, as SREM and SADD.</summary>
internal sealed class SetMovePlan : CallPlan
{
    private readonly ClientCommand _command;

    public SetMovePlan(ClientCommand command)
    {
        _command = command;
        Probes.AddRange(command.On(command.Keys[0], "TYPE"), command.On(command.Keys[1], "TYPE"), command.On(command.Keys[0], "SISMEMBER", command.Words[3]));
    }

    public override void Issue(IPlanSteps decision)
    {
        (string source, string destination) = (decision.ReadValue(Probes[0]).Text, decision.ReadValue(Probes[1]).Text);
        if (source != "none" && (source != "set" || destination is not ("set" or "none")))
        {
            decision.AddKnownReply(WrongType);
        }
        else if (decision.ReadValue(Probes[2]).Integer == 0)
        {
            decision.AddKnownReply(":0\r\n"u8);
        }
        else
        {
            int removal = decision.Run(_command.On(_command.Keys[0], "SREM", _command.Words[3]));
            decision.AddReply(PieceKind.First, removal, decision.Run(_command.On(_command.Keys[1], "SADD", _command.Words[3])));
        }
    }
}
