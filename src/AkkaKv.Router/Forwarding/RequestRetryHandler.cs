using System.Buffers.Text;
using AkkaKv.Definitions.Table;
using AkkaKv.Node.Operations;
using AkkaKv.Protocol;
using AkkaKv.Router.Clients;
using AkkaKv.Router.Requests;
using AkkaKv.Slots;

namespace AkkaKv.Router.Forwarding;

/// <summary>Decides whether to retry or fail a client's requests after one was refused or lost. It runs when the client has no request in flight.</summary>
/// <remarks>
/// A request is resent if it certainly was not executed or is read-only; later reads are then resent too, because they must see its effect. A write whose reply
/// was lost is resent only if a master has ruled out its effect (<see cref="Results.LostLink"/>). No request is resent that a later write of the same client
/// may have overtaken, even on other keys: after <c>GET data</c>, <c>DEL lock</c>, a repeated GET could see a write of the lock's next holder. Requests to
/// other shards count as independent, unless a script reaches them; requests to other slots of the same shard do so only after a MOVED reply.
/// </remarks>
internal sealed class RequestRetryHandler(RoutedClient client)
{
    /// <summary>Retry limit for a read that keeps losing its connection: the read itself may be crashing the masters.</summary>
    private const int TimesLostMax = 3;

    /// <summary>
    /// A blocking command that is refused at least this long after it was sent is taken to have been accepted and then unblocked by the master. Its retry
    /// timeout starts again, ignoring earlier refusals.
    /// </summary>
    private const long AcceptedAfterMs = 500;

    /// <summary>
    /// A request whose slot moves this long after its last refusal was held back meanwhile, as the writes of a bulk load are. Its retry timeout starts again.
    /// </summary>
    private const long HeldAfterMs = 2_000;

    private readonly Dictionary<ClientShardRoute, ShardRetryHistory> _historyByRoute = [];
    private readonly HashSet<RoutedTransaction> _unfinished = [];

    /// <summary>The last request that may have written, at any shard, while the requests before it are decided.</summary>
    private RoutedRequest? _laterWrite;

    /// <summary>When the request was first refused behind which a master has halted.</summary>
    private long? _haltedSinceMs;

    private OrderedClientReplyWriter Replies => client.Replies;

    /// <summary>
    /// Retries or fails the client's requests that a master refused or whose replies were lost. Returns true if one of them was refused more than once, in
    /// which case the retry should be delayed.
    /// </summary>
    public bool Run()
    {
        var sent = ListSent();
        var overtaken = FindOvertaken(sent);
        var mustPause = false;
        _laterWrite = sent.FindLast(MayHaveWritten);
        foreach (var request in sent)
        {
            mustPause |= request is { State: RequestState.Refused, Details.FirstRefusedAtMs: not null };
            _laterWrite = request == _laterWrite ? null : _laterWrite;
            if (Decide(request, overtaken.Contains(request)))
            {
                continue;
            }

            client.Loop.Statistics.Count(RouterErrorKind.StateLost);
            client.EndAt(request.Root);
            break;
        }

        _historyByRoute.Clear();
        _unfinished.Clear();
        _laterWrite = null;
        client.Queue.NextToSend = client.Queue.Head;
        return mustPause;
    }

    private static bool IsMoved(RoutedRequest request) => request.State == RequestState.Refused && request.Error == ErrorKind.Moved;

    private static int SlotOf(RoutedRequest request) =>
        request.Transaction is { OtherSlots: not null } ? RoutedRequest.SeveralSlots : request.Transaction?.Slot ?? request.Slot;

    /// <summary>Whether a request with several slots was sent whole. Unlike others, it is executed even if one of its slots has moved.</summary>
    private static bool MayReachAnySlot(RoutedRequest request) => request.Transaction?.OtherSlots is not null || request.Details?.Slots is not null;

