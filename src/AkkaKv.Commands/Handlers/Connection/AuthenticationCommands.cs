using System.Text;
using AkkaKv.Commands.Catalog;
using AkkaKv.Commands.Handlers.Server;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>AUTH and HELLO. The password of the default user is <c>requirepass</c>, unless its rules say otherwise.</summary>
internal sealed class AuthenticationCommands(AccessControl access, SessionAccessControl logins, CatalogRequests catalog)
{
    public void Auth(CommandContext context)
    {
        switch (context.Args.Count)
        {
            case 2 or 3 when context.Session.IsMember:
                // A member sends its ordinary login without waiting to hear whether it needs one.
                context.Reply.Ok();
                return;
            case 2 when access.Default.NeedsNoPassword:
                context.Reply.Error(
                    "ERR AUTH <password> called without any password configured for the default user. Are you sure your configuration is correct?"u8);
                return;
            case 2:
                if (Authenticate(context, "default"u8, context.Args[1]))
                {
                    context.Reply.Ok();
                }

                return;
            case 3:
                if (Authenticate(context, context.Args[1], context.Args[2]))
                {
                    context.Reply.Ok();
                }

                return;
            default:
                context.Reply.Error(CommonErrorReplies.Syntax);
                return;
        }
    }

    public void Hello(CommandContext context)
    {
        ClientSession session = context.Session;
        RequestArguments args = context.Args;
        int version = session.Reply.RespVersion;
        if (args.Count > 1)
        {
            if (!DecimalNumber.TryParse(args[1], out long asked))
            {
                context.Reply.Error("ERR Protocol version is not an integer or out of range"u8);
                return;
            }

            if (asked is < 2 or > 3)
            {
                context.Reply.Error("NOPROTO unsupported protocol version"u8);
                return;
            }

            version = (int)asked;
        }

        // All options are validated before any takes effect, except AUTH: a correct password logs in at once.
        string? name = null;
        for (int i = 2; i < args.Count; i++)
        {
            int left = args.Count - 1 - i;
            if (context.IsWord(i, "AUTH"u8) && left >= 2)
            {
                if (!Authenticate(context, args[i + 1], args[i + 2]))
                {
                    return;
                }

                i += 2;
            }
            else if (context.IsWord(i, "SETNAME"u8) && left >= 1)
            {
                if (!ClientNameValidator.TryRead(args[++i], out name))
                {
                    context.Reply.Error(ClientNameValidator.Invalid);
                    return;
                }
            }
            else
            {
                context.Reply.Error($"ERR Syntax error in HELLO option '{Encoding.Latin1.GetString(args[i])}'");
                return;
            }
        }

        if (context.MustAuthenticate)
        {
            string option = context.Settings.RepliesAsRedis8 ? "HELLO <proto> AUTH" : "HELLO AUTH";
            context.Reply.Error(
                $"NOAUTH HELLO must be called with the client already authenticated, otherwise the {option} <user> <pass> option can be used to "
                    + "authenticate the client and select the RESP protocol version at the same time");
            return;
        }

        session.Name = name ?? session.Name;
        session.Reply.RespVersion = version;
        WriteHelloReply(context, session, version);
    }

    private static void WriteHelloReply(CommandContext context, ClientSession session, int version)
    {
        ReplyWriter reply = context.Reply;
        var zone = context.Settings.Get(Setting.AvailabilityZone);
        reply.Map(zone.Length == 0 ? 7 : 8);
        reply.Field("server"u8, "redis"u8);
        reply.Field("version"u8, context.Settings.RedisVersion.Number());
        reply.Field("proto"u8, version);
        reply.Field("id"u8, session.Id);
        reply.Field("mode"u8, context.VisibleCluster is null ? "standalone"u8 : "cluster"u8);
        reply.Bulk("role"u8);

        // Always report "master" to a client that comes through a router. It may have reached a master that was just demoted, and "replica" would make its
        // client library stop writing.
        reply.Bulk(context.IsOnReplica && session.Router is null ? "replica"u8 : "master"u8);
        reply.Bulk("modules"u8);
        ModuleCommands.List(context);
        if (zone.Length == 0)
        {
            return;
        }

        reply.Field("availability_zone"u8, zone);
    }

    private bool Authenticate(CommandContext context, ReadOnlySpan<byte> user, ReadOnlySpan<byte> password)
    {
        if (logins.TryLogIn(context, user, password))
        {
            return true;
        }

        // While this node still waits for the cluster-wide settings, do not report a wrong password: those settings may define the user.
        if (catalog.MayLackUsers)
        {
            context.Reply.Error(CatalogGate.LacksUsers, context.IfWholeReply(ErrorKind.NotServing));
        }
        else
        {
            context.Reply.Error(CommonErrorReplies.WrongPass);
        }

        return false;
    }
}
