using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Masters;
using AkkaKv.Router.Requests;

namespace AkkaKv.Router.Forwarding;

/// <summary>Receives the masters' replies and push messages for one client, and writes them in the order of its requests.</summary>
/// <remarks>
/// A message that a client's command causes for that client follows the command's reply, because it could otherwise appear inside that reply.
/// </remarks>
internal sealed class OrderedClientReplyWriter(RoutedClient client)
{
    /// <summary>
    /// A reply up to this size is forwarded to the client only once it has fully arrived, so that losing the connection to the master cannot leave the client
    /// with a partial reply.
    /// </summary>
    private const int WholeReplyMax = 64 * 1024;

    /// <summary>The maximum size of a buffered reply in bytes, which must fit into one array.</summary>
    private const int BufferedMax = 2_000_000_000;

    /// <summary>What the client has of the reply to its oldest request, if that <see cref="AwaitedRequest.IsStreaming"/>.</summary>
    private StreamedReply? _streamed;

    public ReadOnlySpan<byte> NullArray => client.State.IsResp3 ? "_\r\n"u8 : "*-1\r\n"u8;

    private RequestQueue Queue => client.Queue;

    /// <summary>Handles a piece of a master's reply to a request.</summary>
    public void OnReply(MasterConnection connection, RoutedRequest request, ReadOnlySpan<byte> piece, bool isComplete, ErrorKind error)
    {
        if (client.IsRemoved)
        {
            return;
        }

        client.Schedule();
        if (isComplete)
        {
            request.ShardRoute!.OnSettled(request);
        }

        if ((long)request.Reply.Length + piece.Length > BufferedMax)
        {
            client.Abort();
            return;
        }

        if (client.Forwarder.Bundler is { IsInFlight: true } bundler)
        {
            bundler.OnReply((DedicatedConnection)connection, request, piece, error);
            return;
        }

        var isPassedOn = request == Queue.Head && request is { Command.Action: RouterAction.None, Transaction: null, IsMuted: false }
            && !IsInterrupted(request);
        if (isPassedOn && isComplete && request.Reply.Length == 0 && (request.IsStreaming || piece[0] != '-'))
        {
            // In the usual case the reply is written straight to the client's output, without buffering.
            client.Output.Write(piece);
            OnExecuted(connection, request);
            request.State = RequestState.Answered;
            RemoveHead();
            return;
        }

        Queue.AddReply(request, piece);
        if (isComplete)
        {
            request.Error = error;
            OnComplete(connection, request);
        }
        else if (isPassedOn && (request.IsStreaming || request.Reply.Length > WholeReplyMaxOf(connection)))
        {
            Stream(request);
        }
    }

    /// <summary>Forgets the pieces of a reply that have arrived and were not sent on.</summary>
    public void ClearReply(RoutedRequest request)
    {
        Queue.ClearReply(request);
        if (request.IsStreaming)
        {
            _streamed!.IsInterrupted = true;
        }
    }

    /// <summary>
    /// Passes the client the replies to the group of pipelined requests at the head of its queue. The caller guarantees that no reply is an error.
    /// </summary>
    public void OnGroupReplies(MasterConnection connection, RoutedRequest group, ReadOnlySpan<byte> replies)
    {
        if (client.IsRemoved)
        {
            return;
        }

        client.Schedule();
        group.ShardRoute!.OnSettled(group);
        client.Output.Write(replies);
        OnExecuted(connection, group);
        RemoveHead();
    }

    /// <summary>Handles a request whose connection to the master ended before the whole reply arrived.</summary>
    public void OnLost(RoutedRequest request)
    {
        if (client.IsRemoved)
        {
            return;
        }

        request.ShardRoute!.OnSettled(request);
        request.ShardRoute.Own?.Probe();
        client.Schedule();
        if (client.Forwarder.Bundler is { IsInFlight: true } bundler)
        {
            bundler.OnLost();
            return;
        }

        request.State = RequestState.Lost;
        ClearReply(request);
        client.Forwarder.BeginRecovery();
    }

    /// <summary>
    /// Queues a complete push message. It must not overtake a reply from the same connection, or an invalidation could arrive before the value that it
    /// invalidates.
    /// </summary>
    public void OnPush(DedicatedConnection? connection, ReadOnlySpan<byte> message)
    {
        var sync = client.Forwarder.Sync;
        Push(message, behind: sync is { Pending: { } pending, HoldsMessages: true } ? pending : connection?.LastAnswered);
    }

    /// <summary>Queues a push message after all replies received so far.</summary>
    public void PushLast(ReadOnlySpan<byte> message)
    {
        RoutedRequest? last = null;
        for (var request = Queue.Head; request is not null && request != Queue.NextToSend; request = request.Next)
        {
            last = request.State != RequestState.Sent || !request.Blocks ? request : last;
        }

        Push(message, last);
    }

