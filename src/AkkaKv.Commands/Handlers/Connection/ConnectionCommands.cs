using AkkaKv.Commands.Handlers.Keys;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Channels;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Ownership;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.Tracking;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>PING, ECHO, SELECT, QUIT, RESET.</summary>
internal sealed class ConnectionCommands(
    SessionAccessControl logins, PubSubHub pubSub, TrackingTable trackingTable, SlotOwnership ownership, WatchedKeys watchedKeys, MonitorModeSessions monitors)
{
    public static void Ping(CommandContext context)
    {
        if (context.Args.Count > 2)
        {
            context.WrongArgumentCount();
            return;
        }

        // A subscribed RESP2 client expects every reply in the format of a pub/sub message.
        if (context.Session.IsSubscribed && context.Reply.RespVersion == 2)
        {
            context.Reply.Array(2);
            context.Reply.Bulk("pong"u8);
            context.Reply.Bulk(context.Args.Count == 2 ? context.Args[1] : default);
        }
        else if (context.Args.Count == 2)
        {
            context.Reply.Bulk(context.Args[1]);
        }
        else
        {
            context.Reply.SimpleString("PONG"u8);
        }
    }

    public static void Echo(CommandContext context) => context.Reply.Bulk(context.Args[1]);

    public static void Select(CommandContext context)
    {
        if (!context.TryReadDatabase(1, out Database database))
        {
            return;
        }

        context.Session.DatabaseIndex = database.Index;
        context.Database = database;
        context.Reply.Ok();
    }

    public static void Quit(CommandContext context)
    {
        context.Reply.Ok();
        context.Session.IsClosing = true;
    }

    public void Reset(CommandContext context)
    {
        ClientSession session = context.Session;
        ReplyWriter reply = session.Reply;
        session.Transaction = null;
        watchedKeys.Unwatch(session);
        pubSub.RemoveSession(session);
        trackingTable.Disable(session);
        ownership.Notices.Set(session, wants: false);
        if (session.IsMonitor)
        {
            monitors.Remove(session);
        }

        session.DatabaseIndex = 0;
        session.Name = "";
        session.IsNoEvict = false;
        session.IsNoTouch = false;
        session.Fieldsets = null;
        session.ReadsReplicas = false;
        session.IsImportSource = false;
        session.FollowedGeneration = 0;
        session.ReplyMode = ReplyMode.On;
        logins.LogOut(session);
        reply.Muted = false;
        reply.RespVersion = 2;
        reply.SimpleString("RESET"u8);
    }
}
