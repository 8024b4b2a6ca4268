using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Routing;

/// <summary>
/// Passes a client's requests on to its master, and takes note of all that the router has to know of them later. What only the router can obey or know it answers itself.
/// </summary>
/// <param name="session">The client.</param>
/// <param name="link">Its own connection.</param>
/// <param name="inFlight">What the master has still to answer.</param>
/// <param name="memory">What the client has told its master.</param>
/// <param name="transaction">Where the client stands between WATCH, MULTI and EXEC.</param>
/// <param name="sharing">Which way requests go.</param>
/// <param name="toUpstream">Receives them.</param>
internal sealed class RequestForwarder(
    RouterSession session, MasterLink link, InFlightRequests inFlight, SessionMemory memory, RoutedTransaction transaction, ClientSharing sharing, OutputBuffer toUpstream)
{
    private readonly ReplicationRequests _replication = new();
    private readonly ReplyFilter _filter = new();

    /// <summary>What comes from the master are no replies to requests, so everything is passed on as it is.</summary>
    public bool IsTunnel { get; private set; }

    /// <summary>What comes through the tunnel are files, and no messages either.</summary>
    public bool GetsData { get; private set; }

    /// <summary>Messages are expected from now on, in the place of replies.</summary>
    public void BeginTunnel()
    {
        inFlight.Expected.Enqueue(new PendingReply(RequestKind.Stream));
        IsTunnel = true;
    }

    /// <summary>The connection has ended.</summary>
    public void EndTunnel() => IsTunnel = false;

    /// <summary>Passes a request on.</summary>
    /// <param name="request">The request.</param>
    /// <param name="parked">What is known of it, if it had to wait.</param>
    /// <param name="now">The time.</param>
    /// <param name="use">Whether it goes over a shared connection, if there is one.</param>
    public void Forward(in Arguments request, in Parked parked, long now, SharedUse use = SharedUse.None)
    {
        var kind = RequestKinds.Of(request);
        if (transaction.AnswerIfLost(kind, memory.Resp3) is { } answer)
        {
            // Parts that the router has answered already stay here, too. The master would get a MULTI without its EXEC.
            if (!parked.IsAnswered && !_filter.TakeNext())
                inFlight.AnswerNext(answer, now);
            return;
        }
        if (IsTunnel)
        {
            if (kind.IsSubscription())
                memory.RememberSubscription(kind, request);
            // The master hangs up after its reply; without this its end would look like a failover, and the subscriber would be connected anew.
            session.IsClosing |= kind == RequestKind.Quit;
            RequestWriter.Write(toUpstream, request);
            return;
        }
        switch (kind)
        {
            case RequestKind.Wait when link.WasUsedEarlier && !transaction.IsBegun:
                link.ForgetEarlierUse();
                inFlight.AnswerNext(RouterErrors.CannotVouch, now);
                return;
            case RequestKind.ClientReply:
                if (_filter.Obey(request) is { IsEmpty: false } obeyed)
                    inFlight.AnswerNext(obeyed, now);
                return;
            case var _ when kind.IsSubscription():
                memory.RememberSubscription(kind, request);
                if (!memory.Resp3)
                    BeginTunnel();
                break;
            case RequestKind.Stream when ReplicationRequests.AsksForData(request) && _replication.IsReplica:
                inFlight.AnswerNext(ReplicationRequests.Refusal, now);
                return;
            case RequestKind.Stream:
                GetsData = ReplicationRequests.AsksForData(request);
                BeginTunnel();
                break;
            default:
                _replication.Observe(request);
                sharing.Unsent++;
                Expect(kind, request, parked, now, use);
                break;
        }
        if (parked.WaitsUntil is { } until and not BlockingTime.Endless)
            BlockingTime.WriteRest(toUpstream, request, until - now);
        else
            RequestWriter.Write(toUpstream, request);
    }

    /// <summary>Takes note of a request that the master gets, and will answer.</summary>
    public void Expect(RequestKind kind, in Arguments request, in Parked parked, long now, SharedUse use)
    {
        var isRemembered = SessionMemory.IsRemembered(kind);
        var isWatched = transaction.IsWatching;
        memory.Anticipate(kind, request);
        transaction.Track(kind, request);
        session.IsClosing |= kind == RequestKind.Quit;
        if (!isRemembered && kind is not (RequestKind.Wait or RequestKind.AwaitEntry or RequestKind.AskId))
            link.Use();
        if (kind == RequestKind.Reset)
            _filter.Reset();
        inFlight.Expected.Enqueue(new PendingReply(kind)
        {
            Request = isRemembered ? new OwnedArguments(request) : null,
            IsSwallowed = parked.IsAnswered || _filter.TakeNext(),
            Kept = inFlight.Keep(request),
            RefusedSince = parked.RefusedSince,
            IsRepeated = parked.IsRepeated,
            WaitsUntil = parked.WaitsUntil ?? (kind.Waits() ? BlockingTime.EndOf(request, now) : null),
            Transaction = transaction.Number,
            IsWatched = isWatched && transaction.Number != 0,
            NeedsAnswer = kind == RequestKind.Execute && transaction is { Number: not 0, NeedsAnswer: true },
            IsReadingExec = kind == RequestKind.Execute && transaction is { Number: not 0, OnlyReads: true },
            Use = use,
        });
    }
}
