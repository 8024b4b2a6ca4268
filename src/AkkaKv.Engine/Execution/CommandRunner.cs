using System.Runtime.CompilerServices;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// Runs commands that have passed the pre-execution checks: alone, in a transaction or for a script. Propagates each command and records its
/// statistics.
/// </summary>
internal sealed class CommandRunner(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, RunningRequest running, ServerStatistics statistics,
    LatencyMonitor latency, CommandCallRecorder calls, ResultRecorder recorder, PubSubHub pubSub, TrackingTable trackingTable, MonitorModeSessions monitors,
    CommandEffects effects, SlotMoveWriteTagger moveMarks, CommandContext context, SlotUsageStatistics slotUsage, CommandExceptionRecovery recovery)
{
    private int _errorsSeen;
    private long _endedAt;
    private long _lastNanoseconds;
    private bool _beginsAtLastEnd;
    private bool _scriptBeganGroup;

    /// <summary>
    /// Whether the running command's error has already been counted in the statistics, because it came from a failed call inside the command's script.
    /// </summary>
    public bool ErrorIsCounted { get; set; }

    /// <summary>The request that is running.</summary>
    public RequestArguments RunningRequest => context.Args;

    /// <summary>The client whose request is running.</summary>
    public ClientSession RunningSession => (context.IsInScript ? running.ScriptCaller : null) ?? context.Session;

    /// <summary>The command that is running.</summary>
    public CommandRow RunningRow => context.Row;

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
        context.Begin(session, request, store[session.DatabaseIndex]);
        context.NowMs = nowMs;
        running.HasBlocked = false;
        trackingTable.Current = session;
        if (session.Link is { RegistrationId: not 0 } || recorder.IsActive)
        {
            recorder.BeginCommand(session, row);
        }

        if (row == KnownCommands.Exec || (session.IsSubscribed && (session.Router is not null || settings.RepliesAsRedis8)))
        {
            CallWithDeferredMessages(session, row, request);
        }
        else
        {
            Call(session, row, request);
        }

        moveMarks.Executed(session, row);
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        return running.HasBlocked ? ExecutionResult.Blocked : ExecutionResult.Continue;
    }

    /// <summary>
    /// Runs a command and defers pub/sub messages to its client until the reply is complete. A message written inside an array reply would count as one of its
    /// elements, and a router would then match later replies to the wrong requests. Redis 8 also sends the reply first.
    /// </summary>
    private void CallWithDeferredMessages(ClientSession session, CommandRow row, in RequestArguments request)
    {
        pubSub.BeginReply(session);
        try
        {
            Call(session, row, request);
        }
        finally
        {
            pubSub.EndReply();
        }
    }

    /// <summary>Starts a script. The commands that it calls are propagated as one transaction.</summary>
    public void BeginScript()
    {
        context.IsInScript = true;
        _scriptBeganGroup = effects.BeginGroup();
    }

    /// <inheritdoc cref="ResultRecorder.Isolate"/>
    public void IsolateScript() => recorder.Isolate();

    /// <summary>Ends a script. Only its commands are propagated, not the script itself.</summary>
    public void EndScript()
    {
        context.IsInScript = false;
        effects.IsPropagationSuspended = false;
        if (_scriptBeganGroup)
        {
            effects.EndGroup();
        }

        effects.PropagateNothing();
    }

    /// <summary>Runs a command that a script calls, on the internal session for scripts.</summary>
    public void CallFromScript(ClientSession session, CommandRow row, in RequestArguments request)
    {
        CallNested(session, row, request);

        // Redis 8 tracks the keys that a script reads. Redis 7.0 tracks those that were passed to it, once it reads anything.
        if (context.Session.Tracking is { TracksReads: true } && row.Has(CommandFlags.ReadOnly))
        {
            bool tracksCall = settings.RepliesAsRedis8;
            trackingTable.RememberKeys(context.Session, tracksCall ? row : context.Row, tracksCall ? request : context.Args);
        }
    }

    /// <summary>Runs a command of a transaction across shards, inside another command or between two.</summary>
    public void CallAsInTransaction(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        (long NowMs, bool IsInTransaction, ClientSession? Tracked) outer = (context.NowMs, context.IsInTransaction, trackingTable.Current);
        (context.NowMs, context.IsInTransaction, trackingTable.Current, _beginsAtLastEnd) = (nowMs, true, session, false);
        try
        {
            CallNested(session, row, request);
        }
        finally
        {
            (context.NowMs, context.IsInTransaction, trackingTable.Current) = outer;
        }
    }

    /// <summary>Runs a command inside another one, and restores the outer command's context afterwards.</summary>
    public void CallNested(ClientSession session, CommandRow row, in RequestArguments request)
    {
        (ClientSession Session, CommandRow Row, RequestArguments Args, Database Database, long Changes, int Errors, bool IsInTransaction,
            bool HasBlocked) outer =
            (context.Session, context.Row, context.Args, context.Database, context.Changes, _errorsSeen, context.IsInTransaction, running.HasBlocked);
        try
        {
            context.Begin(session, request, store[session.DatabaseIndex]);
            Call(session, row, request);
        }
        finally
        {
            context.Begin(outer.Session, outer.Args, outer.Database);
            context.Row = outer.Row;
            context.Changes = outer.Changes;
            context.IsInTransaction = outer.IsInTransaction;
            _errorsSeen = outer.Errors;
            running.HasBlocked = outer.HasBlocked;
        }
    }

    /// <summary>Runs the command to which the context is set.</summary>
    public void Call(ClientSession session, CommandRow row, in RequestArguments request)
    {
        ReplyWriter reply = session.Reply;
        Database database = context.Database;
        long changesBefore = context.Changes;
        long replied = reply.Output.Length;
        _errorsSeen = reply.ErrorCount;
        if (context.Row != row)
        {
            context.Row = row;
        }

        // The replies of a round leave the output one by one, but are all held until the round ends.
        if (session.AddedReplyBytes > replied && (!running.IsInRound || context.IsInScript))
        {
            AddedReplies.ForgetSent(session);
        }

        session.HasTouchedData |= row.MayRevealData;
        session.HasRunDataCommand |= row.IsDataCommand;
        session.Effects |= RetrySafeCommands.EffectsOf(row, request, context.IsInTransaction);
        context.Changes = 0;
        context.MayDropFields = true;
        bool isWatched = monitors.Any;
        if (isWatched && row.Has(CommandFlags.RunsScript))
        {
            // MONITOR shows a script before the commands that it calls. Other commands are shown when they finish, so EXEC follows its transaction.
            monitors.Show(session, row, request, server.UnixTimeMicroseconds);
        }

        if (recorder.IsActive)
        {
            recorder.BeginCall(row);
        }

        effects.BeginCommand();
        effects.Unconfirmed?.BeginCommand(row);
        long started = _beginsAtLastEnd ? _endedAt : server.TimestampNanoseconds;
        _beginsAtLastEnd = false;
        recovery.Run(context, row);
        effects.UpdateObservers(context.NowMs);
        if (isWatched && !row.Has(CommandFlags.RunsScript))
        {
            monitors.Show(session, row, request, server.UnixTimeMicroseconds);
        }

        _endedAt = server.TimestampNanoseconds;
        long nanoseconds = _endedAt - started;
        _lastNanoseconds = nanoseconds;
        long changes = context.Changes;
        if (row != KnownCommands.Exec)
        {
            effects.CountChanges(changes);
        }

        if (session.Import is not null && changes > 0)
        {
            session.Import.Writes++;
            moveMarks.Send();
        }

        effects.EndCommand(session, row, request, database.Index, changes > 0, context.NowMs);
        effects.Unconfirmed?.EndCommand(session, row, request, database.Index, changes > 0);
        context.Changes = changesBefore + changes;
        session.WriteOffset = replication.Offset;

        if (settings.SlotMetrics != SlotMetrics.None)
        {
            slotUsage.Count(context, row, request, nanoseconds, reply.Output.Length - replied);
        }

        if (statistics.Sample is { } sample && (row.IsDataCommand || row == KnownCommands.Exec))
        {
            sample.Add(row, request, nanoseconds, isPart: context.IsInScript || (context.IsInTransaction && row != KnownCommands.Exec));
        }

        if (statistics.KeyUses is { } uses && !running.IsInRound)
        {
            SampleKeys(uses, session, row, request);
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
            calls.BeganWait(wait, nanoseconds);
            return;
        }

        if (session.Blocked is BlockedOnBackgroundJob job)
        {
            job.Nanoseconds = nanoseconds;
            return;
        }

        var cost = new CommandCallCost(nanoseconds, context.IsInScript ? 0 : CommandCallCost.SizeOf(request), Math.Max(0, reply.Output.Length - replied));
        calls.RecordCompletedCall(session, row, request, cost, failed, context.NowMs);
    }

    /// <summary>Makes <see cref="RecordErrors"/> ignore the errors that were written so far.</summary>
    public void SkipEarlierErrors(ReplyWriter reply) => _errorsSeen = reply.ErrorCount;

    /// <summary>If the command has replied with an error, adds it to the error statistics (unless it is already counted) and returns true.</summary>
    public bool RecordErrors(ReplyWriter reply)
    {
        if (reply.ErrorCount == _errorsSeen)
        {
            return false;
        }

        if (!ErrorIsCounted)
        {
            statistics.RecordError(reply.LastErrorCode);
        }

        ErrorIsCounted = false;
        _errorsSeen = reply.ErrorCount;
        return true;
    }

    public void ObserveLatency(CommandRow row, long nanoseconds) =>
        latency.Observe(row.Has(CommandFlags.Fast) ? LatencyMonitor.FastCommand : LatencyMonitor.Command, nanoseconds, context.NowMs);

    /// <summary>The commands of a script or a transaction end before the request that they are part of.</summary>
    private void SampleKeys(KeyUseSample sample, ClientSession session, CommandRow row, in RequestArguments request)
    {
        bool isPart = context.IsInScript || (context.IsInTransaction && row != KnownCommands.Exec);
        if (isPart || row.Has(CommandFlags.RunsScript))
        {
            sample.AddKeys(row, request);
        }

        if (!isPart)
        {
            sample.EndRequest(session is { IsRouted: true, IsBackupTool: false });
        }
    }

    /// <summary>Records the keys read, for client-side caching. CLIENT CACHING applies to one command, or to the enclosing transaction.</summary>
    private void TrackReads(ClientSession session, SessionKeyTrackingState tracking, CommandRow row, in RequestArguments request)
    {
        if (tracking.TracksReads && row.Has(CommandFlags.ReadOnly) && !row.Has(CommandFlags.RunsScript))
        {
            trackingTable.RememberKeys(session, row, request);
        }

        if (!context.IsInTransaction && session.Transaction is null && row.Parent?.Name != "client")
        {
            tracking.IsCachingGiven = false;
        }
    }
}
