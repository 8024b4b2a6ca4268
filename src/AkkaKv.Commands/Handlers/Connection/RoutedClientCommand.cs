using AkkaKv.Commands.Execution;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// CLIENT ROUTED id: a router opens this connection for a client of its own. The client keeps its number at every master; and it wants the master and nobody else: a replica executes nothing of it, which its
/// error proves, so that the router can ask the next master.
/// </summary>
internal static class RoutedClientCommand
{
    public static void Run(CommandContext context)
    {
        if (!DecimalNumber.TryParse(context.Args[2], out long id) || id < 1)
        {
            context.Reply.Error("ERR client-id should be greater than 0"u8);
            return;
        }

        // The client's broken connection may still hold the number. The router then goes on without it, and relies on all the rest.
        context.Session.IsRouted = true;

        // What the client wrote at an earlier master came before this connection.
        context.Session.WriteOffset = context.Engine.Replication.Offset;
        if (!context.Engine.Sessions.TryRename(context.Session, id))
        {
            context.Reply.Error("ERR another connection has that client-id, or this one is in use already"u8);
            return;
        }

        context.Reply.Ok();
    }
}
