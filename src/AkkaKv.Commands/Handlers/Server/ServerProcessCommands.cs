using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Server;

/// <summary>The commands on the process as a whole: SHUTDOWN, SAVE, BGSAVE, BGREWRITEAOF, LASTSAVE, MONITOR, LOLWUT.</summary>
internal sealed class ServerProcessCommands(
    IServerControl server, ScriptEngine scripts, BlockedSessions blockedSessions, CommandPauseState pause, MonitorModeSessions monitors)
{
    public void Shutdown(CommandContext context)
    {
        bool? save = null;
        bool now = false;
        bool force = false;
        bool abort = false;
        bool safe = false;
        bool failover = false;
        for (int i = 1; i < context.Args.Count; i++)
        {
            if (context.IsWord(i, "NOSAVE"u8) && save != true)
            {
                save = false;
            }
            else if (context.IsWord(i, "SAVE"u8) && save != false)
            {
                save = true;
            }
            else if (context.IsWord(i, "NOW"u8))
            {
                now = true;
            }
            else if (context.IsWord(i, "FORCE"u8))
            {
                force = true;
            }
            else if (context.IsWord(i, "ABORT"u8))
            {
                abort = true;
            }
            else if (context.IsWord(i, "SAFE"u8))
            {
                safe = true;
            }
            else if (context.IsWord(i, "FAILOVER"u8))
            {
                // SHUTDOWN FAILOVER needs no extra work: every master that stops tries to hand its role to a replica.
                failover = true;
            }
            else
            {
                context.Reply.Error(CommonErrorReplies.Syntax);
                return;
            }
        }

        if (abort && (save is not null || now || force || safe || failover))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        if (safe && !force && IsMasterOfSlots(context))
        {
            server.Log(3, "SHUTDOWN SAFE is refused, because this node is the master of a shard with slots. Fail over first, or add FORCE.");
            context.Reply.Error("ERR Errors trying to SHUTDOWN. Check logs."u8);
            return;
        }

        bool killsScript = scripts.Running.IsBusy;
        string? error = server.Shutdown(new ShutdownOptions(save, now, force, abort) { KillsScript = killsScript });
        if (error is not null)
        {
            context.Reply.Error(error);
        }
        else if (abort)
        {
            blockedSessions.FailShutdowns();
            context.Reply.Ok();
        }
        else if (pause.IsForShutdown && !killsScript)
        {
            context.Block(new BlockedByShutdown { DeadlineMs = long.MaxValue });
        }
    }

    public void Save(CommandContext context)
    {
        if (server.Save(SaveKind.Foreground).Error is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.Ok();
    }

    public void SaveInBackground(CommandContext context)
    {
        if (context.Args.Count == 2 && context.IsWord(1, "CANCEL"u8))
        {
            CancelSave(context);
            return;
        }

        if (context.Args.Count > 2 || (context.Args.Count == 2 && !context.IsWord(1, "SCHEDULE"u8)))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        // Inside a transaction, BGSAVE is only scheduled. A transaction enters the replication stream when it ends, so a snapshot taken halfway through would
        // match no replication offset.
        SaveKind kind = context.Args.Count == 2 ? SaveKind.BackgroundOrLater : SaveKind.Background;
        SaveResult result = server.Save(context.IsInTransaction ? SaveKind.Later : kind);
        if (result.Error is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.SimpleString(result.IsScheduled ? "Background saving scheduled"u8 : "Background saving started"u8);
    }

    public void RewriteAof(CommandContext context)
    {
        SaveResult result = server.RewriteAof();
        if (result.Error is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.SimpleString(
            result.IsScheduled ? "Background append only file rewriting scheduled"u8 : "Background append only file rewriting started"u8);
    }

    public void LastSave(CommandContext context) => context.Reply.Integer(server.GetPersistence().LastSaveSeconds);

    public void Monitor(CommandContext context)
    {
        if (context.IsInTransaction)
        {
            context.Reply.Error("ERR MONITOR isn't allowed for DENY BLOCKING client"u8);
            return;
        }

        if (!context.Session.IsMonitor)
        {
            monitors.Add(context.Session);
        }

        context.Reply.Ok();
    }

    public void Lolwut(CommandContext context)
    {
        if (context.Args.Count > 2 && context.IsWord(1, "VERSION"u8) && !DecimalNumber.TryParse(context.Args[2], out _))
        {
            context.Reply.Error(CommonErrorReplies.NotAnInteger);
            return;
        }

        string text = $"AkkaKv {server.Facts.ProductVersion}, speaking Redis {context.Settings.RedisVersion.Number()}\n";
        context.Reply.Verbatim(Encoding.ASCII.GetBytes(text), "txt"u8);
    }

    private static bool IsMasterOfSlots(CommandContext context) =>
        !context.IsOnReplica && context.Cluster is { } cluster && cluster.View.HasOrAwaitsSlots(cluster.ShardName);

    private void CancelSave(CommandContext context)
    {
        SaveResult result = server.CancelSave();
        if (result.Error is { } error)
        {
            context.Reply.Error(error);
            return;
        }

        context.Reply.SimpleString(result.IsScheduled ? "Scheduled background saving cancelled"u8 : "Background saving cancelled"u8);
    }
}
