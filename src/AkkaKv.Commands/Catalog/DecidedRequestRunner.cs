using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Checks;
using AkkaKv.Engine.Dispatch;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Catalog;

/// <summary>Ends a request whose change of the catalog the sentinels have agreed on or refused.</summary>
internal readonly struct DecidedRequestRunner(CommandEngine engine, RequestDispatcher dispatcher)
{
    /// <summary>
    /// Runs a request whose change the other nodes already have. It must not be refused in words that invite a retry, or wait and be planned again.
    /// </summary>
    /// <remarks>A transaction with writes comes here only if <see cref="PendingWriteCollector.RunsFirst"/> cannot take it.</remarks>
    public ExecutionResult? ExecuteAgreed(BlockedOnCatalog agreed, CommandRow row, in RequestArguments request, long nowMs)
    {
        const string Partial = "UNKNOWNOUTCOME The cluster has taken the change of its catalog, but this node could not finish the request";
        ClientSession session = agreed.Session;
        CommandPreconditions gates = dispatcher.Preconditions;
        bool touchesData = row != KnownCommands.Exec ? !row.Has(CommandFlags.Admin)
            : session.Transaction!.Commands.Any(queued => !queued.Row.Has(CommandFlags.Admin));
        if (touchesData && (!gates.Check(session, row, request, nowMs).IsEmpty || gates.MustWait(session, row, request, nowMs)
            || (row == KnownCommands.Exec && (session.Watched.IsDirty || MayStopScript(session)))))
        {
            if (row == KnownCommands.Exec || IndexDropRequest.DeletesDocuments(row, request) == true || row.Name is "ft.dictadd" or "ft.dictdel")
            {
                return Fail(session, row, Partial);
            }

            if (row.Module == BuiltInModule.Search || (session.IsRouted && row.Parent is not null))
            {
                return AnswerFromCatalog(session, row, request);
            }

            // A command that was sent directly has only released entries of the catalog. A flush has yet to delete its keys, here or at the next master.
            bool runsLater = engine.Replication.IsReplica || gates.MustWait(session, row, request, nowMs);
            return runsLater || row.Parent is not null ? null : Fail(session, row, Partial);
        }

        (long start, int errors) = (session.Output.Length, session.Reply.ErrorCount);
        ExecutionResult result = dispatcher.Runner.Execute(session, row, request, nowMs);
        if (row != KnownCommands.Exec && session.Reply.ErrorCount > errors && session.Output.Length > start)
        {
            session.Output.Truncate(start);
            session.Reply.Error(Partial, ErrorKind.UnknownOutcome);
        }

        engine.Catalog.Collector.Merge(agreed.PlannedKeys);
        return result;
    }

    /// <summary>Whether a script of the transaction could meet a key that this shard cannot serve. After the agreement it could not begin again.</summary>
    private bool MayStopScript(ClientSession session) => (session.Transaction!.AnyFlags & CommandFlags.RunsScript) != 0
        && engine.Cluster is { } cluster && (cluster.HoldsAny || cluster.ClosedPrefix is not null || (session.IsRouted && !cluster.OwnsAll));

    /// <summary>Answers an agreed change of a library or index without running it. The shard's next master that may write takes it from the catalog.</summary>
    private static ExecutionResult AnswerFromCatalog(ClientSession session, CommandRow row, in RequestArguments request)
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

    /// <summary>Answers a request with an error instead of running it.</summary>
    public ExecutionResult Fail(ClientSession session, CommandRow row, string error)
    {
        if (row == KnownCommands.Exec && error.StartsWith("UNKNOWNOUTCOME", StringComparison.Ordinal))
        {
            // EXECABORT would say that nothing has changed.
            session.Transaction = null;
            engine.WatchedKeys.Unwatch(session);
            return dispatcher.Rejections.Reject(session, null, Encoding.ASCII.GetBytes(error));
        }

        return dispatcher.Rejections.Reject(session, row, Encoding.ASCII.GetBytes(error));
    }
}
