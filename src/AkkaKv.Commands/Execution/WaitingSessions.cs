using AkkaKv.Commands.Host;
using AkkaKv.Commands.Migrations;
using AkkaKv.Commands.Search;
using AkkaKv.Commands.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// The sessions whose command waits for something, and the order in which they go on. Hosts are told only when no command runs, because they
/// answer by executing the session's next requests.
/// </summary>
internal sealed class WaitingSessions(CommandEngine engine)
{
    private readonly LinkedList<ClientSession> _waiting = [];
    private readonly SortedSet<(long DeadlineMs, long SessionId)> _deadlines = [];
    private readonly Queue<ClientSession> _ready = new();
    private int _heldBack;
    private bool _migrationEnded;
    private bool _slotsDecided;
    private int _forFsync;
    private bool _resuming;

    /// <summary>Those that a pause or a migration holds back included, as Redis counts them.</summary>
    public int Count => _waiting.Count;

    /// <summary>Whether a session waits for a disk.</summary>
    public bool AwaitsFsync => _forFsync > 0;

    public int TimedCount => _deadlines.Count;

    /// <summary>When the first wait ends by its time, Unix milliseconds, or <see cref="long.MaxValue"/>.</summary>
    public long NextDeadlineMs { get; private set; } = long.MaxValue;

    /// <summary>The session waits for what its <see cref="ClientSession.Blocked"/> says.</summary>
    public void Add(ClientSession session)
    {
        BlockedState blocked = session.Blocked!;
        blocked.Place = _waiting.AddLast(session);
        _heldBack += blocked is HeldBack ? 1 : 0;
        _forFsync += blocked is BlockedForFsync ? 1 : 0;
        if (blocked.DeadlineMs != long.MaxValue)
        {
            _deadlines.Add((blocked.DeadlineMs, session.Id));
            NextDeadlineMs = _deadlines.Min.DeadlineMs;
        }
    }

    /// <summary>The session waits no longer; false if it did not.</summary>
    public bool Remove(ClientSession session)
    {
        if (session.Blocked is not { Place: { } place } blocked)
        {
            return false;
        }

        session.Blocked = null;
        blocked.Place = null;
        _waiting.Remove(place);
        _heldBack -= blocked is HeldBack ? 1 : 0;
        _forFsync -= blocked is BlockedForFsync ? 1 : 0;
        if (blocked.DeadlineMs != long.MaxValue)
        {
            _deadlines.Remove((blocked.DeadlineMs, session.Id));
            NextDeadlineMs = _deadlines.Count == 0 ? long.MaxValue : _deadlines.Min.DeadlineMs;
        }

        if (blocked is BlockedOnKeys onKeys)
        {
            engine.AwaitedKeys.Remove(onKeys);
        }
        else if (blocked is BlockedBySuccessor late)
        {
            late.Request.GiveUp();
        }
        else if (blocked is BlockedByQuery query)
        {
            engine.Queries.Forget(query);
        }

        engine.Sessions.Recount(session);
        return true;
    }

    /// <summary>The wait is over and the reply, if any, is written.</summary>
    public void Finish(ClientSession session)
    {
        if (Remove(session))
        {
            _ready.Enqueue(session);
        }
    }

    /// <summary>The wall clock was set: every wait keeps what is left of its time.</summary>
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

    /// <summary>Ends waits whose time is over, with the reply that their command gives then.</summary>
    public void EndOverdue(long nowMs)
    {
        while (nowMs >= NextDeadlineMs)
        {
            ClientSession session = engine.Sessions.Find(_deadlines.Min.SessionId)!;
            TimeOut(session, session.Blocked!);
        }
    }

    /// <summary>Answers <paramref name="session"/> as if its time were over.</summary>
    public void TimeOut(ClientSession session, BlockedState blocked)
    {
        switch (blocked)
        {
            case BlockedForReplicas wait:
                session.Reply.Integer(engine.Replication.CountReplicasAt(wait.Offset));
                break;
            case BlockedForFsync wait:
                ReplyFsyncs(session, wait);
                break;
            case BlockedOnKeys:
                session.Reply.NullArray();
                engine.Calls.GaveUp(session, failed: false);
                break;
        }

        Finish(session);
    }

    /// <summary>Ends the WAITs for which enough replicas have acknowledged.</summary>
    public void CheckReplicas()
    {
        for (LinkedListNode<ClientSession>? place = _waiting.First, next; place is not null; place = next)
        {
            next = place.Next;
            ClientSession session = place.Value;
            if (session.Blocked is BlockedForReplicas wait)
            {
                int acknowledged = engine.Replication.CountReplicasAt(wait.Offset);
                if (acknowledged >= wait.Replicas)
                {
                    session.Reply.Integer(acknowledged);
                    Finish(session);
                }
            }
        }
    }

    /// <summary>A migration is over: its client gets its answer, and what was held back by it can be tried again.</summary>
    public void EndMigration(Migration migration, Action<ReplyWriter> answer)
    {
        _migrationEnded = true;
        ClientSession? session = _waiting.FirstOrDefault(session => session.Blocked is BlockedByTarget wait && wait.Migration == migration);
        if (session is null)
        {
            // It has gone.
            return;
        }

        int errors = session.Reply.ErrorCount;
        answer(session.Reply);
        if (session.Reply.ErrorCount > errors)
        {
            engine.Statistics.RecordError(session.Reply.LastErrorCode);
        }

        session.WriteOffset = engine.Replication.Offset;
        Finish(session);
    }

    /// <summary>Which shard has which slots is another thing than before: what waits for that can be tried again.</summary>
    public void SlotsDecided() => _slotsDecided = true;