    /// <summary>Answers a request with a reply that the router has generated itself.</summary>
    public void Answer(RoutedRequest request, ReadOnlySpan<byte> reply, ErrorKind error = ErrorKind.None)
    {
        Queue.ClearReply(request);
        Queue.AddReply(request, reply);
        (request.ShardRoute, request.Error) = (null, error);
        Finish(request, origin: null);
    }

    public void Fail(RoutedRequest request, RouterError error)
    {
        client.Loop.Statistics.Count(error.Kind);
        Answer(request, error.Reply, error.Kind == RouterErrorKind.UnknownOutcome ? ErrorKind.UnknownOutcome : ErrorKind.NotExecuted);
    }

    /// <summary>Completes a request whose reply is final.</summary>
    public void Finish(RoutedRequest request, DedicatedConnection? origin)
    {
        request.State = RequestState.Answered;
        if (request.Root != request)
        {
            // By the time that the other parts are answered, this shard may have another connection, which watches nothing.
            if (request.Command.Action == RouterAction.Watch)
            {
                client.Forwarder.Transactions.AddWatch(request);
            }

            client.Forwarder.FanOut.OnPartAnswered(request.Root);
            return;
        }

        var action = request.Command.Action;
        if (request.Transaction is not null || action is RouterAction.Watch or RouterAction.Unwatch or RouterAction.Reset)
        {
            client.Forwarder.Transactions.OnAnswered(request, RouterErrors.IsError(request.Reply.Span));
        }

        if (action is RouterAction.DefineScript or RouterAction.NameScript or RouterAction.FlushScripts)
        {
            client.Forwarder.Scripts.OnAnswered(request);
        }
        else if (action == RouterAction.Configure)
        {
            OnConfigured();
        }
        else if (origin is not null
            && (request.Transaction is { } transaction ? action == RouterAction.Exec && transaction.StateChanges is not null : request.Command.ChangesState))
        {
            client.Forwarder.Sync.OnAnswered(request, origin);
        }
    }

    /// <summary>Sends the client the replies that are ready, in request order, stopping at the first unanswered request.</summary>
    public void Emit()
    {
        while (Queue.Head is { State: RequestState.Answered } head && !client.IsRemoved)
        {
            var reply = IsInterrupted(head) ? _streamed!.FindRest(head.Reply.Span) : head.Reply.Span;
            if (IsInterrupted(head) && reply.IsEmpty)
            {
                client.Loop.Statistics.Count(RouterErrorKind.StateLost);
                client.Abort();
                return;
            }

            // Send subscription confirmations even if CLIENT REPLY has turned replies off, because they count as pub/sub messages.
            if (!head.IsMuted || (head is { Command.Action: RouterAction.Subscription, Transaction: null } && !RouterErrors.IsError(head.Reply.Span)))
            {
                client.Output.Write(reply);
            }

            RemoveHead();
        }
    }

    /// <summary>A write's reply may be lost for good, and an error can replace it only if the client has got no part of it.</summary>
    private static int WholeReplyMaxOf(MasterConnection connection) => connection.Link is { AwaitsWrite: true } ? RecordedReplies.ReplyBytesMax : WholeReplyMax;

    private static bool ConcernsConnection(RoutedRequest request) =>
        request.Transaction is { } transaction ? request.IsQueued || transaction.StateChanges is not null : request.Command.Rule.To == RoutingTarget.Router;

    private bool IsInterrupted(RoutedRequest request) => request.IsStreaming && _streamed!.IsInterrupted;

    private void Stream(RoutedRequest request)
    {
        if (!request.IsStreaming)
        {
            request.IsStreaming = true;
            (_streamed ??= new StreamedReply()).Begin();
        }

        _streamed!.Add(request.Reply.Span);
        client.Output.Write(request.Reply.Span);
        Queue.ClearReply(request);
    }

    private void Push(ReadOnlySpan<byte> message, RoutedRequest? behind)
    {
        if (client.IsRemoved)
        {
            return;
        }

        if ((behind ?? (Queue.Head is { IsStreaming: true } streaming ? streaming : null)) is { } earlier)
        {
            Queue.AddPush(earlier, message);
        }
        else
        {
            client.Output.Write(message);
        }

        client.Schedule();
    }

    private void RemoveHead()
    {
        var head = Queue.Head!;
        if (head.Details?.Pushes is { } pushes)
        {
            client.Output.Write(pushes.Span);
        }

        if (!head.Blocks)
        {
            client.Loop.Statistics.RecordLatency(client.Loop.NowNanoseconds - head.ArrivedAtNanoseconds, head.Count);
        }

        client.ActiveAtMs = client.Loop.NowMs;
        client.Forwarder.OnRemoved(head);
        Queue.RemoveHead();
    }

