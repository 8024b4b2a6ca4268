using AkkaKv.Commands.Catalog;
using AkkaKv.Commands.Scripts;
using AkkaKv.Commands.Sessions;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>Dispatches a request: finds its command, runs the pre-execution checks, and then rejects, holds, queues or runs it.</summary>
internal sealed class RequestDispatcher(CommandEngine engine, CommandRunner runner)
{
    private readonly CommandEngine _engine = engine;
    private readonly CommandRunner _runner = runner;
    private readonly RequestRejections _rejections = new(engine);
    private readonly CommandPreconditions _gates = new(engine);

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

        session.LastCommand = row;
        if (row is null)
        {
            return DispatchUnknown(session, request, nowMs);
        }

        if (!row.AcceptsCount(request.Count))
        {
            return _rejections.WrongArgumentCount(session, row);
        }

        if (_engine.Catalog.NeedsAttention && DispatchForCatalog(session, row, request, nowMs) is { } result)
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

        if (session.Router is { DeclinesHeldReads: true } && _engine.Unconfirmed?.WouldHold(row, request, session.DatabaseIndex) == true)
        {
            session.Output.Write(CommonErrorReplies.DeclinedReadReply);
            return ExecutionResult.Continue;
        }

        bool mayWait = row.Has(CommandFlags.Admin) || row.ChangesCatalog
            || (session.Transaction is { } open && ((open.AnyFlags & CommandFlags.Admin) != 0 || open.ChangesCatalog));
        return mayWait ? ExecuteWhenPrepared(session, row, request, nowMs) : _runner.Execute(session, row, request, nowMs);
    }

    /// <summary>Holds a request until the catalog is checked, or ends one whose change of the catalog is decided. Returns null for any other.</summary>
    private ExecutionResult? DispatchForCatalog(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        CatalogRequests catalog = _engine.Catalog;
        if (catalog.Resumed is not { } decided)
        {
            return catalog.Holds(session, row, request, nowMs) is { } wait ? HoldBack(session, wait) : null;
        }

        catalog.Resumed = null;
        try
        {
            return decided.Error is { } error ? Fail(session, row, error) : ExecuteAgreed(session, row, request, nowMs);
        }
        finally
        {
            if (decided.IsAgreed)
            {
                catalog.Host!.Ended(decided);
            }
        }
    }

    /// <summary>
    /// Runs a request whose change the other nodes already have. It must not be refused in words that invite a retry, or wait and be planned again.
    /// </summary>
    private ExecutionResult? ExecuteAgreed(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        const string Partial = "UNKNOWNOUTCOME The cluster has taken the change of users, settings or functions, but this node could not finish the request";
        bool touchesData = row != _engine.ExecRow ? !row.Has(CommandFlags.Admin)
            : session.Transaction!.Commands.Any(queued => !queued.Row.Has(CommandFlags.Admin));
        if (touchesData && (!_gates.Check(session, row, request, nowMs).IsEmpty || _gates.MustWait(session, row, request, nowMs)
            || (row == _engine.ExecRow && session.Watched.IsDirty)))
        {
            // A command that was sent directly has only released its library from the catalog, and is dispatched as usual.
            return row == _engine.ExecRow ? Fail(session, row, Partial) : session.IsRouted ? AnswerLibraryChange(session, row, request) : null;
        }

        (long start, int errors) = (session.Output.Length, session.Reply.ErrorCount);
        ExecutionResult result = _runner.Execute(session, row, request, nowMs);
        if (row != _engine.ExecRow && session.Reply.ErrorCount > errors && session.Output.Length > start)
        {
            session.Output.Truncate(start);
            session.Reply.Error(Partial);
        }

        return result;
    }

    /// <summary>Answers an agreed FUNCTION command without running it. The shard's next master that may write takes the change from the catalog.</summary>
    private static ExecutionResult AnswerLibraryChange(ClientSession session, CommandRow row, in RequestArguments request)
    {
        if (row.Name == "load" && FunctionLibraryHeader.Read(request[^1].ToArray(), out FunctionLibraryHeader header) is null)
        {
            session.Reply.Bulk(header.Name);
        }
        else
        {
            session.Reply.Ok();
        }

        return ExecutionResult.Continue;
    }

    private ExecutionResult Fail(ClientSession session, CommandRow row, string error)
    {
        if (row == _engine.ExecRow && error.StartsWith("UNKNOWNOUTCOME", StringComparison.Ordinal))
        {
            // EXECABORT would say that nothing has changed.
            session.Transaction = null;
            _engine.WatchedKeys.Unwatch(session);
            return _rejections.Reject(session, null, System.Text.Encoding.ASCII.GetBytes(error));
        }

        return _rejections.Reject(session, row, System.Text.Encoding.ASCII.GetBytes(error));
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
            return _engine.Catalog.Submit(session, row, request) is { } change ? HoldBack(session, change) : _runner.Execute(session, row, request, nowMs);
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

    private ExecutionResult HoldBack(ClientSession session, HeldBackRequest request)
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
