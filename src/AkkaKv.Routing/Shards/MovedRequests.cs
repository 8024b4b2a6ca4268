using AkkaKv.Protocol;
using AkkaKv.Routing.Sharing;
using AkkaKv.Slots;

namespace AkkaKv.Routing.Shards;

/// <summary>What was sent while slots were on their way to another shard.</summary>
/// <param name="Requests">The request, or a whole transaction, of which only the last one is answered. Empty: a part of it is missing, so it cannot be sent again.</param>
/// <param name="IsWatched">The transaction rests on watched keys, which nobody watches elsewhere.</param>
internal sealed record SentRequest(IReadOnlyList<OwnedArguments> Requests, bool IsWatched = false)
{
    /// <summary>When the wait is over that the request asks for; null: it waits for nothing.</summary>
    public long? WaitsUntil { get; init; }

    /// <summary>A request that may wait longer than it takes its slots to move. What means this very moment would mean another one elsewhere.</summary>
    public static SentRequest OfWaiting(in Arguments request, long now) => RequestKinds.Of(request) == RequestKind.AwaitNews
        ? new SentRequest([])
        : new SentRequest([new OwnedArguments(request)]) { WaitsUntil = BlockingTime.EndOf(request, now) };
}

/// <summary>
/// Requests of a client that have met a master which has just given their slots away. It says so (MOVED) and has not executed them, so they go to the new one, and the client hears nothing of it.
/// Copies are kept while slots move, and of requests that wait.
/// </summary>
/// <param name="session">The client.</param>
/// <param name="transaction">Its transaction.</param>
/// <param name="several">Sends what is for several shards.</param>
/// <param name="keys">Finds keys.</param>
/// <param name="map">The slot map; null: it is not known.</param>
internal sealed class MovedRequests(ShardedSession session, ShardedTransaction transaction, SpreadRequests several, RequestKeys keys, Func<SlotMap?> map)
{
    /// <summary>News of the slot map are never later than that, if there are any.</summary>
    private const long PatienceMs = 2_000;

    private readonly Queue<(int From, SentRequest Sent, PendingAnswer Answer, int Part, long Since)> _redirected = new();
    private readonly Dictionary<int, int> _copiesByShard = [];

    /// <summary>The shards that have refused what is in <see cref="_redirected"/>.</summary>
    private readonly HashSet<int> _refusing = [];

    /// <summary>The slots of remembered requests for several slots. Such a request is refused as a whole when one of its slots has moved, while the shard goes on serving the others.</summary>
    private readonly HashSet<int> _joinedSlots = [];

    private long _copiedBy;
    private int _copies;

    /// <summary>Whether slots are on their way, so that what is sent has to be remembered.</summary>
    public bool AreSlotsMoving => map() is { Moves.Count: > 0 };

    /// <summary>Whether something waits for news.</summary>
    public bool IsWaiting => _redirected.Count > 0;

    /// <summary>Whether a request would overtake one that is still to be sent to the same slot's new master.</summary>
    public bool Precede(SlotMap current) => _redirected.Count > 0 || (_copies > 0 && current.Version != _copiedBy);

    /// <summary>Whether a request for several slots may still have to be sent again.</summary>
    public bool HasJoinedSlots => _joinedSlots.Count > 0;

    /// <summary>
    /// Whether a request has to wait for the remembered ones: it could be executed although an earlier one that it can see is refused, or it could block the replies that a repetition waits for.
    /// Its keys must be the ones that were found last.
    /// </summary>
    public bool MustWait(RequestKind kind, Spread spread, in Arguments request)
    {
        if (_copies == 0)
            return false;
        if (kind.Waits() || spread.To is SpreadTo.EveryShard or SpreadTo.KnownShards or SpreadTo.Cursor)
            return true;
        foreach (var place in keys.Places)
        {
            if (HasJoinedSlots && _joinedSlots.Contains(KeySlot.Of(request[place])))
                return true;
        }

        return false;
    }

    /// <summary>A request for several slots is about to be sent and remembered.</summary>
    public void JoinSlots(in Arguments request, IReadOnlyList<int> places)
    {
        foreach (var place in places)
            _joinedSlots.Add(KeySlot.Of(request[place]));
    }

    /// <summary>A request is sent that has to be remembered.</summary>
    public void Remember(int shard)
    {
        _copiesByShard[shard] = _copiesByShard.GetValueOrDefault(shard) + 1;
        if (_copies++ == 0)
            _copiedBy = map()?.Version ?? 0;
    }

