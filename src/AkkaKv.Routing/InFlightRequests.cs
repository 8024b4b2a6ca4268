using AkkaKv.Protocol;

namespace AkkaKv.Routing;

/// <summary>What becomes of a request whose reply says that the node is no master.</summary>
internal enum Refusal
{
    /// <summary>That is no such reply, or one that the client is to read.</summary>
    None,

    /// <summary>The request waits for the next master.</summary>
    TakenBack,

    /// <summary>The request would mean something else there, so the client's connection ends.</summary>
    EndsClient,
}

/// <summary>The requests that a client's master was sent and has not answered, and what becomes of each when it never does. Answers that come behind one that was refused wait here, too.</summary>
/// <param name="client">What the client gets.</param>
/// <param name="memory">What the client has told its master.</param>
/// <param name="transaction">Where the client stands between WATCH, MULTI and EXEC.</param>
/// <param name="limits">Bounds on what is kept.</param>
internal sealed class InFlightRequests(ClientOutput client, SessionMemory memory, RoutedTransaction transaction, RouterLimits limits)
{
    private readonly RefusedRequests _refused = new(limits.RefusedBytesMax);

    /// <summary>The transaction that the master has begun; 0: none.</summary>
    private int _openTransaction;

    /// <summary>The transaction of which a part was refused: what is behind it in the same one was not executed either.</summary>
    private int _refusedTransaction;

    /// <summary>What the next replies are for.</summary>
    public Queue<PendingReply> Expected { get; } = new();

    /// <summary>Whether everything was answered.</summary>
    public bool AreAllAnswered => Expected.Count == 0;

    /// <summary>Whether something was refused, and waits with all that is behind it until the connection has ended.</summary>
    public bool IsAnyRefused => !_refused.IsEmpty;

    /// <summary>Whether the answers that wait take more room than they may.</summary>
    public bool IsFull => _refused.IsFull;

    /// <summary>Whether what comes is no reply to any request.</summary>
    public bool IsStreaming => Expected.TryPeek(out var expected) && expected.Kind == RequestKind.Stream;

    /// <summary>Keeps a copy of a request that is being sent. Returns its length; 0 when it is not kept.</summary>
    public int Keep(in Arguments request) => _refused.Keep(request);

    /// <summary>An answer of the router's own, in the place of the next reply.</summary>
    public void AnswerNext(ReadOnlySpan<byte> reply, long now)
    {
        Expected.Enqueue(new PendingReply(RequestKind.Ordinary) { Local = reply.ToArray() });
        WriteOwnAnswers(now);
    }

    /// <summary>Gives the client those of the router's own answers whose turn it is.</summary>
    public void WriteOwnAnswers(long now)
    {
        while (!client.IsInReply && Expected.TryPeek(out var expected) && expected.Local is not null)
        {
            Expected.Dequeue();
            Answer(expected.Local, now);
        }
    }

    /// <summary>A part of a reply behind a refused request.</summary>
    public void HoldAnswer(ReadOnlySpan<byte> part) => _refused.AddToAnswer(part);

    /// <summary>That reply is complete.</summary>
    public void EndHeldAnswer(long now) => _refused.EndAnswer(now);

    /// <summary>The master has executed the oldest request, or nobody knows. If it may write, earlier requests can no longer be repeated in order.</summary>
    public void NoteExecution(in PendingReply expected)
    {
        if (IsAnyRefused && (expected.Transaction == 0 ? RequestOrder.MayWrite(_refused.OldestCommand(expected.Kept)) : expected.Kind == RequestKind.Execute))
            _refused.Overtake();
    }

    /// <summary>The master has answered a request. Keeps the copies of what waits for its EXEC.</summary>
    public void Answered(in PendingReply expected, bool isError)
    {
        if (expected.Kind == RequestKind.Multi && !isError)
            _openTransaction = expected.Transaction;
        var isOfOpen = expected.Transaction != 0 && expected.Transaction == _openTransaction;
        if (isOfOpen && expected.Kind is not (RequestKind.Execute or RequestKind.Discard or RequestKind.Reset))
        {
            _refused.HoldForExec(expected.Kept);
            return;
        }
        if (isOfOpen)
        {
            _refused.EndTransaction();
            _openTransaction = 0;
        }
        _refused.Forget(expected.Kept);
    }

    /// <summary>
    /// What a replica refused waits for the master, as everything behind it does. A node that goes on refusing for as long as requests wait for a master is meant to,
    /// and the client reads what it says.
    /// </summary>
    public Refusal TakeBackIfRefused(ReadOnlySpan<byte> reply, long now)
    {
        if (_refusedTransaction == 0 && !IsAnyRefused && reply is not [(byte)'-', ..])
            return Refusal.None;
        if (client.IsInReply || !Expected.TryPeek(out var expected) || expected.IsIntroduction || expected.Kept == 0)
            return Refusal.None;
        var isBehindRefused = expected.Transaction != 0 && expected.Transaction == _refusedTransaction;
        var isIncomplete = expected is { Transaction: not 0, IsWatched: false } && _refused.LacksPart;
        var since = expected.RefusedSince ?? now;
        var isRefused = RefusedRequests.IsRefusal(reply) && now - since < Math.Max(limits.HandoverTimeoutMs, limits.ParkTimeoutMs);
        if (!isBehindRefused && (expected.Transaction != _openTransaction || isIncomplete || !(isRefused || IsAnsweredTooEarly(expected))))
            return Refusal.None;
        if (isIncomplete)
            return Refusal.EndsClient;
        Expected.Dequeue();
        _refused.DropAnswer();
        _refusedTransaction = expected.Transaction;
        if (expected.Kind is RequestKind.Execute or RequestKind.Discard)
            _openTransaction = 0;
        if (expected.Kind == RequestKind.AwaitNews && expected.Transaction == 0)
            return Refusal.EndsClient;
        if (expected.IsWatched)
            FailWatched(expected, now);
        else
            _refused.Refuse(expected, now, since);
        return Refusal.TakenBack;
    }