    private static bool MayHaveWritten(RoutedRequest request) => request.MayWrite && request.State switch
    {
        RequestState.Lost => !request.HadNoEffect,
        RequestState.Refused => false,
        _ when request.Command.Row is null && request.Error == ErrorKind.NotUnderstood => false,
        _ => !request.Error.SaysNotExecuted()
            && !(request.Transaction is not null && request.Reply.Span is [(byte)'_', ..] or [(byte)'*', (byte)'-', ..]),
    };

    /// <summary>Lists the client's requests that were sent to a master. A request that was split across shards is represented by its sub-requests.</summary>
    private List<RoutedRequest> ListSent()
    {
        var sent = new List<RoutedRequest>();
        for (var request = client.Queue.Head; request is { IsPlanned: true }; request = request.Next)
        {
            sent.AddRange((request.Details?.Parts ?? [request]).Where(unit => unit is { ShardRoute: not null, State: not RequestState.Unsent }));
        }

        return sent;
    }

    private HashSet<RoutedRequest> FindOvertaken(List<RoutedRequest> sent)
    {
        var overtaken = new HashSet<RoutedRequest>();
        foreach (var request in Enumerable.Reverse(sent))
        {
            var later = HistoryOf(request.ShardRoute!);
            var isOfOneSlot = SlotOf(request) >= 0 && (IsMoved(request) || request.State == RequestState.Answered);
            if (later.HasWrite && (!isOfOneSlot || later.HasWrittenAnySlot || later.WrittenSlots.Contains(SlotOf(request))))
            {
                overtaken.Add(request);
            }

            if (!MayHaveWritten(request))
            {
                continue;
            }

            later.HasWrite = true;
            later.HasWrittenAnySlot |= MayReachAnySlot(request);
            later.WrittenSlots.Add(SlotOf(request));
        }

        return overtaken;
    }

    /// <summary>Decides whether to retry or fail one request. Returns false if the outcome can be signalled only by closing the client's connection.</summary>
    private bool Decide(RoutedRequest request, bool isOvertaken)
    {
        if (request.Transaction is { } transaction)
        {
            return DecideInTransaction(request, transaction, isOvertaken);
        }

        switch (request.State)
        {
            case RequestState.Refused:
                DecideRefused(request, isOvertaken);
                return true;
            case RequestState.Lost:
                return DecideLost(request, isOvertaken);
            default:
                if (request.State == RequestState.Answered && !request.MayWrite && !isOvertaken && request.Command.Row is { MayRevealData: true }
                    && HistoryOf(request.ShardRoute!).Precedes(request))
                {
                    Repeat(request);
                }

                return true;
        }
    }

    /// <summary>The script may use the keys of any later request, at any shard.</summary>
    private void DecideScriptOfOtherShards(RoutedRequest request)
    {
        client.Loop.ScriptReaches.NoteOtherShard(request);
        if (_laterWrite is not null)
        {
            Replies.Fail(request, RouterErrors.Overtaken);
            return;
        }

        client.Routes.All.ForEach(lane => HistoryOf(lane).RepeatsAnySlot = true);
        Repeat(request);
    }

