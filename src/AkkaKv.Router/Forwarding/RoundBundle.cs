using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>
/// Requests that the master of the first key runs as one transaction across shards. They travel in one <c>CLIENT ROUTED BUNDLE</c>, whose reply is an array
/// of theirs, or null if anything has stood in the way. A lost reply is recovered like that of any write.
/// </summary>
internal sealed class RoundBundle(RoutedClient client, List<RoutedRequest> members) : RequestBundle(client, members)
{
    private static readonly RoutedCommand AsRead = RoutedCommand.OfName("get"u8), AsWrite = RoutedCommand.OfName("set"u8);

    private RoutedRequest? _carrier;
    private DedicatedConnection? _connection;

    public override bool TrySend(RequestSender sender)
    {
        var lane = Client.Routes.Of(Client.Loop.Shards.OwnerOf(Members[0].FirstSlot));
        var carrier = TakeOwnRequest(Members.Exists(static member => member.MayWrite) ? AsWrite : AsRead);
        if (sender.MustDrain(carrier, lane) || sender.FindConnection(carrier, lane) is not { Link: not null } connection)
        {
            ReleaseOwnRequest(carrier);
            return false;
        }

        carrier.Bytes.Write("*4\r\n$6\r\nCLIENT\r\n$6\r\nROUTED\r\n$6\r\nBUNDLE\r\n"u8);
        RequestWriter.WriteLength(carrier.Bytes, Members.Sum(static member => member.Bytes.Length));
        foreach (var member in Members)
        {
            if (member.Command.Action == RouterAction.NameScript)
            {
                Client.Forwarder.Scripts.Prepare(connection, member.Command, Client.Loop.Requests.Parse(member));
            }

            carrier.Bytes.Write(member.Bytes.Span);
            (member.State, member.ShardRoute) = (RequestState.Sent, lane);
        }

        carrier.Bytes.Write("\r\n"u8);
        (_carrier, _connection, ReplyBytes) = (carrier, connection, 0);
        return sender.TrySend(carrier, lane, connection);
    }

    public override void OnReply(DedicatedConnection connection, RoutedRequest request, ReadOnlySpan<byte> piece, ErrorKind error)
    {
        connection.LastAnswered = Members[^1];
        Client.Queue.AddReply(request, piece);
        (request.Error, ReplyBytes) = (error, request.Reply.Length);
    }

    public override void OnLost() => _carrier!.State = RequestState.Lost;

    public override BundleOutcome End()
    {
        var outcome = Settle(_carrier!);
        ReleaseOwnRequest(_carrier!);
        (_carrier, _connection) = (null, null);
        return outcome;
    }

    /// <summary>A master puts this error in the place of a reply that it has not kept. Neither a bundle nor a plain read can return it by itself.</summary>
    private static bool IsUnkept(ReadOnlySpan<byte> reply) => reply.StartsWith("-UNKNOWNOUTCOME "u8);

    private BundleOutcome Settle(RoutedRequest carrier)
    {
        var isLost = carrier.State == RequestState.Lost;
        if (!isLost && carrier.Reply.Span is [(byte)'*', not (byte)'-', ..])
        {
            AnswerAll(carrier.Reply.Span);
            return BundleOutcome.Answered;
        }

        if (carrier.MayWrite && (isLost ? !carrier.HadNoEffect : carrier.Error.HidesReply() || IsUnkept(carrier.Reply.Span)))
        {
            FailAll(carrier);
            return BundleOutcome.Answered;
        }

        // Nobody knows which of the requests has blocked the master, and it must not reach the next one.
        if (carrier.HasBlockedMaster)
        {
            Members.ForEach(member => Client.Replies.Fail(member, RouterErrors.BlockedMaster));
            return BundleOutcome.Answered;
        }

        return BundleOutcome.Refused;
    }

    private void AnswerAll(ReadOnlySpan<byte> replies)
    {
        var (scanner, end) = (new ReplyScanner(), replies.IndexOf((byte)'\n') + 1);
        foreach (var member in Members)
        {
            var start = end;
            RouterInvariant.Check(scanner.Scan(replies, ref end) == ParseStatus.Ok, "Each request of a bundle has a reply");
            var reply = replies[start..end];
            var isUnkeptRead = member.Command is { IsPlain: true, MayWrite: false } && IsUnkept(reply);
            Client.Queue.AddReply(member, isUnkeptRead ? RouterErrors.ReadUnanswered.Reply : reply);
            NoteWrite(member);
            Client.Replies.Finish(member, origin: null);
        }
    }

    private void FailAll(RoutedRequest carrier)
    {
        foreach (var member in Members)
        {
            if (!member.MayWrite || member.Command.Row!.IsPlainRead)
            {
                Client.Replies.Fail(member, RouterErrors.ReadUnanswered);
            }
            else if (carrier.State == RequestState.Lost)
            {
                Client.Replies.Fail(member, RouterErrors.UnknownOutcome);
            }
            else
            {
                Client.Replies.Answer(member, carrier.Reply.Span, carrier.Error);
            }
        }
    }

    /// <summary>Tells the routes to a write's shards, for a later WAIT.</summary>
    private void NoteWrite(RoutedRequest member)
    {
        if (!member.MayWrite)
        {
            return;
        }

        var shards = Client.Loop.Shards;
        member.ShardRoute!.OnWritten(_connection!);
        if (member.Slot < 0 || shards.AreSlotsMoving || shards.HasAnyJustMoved)
        {
            Client.Replies.NoteOtherShards(member);
        }
        else if (shards.OwnerOf(member.Slot) is var owner && owner != member.ShardRoute.Shard)
        {
            Client.Routes.Of(owner).OnWrittenIndirectly();
        }
    }
}