    /// <summary>Clients that wait for a key of these slots are held back; their requests run again when it is decided which shard has the slots.</summary>
    public void HoldBack(Func<int, bool> isConcerned)
    {
        List<ClientSession> concerned =
            [.. _waiting.Where(session => session.Blocked is BlockedOnKeys wait && wait.Keys.Exists(awaited => isConcerned(Slots.KeySlot.Of(awaited.Key))))];
        foreach (ClientSession session in concerned)
        {
            HoldBack(session, ((BlockedOnKeys)session.Blocked!).Request);
        }
    }

    /// <summary>Ends the wait of a session without a reply. Its request runs again after the next <see cref="SlotsDecided"/>.</summary>
    public void HoldBack(ClientSession session, OwnedArguments request)
    {
        Remove(session);
        session.Blocked = new BlockedByMove(request) { DeadlineMs = long.MaxValue };
        Add(session);
    }

    /// <summary>Ends the WAITAOFs for which enough disks have what was written.</summary>
    public void CheckFsyncs()
    {
        for (LinkedListNode<ClientSession>? place = _forFsync == 0 ? null : _waiting.First, next; place is not null; place = next)
        {
            next = place.Next;
            ClientSession session = place.Value;
            if (session.Blocked is BlockedForFsync wait && CountFsyncs(wait) is var (local, replicas)
                && local >= (wait.Local ? 1 : 0) && replicas >= wait.Replicas)
            {
                ReplyFsyncs(session, wait);
                Finish(session);
            }
        }
    }

    /// <summary>
    /// Whether the own disk (0 or 1) and how many replicas' disks have what a WAITAOF is about. A file whose base is not whole yet has nothing.
    /// </summary>
    public (int Local, int Replicas) CountFsyncs(BlockedForFsync wait)
    {
        AofFacts aof = engine.Server.GetAof();
        return (aof.IsComplete && aof.FsyncedOffset >= wait.FileOffset ? 1 : 0, engine.Replication.CountReplicasFsyncedAt(wait.Offset));
    }

    /// <summary>Answers a WAITAOF with what there is.</summary>
    public void ReplyFsyncs(ClientSession session, BlockedForFsync wait)
    {
        (int local, int replicas) = CountFsyncs(wait);
        session.Reply.Array(2);
        session.Reply.Integer(local);
        session.Reply.Integer(replicas);
    }

    /// <summary>
    /// A replica has nothing to wait for that its clients could give: it disconnects them, so that they look for the master. Redis sends an error first, at which workers end that go on after a lost
    /// connection. A router is told that nothing was executed, and asks the next master.
    /// </summary>
    public void DisconnectAll()
    {
        for (LinkedListNode<ClientSession>? place = _waiting.First, next; place is not null; place = next)
        {
            next = place.Next;
            ClientSession session = place.Value;
            if (session.Blocked is HeldBack or BlockedBySuccessor)
            {
                continue;
            }

            if (!session.IsRouted)
            {
                engine.Closing.Close(session, "a command waited when the server became a replica");
                continue;
            }

            session.Reply.Error("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"u8);
            engine.Statistics.RecordError(session.Reply.LastErrorCode);
            Finish(session);
        }
    }

    /// <summary>Lets sessions go on whose wait is over, and runs what a pause held back once it has ended.</summary>
    public void ResumeReady(long nowMs)
    {
        if (_resuming || (_ready.Count == 0 && _heldBack == 0))
        {
            return;
        }

        _resuming = true;
        try
        {
            if (_heldBack > 0 && (!engine.Pause.IsActive(nowMs) || _migrationEnded || _slotsDecided))
            {
                RunHeldBack(nowMs);
            }

            while (_ready.TryDequeue(out ClientSession? session))
            {
                if (!session.IsClosing)
                {
                    session.Host.OutputReady();
                    session.RaiseUnblocked();
                }
            }
        }
        finally
        {
            _resuming = false;
        }
    }

    private void RunHeldBack(long nowMs)
    {
        bool isPaused = engine.Pause.IsActive(nowMs);
        (bool migrationEnded, bool slotsDecided) = (_migrationEnded, _slotsDecided);
        (_migrationEnded, _slotsDecided) = (false, false);
        List<ClientSession> heldBack =
        [
            .. _waiting.Where(session => (session.Blocked is BlockedByPause && !isPaused)
                || (session.Blocked is BlockedByMigration && migrationEnded)
                || (session.Blocked is BlockedByMove && slotsDecided)),
        ];
        long begunAt = engine.Server.TimestampNanoseconds;
        foreach (ClientSession session in heldBack)
        {
            if (session.Blocked is not HeldBack request)
            {
                // What ran before it has closed it.
                continue;
            }

            Remove(session);
            long elapsedMs = (engine.Server.TimestampNanoseconds - begunAt) / 1_000_000;
            switch (ExecuteHeldBack(session, request, nowMs + elapsedMs))
            {
                case ExecutionResult.Continue:
                    _ready.Enqueue(session);
                    break;
                case ExecutionResult.Close:
                    session.Host.OutputReady();
                    session.Host.Close("closed by its own command");
                    break;
            }
        }
    }

    /// <summary>A defect in one of these requests must cost neither the others that were held back nor the client in whose turn they run.</summary>
    private ExecutionResult ExecuteHeldBack(ClientSession session, HeldBack request, long nowMs)
    {
        try
        {
            return engine.Execute(session, request.Request.View, nowMs);
        }
        catch (Exception e)
        {
            engine.Server.Log(3, $"A request that was held back failed inside the server; its client is disconnected: {e}");
            engine.Closing.Abort(session, "a defect inside the server");
            return ExecutionResult.Blocked;
        }
    }
}