    private void DecideRefused(RoutedRequest request, bool isOvertaken)
    {
        if (request.Error == ErrorKind.MustRunAlone && request.Reach != ScriptReach.AnyShard && client.Loop.ScriptReaches.IsNeeded)
        {
            DecideScriptOfOtherShards(request);
            return;
        }

        if (request.Error == ErrorKind.MustRunLater && !isOvertaken)
        {
            // The requests behind a halt may meet the same obstacle, and their timeouts must not add up.
            request.EnsureDetails().FirstRefusedAtMs ??= _haltedSinceMs;
            request.Details!.LastRefusedAtMs = client.Loop.NowMs;
            Repeat(request);
            return;
        }

        var (limits, details, isMoved) = (client.Loop.Limits, request.EnsureDetails(), IsMoved(request));
        if (client.Loop.NowMs - details.SentAtMs >= AcceptedAfterMs || (isMoved && client.Loop.NowMs - details.LastRefusedAtMs >= HeldAfterMs))
        {
            details.FirstRefusedAtMs = null;
        }

        details.LastRefusedAtMs = client.Loop.NowMs;
        _haltedSinceMs = details.FirstRefusedAtMs ??= client.Loop.NowMs;

        // The reason may be a placement rule that the router has not heard of.
        if (isMoved)
        {
            request.ShardRoute!.Shard.Control?.Refresh();
        }

        // The router cannot find the keys of a renamed command, so it takes the hash slot from the MOVED error.
        if (isMoved && request.Command.Row is null && Utf8Parser.TryParse(request.Reply.Span["-MOVED ".Length..], out ushort slot, out _))
        {
            request.Slot = slot % KeySlot.Count;
        }

        if (isOvertaken && request.Error.IsOfTransaction())
        {
            Replies.Finish(request, origin: null);
        }
        else if (isOvertaken)
        {
            Replies.Fail(request, isMoved ? RouterErrors.SlotMoved : RouterErrors.Overtaken);
        }
        else if (client.Loop.NowMs - details.FirstRefusedAtMs < limits.RetryTimeoutMs)
        {
            Repeat(request);
        }
        else if (isMoved)
        {
            Replies.Fail(request, RouterErrors.SlotMoved);
        }
        else
        {
            Replies.Finish(request, origin: null);
        }
    }

    private bool DecideLost(RoutedRequest request, bool isOvertaken)
    {
        // Subscribers may have the message, and must not get it twice. Applications expect a lost message, but no error.
        if (request is { HadNoEffect: true, Command.Action: RouterAction.Publish })
        {
            Replies.Answer(request, ":0\r\n"u8);
            return true;
        }

        var mayHaveWritten = MayHaveWritten(request);

        // Close the connection rather than send an error if a blocking command cannot be retried. Job queue workers treat an error as fatal or as an empty
        // queue, but recover from a disconnect.
        if (request.Blocks && (client.IsLeaving || mayHaveWritten || !BlockingRequests.CanRepeat(client, request)))
        {
            return false;
        }

        if (mayHaveWritten || (++request.EnsureDetails().TimesLost > TimesLostMax && request.Command.Rule.To != RoutingTarget.Router && !request.Blocks))
        {
            // PFCOUNT travels with the writes, but changes only a cache.
            var isInDoubt = mayHaveWritten && request.Command.Row is not { IsPlainRead: true };
            var unknown = request.Transaction is { ChangesCatalogFirst: true } ? RouterErrors.UnknownOutcomeWithCatalog : RouterErrors.UnknownOutcome;
            Replies.Fail(request, isInDoubt ? unknown : request.HadNoEffect ? RouterErrors.NoMaster : RouterErrors.ReadUnanswered);
        }
        else if (request.HasBlockedMaster)
        {
            Replies.Fail(request, RouterErrors.BlockedMaster);
        }
        else if (isOvertaken)
        {
            Replies.Fail(request, RouterErrors.Overtaken);
        }
        else
        {
            Repeat(request);
        }

        return true;
    }

