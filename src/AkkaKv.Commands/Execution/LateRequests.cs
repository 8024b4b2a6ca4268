using System.Buffers;
using AkkaKv.Commands.Sessions;
using AkkaKv.Commands.Table;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Execution;

/// <summary>
/// Requests of clients that come too late for a master which has given its role away in order. The successor executes them, and each client has its answer before its connection ends. Libraries look for the
/// new master by themselves then; but a request that fails they leave to the application, and queues lose jobs by it.
/// </summary>
internal sealed class LateRequests(CommandEngine engine)
{
    private long _untilMs;

    /// <summary>Whether there is a successor, and clients may not have heard of it.</summary>
    public bool AreTaken { get; private set; }

    /// <summary>How many clients wait for the successor's answer.</summary>
    public int Waiting { get; private set; }

    /// <summary>The successor has taken over.</summary>
    public void Begin(long untilMs) => (AreTaken, _untilMs) = (engine.Server.PassesOn, untilMs);

    /// <summary>Time passes.</summary>
    public void Cron(long nowMs) => AreTaken &= nowMs < _untilMs && engine.Replication.IsReplica;

    /// <summary>
    /// Whether a command of that client can be executed elsewhere. One that may wait cannot: what it gets at last might find nobody. Nor can a script that the client has loaded here: it would be told that there is
    /// none.
    /// </summary>
    public bool Takes(ClientSession session, CommandRow row) => !row.Has(CommandFlags.Blocking) && row.Name is not ("evalsha" or "evalsha_ro") && Takes(session);

    /// <summary>
    /// Whether the client can be served through here: its connection has nothing that the successor would have to know. That executes the request with the rights of this node, so the client must have all of
    /// them: what a script does is checked only there. Nor is anything gained where the library repeats the request.
    /// </summary>
    public bool Takes(ClientSession session) => AreTaken && (session.Account is null or { MayEverything: true }) && !RepeatingLibraries.Has(session.LibraryName)
        && session is { Kind: SessionKind.Normal, FindsMasterItself: false, Import: null, IsSubscribed: false, IsMonitor: false, Tracking: null, ReplyMode: ReplyMode.On, Watched.Count: 0 };

    /// <summary>The client takes this server for the master, and what it asks cannot be passed on: the lost connection makes it look for another one.</summary>
    public ExecutionResult SendAway(ClientSession session)
    {
        engine.Closing.Close(session, "the server is a master no longer");
        return ExecutionResult.Close;
    }

    /// <summary>Sends a request to the successor, and lets its client wait for the answer.</summary>
    public void PassOn(ClientSession session, in Arguments request)
    {
        RequestEffects effects = RepeatableCommands.EffectsOf(session.LastCommand!, request, isInTransaction: false);
        foreach (QueuedCommand queued in session.Transaction?.Commands ?? [])
        {
            effects |= RepeatableCommands.EffectsOf(queued.Row, queued.Arguments.View, isInTransaction: true);
        }

        var late = new LateRequest(session, request) { Effects = effects };
        Waiting++;
        engine.Block(session, new BlockedBySuccessor(late) { DeadlineMs = long.MaxValue });
        engine.Server.PassOn(late);
    }

    /// <summary>The successor has answered, or cannot be asked.</summary>
    /// <param name="late">The request.</param>
    /// <param name="reply">The answer; empty: there is none.</param>
    /// <param name="wasSent">Whether it may have been executed.</param>
    public void End(LateRequest late, ReadOnlySpan<byte> reply, bool wasSent)
    {
        Waiting--;
        ClientSession session = late.Session;
        if (session.Blocked is not BlockedBySuccessor waiting || waiting.Request != late)
        {
            return;
        }

        // What the client may do was checked here; it is the node that may not do it there.
        if (!reply.IsEmpty && !reply.StartsWith("-NOPERM"u8) && !reply.StartsWith("-NOAUTH"u8))
        {
            session.Output.Write(reply);
            if (session.Host.HasMoreInput)
            {
                // It has asked for more already, which would be lost.
                (session.IsFormer, session.Transaction) = (true, null);
                engine.Waiting.Finish(session);
                return;
            }
        }
        else if (reply.IsEmpty && wasSent && late.Effects == RequestEffects.Unrepeatable)
        {
            session.Reply.Error("UNKNOWNOUTCOME The master has changed and did not answer; the command may or may not have been executed"u8);
        }

        engine.Closing.Close(session, "the server is a master no longer");
    }
}