    /// <summary>Nothing of it is to be awaited: it is asked again elsewhere. Only for what reads, all of which must have been kept.</summary>
    public void TakeBackAll(long now)
    {
        while (Expected.TryDequeue(out var expected))
            _refused.Refuse(expected, now, refusedSince: null);
    }

    /// <summary>The connection has ended in the middle of an answer that was held.</summary>
    public void DropHeldAnswer() => _refused.DropAnswer();

    /// <summary>The connection has ended. Decides on each request that was sent and not answered; false: the client's connection must end by one of them.</summary>
    public bool SettleAll(long now)
    {
        // A transaction of which a part was refused waits for the next master, and cannot be answered as a whole.
        var toAnswer = Expected.Where(expected => expected.NeedsAnswer && expected.Transaction != _refusedTransaction).Select(expected => expected.Transaction).ToHashSet();
        while (Expected.TryDequeue(out var expected))
        {
            if (toAnswer.Contains(expected.Transaction))
                AnswerUnknownTransaction(expected, now);
            else if (!SettleLost(expected, now))
                return false;
        }

        return _openTransaction == 0 || transaction is not { IsBegun: true, IsWatching: false } || _refused.ReturnTransaction(now, refusedSince: null);
    }

    /// <summary>What waits for the next master, in order. Nothing is in flight any more.</summary>
    public Queue<Parked> TakeRefused()
    {
        _openTransaction = _refusedTransaction = 0;
        return _refused.TakeAll();
    }

    /// <summary>
    /// Whether a request behind a refused one has to be repeated with it: a read must see the refused write, and a SELECT or AUTH must not apply to the requests before it.
    /// </summary>
    private bool IsAnsweredTooEarly(in PendingReply expected) => IsAnyRefused && (expected.Transaction != 0
        ? expected.IsReadingExec
        : expected.Kind == RequestKind.Wait || SessionMemory.IsRemembered(expected.Kind)
            || (expected.Kind != RequestKind.AwaitNews && RequestOrder.Reads(_refused.OldestCommand(expected.Kept))));

    /// <summary>A request of a transaction whose EXEC was sent. The transaction is over for both sides, so the connection can go on.</summary>
    private void AnswerUnknownTransaction(in PendingReply expected, long now)
    {
        NoteExecution(expected);
        _openTransaction = 0;
        _refused.EndTransaction();
        _refused.Forget(expected.Kept);
        if (!expected.IsSwallowed)
            Answer(expected.Kind == RequestKind.Execute ? RouterErrors.UnknownOutcome : RoutedTransaction.AnswerOfFailed(expected.Kind, memory.Resp3), now);
    }

    private bool SettleLost(in PendingReply expected, long now)
    {
        if (expected.Local is not null)
        {
            Answer(expected.Local, now);
            return true;
        }
        if (expected.IsIntroduction || expected.Kind is RequestKind.Stream or RequestKind.Introduce)
            return true;
        var isOfOpen = expected.Transaction != 0 && expected.Transaction == _openTransaction && transaction.IsBegun && transaction.Number == _openTransaction;
        if (isOfOpen && expected.IsWatched)
        {
            FailWatched(expected, now);
            return true;
        }

        // To tell a master twice who one is does no harm, nor does reading twice.
        var isHarmless = expected.Transaction == 0
            && (expected.Kind is RequestKind.Wait or RequestKind.AwaitEntry or RequestKind.AskId || SessionMemory.IsRemembered(expected.Kind));
        if (expected.Kept > 0 && (isOfOpen || isHarmless))
        {
            _refused.Refuse(expected, now, refusedSince: null);
            return true;
        }
        NoteExecution(expected);
        if (expected is { Kind: RequestKind.Ordinary, Transaction: 0, IsRepeated: false, Kept: > 0 })
        {
            if (_refused.ReturnIfReading(expected, now))
                return true;
        }
        else
        {
            if (expected.Transaction != 0)
                _refused.EndTransaction();
            _refused.Forget(expected.Kept);
        }

        // A worker takes an error for the end of its work, or for an empty queue; so it does when it puts a job away in a transaction. A client whose MULTI failed may go on with plain commands or with
        // the rest of its transaction. Only a new connection makes both sides agree again.
        var endsQuietly = expected.Transaction != 0 || expected.Kind is RequestKind.AwaitElement or RequestKind.AwaitNews;
        if (!expected.IsSwallowed && !endsQuietly)
            Answer(RouterErrors.UnknownOutcome, now);
        return !endsQuietly && !expected.Kind.ChangesSession();
    }

    /// <summary>An answer of the router's own, in its place: behind a refused request it waits like that one.</summary>
    private void Answer(ReadOnlySpan<byte> reply, long now)
    {
        if (_refused.IsEmpty)
        {
            client.WriteWhole(reply);
            return;
        }
        _refused.AddToAnswer(reply);
        _refused.EndAnswer(now);
    }

    /// <summary>The transaction is bound to fail, because nobody watches its keys any more; the client learns it from the reply to its EXEC.</summary>
    private void FailWatched(in PendingReply expected, long now)
    {
        _refused.EndTransaction();
        _refused.Forget(expected.Kept);
        if (!expected.IsSwallowed)
            Answer(RoutedTransaction.AnswerOfFailed(expected.Kind, memory.Resp3), now);
    }
}