    /// <summary>It was answered.</summary>
    public void Forget(int shard)
    {
        _copiesByShard[shard]--;
        if (--_copies == 0)
            _joinedSlots.Clear();
    }

    /// <summary>Whether a reply says that the slots are another shard's.</summary>
    public static bool IsRedirection(OutputBuffer reply)
    {
        var expected = "-MOVED "u8;
        foreach (var segment in reply)
        {
            var length = Math.Min(segment.Length, expected.Length);
            if (!segment.Span[..length].SequenceEqual(expected[..length]))
                return false;
            expected = expected[length..];
            if (expected.IsEmpty)
                return true;
        }

        return false;
    }

    /// <summary>A shard has refused a request, because the slots are another one's. There is no copy of it if the router had not heard of their move.</summary>
    public void Redirect(int from, SentRequest? sent, PendingAnswer answer, int part, long now)
    {
        if (sent is not null)
            Forget(from);
        _refusing.Add(from);
        _redirected.Enqueue((from, sent ?? new SentRequest([]), answer, part, now));
    }

    /// <summary>Sends what need not wait for news any more; returns whether there was something.</summary>
    public bool Send(long now)
    {
        if (_redirected.Count == 0)
            return false;

        // All refused requests are repeated together and by one map. Otherwise one that is refused a second time would fall behind a later one.
        var areAllBack = _refusing.All(shard => _copiesByShard.GetValueOrDefault(shard) == 0);
        var copiedBy = _copiedBy;
        var isAny = false;
        while (_redirected.TryPeek(out var next) && map() is { } current)
        {
            if (next.Sent.Requests is [var only] && RequestKinds.Of(only.View) == RequestKind.Watch)
            {
                // Its EXEC belongs to the former shard, so a watch at the new one would stay and fail a later transaction.
                transaction.LoseWatch();
                next.Answer.Early.Write("+OK\r\n"u8);
                next.Answer.End();
            }
            else if (next.Sent.Requests.Count == 0 || next.Sent.IsWatched || (now - next.Since >= PatienceMs && current.Version <= copiedBy))
            {
                GiveUp(next.Answer, next.Part, next.Sent.IsWatched);
            }
            else
            {
                var shard = ShardOfFirstKey(next.Sent.Requests);
                if (!areAllBack || (shard == next.From && current.Version <= copiedBy))
                    break;
                SendAgain(shard, next.Sent, next.Answer, next.Part, now);
            }

            _redirected.Dequeue();
            isAny = true;
        }

        if (_redirected.Count == 0)
            _refusing.Clear();
        return isAny;
    }

    private int ShardOfFirstKey(IReadOnlyList<OwnedArguments> requests)
    {
        foreach (var request in requests)
        {
            keys.Find(request.View);
            if (keys.Places is [var first, ..])
                return session.ShardOf(KeySlot.Of(request.View[first]));
        }

        return session.HomeShard;
    }

    /// <summary>The keys of what was refused may have gone to several shards.</summary>
    private void SendAgain(int shard, SentRequest sent, PendingAnswer answer, int part, long now)
    {
        foreach (var before in sent.Requests.SkipLast(1))
            session.SendUnanswered(shard, before.View);
        var request = sent.WaitsUntil is { } end && end != BlockingTime.Endless ? BlockingTime.WithRest(sent.Requests[^1].View, end - now).View : sent.Requests[^1].View;
        var spread = keys.Find(request);
        if (sent.Requests.Count == 1 && spread.To == SpreadTo.Parts && keys.Places.Exists(place => session.ShardOf(KeySlot.Of(request[place])) != shard))
        {
            several.SendParts(spread, request, keys.Places, (answer, part));
            return;
        }

        if (keys.IsCrossing)
            JoinSlots(request, keys.Places);
        session.Send(shard, request, answer, part, SharedUse.None, sent);
    }

    /// <summary>What was refused cannot be sent again: the client is told that nothing was executed.</summary>
    private void GiveUp(PendingAnswer answer, int part, bool isWatched)
    {
        var reply = isWatched
            ? RoutedTransaction.AnswerOfFailed(RequestKind.Execute, session.UsesResp3)
            : "-TRYAGAIN The slots of these keys have just moved to another shard; nothing was executed\r\n"u8.ToArray();
        if (answer.IsJoined)
        {
            answer.EndPart(part, reply);
            return;
        }

        answer.Early.Write(reply);
        answer.End();
    }
}
