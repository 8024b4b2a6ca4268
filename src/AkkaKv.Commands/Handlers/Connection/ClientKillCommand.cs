using System.Text;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>CLIENT KILL: by address as in old versions, or by filters that must all hold.</summary>
internal sealed class ClientKillCommand(
    SessionRegistry sessions, AccessControl access, RouterReconnectHistory routers, DemotedMasterClients demotedClients, ClientSessionCloser closer)
{
    public void Run(CommandContext context)
    {
        RequestArguments args = context.Args;
        if (args.Count == 3)
        {
            string address = Encoding.UTF8.GetString(args[2]);
            if (Close(context, filter: null, session => session.ShownAddress == address) == 0)
            {
                context.Reply.Error("ERR No such client"u8);
            }
            else
            {
                context.Reply.Ok();
            }

            return;
        }

        if (ClientFilter.Read(context, access, skipsOwn: true) is not { } filter)
        {
            return;
        }

        bool isFromSentinel = context.Session.IsSentinel;

        // After a role change, a sentinel sends CLIENT KILL so that clients look up the master again. Skip clients that find the master by themselves or
        // already know this node's role, because closing them would lose their requests in flight.
        context.Reply.Integer(Close(
            context,
            filter,
            session => filter.Matches(session) && !(isFromSentinel && (session.DetectsRoleChanges || demotedClients.KnowsRole(session)))));
    }

    private int Close(CommandContext context, ClientFilter? filter, Func<ClientSession, bool> chosen)
    {
        if (!context.Session.IsSentinel)
        {
            routers.RecordKill(chosen);
        }

        int closed = 0;
        foreach (ClientSession session in filter?.FindAll(sessions) ?? sessions.FindAll(chosen))
        {
            // CLIENT KILL normally matches a router's client only on the shard that shows it in CLIENT LIST. A filter for blocked clients must match on other
            // shards too, because only the shard where the client is blocked knows that it is.
            bool counts = RouterReconnectHistory.IsListedFor(context.Session, session)
                || (filter is { WantsBlocked: true } && session.Router is { Role: RouterConnectionRole.Extra });

            // An application that disconnects "all other clients" does not mean the sentinels and the slot moves.
            bool isSpared = context.Session.IsRouted && session.IsClusterClient;

            // Until its router hears of the kill, a client that is blocked at another shard could still be given an element.
            bool waitsHere = session is { Router.Role: RouterConnectionRole.Extra, Blocked: not null };
            if (session.IsClosing || !(counts || waitsHere) || isSpared || !chosen(session))
            {
                continue;
            }

            closed += counts ? 1 : 0;
            if (session == context.Session)
            {
                // A client that kills itself still gets the reply.
                routers.RecordDeliberateClose(session);
                session.IsClosing = true;
            }
            else
            {
                closer.AbortWithoutReconnect(session, "CLIENT KILL");
            }
        }

        return closed;
    }
}
