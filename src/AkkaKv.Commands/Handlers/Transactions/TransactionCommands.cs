using AkkaKv.Definitions;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Transactions;

/// <summary>MULTI, EXEC, DISCARD, WATCH, UNWATCH.</summary>
internal sealed class TransactionCommands(WatchedKeys watchedKeys, TransactionRunner runner)
{
    public static void Multi(CommandContext context)
    {
        if (context.Session.Transaction is not null)
        {
            context.Reply.Error("ERR MULTI calls can not be nested"u8);
            return;
        }

        context.Session.Transaction = new Transaction();
        context.Reply.Ok();
    }

    public void Discard(CommandContext context)
    {
        if (context.Session.Transaction is null)
        {
            context.Reply.Error("ERR DISCARD without MULTI"u8);
            return;
        }

        End(context);
        context.Reply.Ok();
    }

    public void Exec(CommandContext context)
    {
        ClientSession session = context.Session;
        if (session.Transaction is not { } transaction)
        {
            context.Reply.Error("ERR EXEC without MULTI"u8);
            return;
        }

        if (transaction.IsBroken)
        {
            End(context);
            context.Reply.Error(CommonErrorReplies.ExecAbort, ErrorKind.Aborted);
            return;
        }

        bool isStale = session.Watched.IsDirty || WatchedKeys.HasExpired(session, context.Store, context.NowMs);
        End(context);
        if (isStale)
        {
            context.Reply.NullArray();
            return;
        }

        context.Reply.Array(transaction.Commands.Count);
        runner.Run(transaction);
    }

    public void Watch(CommandContext context)
    {
        if (context.Session.Transaction is not null)
        {
            context.Reply.Error("ERR WATCH inside MULTI is not allowed"u8);
            return;
        }

        if (context is { Session: { Link: not null, Watched.Count: 0 }, MayWait: true, Cluster: { DelaysWatches: true, OwnMove: { } move } }
            && context.Args.ToList().Skip(1).Any(key => move.Has(context.Cluster.SlotOf(key))))
        {
            context.Block(new BlockedBySlotMove(new OwnedRequestArguments(context.Args)) { DeadlineMs = long.MaxValue });
            return;
        }

        // Once a watched key has changed, the transaction will fail, so watching more keys is pointless.
        if (!context.Session.Watched.IsDirty)
        {
            for (int i = 1; i < context.Args.Count; i++)
            {
                watchedKeys.Watch(context.Session, context.Database, context.Args[i], context.NowMs);
            }
        }

        context.Reply.Ok();
    }

    public void Unwatch(CommandContext context)
    {
        watchedKeys.Unwatch(context.Session);
        context.Reply.Ok();
    }

    private void End(CommandContext context)
    {
        context.Session.Transaction = null;
        watchedKeys.Unwatch(context.Session);
    }
}
