using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Runs commands that have passed the pre-execution checks: alone, in a transaction, for a script or after blocking. Propagates each command and records its
/// statistics.
/// </summary>
internal sealed class CommandRunner
{
    private readonly CommandEngine _engine;
    private readonly CommandRow _execRow;
    private readonly WriteCommandPropagator _propagation;
    private readonly ResultRecorder _recorder;
    private readonly ServerStatistics _statistics;
    private readonly CommandCallRecorder _calls;
    private readonly KeyChangeNotifier _keyChanges;
    private readonly CommandContext _context;
    private int _errorsSeen;
    private long _endedAt;
    private long _lastNanoseconds;
    private bool _beginsAtLastEnd;
    private bool _scriptBeganGroup;

    public CommandRunner(CommandEngine engine)
    {
        _engine = engine;
        _execRow = engine.ExecRow;
        _propagation = engine.Propagation;
        _recorder = engine.Recorder;
        _statistics = engine.Statistics;
        _calls = engine.Calls;
        _keyChanges = engine.KeyChanges;
        _context = new CommandContext(engine);
    }

    /// <summary>Whether the running command has blocked its client session.</summary>
    public bool HasBlocked { get; set; }

    /// <summary>
    /// Whether the running command's error has already been counted in the statistics, because it came from a failed call inside the command's script.
    /// </summary>
    public bool ErrorIsCounted { get; set; }

    /// <summary>The request that is running.</summary>
    public RequestArguments RunningRequest => _context.Args;

    /// <summary>The client whose request is running.</summary>
    public ClientSession RunningSession => (_context.IsInScript ? _engine.Scripts.Running.Caller : null) ?? _context.Session;

    /// <summary>The command that is running.</summary>
    public CommandRow RunningRow => _context.Row;

    /// <summary>The position of the running command in its transaction.</summary>
    public int QueuedIndex { get; private set; }

    /// <summary>How long the last request ran, with its transaction or script.</summary>
    public long ElapsedMs => _lastNanoseconds / 1_000_000;

    /// <summary>
    /// The time at which the last request's command finished, on the clock of <see cref="Host.IServerControl.TimestampNanoseconds"/>; 0 if no command ran.
    /// </summary>
    public long EndedAtNanoseconds => _endedAt;

    /// <summary>
    /// Starts timing a request. <paramref name="follows"/> means that it runs directly after another request, so the previous command's end time is reused as
    /// its start time.
    /// </summary>
    public void Begin(bool follows)
    {
        if (!follows)
        {
            _endedAt = 0;
        }

        _beginsAtLastEnd = _endedAt != 0;
        _lastNanoseconds = 0;
    }

    /// <summary>Runs a client's request.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ExecutionResult Execute(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        _context.Begin(session, request, _engine.Store[session.DatabaseIndex]);
        _context.NowMs = nowMs;
        HasBlocked = false;
        _engine.Tracking.Current = session;
        if (session.Link is { RegistrationId: not 0 } || _recorder.IsActive)
        {
            _recorder.BeginCommand(session, row);
        }

        if (row == _execRow || (session.IsSubscribed && (session.Router is not null || _engine.Settings.RepliesAsRedis8)))
        {
            CallWithDeferredMessages(session, row, request);
        }
        else
        {
            Call(session, row, request);
        }

