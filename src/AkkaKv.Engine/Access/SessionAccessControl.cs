using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Access;

/// <summary>
/// Applies ACL users to connections: logs connections in and out, checks their requests' permissions, and closes them if their user is deleted or loses access
/// to a subscribed channel.
/// </summary>
internal sealed class SessionAccessControl(
    ServerSettings settings, AccessControl access, SessionRegistry sessions, RouterReconnectHistory routers, ClientSessionCloser closer)
{
    /// <summary>Gives the members' identity to a connection that has proved the cluster's secret.</summary>
    public static void LogInMember(ClientSession session) => (session.IsMember, session.IsAuthenticated, session.Account) = (true, true, null);

    /// <summary>Resets the connection to the default user. It counts as authenticated if that user needs no password.</summary>
    public void LogOut(ClientSession session)
    {
        session.IsMember = false;
        session.Account = access.Default;
        session.IsAuthenticated = access.Default.IsOpen;
    }

    /// <summary>Logs the connection in. Returns false, and adds an ACL LOG entry, if the name or password is rejected.</summary>
    public bool TryLogIn(CommandContext context, ReadOnlySpan<byte> user, ReadOnlySpan<byte> password)
    {
        string name = AclByteStringConverter.Of(user);
        ClientSession session = context.Session;
        if (access.Authenticate(name, password) is { } account)
        {
            session.IsMember = false;
            session.Account = account;
            session.IsAuthenticated = true;
            return true;
        }

        AclRequestOrigin origin = session.Transaction is null && !context.IsInTransaction ? AclRequestOrigin.TopLevel : AclRequestOrigin.Transaction;
        LogDenial(session, new AclLogEntry(AclDenialReason.Login, origin, AclByteStringConverter.Of(context.Args[0]), name), context.NowMs);
        return false;
    }

    /// <summary>Checks a request against the connection's user, and records a denial in ACL LOG.</summary>
    public AclDenial CheckAccess(ClientSession session, CommandRow row, in RequestArguments request, AclRequestOrigin origin, int? scriptDatabase = null)
    {
        if (session.Account is not { } user)
        {
            return default;
        }

        AclDenial denial = access.Check(user, row, request, scriptDatabase ?? NextDatabase(session));
        if (!denial.IsAllowed)
        {
            string subject = denial.Argument == 0 ? row.FullName : AclByteStringConverter.Of(request[denial.Argument]);
            LogDenial(session, new AclLogEntry(denial.Reason, origin, subject, user.Name), session.LastInteractionMs);
        }

        return denial;
    }

    /// <summary>Closes the connections of a deleted user. The connection that deleted it is closed after its reply.</summary>
    public void CloseSessionsOf(AclUser user, ClientSession? current)
    {
        routers.UserRemoved(user.Name);
        foreach (ClientSession session in sessions.FindAll(session => session.Account == user))
        {
            LogOut(session);
            session.IsAuthenticated = false;
            if (session == current)
            {
                routers.RecordDeliberateClose(session);
                session.IsClosing = true;
            }
            else
            {
                closer.AbortWithoutReconnect(session, "its user was removed");
            }
        }
    }

    /// <summary>After an ACL change, closes the user's connections that subscribe to a channel that is now forbidden.</summary>
    public void CloseRefusedListeners(AclUser user)
    {
        if (user.HasAllPermissions)
        {
            return;
        }

        foreach (ClientSession session in sessions.FindSubscribers(session => session.Account == user))
        {
            if (session.Subscriptions is { Count: > 0 } subscriptions && !MayKeepSubscriptions(user, subscriptions))
            {
                closer.AbortWithoutReconnect(session, "its user may not listen to one of its channels any more");
            }
        }
    }

    /// <summary>
    /// The database in which the connection's next command will run. In a transaction, the last queued SELECT determines it. EXEC repeats the ACL check for
    /// each command.
    /// </summary>
    private int NextDatabase(ClientSession session) =>
        session.Transaction?.LastSelect is { } select && AclDatabaseRules.TryRead(select.Arguments.View[1], access.DatabaseCount, out int database)
            ? database
            : session.DatabaseIndex;

    private static bool MayKeepSubscriptions(AclUser user, Subscriptions subscriptions) =>
        subscriptions.Channels.All(channel => AccessControl.MayUseChannel(user, channel, isPattern: false))
        && subscriptions.ShardChannels.All(channel => AccessControl.MayUseChannel(user, channel, isPattern: false))
        && subscriptions.Patterns.All(pattern => AccessControl.MayUseChannel(user, pattern, isPattern: true));

    /// <summary>Adds a refusal to ACL LOG.</summary>
    public void LogDenial(ClientSession session, AclLogEntry entry, long nowMs)
    {
        using var client = new ReplyText();
        ClientDescription.Append(client, session, nowMs);
        access.Log.Add(entry, client.ToString(), nowMs, settings.AclLogMaxLength);
    }
}
