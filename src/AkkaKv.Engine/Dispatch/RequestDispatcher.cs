using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Checks;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Dispatch;

/// <summary>Dispatches a request: finds its command, runs the pre-execution checks, and then rejects, holds, queues or runs it.</summary>
internal sealed class RequestDispatcher(
    IReplicationControl replication, EngineModules modules, MigratingKeys migratingKeys, RunningRequest running, ShardScope scope, WriteThrottle throttle,
    BlockedSessions waiting, NewMasterForwarder forwarder, CommandRunner runner, RequestsAwaitingDisk diskRequests,
    RunningScript runningScript, RequestsAwaitingRedirection redirections, CatalogGate catalogGate, RequestRejections rejections,
    CommandPreconditions preconditions, CrossShardDispatcher crossShardDispatcher)
{
    public CommandRunner Runner => runner;

    public RequestRejections Rejections => rejections;

    public CommandPreconditions Preconditions => preconditions;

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
                return rejections.UnknownSubcommand(session, request);
            }
        }

        // Storing a reference calls the garbage collector's write barrier, which a comparison avoids.
        if (session.LastCommand != row)
        {
            session.ReportedCommand = row == KnownCommands.Routed ? session.ReportedCommand ?? session.LastCommand : null;
            session.LastCommand = row;
        }

        if (row is null)
        {
            return DispatchUnknown(session, request, nowMs);
        }

        if (!row.AcceptsCount(request.Count))
        {
            return rejections.WrongArgumentCount(session, row);
        }

        if (session.Link is { } link && (link.IsHalted || link.LastUnkeptRead > link.Acknowledged) && MustRunLater(link, row))
        {
            return rejections.Reject(session, row, CommonErrorReplies.MustRunLater);
        }

        if (catalogGate.NeedsAttention && catalogGate.Dispatch(session, row, request, nowMs) is { } result)
        {
            return result;
        }

        ReadOnlySpan<byte> closed = preconditions.Check(session, row, request, nowMs);
        if (!closed.IsEmpty)
        {
            if (session.Kind == SessionKind.Master && closed.SequenceEqual(CommonErrorReplies.NoMemory))
            {
                replication.Diverged();
            }

            if (session.Kind == SessionKind.Normal && redirections.Holds(closed))
            {
                return waiting.Postpone(session, new BlockedBySlotMove(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
            }

            if (session.IsFromFormerTerm && closed.SequenceEqual(CommonErrorReplies.ReadOnly))
            {
                return forwarder.Disconnect(session);
            }

            return rejections.Reject(session, row, closed);
        }

        if (preconditions.IsHeldBack(session, row, request, nowMs))
        {
            return waiting.Postpone(session, new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (throttle.IsOn && preconditions.IsThrottled(session, row, request))
        {
            return throttle.Refusal is { } refusal
                ? rejections.Reject(session, row, refusal)
                : waiting.Postpone(session, new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue, IsThrottled = true });
        }

        if (throttle.AwaitsRoom && IsHeldBackAsLarge(session, row, request))
        {
            var held = new BlockedByPause(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue, IsThrottled = true, IsLarge = true };
            return waiting.Postpone(session, held);
        }

        if (migratingKeys.Any && preconditions.IsHeldBackByMigration(session, row, request))
        {
            return waiting.Postpone(session, new BlockedByMigration(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (scope.Cluster is { HoldsAny: true } && preconditions.IsHeldBackByMove(session, row, request))
        {
            return waiting.Postpone(session, new BlockedBySlotMove(new OwnedRequestArguments(request)) { DeadlineMs = long.MaxValue });
        }

        if (forwarder.IsForwarding && preconditions.IsForSuccessor(session, row, request))
        {
            if (!forwarder.CanForward(session, row))
            {
                return forwarder.Disconnect(session);
            }

            forwarder.Forward(session, request);
            running.HasBlocked = false;
            return ExecutionResult.Blocked;
        }

        if (TryQueue(session, row, request))
        {
            return ExecutionResult.Continue;
        }

        if (row == KnownCommands.Routed && BundleAdmission.IsBundle(session, request))
        {
            return crossShardDispatcher.DispatchBundle(session, request, nowMs);
        }

        if ((crossShardDispatcher.NeedsAttention || crossShardDispatcher.FollowsRule(session, row, request))
            && crossShardDispatcher.Dispatch(session, row, request, nowMs) is { } taken)
        {
            return taken;
        }

        bool mayWait = row.Has(CommandFlags.Admin) || row.ChangesCatalog
            || (session.Transaction is { } open && ((open.AnyFlags & CommandFlags.Admin) != 0 || open.ChangesCatalog));
        return mayWait && session.Kind == SessionKind.Normal
            ? ExecuteWhenPrepared(session, row, request, nowMs)
            : row.Has(CommandFlags.RunsScript) || row == KnownCommands.Exec ? crossShardDispatcher.ExecuteInPlace(session, row, request, nowMs)
            : row.Module == BuiltInModule.TimeSeries && RuleUses.IsStageWithLatest(row, request)
                ? crossShardDispatcher.ExecuteStage(session, row, request, nowMs)
            : runner.Execute(session, row, request, nowMs);
    }

    /// <summary>Halts a link at a write behind a large read. A router's own commands and the queueing of a transaction go on during a halt.</summary>
    /// <summary>A round that begins again has passed the gate before, and an import is what makes room.</summary>
    private bool IsHeldBackAsLarge(ClientSession session, CommandRow row, in RequestArguments request)
    {
        long bytes = BlockedSessions.SizeOf(session, request);
        return LargeWriteGate.IsLarge(bytes) && preconditions.IsThrottled(session, row, request) && session.Import is null
            && crossShardDispatcher.Resumed?.Session != session && !throttle.LargeWrites.TryPass(bytes);
    }

    private static bool MustRunLater(RouterLink link, CommandRow row)
    {
        bool isInTransaction = link.Session.Transaction is not null;
        bool hasEffect = isInTransaction ? row == KnownCommands.Exec : row.Publishes || row.HasRecordedResult;
        link.IsHalted |= hasEffect && link.RegistrationId != 0;
        return link.IsHalted && (hasEffect || (!isInTransaction && row.Keys.Count > 0 && !row.Has(CommandFlags.SubscribedContext)));
    }

    private ExecutionResult ExecuteWhenPrepared(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        // A request that returns from the catalog was prepared before it went there. Another wait would send it there again.
        RequestsAwaitingDisk files = diskRequests;
        BlockedOnPreparation? resumed = files.Current, wait = resumed ?? (catalogGate.IsRunningFirst ? null : files.Begin(session, row, request));
        if (wait is { Missing: > 0 })
        {
            return resumed is null ? waiting.Postpone(session, wait) : rejections.Reject(session, row, RequestsAwaitingDisk.Overdue);
        }

        files.Current = wait;
        try
        {
            return catalogGate.Submit(session, row, request) is { } change ? waiting.Postpone(session, change)
                : row == KnownCommands.Exec ? crossShardDispatcher.ExecuteInPlace(session, row, request, nowMs)
                : runner.Execute(session, row, request, nowMs);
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

        transaction.Add(row, preconditions.FlagsOf(row, request), request);
        session.Reply.SimpleString("QUEUED"u8);
        return true;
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
                ? rejections.UnknownSubcommand(session, request)
                : rejections.Unknown(session, request);
        }

        if (!row.AcceptsCount(request.Count))
        {
            return rejections.WrongArgumentCount(session, row);
        }

        ReadOnlySpan<byte> closed = preconditions.CheckUser(session, row, request);
        if (closed.IsEmpty && (!row.Has(CommandFlags.AllowBusy) || (row.Name == "shutdown" && !IsWithoutSaving(request))))
        {
            closed = CommonErrorReplies.BusyWith(isEval);
        }

        if (!closed.IsEmpty)
        {
            return rejections.Reject(session, row, closed);
        }

        if (TryQueue(session, row, request))
        {
            return ExecutionResult.Continue;
        }

        int errors = session.Reply.ErrorCount;
        runner.CallNested(session, row, request);
        if (row.Name == "shutdown" && session.Reply.ErrorCount == errors)
        {
            // Kill the running script even if it has written data: the server is shutting down without saving, so the partial writes are discarded anyway.
            runningScript.Kill("ERR The server is shutting down");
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
        foreach (EngineModule module in modules.All)
        {
            if (module.DispatchUnknown(session, request, nowMs) is { } result)
            {
                return result;
            }
        }

        return rejections.Unknown(session, request);
    }
}
