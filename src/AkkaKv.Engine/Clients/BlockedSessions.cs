using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Clients;

/// <summary>
/// Tracks blocked client sessions and the order in which they resume. An unblocked session's connection is notified only between commands, because it reacts by
/// executing the session's next requests.
/// </summary>
internal sealed class BlockedSessions(
    IServerControl server, IReplicationControl replication, SessionRegistry sessions, RunningRequest running, ShardScope scope, CommandPauseState pause,
    WriteThrottle throttle, TurnRequests turns, ServerStatistics statistics, CommandCallRecorder calls, BlockingKeyWaitQueues awaitedKeys)
{
    private readonly LinkedList<ClientSession> _waiting = [];
    private readonly SortedSet<(long DeadlineMs, long SessionId)> _deadlines = [];
    private readonly Queue<(ClientSession Session, bool IsConfirmed)> _ready = new();
    private readonly ThrottledSessionQueue _throttled = new();
    private readonly ThrottledSessionQueue _large = new();
    private readonly Queue<QueuedForResume> _prepared = new();

    /// <summary>The waiting sessions that INFO leaves out: other masters, and clients that wait only because there are shards.</summary>
    private readonly HashSet<ClientSession> _uncounted = [];
    private int _heldBack;
    private bool _migrationEnded;
    private bool _slotsDecided;
    private int _forFsync;
    private bool _resuming;

    /// <summary>The number of blocked client sessions. As in Redis, it includes sessions that wait for a client pause or a key migration to end.</summary>
    public int Count => _waiting.Count - _uncounted.Count;

    /// <summary>Whether a session is blocked in WAITAOF.</summary>
    public bool AwaitsFsync => _forFsync > 0;

    public int TimedCount => _deadlines.Count - _uncounted.Count(session => session.Blocked is { DeadlineMs: not long.MaxValue });

    private bool MayRunThrottled => throttle is not { IsOn: true, Refusal: null };

    private bool MayRunLarge => _large.Count > 0 && MayRunThrottled && (!throttle.AwaitsRoom || throttle.LargeWrites.IsOpenFor(_large.NextBytes));

    /// <summary>The earliest timeout in Unix milliseconds, or <see cref="long.MaxValue"/>.</summary>
    public long NextDeadlineMs { get; private set; } = long.MaxValue;

    /// <summary>Runs the requests that are resumed. It is set before the first request.</summary>
    public IHeldRequestExecutor? Executor { get; set; }

    /// <summary>The session that has been blocked longest, from which the others follow.</summary>
    public LinkedListNode<ClientSession>? First => _waiting.First;

    /// <summary>
    /// Blocks the session until the wait described by <paramref name="state"/> ends; the command's handler writes no reply. Not allowed inside a transaction.
    /// </summary>
    public void Block(ClientSession session, BlockedState state)
    {
        session.Blocked = state;
        Add(session);
        running.HasBlocked = true;
    }

    /// <summary>Blocks a session with a request that is executed later.</summary>
    public ExecutionResult Postpone(ClientSession session, HeldBackRequest request)
    {
        Block(session, request);
        session.PostponeReply();
        running.HasBlocked = false;
        return ExecutionResult.Blocked;
    }

    /// <summary>The size of a write for the throttle. An EXEC counts with its transaction.</summary>
    public static long SizeOf(ClientSession session, in RequestArguments request) => CommandCallCost.SizeOf(request) + (session.Transaction?.QueuedBytes ?? 0);

    /// <summary>Registers a session whose <see cref="ClientSession.Blocked"/> state is set.</summary>
    public void Add(ClientSession session)
    {
        BlockedState blocked = session.Blocked!;
        blocked.ListNode = _waiting.AddLast(session);
        if (blocked.IsBetweenShards || session.IsShardPeer)
        {
            _uncounted.Add(session);
        }

        if (blocked is BlockedByPause { IsThrottled: true } held)
        {
            (held.IsLarge ? _large : _throttled).Enqueue(session, SizeOf(session, held.Request.View));
        }

        _heldBack += IsPolled(blocked) ? 1 : 0;
        _forFsync += blocked is BlockedForFsync ? 1 : 0;
        if (blocked.DeadlineMs != long.MaxValue)
        {
            _deadlines.Add((blocked.DeadlineMs, session.Id));
            NextDeadlineMs = _deadlines.Min.DeadlineMs;
        }
    }

    /// <summary>Removes a session from the blocked set; false if it was not blocked.</summary>
    public bool Remove(ClientSession session)
    {
        if (session.Blocked is not { ListNode: { } node } blocked)
        {
            return false;
        }

        session.Blocked = null;
        blocked.ListNode = null;
        _waiting.Remove(node);
        _uncounted.Remove(session);
        _heldBack -= IsPolled(blocked) ? 1 : 0;
        _forFsync -= blocked is BlockedForFsync ? 1 : 0;
        if (blocked.DeadlineMs != long.MaxValue)
        {
            _deadlines.Remove((blocked.DeadlineMs, session.Id));
            NextDeadlineMs = _deadlines.Count == 0 ? long.MaxValue : _deadlines.Min.DeadlineMs;
        }

        if (blocked is BlockedOnKeys onKeys)
        {
            awaitedKeys.Remove(onKeys);
        }
        else if (blocked is BlockedOnForwardedRequest late)
        {
            late.Request.GiveUp();
        }
        else if (blocked is BlockedOnBackgroundJob job)
        {
            job.Forget();
        }

        sessions.Recount(session);
        return true;
    }

    /// <summary>Unblocks a session whose reply, if any, has been written, and queues it to resume.</summary>
    public void Finish(ClientSession session)
    {
        if (Remove(session))
        {
            _ready.Enqueue((session, IsConfirmed: false));
        }
    }

    /// <summary>As <see cref="Finish"/>, for a reply that reveals only what a majority has. It leaves with its batch, and waits for no later write.</summary>
    public void FinishConfirmed(ClientSession session)
    {
        if (Remove(session))
        {
            _ready.Enqueue((session, IsConfirmed: true));
        }
    }

    /// <summary>Shifts all deadlines after a wall clock jump, so that the remaining times are unchanged.</summary>
    public void ClockWasSet(long byMs)
    {
        _deadlines.Clear();
        foreach (ClientSession session in _waiting)
        {
            BlockedState blocked = session.Blocked!;
            if (blocked.DeadlineMs != long.MaxValue)
            {
                blocked.DeadlineMs += byMs;
                _deadlines.Add((blocked.DeadlineMs, session.Id));
            }
        }

        NextDeadlineMs = _deadlines.Count == 0 ? long.MaxValue : _deadlines.Min.DeadlineMs;
    }

    /// <summary>Times out overdue sessions with their command's timeout reply.</summary>
    public void EndOverdue(long nowMs)
    {
        while (nowMs >= NextDeadlineMs)
        {
            ClientSession session = sessions.Find(_deadlines.Min.SessionId)!;
            TimeOut(session, session.Blocked!);
        }
    }

    /// <summary>Sends <paramref name="session"/> its command's timeout reply and unblocks it.</summary>
    public void TimeOut(ClientSession session, BlockedState blocked)
    {
        switch (blocked)
        {
            case BlockedForReplicas wait:
                session.Reply.Integer(replication.CountReplicasAt(wait.Offset));
                break;
            case BlockedForFsync wait:
                ReplyFsyncs(session, wait);
                break;
            case BlockedOnRound:
                session.Reply.NullArray();
                break;
            case BlockedOnKeys:
                session.Reply.NullArray();
                calls.RecordAbortedWait(session, failed: false);
                break;
        }

        Finish(session);
    }

    /// <summary>Ends the WAITs for which enough replicas have acknowledged.</summary>
    public void CheckReplicas()
    {
        for (LinkedListNode<ClientSession>? node = _waiting.First, next; node is not null; node = next)
        {
            next = node.Next;
            ClientSession session = node.Value;
            if (session.Blocked is BlockedForReplicas wait)
            {
                int acknowledged = replication.CountReplicasAt(wait.Offset);
                if (acknowledged >= wait.Replicas)
                {
                    session.Reply.Integer(acknowledged);
                    Finish(session);
                }
            }
        }
    }

    /// <summary>Replies to the client of a finished MIGRATE, and retries the requests that waited for the migrating keys.</summary>
    public void EndMigration(RunningKeyMigration migration, Action<ReplyWriter> answer)
    {
        _migrationEnded = true;
        ClientSession? session = _waiting.FirstOrDefault(session => session.Blocked is BlockedOnMigrateTarget wait && wait.Migration == migration);
        if (session is null)
        {
            // The client that sent MIGRATE has disconnected, so no reply is needed.
            return;
        }

        int errors = session.Reply.ErrorCount;
        answer(session.Reply);
        if (session.Reply.ErrorCount > errors)
        {
            statistics.RecordError(session.Reply.LastErrorCode);
        }

        session.WriteOffset = replication.Offset;
        Finish(session);
    }

    /// <summary>Answers the clients whose SHUTDOWN was aborted.</summary>
    public void FailShutdowns()
    {
        foreach (ClientSession session in _waiting.Where(session => session.Blocked is BlockedByShutdown).ToList())
        {
            session.Reply.Error("ERR Errors trying to SHUTDOWN. Check logs."u8);
            Finish(session);
        }
    }

    /// <summary>Queues a request to run again, because its wait for the disk or the catalog has ended.</summary>
    public void Resume(QueuedForResume wait)
    {
        _prepared.Enqueue(wait);
        turns.RequestTurn();
    }

    /// <summary>Runs a request again at once. Call it outside of any command.</summary>
    public void ResumeNow(QueuedForResume wait, long nowMs)
    {
        _prepared.Enqueue(wait);
        ResumeReady(nowMs);
    }

    /// <summary>Marks the requests that wait for a decision on slot ownership as ready to be retried.</summary>
    public void SlotsDecided() => _slotsDecided = true;

    /// <summary>
    /// Suspends the clients that are blocked on keys, and would read or write one in the given hash slots. Their requests run again once it is decided which
    /// shard owns those slots.
    /// </summary>
    public void HoldBack(Func<int, bool> isConcerned) => HoldBackWhere(wait => wait.AllKeys().Any(key => isConcerned(scope.Rules.SlotOf(key))));

    /// <summary>Suspends some of the clients that are blocked on keys, until the next <see cref="SlotsDecided"/>.</summary>
    public void HoldBackWhere(Func<BlockedOnKeys, bool> isConcerned)
    {
        List<ClientSession> concerned = [.. _waiting.Where(session => session.Blocked is BlockedOnKeys wait && isConcerned(wait))];
        foreach (ClientSession session in concerned)
        {
            HoldBack(session, ((BlockedOnKeys)session.Blocked!).Request);
        }
    }

    /// <summary>
    /// Stops a blocked client's wait for keys without replying, and keeps the client blocked until slot ownership is decided. Its request runs again after the
    /// next <see cref="SlotsDecided"/>.
    /// </summary>
    public void HoldBack(ClientSession session, OwnedRequestArguments request)
    {
        Remove(session);
        session.Blocked = new BlockedBySlotMove(request) { DeadlineMs = long.MaxValue };
        Add(session);
    }

    /// <summary>Completes each WAITAOF whose writes enough nodes have fsynced.</summary>
    public void CheckFsyncs()
    {
        for (LinkedListNode<ClientSession>? node = _forFsync == 0 ? null : _waiting.First, next; node is not null; node = next)
        {
            next = node.Next;
            ClientSession session = node.Value;
            if (session.Blocked is BlockedForFsync wait && CountFsyncs(wait) is var (local, replicas)
                && local >= (wait.Local ? 1 : 0) && replicas >= wait.Replicas)
            {
                ReplyFsyncs(session, wait);
                Finish(session);
            }
        }
    }

    /// <summary>
    /// Whether this node (0 or 1), and how many replicas, have fsynced the writes of a WAITAOF. An AOF whose base snapshot is incomplete does not count.
    /// </summary>
    public (int Local, int Replicas) CountFsyncs(BlockedForFsync wait)
    {
        AofStatusInfo aof = server.GetAof();
        return (aof.IsComplete && aof.FsyncedOffset >= wait.FileOffset ? 1 : 0, replication.CountReplicasFsyncedAt(wait.Offset));
    }

    /// <summary>Replies to a WAITAOF with the number of local nodes (0 or 1) and of replicas that have fsynced the client's writes so far.</summary>
    public void ReplyFsyncs(ClientSession session, BlockedForFsync wait)
    {
        (int local, int replicas) = CountFsyncs(wait);
        session.Reply.Array(2);
        session.Reply.Integer(local);
        session.Reply.Integer(replicas);
    }

    /// <summary>
    /// Resumes unblocked sessions, and reruns the requests that need no longer wait for a client pause, a MIGRATE, a slot's owner, room or the disk.
    /// </summary>
    public void ResumeReady(long nowMs)
    {
        // The check runs after every command, and is inlined only without the rest.
        if (!_resuming && (_ready.Count | _heldBack | _throttled.Count | _large.Count | _prepared.Count) != 0)
        {
            Resume(nowMs);
        }
    }

    private void Resume(long nowMs)
    {
        _resuming = true;
        try
        {
            if (_heldBack > 0 && (!pause.IsActive(nowMs) || _migrationEnded || _slotsDecided))
            {
                RunHeldBack(nowMs);
            }

            if (MayRunLarge)
            {
                Run(TakeLarge(), nowMs);
            }

            if (_throttled.Count > 0 && MayRunThrottled)
            {
                Run(TakeThrottled(), nowMs);
            }

            while (_prepared.TryDequeue(out QueuedForResume? wait))
            {
                Run(ReferenceEquals(wait.Session.Blocked, wait) ? [wait.Session] : [], nowMs);
            }

            while (_ready.TryDequeue(out var ready))
            {
                if (ready.Session.IsClosing)
                {
                    continue;
                }

                if (!ready.IsConfirmed)
                {
                    ready.Session.Host.OutputReady();
                }

                ready.Session.RaiseUnblocked();
            }
        }
        finally
        {
            _resuming = false;
        }
    }

    /// <summary>Whether <see cref="RunHeldBack"/> has to look for the request. The other held requests are resumed from queues of their own.</summary>
    private static bool IsPolled(BlockedState blocked) => blocked is HeldBackRequest and not (BlockedByPause { IsThrottled: true } or QueuedForResume);

    private void RunHeldBack(long nowMs)
    {
        bool isPaused = pause.IsActive(nowMs);
        (bool migrationEnded, bool slotsDecided) = (_migrationEnded, _slotsDecided);
        (_migrationEnded, _slotsDecided) = (false, false);
        List<ClientSession> heldBack =
        [
            .. _waiting.Where(session => (session.Blocked is BlockedByPause { IsThrottled: false } && !isPaused)
                || (session.Blocked is BlockedByMigration && migrationEnded)
                || (session.Blocked is BlockedBySlotMove && slotsDecided)),
        ];
        Run(heldBack, nowMs);
    }

    /// <summary>Yields the throttled sessions in turn, until their writes have used up the room.</summary>
    private IEnumerable<ClientSession> TakeThrottled()
    {
        for (int left = _throttled.Count; left > 0 && MayRunThrottled; left--)
        {
            yield return _throttled.Dequeue();
        }
    }

    private IEnumerable<ClientSession> TakeLarge()
    {
        while (MayRunLarge)
        {
            yield return _large.Dequeue();
        }
    }

    private void Run(IEnumerable<ClientSession> heldBack, long nowMs)
    {
        long begunAt = server.TimestampNanoseconds;
        foreach (ClientSession session in heldBack)
        {
            if (session.Blocked is not HeldBackRequest request)
            {
                // Skip a session that was closed by a request that this loop ran earlier.
                continue;
            }

            Remove(session);
            long elapsedMs = (server.TimestampNanoseconds - begunAt) / 1_000_000;
            bool maySkipMajority = !IsPolled(request) && session.Output.Length == 0;
            session.HasTouchedData &= !maySkipMajority;
            switch (Executor!.ExecuteHeldBack(session, request, nowMs + elapsedMs))
            {
                case ExecutionResult.Continue when maySkipMajority && !session.HasTouchedData && !session.IsClosing:
                    // A reply that tells nothing about data leaves with its batch. Announced output would wait for the majority, and could end in doubt.
                    session.RaiseUnblocked();
                    break;
                case ExecutionResult.Continue:
                    _ready.Enqueue((session, IsConfirmed: false));
                    break;
                case ExecutionResult.Close:
                    session.Host.OutputReady();
                    session.Host.Close("closed by its own command");
                    break;
            }
        }
    }
}
