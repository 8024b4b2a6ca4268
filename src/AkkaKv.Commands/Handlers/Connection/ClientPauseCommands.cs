using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>CLIENT PAUSE, UNPAUSE and UNBLOCK.</summary>
internal sealed class ClientPauseCommands(SessionRegistry sessions, CommandCallRecorder calls, BlockedSessions blockedSessions, CommandPauseState pause)
{
    public void Pause(CommandContext context)
    {
        bool allCommands = true;
        if (context.Args.Count > 4)
        {
            context.WrongSubcommand();
            return;
        }

        if (context.Args.Count == 4)
        {
            allCommands = context.IsWord(3, "ALL"u8);
            if (!allCommands && !context.IsWord(3, "WRITE"u8))
            {
                context.Reply.Error("ERR CLIENT PAUSE mode must be WRITE or ALL"u8);
                return;
            }
        }

        if (!TryReadTimeout(context, 2, out long timeoutMs))
        {
            return;
        }

        long untilMs = timeoutMs > long.MaxValue - context.NowMs ? long.MaxValue : context.NowMs + timeoutMs;
        pause.Begin(untilMs, allCommands, context.NowMs);
        context.Reply.Ok();
    }

    public void Unpause(CommandContext context)
    {
        pause.End();
        context.Reply.Ok();
    }

    public void Unblock(CommandContext context)
    {
        bool withError = false;
        if (context.Args.Count == 4)
        {
            withError = context.IsWord(3, "ERROR"u8);
            if (!withError && !context.IsWord(3, "TIMEOUT"u8))
            {
                context.Reply.Error("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR"u8);
                return;
            }
        }
        else if (context.Args.Count > 4)
        {
            context.WrongSubcommand();
            return;
        }

        if (!context.TryReadInteger(2, out long id))
        {
            return;
        }

        ClientSession? session = sessions.Find(id);
        if (session?.Blocked is not { CanBeUnblocked: true } blocked)
        {
            context.Reply.Integer(0);
            return;
        }

        if (withError)
        {
            session.Reply.Error("UNBLOCKED client unblocked via CLIENT UNBLOCK"u8, ErrorKind.Unblocked);
            context.Statistics.RecordError(session.Reply.LastErrorCode);
            calls.RecordAbortedWait(session, failed: true);
            blockedSessions.Finish(session);
        }
        else
        {
            blockedSessions.TimeOut(session, blocked);
        }

        context.Reply.Integer(1);
    }

    /// <summary>Parses a timeout in milliseconds by the rules of all blocking commands.</summary>
    public static bool TryReadTimeout(CommandContext context, int index, out long timeoutMs)
    {
        if (!DecimalNumber.TryParse(context.Args[index], out timeoutMs))
        {
            return context.Refuse("ERR timeout is not an integer or out of range"u8);
        }

        if (timeoutMs < 0)
        {
            return context.Refuse("ERR timeout is negative"u8);
        }

        return !context.RefusesAsTooLong(timeoutMs);
    }
}
