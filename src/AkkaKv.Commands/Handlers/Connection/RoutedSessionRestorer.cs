using AkkaKv.Commands.Catalog;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>Gives the session of a trusted router's client the user and the settings that another master has accepted.</summary>
internal sealed class RoutedSessionRestorer(AccessControl access, RouterReconnectHistory routers, CatalogRequests catalog, CommandHandlerTable handlers)
{
    /// <summary>Writes the name of the session's user and whether it has a password, or null before a login.</summary>
    public static void ReplyWithUser(CommandContext context)
    {
        if (context.MustAuthenticate)
        {
            context.Reply.NullBulk();
        }
        else
        {
            context.Reply.Array(2);
            context.Reply.Bulk(AclByteStringConverter.Bytes(context.Session.User));
            context.Reply.Integer(context.Session.Account is { NeedsNoPassword: false } ? 1 : 0);
        }
    }

    /// <summary>Applies a client's whole state without a reply. If a part is refused, it replies with an error, and the session must end.</summary>
    public bool TryRestore(CommandContext context, ChannelSessionState state)
    {
        if (IsWaitingForUsers(context) || (state.Login is { } login && !TryLogIn(context, login.View)))
        {
            return false;
        }

        int errors = context.Reply.ErrorCount;
        context.Reply.Muted = true;
        foreach (OwnedRequestArguments setting in state.Settings)
        {
            Replay(context, setting.View);
        }

        context.Reply.Muted = false;
        if (context.Reply.ErrorCount == errors)
        {
            return true;
        }

        context.Reply.Error("ERR This node refuses a setting of the client's session"u8);
        return false;
    }

    /// <summary>Logs the session in, or replies with an error. As in Redis, a later change of the password does not invalidate a login.</summary>
    /// <param name="context">The running request.</param>
    /// <param name="login">The user's name, the milliseconds since the client has logged in, and PASSWORD or NOPASS.</param>
    public bool TryLogIn(CommandContext context, in RequestArguments login)
    {
        string name = AclByteStringConverter.Of(login[0]);
        if (!DecimalNumber.TryParse(login[1], out long ageMs))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return false;
        }

        // A shard that lost its passwords in a restart accepts any login. So a login that was accepted without a password must not be honoured on this shard if
        // the user still has a password here.
        bool isUnproven = login[2].SequenceEqual("NOPASS"u8) && !routers.HaveUsersChangedWithin(ageMs);
        if (access.Find(name) is null && catalog.MayLackUsers)
        {
            context.Reply.Error(CatalogGate.LacksUsers);
            return false;
        }

        if (access.Find(name) is not { } user || routers.WasRemovedWithin(name, ageMs) || (isUnproven && !user.NeedsNoPassword))
        {
            context.Reply.Error(CommonErrorReplies.WrongPass);
            return false;
        }

        (context.Session.Account, context.Session.IsAuthenticated) = (user, true);
        return true;
    }

    /// <summary>Whether this node does not know the users yet. If so, it replies with an error.</summary>
    public bool IsWaitingForUsers(CommandContext context)
    {
        bool waits = catalog.AwaitsUsers;
        if (waits)
        {
            context.Reply.Error(CatalogGate.LacksUsers);
        }

        return waits;
    }

    /// <summary>Runs a request that changes the session, whatever its user may do. It runs at once, even inside a transaction.</summary>
    public void Replay(CommandContext context, in RequestArguments request)
    {
        if (CommandTable.Default.FindForCall(request) is not { MayRevealData: false, IsRunnable: true } row || !row.AcceptsCount(request.Count))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        RequestArguments whole = context.Args;
        RouterConnectionState router = context.Session.Router!;
        (context.Args, router.IsReplaying) = (request, true);
        try
        {
            handlers[row](context);
        }
        finally
        {
            (context.Args, router.IsReplaying) = (whole, false);
        }
    }
}
