using System.Text;
using AkkaKv.Commands.Execution;
using AkkaKv.Commands.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// Implements CLIENT ROUTED, with which a router identifies a connection as its own. Once the router has authenticated with the CHALLENGE and TRUST
/// subcommands, it may use <see cref="TrustedRouterCommands"/>.
/// </summary>
internal static class RoutedClientCommand
{
    private const int ChallengeBytes = 16;

    public static void Run(CommandContext context)
    {
        // Refuse the command if CLIENT was renamed with rename-command. A router must block CLIENT ROUTED from its own clients, and would not recognize it
        // under another name.
        if (!context.IsWord(0, "CLIENT"u8))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (context.Args.Count == 3 && context.IsWord(2, "CHALLENGE"u8))
        {
            Challenge(context);
        }
        else if (context.Args.Count == 8 && context.IsWord(2, "TRUST"u8))
        {
            Trust(context);
        }
        else if (context.Session.Router is not { } link || !TrustedRouterCommands.TryRun(context, link))
        {
            Introduce(context);
        }
    }

    /// <summary>
    /// CLIENT ROUTED id: marks the connection as a router's, and sets its client id, so that the router's client has the same id at every master. Only a master
    /// serves such a connection: a replica refuses its requests, and the router retries them at the next master.
    /// </summary>
    private static void Introduce(CommandContext context)
    {
        if (context.Args.Count != 3)
        {
            context.WrongArgumentCount();
            return;
        }

        if (!DecimalNumber.TryParse(context.Args[2], out long id) || id < 1)
        {
            context.Reply.Error("ERR client-id should be greater than 0"u8);
            return;
        }

        // Mark the session as routed before changing its id. The change fails if the client's broken connection still holds the id; the router then continues
        // without the id, but still needs the session to count as routed.
        context.Session.IsRouted = true;

        // The routed client may already have written over other connections, so a later WAIT must cover everything up to the current replication offset.
        context.Session.WriteOffset = context.Engine.Replication.Offset;
        if (!context.Engine.Sessions.TryRename(context.Session, id))
        {
            context.Reply.Error("ERR another connection has that client-id, or this one is in use already"u8);
            return;
        }

        context.Reply.Ok();
    }

    private static void Challenge(CommandContext context)
    {
        if (!context.Engine.Settings.ClusterSecret.Value.IsSet)
        {
            context.Reply.Error("ERR This node has no cluster secret"u8);
            return;
        }

        Span<byte> random = stackalloc byte[ChallengeBytes];
        context.Engine.Server.FillRandom(random);
        context.Session.RouterChallenge = Convert.ToHexStringLower(random);
        context.Reply.Bulk(context.Session.RouterChallenge);
    }

    /// <summary>
    /// CLIENT ROUTED TRUST proof id address local-address age-ms: authenticates a router. An empty address means that many of the router's clients share the
    /// connection. The reply contains the node's run id, whether the client was deliberately disconnected, and whether the node is a replica.
    /// </summary>
    private static void Trust(CommandContext context)
    {
        (ClientSession session, CommandEngine engine, RequestArguments args) = (context.Session, context.Engine, context.Args);
        string? challenge = session.RouterChallenge;
        session.RouterChallenge = null;
        if (challenge is null || !RouterChallengeResponse.IsValid(args[3], engine.Settings.ClusterSecret.Value, challenge))
        {
            context.Reply.Error("WRONGPASS The router's cluster secret differs from this node's"u8);
            return;
        }

        if (!context.TryReadInteger(4, out long id) || !context.TryReadInteger(7, out long ageMs))
        {
            return;
        }

        if (!engine.Sessions.TryRename(session, id))
        {
            if (engine.Sessions.Find(id) is { IsRouted: true } former)
            {
                engine.Closing.Abort(former, "its router has replaced the connection");
            }

            context.Reply.Error("TRYAGAIN The client's former connection is being closed"u8);
            return;
        }

        session.CreatedAtMs = context.NowMs - ageMs;
        session.Router = new RouterConnectionState(Encoding.UTF8.GetString(args[5]), Encoding.UTF8.GetString(args[6]))
        {
            Role = args[5].IsEmpty ? RouterConnectionRole.Shared : RouterConnectionRole.Extra,
        };
        context.Reply.Array(3);
        context.Reply.Bulk(engine.Server.Facts.RunId);
        context.Reply.Integer(engine.Routers.WasDismissed(id) ? 1 : 0);
        context.Reply.Integer(engine.Replication.IsReplica ? 1 : 0);
    }
}