        _engine.MoveMarks.Executed(session, row);
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        return HasBlocked ? ExecutionResult.Blocked : ExecutionResult.Continue;
    }

    /// <summary>
    /// Runs a command and defers pub/sub messages to its client until the reply is complete. A message written inside an array reply would count as one of its
    /// elements, and a router would then match later replies to the wrong requests. Redis 8 also sends the reply first.
    /// </summary>
    private void CallWithDeferredMessages(ClientSession session, CommandRow row, in RequestArguments request)
    {
        _engine.PubSub.BeginReply(session);
        try
        {
            Call(session, row, request);
        }
        finally
        {
            _engine.PubSub.EndReply();
        }
    }

    /// <summary>Runs the queued commands from inside EXEC, and propagates them as one transaction.</summary>
    public void RunTransaction(Transaction transaction)
    {
        _context.IsInTransaction = true;
        _propagation.BeginGroup();
        try
        {
            for (QueuedIndex = 0; QueuedIndex < transaction.Commands.Count; QueuedIndex++)
            {
                QueuedCommand queued = transaction.Commands[QueuedIndex];
                _context.Args = queued.Arguments.View;
                if (IsStillAllowed(queued))
                {
                    Call(_context.Session, queued.Row, queued.Arguments.View);
                }

                if (_engine.CrossShard.Restarts.EndsTransaction(_context.Session))
                {
                    break;
                }
            }
        }
        finally
        {
            // End the propagated transaction even after an internal error: the earlier commands have changed the store, and the next request must not become
            // part of this transaction.
            _propagation.EndGroup();
            _propagation.Suppress();
            _context.IsInTransaction = false;
        }
    }

    /// <summary>Repeats the ACL check for a queued command; writes the error reply if it now fails.</summary>
    private bool IsStillAllowed(QueuedCommand queued)
    {
        ClientSession session = _context.Session;
        if (session.Account is null or { HasAllPermissions: true } || session.Kind == SessionKind.Master)
        {
            return true;
        }

        AclDenial denial = _engine.Logins.CheckAccess(session, queued.Row, queued.Arguments.View, AclRequestOrigin.Transaction);
        if (!denial.IsAllowed)
        {
            session.Reply.Error(denial.ErrorInExec());
            _statistics.RecordError(session.Reply.LastErrorCode);
        }

        return denial.IsAllowed;
    }

    /// <summary>Starts a script. The commands that it calls are propagated as one transaction.</summary>
    public void BeginScript()
    {
        _context.IsInScript = true;
        _scriptBeganGroup = _propagation.BeginGroup();
    }

    /// <summary>Ends a script. Only its commands are propagated, not the script itself.</summary>
    public void EndScript()
    {
        _context.IsInScript = false;
        _propagation.IsSuspended = false;
        if (_scriptBeganGroup)
        {
            _propagation.EndGroup();
        }

        _propagation.Suppress();
    }

    /// <summary>Runs a command that a script calls, on the internal session for scripts.</summary>
    public void CallFromScript(ClientSession session, CommandRow row, in RequestArguments request)
    {
        CallNested(session, row, request);

        // Redis 8 tracks the keys that a script reads. Redis 7.0 tracks those that were passed to it, once it reads anything.
        if (_context.Session.Tracking is { TracksReads: true } && row.Has(CommandFlags.ReadOnly))
        {
            bool tracksCall = _engine.Settings.RepliesAsRedis8;
            _engine.Tracking.RememberKeys(_context.Session, tracksCall ? row : _context.Row, tracksCall ? request : _context.Args);
        }
    }

    /// <summary>
    /// Serves the sessions blocked on a changed key in arrival order, while the key has data. Each session's changes are propagated separately.
    /// </summary>
    public void Serve(AwaitedKey awaited, long nowMs)
    {
        _context.NowMs = nowMs;
        _context.Database = _engine.Store[awaited.DatabaseIndex];
        _engine.Tracking.EndReply();
        for (LinkedListNode<ClientSession>? node = awaited.Queue.First, next; node is not null; node = next)
        {
            if (awaited.LossWaiters == 0 && !_context.Database.Find(awaited.Key).Exists)
            {
                // The last element is taken, so the other workers of a queue need no visit.
                break;
            }

            next = node.Next;
            ClientSession session = node.Value;
            if (session.Host.HasHungUp)
            {
                // Skip a blocked client that has disconnected but whose disconnect message has not been processed yet. Any data popped for it would be lost.
                continue;
            }

            var blocked = (BlockedOnKeys)session.Blocked!;
            if (_engine.CrossShard.Locks.Any && _engine.CrossShard.KeyCheck.Postpones(blocked, _context.Database, awaited.Key))
            {
                continue;
            }

            _context.Session = session;
            _context.Row = blocked.Row;
            _context.Args = blocked.Request.View;
            _context.Changes = 0;
            _context.MayDropFields = true;
            _engine.Tracking.Current = session;
            _recorder.BeginCommand(session, blocked.Row);
            _propagation.BeginCommand();
            _errorsSeen = session.Reply.ErrorCount;
            long replied = session.Output.Length;
            long started = _engine.Server.TimestampNanoseconds;
            KeyValueEntry entry = _context.LookupQuiet(awaited.Key);
            bool ended = entry.Exists && entry.Type == blocked.Wait.Type
                ? blocked.Wait.IsEnough(_context.Database, entry) && ServeFrom(blocked, awaited.Key)
                : blocked.Wait.WakesOnKeyLoss && blocked.Wait.OnKeyLost(_context, awaited.Key);
            _engine.Tracking.EndReply();
            long nanoseconds = _engine.Server.TimestampNanoseconds - started;
            _propagation.Changes += _context.Changes;
            _propagation.EndCommand(blocked.Row, _context.Args, awaited.DatabaseIndex, changed: false);
            _recorder.EndRequest(session, replied, isAnswered: ended);
            if (!ended)
            {
                continue;
            }

            _engine.Unconfirmed?.EndCommand(session, blocked.Row, _context.Args, awaited.DatabaseIndex, hasChanged: false);
            session.WriteOffset = _engine.Replication.Offset;
            bool failed = RecordErrors(session.Reply);
            ObserveLatency(blocked.Row, nanoseconds);
            _calls.EndedWait(session, blocked, nanoseconds, session.Output.Length - replied, failed, nowMs);
            _engine.Waiting.Finish(session);
        }
    }

    /// <summary>
    /// Serves a blocked command when one of its keys becomes ready. In Redis 7.0 mode, the reply comes from that key. In Redis 8.8 mode, the command is rerun
    /// and uses its first existing key; a pop cannot block again, because one of its keys has elements. Stream reads are never rerun, because they must use the
    /// entry ids that were resolved when they blocked.
    /// </summary>
    /// <remarks>
    /// In Redis 8 mode, a blocked command's ACL permissions are checked again before it is served, because they may have changed during the wait.
    /// </remarks>
    private bool ServeFrom(BlockedOnKeys blocked, ReadOnlySpan<byte> key)
    {
        if (_engine.Settings.RepliesAsRedis8 && _context.Session.Account is { HasAllPermissions: false }
            && _engine.Logins.CheckAccess(_context.Session, blocked.Row, _context.Args, AclRequestOrigin.TopLevel) is { IsAllowed: false } denial)
        {
            _context.Reply.Error(AclByteStringConverter.Bytes(denial.Error(blocked.Row)));
            return true;
        }

        if (!_engine.Settings.RepliesAsRedis8 || blocked.Wait.Type == DataType.Stream)
        {
            return blocked.Wait.Serve(_context, key);
        }

        _engine.PubSub.BeginReply(_context.Session);
        try
        {
            _engine.Handlers[blocked.Row](_context);
            return true;
        }
        finally
        {
            _engine.PubSub.EndReply();
        }
    }

    /// <summary>Runs a command of a transaction across shards, inside another command or between two.</summary>
    public void CallAsInTransaction(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        (long NowMs, bool IsInTransaction, ClientSession? Tracked) outer = (_context.NowMs, _context.IsInTransaction, _engine.Tracking.Current);
        (_context.NowMs, _context.IsInTransaction, _engine.Tracking.Current, _beginsAtLastEnd) = (nowMs, true, session, false);
        try
        {
            CallNested(session, row, request);
        }
        finally
        {
            (_context.NowMs, _context.IsInTransaction, _engine.Tracking.Current) = outer;
        }
    }

    /// <summary>Runs a command inside another one, and restores the outer command's context afterwards.</summary>
    public void CallNested(ClientSession session, CommandRow row, in RequestArguments request)
    {
        CommandContext context = _context;
        (ClientSession Session, CommandRow Row, RequestArguments Args, Database Database, long Changes, int Errors, bool IsInTransaction,
            bool HasBlocked) outer =
            (context.Session, context.Row, context.Args, context.Database, context.Changes, _errorsSeen, context.IsInTransaction, HasBlocked);
        try
        {
            context.Begin(session, request, _engine.Store[session.DatabaseIndex]);
            Call(session, row, request);
        }
        finally
        {
            context.Begin(outer.Session, outer.Args, outer.Database);
            context.Row = outer.Row;
            context.Changes = outer.Changes;
            context.IsInTransaction = outer.IsInTransaction;
            _errorsSeen = outer.Errors;
            HasBlocked = outer.HasBlocked;
        }
    }

    private void Call(ClientSession session, CommandRow row, in RequestArguments request)
    {
        CommandContext context = _context;
        ReplyWriter reply = session.Reply;
        Database database = context.Database;
        long changesBefore = context.Changes;
        long replied = reply.Output.Length;
        _errorsSeen = reply.ErrorCount;
        if (context.Row != row)
        {
            context.Row = row;
        }

        session.HasTouchedData |= row.MayRevealData;
        session.HasRunDataCommand |= row.IsDataCommand;
        session.Effects |= RetrySafeCommands.EffectsOf(row, request, context.IsInTransaction);
        context.Changes = 0;
        context.MayDropFields = true;
        bool isWatched = _engine.Monitors.Any;
        if (isWatched && row.Has(CommandFlags.RunsScript))
        {
            // MONITOR shows a script before the commands that it calls. Other commands are shown when they finish, so EXEC follows its transaction.
            _engine.Monitors.Show(session, row, request, _engine.Server.UnixTimeMicroseconds);
        }

        _propagation.BeginCommand();
        _engine.Unconfirmed?.BeginCommand(row);
        long started = _beginsAtLastEnd ? _endedAt : _engine.Server.TimestampNanoseconds;
        _beginsAtLastEnd = false;
        CommandExceptionRecovery.Run(_engine, context, row);
        _keyChanges.CatchUp(context.NowMs);
        if (isWatched && !row.Has(CommandFlags.RunsScript))
        {
            _engine.Monitors.Show(session, row, request, _engine.Server.UnixTimeMicroseconds);
        }

        _endedAt = _engine.Server.TimestampNanoseconds;
        long nanoseconds = _endedAt - started;
        _lastNanoseconds = nanoseconds;
        long changes = context.Changes;
        if (row != _execRow)
        {
            _propagation.Changes += changes;
        }

        if (session.Import is not null && changes > 0)
        {
            _engine.MoveMarks.Send();
        }

        _propagation.EndCommand(row, request, database.Index, changes > 0);
        _engine.Unconfirmed?.EndCommand(session, row, request, database.Index, changes > 0);
        context.Changes = changesBefore + changes;
        session.WriteOffset = _engine.Replication.Offset;

        if (_engine.Settings.SlotMetrics != SlotMetrics.None)
        {
            _engine.Slots.Usage.Count(context, row, request, nanoseconds, reply.Output.Length - replied);
        }

        if (session.Tracking is { } tracking)
        {
            TrackReads(session, tracking, row, request);
        }

        // Errors inside a transaction count against their own commands, not against EXEC.
        bool failed = RecordErrors(reply);
        ObserveLatency(row, nanoseconds);
        if (session.Blocked is BlockedOnKeys wait)
        {
            _calls.BeganWait(wait, nanoseconds);
            return;
        }

        if (session.Blocked is BlockedOnBackgroundJob job)
        {
            job.Nanoseconds = nanoseconds;
            return;
        }

        var cost = new CommandCallCost(nanoseconds, context.IsInScript ? 0 : CommandCallCost.SizeOf(request), Math.Max(0, reply.Output.Length - replied));
        _calls.RecordCompletedCall(session, row, request, cost, failed, context.NowMs);
    }

    /// <summary>If the command has replied with an error, adds it to the error statistics (unless it is already counted) and returns true.</summary>
    private bool RecordErrors(ReplyWriter reply)
    {
        if (reply.ErrorCount == _errorsSeen)
        {
            return false;
        }

        if (!ErrorIsCounted)
        {
            _statistics.RecordError(reply.LastErrorCode);
        }

        ErrorIsCounted = false;
        _errorsSeen = reply.ErrorCount;
        return true;
    }

    private void ObserveLatency(CommandRow row, long nanoseconds) =>
        _engine.ObserveLatency(row.Has(CommandFlags.Fast) ? LatencyMonitor.FastCommand : LatencyMonitor.Command, nanoseconds, _context.NowMs);

    /// <summary>Records the keys read, for client-side caching. CLIENT CACHING applies to one command, or to the enclosing transaction.</summary>
    private void TrackReads(ClientSession session, SessionKeyTrackingState tracking, CommandRow row, in RequestArguments request)
    {
        if (tracking.TracksReads && row.Has(CommandFlags.ReadOnly) && !row.Has(CommandFlags.RunsScript))
        {
            _engine.Tracking.RememberKeys(session, row, request);
        }

        if (!_context.IsInTransaction && session.Transaction is null && row.Parent?.Name != "client")
        {
            tracking.IsCachingGiven = false;
        }
    }
}
