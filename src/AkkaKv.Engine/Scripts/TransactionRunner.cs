using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Statistics;

namespace AkkaKv.Engine.Scripts;

/// <summary>Runs the commands that a client has queued since MULTI.</summary>
internal sealed class TransactionRunner(
    ServerStatistics statistics, CommandEffects effects, CommandContext context, SessionAccessControl logins, CommandRunner runner, ScriptAttempt attempt)
{
    /// <summary>Runs the queued commands from inside EXEC, and propagates them as one transaction.</summary>
    public void Run(Transaction transaction)
    {
        int lastScript = FindLastScript(transaction);
        context.IsInTransaction = true;
        effects.BeginGroup();
        attempt.BeginRun();
        try
        {
            for (int index = 0; index < transaction.Commands.Count && !attempt.IsDiscarded; index++)
            {
                QueuedCommand queued = transaction.Commands[index];
                context.Args = queued.Arguments.View;
                if (IsStillAllowed(queued) && attempt.Admits(queued.Row, isBeforeScript: index < lastScript))
                {
                    runner.Call(context.Session, queued.Row, queued.Arguments.View);
                }
            }
        }
        finally
        {
            attempt.EndRun();

            // End the propagated transaction even after an internal error: the earlier commands have changed the store, and the next request must not become
            // part of this transaction.
            effects.EndGroup();
            effects.PropagateNothing();
            context.IsInTransaction = false;
        }
    }

    private static int FindLastScript(Transaction transaction)
    {
        int index = (transaction.AnyFlags & CommandFlags.RunsScript) == 0 ? -1 : transaction.Commands.Count - 1;
        while (index >= 0 && !transaction.Commands[index].Row.Has(CommandFlags.RunsScript))
        {
            index--;
        }

        return index;
    }

    /// <summary>Repeats the ACL check for a queued command; writes the error reply if it now fails.</summary>
    private bool IsStillAllowed(QueuedCommand queued)
    {
        ClientSession session = context.Session;
        if (session.Account is null or { HasAllPermissions: true } || session.Kind == SessionKind.Master)
        {
            return true;
        }

        AclDenial denial = logins.CheckAccess(session, queued.Row, queued.Arguments.View, AclRequestOrigin.Transaction);
        if (!denial.IsAllowed)
        {
            session.Reply.Error(denial.ErrorInExec());
            statistics.RecordError(session.Reply.LastErrorCode);
        }

        return denial.IsAllowed;
    }
}