    private void OnComplete(MasterConnection connection, RoutedRequest request)
    {
        var reply = request.IsStreaming ? default : request.Reply.Span;
        var error = request.Error;

        var own = connection as DedicatedConnection;
        own?.LastAnswered = request.Root;
        if (error.IsFromNonMaster() || (error == ErrorKind.Moved && client.Loop.Shards.HasSlots))
        {
            own?.IsHalted |= error.HaltsLink();
            OnRefused(connection, request, lacksMajority: error == ErrorKind.Fenced);
            return;
        }

        if (connection.Link is not null && error == ErrorKind.NotServing)
        {
            OnRefused(connection, request, lacksMajority: true);
            return;
        }

        // A new master can begin to serve between a transaction's replay and its EXEC. The client has seen no error, and nothing has run.
        if (request.Transaction?.ReplayRefusedOn == connection && request.IsAborted)
        {
            OnRefused(connection, request, lacksMajority: false);
            return;
        }

        // The master replied with an error that hides whether the request changed the connection's state. The router no longer knows that state, so it closes
        // its connection to the master and starts recovery.
        if (own is not null && error.HidesReply() && ConcernsConnection(request))
        {
            request.State = RequestState.Lost;
            Queue.ClearReply(request);
            client.Forwarder.BeginRecovery();
            own.Close();
            return;
        }

        // A master that loses its quorum may fail reads together with the writes before them. The next master can answer the reads, and WAIT.
        if (error.IsUnconfirmed() && !request.MayWrite
            && (!request.Blocks || (request.Command.Rule.To == RoutingTarget.WrittenShards && connection.Shard.Registration.Id != 0)))
        {
            Queue.ClearReply(request);
            Queue.AddReply(request, RouterErrors.ReadUnanswered.Reply);
            request.Error = ErrorKind.NotExecuted;
            OnRefused(connection, request, lacksMajority: true);
            return;
        }

        if (request.Blocks && client.IsLeaving && error == ErrorKind.Unblocked)
        {
            // The router itself sent the CLIENT UNBLOCK that caused this error, so the error is not passed on to the client.
            request.State = RequestState.Lost;
            client.Forwarder.BeginRecovery();
            return;
        }

        if (!error.SaysNotExecuted())
        {
            OnExecuted(connection, request);
        }

        if (request is { Command.Action: RouterAction.Exec, Error: ErrorKind.None, Transaction.Scans: { } scans })
        {
            var translated = scans.Translate(reply, client.Loop.Shards.Map!);
            Queue.ClearReply(request);
            Queue.AddReply(request, translated.Span);
        }

        // If the router is about to recover this client's connections to the masters, do not complete a request that is part of a transaction: recovery may
        // discard the reply and retry the request.
        if (client.Forwarder.NeedsRecovery && request.Transaction is not null)
        {
            request.State = RequestState.Syncing;
        }
        else
        {
            Finish(request, own);
        }
    }

    private void OnRefused(MasterConnection connection, RoutedRequest request, bool lacksMajority)
    {
        // Such a master may have held the reply for seconds. Unless it has a successor, that time counts as waiting for a master.
        if (lacksMajority && !request.Blocks && connection is { IsUsable: true, Shard.IsHandingOver: false })
        {
            var arrivedAtMs = request.ArrivedAtMs;
            request.EnsureDetails().FirstRefusedAtMs = arrivedAtMs;

            // Recovery would first wait for the client's later requests, which are held just as long.
            if (request.Transaction is null && !client.Forwarder.NeedsRecovery && client.Loop.NowMs - arrivedAtMs >= client.Loop.Limits.RetryTimeoutMs)
            {
                Finish(request, origin: null);
                return;
            }
        }

        request.State = RequestState.Refused;
        client.Forwarder.BeginRecovery();
    }

    private void OnExecuted(MasterConnection connection, RoutedRequest request)
    {
        if (request.MayWrite)
        {
            request.ShardRoute!.OnWritten(connection);
            if (request.Reach == ScriptReach.AnyShard || request.Details is { MaySpanShards: true } || request.Transaction?.OtherSlots is not null)
            {
                NoteOtherShards(request);
            }
        }
    }

    /// <summary>Tells the routes to the other shards of a write. Which those are is not known for a script, nor while slots move.</summary>
    public void NoteOtherShards(RoutedRequest request)
    {
        var shards = client.Loop.Shards;
        if (request.Reach != ScriptReach.AnyShard && request.Transaction?.MaySpanShards(shards) == false)
        {
            return;
        }

        var mayBeAny = request.Transaction is { Scripts: not null } or { UsesUnnamedKeys: true } || request.Command.Row?.Has(CommandFlags.RunsScript) == true
            || shards.AreSlotsMoving || shards.HasAnyJustMoved;
        IEnumerable<int> slots = request.Transaction?.OtherSlots ?? request.Details?.Slots ?? Enumerable.Empty<int>();
        foreach (var shard in mayBeAny ? shards.All.Where(shard => shard.HasSlots) : slots.Select(shards.OwnerOf))
        {
            (shard == request.ShardRoute!.Shard ? null : client.Routes.Of(shard))?.OnWrittenIndirectly();
        }
    }

    private void OnConfigured()
    {
        const long ReportedWithinMs = 2_000;
        client.Loop.Common.UsersChangeUntilMs = client.Loop.NowMs + ReportedWithinMs;
        client.Loop.Shards.AskForSettings();
    }
}