    private bool DecideInTransaction(RoutedRequest request, RoutedTransaction transaction, bool isOvertaken)
    {
        var hasFailed = request.State is RequestState.Refused or RequestState.Lost;
        if (request.IsQueued)
        {
            // A command inside MULTI can be answered now even if its master failed, because on EXEC the router resends the whole transaction if necessary.
            if (hasFailed)
            {
                _unfinished.Add(transaction);
                Requeue(request, transaction);
            }
            else if (request.State == RequestState.Syncing)
            {
                Replies.Finish(request, origin: null);
            }

            return true;
        }

        if (request is { State: RequestState.Lost, HadNoEffect: true })
        {
            return DecideLost(request, isOvertaken);
        }

        if (request.State == RequestState.Lost)
        {
            // A transaction whose reply was lost normally ends in a disconnect. But client libraries rerun the transaction after a disconnect, so one that must
            // not run twice gets an error reply instead, and so does one with a later write, which they would rerun too.
            if (transaction.StateChanges is not null
                || (_laterWrite is null && request.MayWrite && (transaction.Effects & RequestRetrySafety.Unrepeatable) != RequestRetrySafety.Unrepeatable))
            {
                return false;
            }

            request.EnsureDetails().LostAtRunId = transaction.Connection?.RunId;
            return DecideLost(request, isOvertaken);
        }

        var isAborted = _unfinished.Contains(transaction) && request.IsAborted;
        if (hasFailed || isAborted)
        {
            DecideRefused(request, isOvertaken);
        }
        else if (request.State == RequestState.Syncing && request != client.Forwarder.Sync.Pending && transaction is { Watch: null, StateChanges: null }
            && !request.MayWrite && !isOvertaken && HistoryOf(request.ShardRoute!).Precedes(request))
        {
            Repeat(request);
        }
        else if (request.State == RequestState.Syncing && request != client.Forwarder.Sync.Pending)
        {
            Replies.Finish(request, transaction.Connection);
        }

        return true;
    }

    /// <summary>
    /// Replies on behalf of a master that failed to queue a command inside MULTI. The reply, usually QUEUED, is the one that a master will give when the
    /// transaction is resent.
    /// </summary>
    private void Requeue(RoutedRequest request, RoutedTransaction transaction)
    {
        if (transaction.Connection is { } connection && connection.OpenTransaction?.Transaction == transaction)
        {
            connection.OpenTransaction = (transaction, -1);
        }

        var action = request.Command.Action;
        if (request.TransactionOffset == 0 || action == RouterAction.Discard)
        {
            Replies.Answer(request, "+OK\r\n"u8);
        }
        else if (action is RouterAction.Multi or RouterAction.Watch)
        {
            Replies.Answer(request, action == RouterAction.Multi ? "-ERR MULTI calls can not be nested\r\n"u8 : "-ERR WATCH inside MULTI is not allowed\r\n"u8);
        }
        else
        {
            Replies.Answer(request, "+QUEUED\r\n"u8);
        }
    }

    private void Repeat(RoutedRequest request)
    {
        var earlier = HistoryOf(request.ShardRoute!);
        earlier.RepeatsAnySlot |= SlotOf(request) < 0 || !(IsMoved(request) || request.State == RequestState.Answered);
        earlier.RepeatedSlots.Add(SlotOf(request));
        client.Queue.ClearReply(request);
        client.Queue.ClearReply(request.Root);
        request.State = request.Root.State = RequestState.Unsent;
    }

    private ShardRetryHistory HistoryOf(ClientShardRoute lane) =>
        _historyByRoute.TryGetValue(lane, out var history) ? history : _historyByRoute[lane] = new ShardRetryHistory();

    /// <summary>
    /// What the router tracks per shard while it decides which of a client's requests to retry: the writes that follow the current request, and the earlier
    /// requests that will be retried.
    /// </summary>
    private sealed class ShardRetryHistory
    {
        public bool HasWrite { get; set; }

        public bool HasWrittenAnySlot { get; set; }

        public HashSet<int> WrittenSlots { get; } = [];

        public bool RepeatsAnySlot { get; set; }

        public HashSet<int> RepeatedSlots { get; } = [];

        /// <summary>
        /// Whether an earlier request that is being retried may affect the given read. If so, the read must be repeated too, so that it does not return older
        /// data than the retried request sees.
        /// </summary>
        public bool Precedes(RoutedRequest read) =>
            RepeatsAnySlot || RepeatedSlots.Contains(SlotOf(read)) || (RepeatedSlots.Count > 0 && MayReachAnySlot(read));
    }
}
