using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.CrossShard;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Maintenance;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Propagation;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Engine.Tracking;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Dispatch;

/// <summary>Takes one request from its arrival to its reply, and then serves the clients that it has unblocked.</summary>
internal sealed class RequestExecutor(
    IServerControl server, SessionRegistry sessions, RunningRequest running, ResultRecorder recorder, TrackingTable trackingTable,
    BlockingKeyWaitQueues awaitedKeys, WritableReplicaKeyExpiry replicaExpiry, ConnectionAdmission admission, BlockedSessions waiting,
    ClientSessionCloser closer, AccessClocks clocks, CommandRunner runner, BlockedCommandRunner blockedCommands, RequestsAwaitingDisk diskRequests,
    RepliesAwaitingDisk diskReplies, RunningScript runningScript, CatalogGate catalogGate, CrossShardDispatcher crossShardDispatcher,
    BackgroundWork backgroundWork, RequestDispatcher dispatcher) : IHeldRequestExecutor
{
    /// <summary>Executes one request of <paramref name="session"/>; the reply goes to its output.</summary>
    /// <param name="session">The session that sent the request.</param>
    /// <param name="request">The request; it is not kept, so its buffer may be reused afterwards.</param>
    /// <param name="nowMs">The current time in Unix milliseconds.</param>
    /// <param name="follows">
    /// Whether this request directly follows another executed request. Its timing then starts where the previous request ended, which saves one of two clock
    /// reads.
    /// </param>
    public ExecutionResult Execute(ClientSession session, in RequestArguments request, long nowMs, bool follows = false)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        if (session.Place == ConnectionPlace.Candidate && admission.Screen(session, request) is { } refused)
        {
            return refused;
        }

        if (running.IsExecuting)
        {
            throw new InvalidOperationException("The engine was entered while it executes a command.");
        }

        running.IsExecuting = true;
        try
        {
            session.LastInteractionMs = nowMs;
            backgroundWork.NoteRequest();
            clocks.SetEntryClock(nowMs);
            session.BeginReply();
            runner.Begin(follows);
            long replied = session.Output.Length;
            ExecutionResult result = dispatcher.Dispatch(session, request, nowMs);
            if (session.Link is { RegistrationId: not 0 })
            {
                recorder.EndRequest(session, replied, isAnswered: result != ExecutionResult.Blocked);
            }

            SessionTraffic traffic = session.Traffic;
            traffic.Requests++;
            traffic.Pipelines += follows ? 0 : 1;
            traffic.RequestBytes += CommandCallCost.SizeOf(request);
            traffic.ReplyBytes += Math.Max(0, session.Output.Length - replied);
            result = diskReplies.Begun is null ? result : diskReplies.Block(result, replied);
            if (awaitedKeys.HasReady)
            {
                // Serve blocked clients at the command's start time plus its run time, because the clock is frozen during a transaction or script. Otherwise a
                // key that expired in the meantime could be served.
                blockedCommands.ServeAwaitedKeys(nowMs + runner.ElapsedMs);
            }

            replicaExpiry.EndCommand();
            return session.Kind == SessionKind.Replica && !session.Output.IsEmpty ? EndReplica(session) : result;
        }
        finally
        {
            running.IsExecuting = false;
            diskReplies.Begun = null;
            sessions.Recount(session);
            waiting.EndOverdue(nowMs);
            trackingTable.EndCommand();
            waiting.ResumeReady(nowMs);
        }
    }

    /// <summary>
    /// The link and the number of the router's request that is running, if any. Another thread may ask, and can trust an answer that stays the same.
    /// </summary>
    public (long Link, long Number)? FindRunningRequest() =>
        (running.IsExecuting || running.IsInRound) && runner.RunningSession is { Link: { } link } ? (link.Id, link.RequestsSinceProof) : null;

    /// <summary>
    /// Executes a request while a long-running script makes the server answer BUSY. Call it only from <see cref="IServerControl.ServeWhileBusy"/>. Few commands
    /// are allowed: killing the script, transaction control and logging in.
    /// </summary>
    public ExecutionResult ExecuteWhileBusy(ClientSession session, in RequestArguments request, long nowMs)
    {
        if (session.IsClosing)
        {
            return ExecutionResult.Close;
        }

        if (session.Place == ConnectionPlace.Candidate && admission.Screen(session, request) is { } refused)
        {
            return refused;
        }

        if (!runningScript.IsBusy)
        {
            throw new InvalidOperationException("No script has run for long.");
        }

        session.LastInteractionMs = nowMs;
        session.BeginReply();
        ExecutionResult result = dispatcher.DispatchWhileBusy(session, request, runningScript.IsEval);
        return session.Kind == SessionKind.Replica && !session.Output.IsEmpty ? EndReplica(session) : result;
    }

    /// <summary>
    /// Runs a postponed request. If it throws, only its own client is disconnected; the other postponed requests and the client currently being served are not
    /// affected.
    /// </summary>
    public ExecutionResult ExecuteHeldBack(ClientSession session, HeldBackRequest request, long nowMs)
    {
        (diskRequests.Current, crossShardDispatcher.Resumed) = (request as BlockedOnPreparation, request as BlockedOnShards);
        catalogGate.Resumed = request is BlockedOnCatalog wait && (wait.IsAgreed || wait.RunsFirst || wait.Error is not null) ? wait : null;
        try
        {
            return Execute(session, request.Request.View, nowMs);
        }
        catch (Exception e)
        {
            server.Log(3, $"A request that was held back failed inside the server; its client is disconnected: {e}");
            closer.Abort(session, "an internal error occurred");
            return ExecutionResult.Blocked;
        }
        finally
        {
            (diskRequests.Current, catalogGate.Resumed, crossShardDispatcher.Resumed) = (null, null, null);
        }
    }

    /// <summary>
    /// Disconnects a replica whose command produced a reply, as Redis does. The reply would corrupt the replication stream on that connection.
    /// </summary>
    private ExecutionResult EndReplica(ClientSession session)
    {
        server.Log(3, $"Replica generated a reply to command '{session.LastCommand?.FullName ?? "<unknown>"}', disconnecting it: {session.Address}");
        closer.Abort(session, "a replica asked for a reply");
        return ExecutionResult.Close;
    }
}
