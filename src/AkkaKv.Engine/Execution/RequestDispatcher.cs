using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>Dispatches a request: finds its command, runs the pre-execution checks, and then rejects, holds, queues or runs it.</summary>
internal sealed class RequestDispatcher(CommandEngine engine, CommandRunner runner)
{
    private readonly CommandEngine _engine = engine;
    private readonly CommandRunner _runner = runner;
    private readonly RequestRejections _rejections = new(engine);
    private readonly CommandPreconditions _gates = new(engine);

    public CommandRunner Runner => _runner;

    public RequestRejections Rejections => _rejections;

    public CommandPreconditions Preconditions => _gates;

    /// <summary>Executes one request of <paramref name="session"/>.</summary>
    public ExecutionResult Dispatch(ClientSession session, in RequestArguments request, long nowMs)
    {
        CommandRow? row = session.Commands.Find(request[0]) ?? NodeHandshakeCommands.Find(session.Commands, request);
        if (row is { HasSubcommands: true } && request.Count > 1)
        {
            CommandRow container = row;
            row = container.FindSubcommand(request[1]);
            if (row is null)
            {
                session.LastCommand = null;
                return _rejections.UnknownSubcommand(session, request);
            }
        }

        // Storing a reference calls the garbage collector's write barrier, which a comparison avoids.
        if (session.LastCommand != row)
        {
            session.LastCommand = row;
        }

        if (row is null)
        {
            return DispatchUnknown(session, request, nowMs);
        }

        if (!row.AcceptsCount(request.Count))
        {
            return _rejections.WrongArgumentCount(session, row);
        }

        if (_engine.CatalogGate.NeedsAttention && _engine.CatalogGate.Dispatch(this, session, row, request, nowMs) is { } result)
        {
            return result;
        }

        ReadOnlySpan<byte> closed = _gates.Check(session, row, request, nowMs);
        if (!closed.IsEmpty)
        {
            if (session.Kind == SessionKind.Master && closed.SequenceEqual(CommonErrorReplies.NoMemory))
            {
                _engine.Replication.Diverged();
            }

            if (session.Kind == SessionKind.Normal && _engine.Slots.Redirections.Holds(closed))
            {
                return HoldBack(session, new BlockedBySlotMove(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
            }

            if (session.IsFromFormerTerm && closed.SequenceEqual(CommonErrorReplies.ReadOnly))
            {
                return _engine.SuccessorForwarder.Disconnect(session);
            }

            return _rejections.Reject(session, row, closed);
        }

        if (_gates.IsHeldBack(session, row, request, nowMs))
        {
            return HoldBack(session, new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (_engine.Throttle.IsOn && _gates.IsThrottled(session, row, request))
        {
            return _engine.Throttle.Refusal is { } refusal
                ? _rejections.Reject(session, row, refusal)
                : HoldBack(session, new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue, IsThrottled = true });
        }

        if (_engine.MigratingKeys.Any && _gates.IsHeldBackByMigration(session, row, request))
        {
            return HoldBack(session, new BlockedByMigration(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (_engine.Cluster is { HoldsAny: true } && _gates.IsHeldBackByMove(session, row, request))
        {
            return HoldBack(session, new BlockedBySlotMove(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (_engine.SuccessorForwarder.IsForwarding && _gates.IsForSuccessor(session, row, request))
        {
            if (!_engine.SuccessorForwarder.CanForward(session, row))
            {
                return _engine.SuccessorForwarder.Disconnect(session);
            }

            _engine.SuccessorForwarder.Forward(session, request);
            _runner.HasBlocked = false;
            return ExecutionResult.Blocked;
        }

        if (TryQueue(session, row, request))
        {
            return ExecutionResult.Continue;
        }

        if (_engine.CrossShard.NeedsAttention && _engine.CrossShard.Dispatch(session, row, request, nowMs) is { } taken)
        {
            return taken;
        }

        if (session.Router is { Declines: not DeclinedRequests.None and var declines }
            && (declines == DeclinedRequests.All || _engine.Unconfirmed?.WouldHold(row, request, session.DatabaseIndex) == true))
        {
            session.Output.Write(CommonErrorReplies.DeclinedReply);
            return ExecutionResult.Continue;
        }

        bool mayWait = row.Has(CommandFlags.Admin) || row.ChangesCatalog
            || (session.Transaction is { } open && ((open.AnyFlags & CommandFlags.Admin) != 0 || open.ChangesCatalog));
        return mayWait && session.Kind == SessionKind.Normal
            ? ExecuteWhenPrepared(session, row, request, nowMs)
            : row.Has(CommandFlags.RunsScript) || row == _engine.ExecRow ? _engine.CrossShard.Restarts.Execute(session, row, request, nowMs)
            : _runner.Execute(session, row, request, nowMs);
    }

    private ExecutionResult ExecuteWhenPrepared(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        RequestsAwaitingDisk files = _engine.DiskRequests;
        BlockedOnPreparation? resumed = files.Current, wait = resumed ?? files.Begin(session, row, request);
        if (wait is { Missing: > 0 })
        {
            return resumed is null ? HoldBack(session, wait) : _rejections.Reject(session, row, RequestsAwaitingDisk.Overdue);
        }

        files.Current = wait;
        try
        {
            return _engine.CatalogGate.Submit(session, row, request) is { } change ? HoldBack(session, change) : _runner.Execute(session, row, request, nowMs);
        }
        finally
        {
            files.Current = null;
        }
    }

    /// <summary>Queues a command between MULTI and EXEC. False if no transaction is open, or the command controls the transaction.</summary>
    private bool TryQueue(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (session.Transaction is not { } transaction || row.Has(CommandFlags.NeverQueued))
        {
            return false;
        }

        transaction.Add(row, _gates.FlagsOf(row, request), request);
        session.Reply.SimpleString("QUEUED"u8);
        return true;
    }

    /// <summary>Blocks a session with a request that is executed later.</summary>
    public ExecutionResult HoldBack(ClientSession session, HeldBackRequest request)
    {
        _engine.Block(session, request);
        session.PostponeReply();
        _runner.HasBlocked = false;
        return ExecutionResult.Blocked;
    }

    /// <summary>Executes another client's request while a script has exceeded the busy threshold.</summary>
    public ExecutionResult DispatchWhileBusy(ClientSession session, in RequestArguments request, bool isEval)
    {
        // Look up the command first, so that an unknown command gets its usual error rather than BUSY while a script is running.
        CommandRow? row = session.Commands.FindForCall(request) ?? NodeHandshakeCommands.FindForCall(session.Commands, request);
        session.LastCommand = row;
        if (row is null)
        {
            return session.Commands.Find(request[0]) is not null
                ? _rejections.UnknownSubcommand(session, request)
                : _rejections.Unknown(session, request);
        }

        if (!row.AcceptsCount(request.Count))
        {
            return _rejections.WrongArgumentCount(session, row);
        }

        ReadOnlySpan<byte> closed = _gates.CheckUser(session, row, request);
        if (closed.IsEmpty && (!row.Has(CommandFlags.AllowBusy) || (row.Name == "shutdown" && !IsWithoutSaving(request))))
        {
            closed = CommonErrorReplies.BusyWith(isEval);
        }

        if (!closed.IsEmpty)
        {
            return _rejections.Reject(session, row, closed);
        }

        if (TryQueue(session, row, request))
        {
            return ExecutionResult.Continue;
        }

        int errors = session.Reply.ErrorCount;
        _runner.CallNested(session, row, request);
        if (row.Name == "shutdown" && session.Reply.ErrorCount == errors)
        {
            // Kill the running script even if it has written data: the server is shutting down without saving, so the partial writes are discarded anyway.
            _engine.Scripts.Running.Kill("ERR The server is shutting down");
        }

        return session.IsClosing ? ExecutionResult.Close : ExecutionResult.Continue;
    }

    private static bool IsWithoutSaving(in RequestArguments request)
    {
        for (int i = 1; i < request.Count; i++)
        {
            if (System.Text.Ascii.EqualsIgnoreCase(request[i], "NOSAVE"u8))
            {
                return true;
            }
        }

        return false;
    }

    private ExecutionResult DispatchUnknown(ClientSession session, in RequestArguments request, long nowMs)
    {
        foreach (EngineModule module in _engine.Modules)
        {
            if (module.DispatchUnknown(this, session, request, nowMs) is { } result)
            {
                return result;
            }
        }

        return _rejections.Unknown(session, request);
    }
}
