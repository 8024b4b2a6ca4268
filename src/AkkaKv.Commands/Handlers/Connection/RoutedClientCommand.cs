using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// Implements CLIENT ROUTED, with which a router identifies a connection as its own. Once the router has authenticated with the CHALLENGE and TRUST
/// subcommands, or with OPEN on a channel, it may use <see cref="TrustedRouterCommands"/>. The cluster's other processes use CHALLENGE and MEMBER.
/// </summary>
internal sealed class RoutedClientCommand(
    IServerControl server, IReplicationControl replication, SessionRegistry sessions, RouterReconnectHistory routers, ConnectionAdmission admission,
    ClientSessionCloser closer, TrustedRouterCommands trustedRouter, RouterResults results, CrossShardCommands crossShard,
    RoutedSessionRestorer restorer, SessionAccessControl logins)
{
    private const int ChallengeBytes = 16;
    private const int SessionStateAt = 7;

    public void Run(CommandContext context)
    {
        // Refuse CLIENT ROUTED if CLIENT was renamed with rename-command. A router must keep its own clients from sending this command, and would not recognize
        // it under another name.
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
        else if (context.Args.Count >= SessionStateAt && context.IsWord(2, "OPEN"u8) && context.Session.IsUnopenedChannel)
        {
            OpenChannel(context);
        }
        else if (context.Args.Count > 3 && context.IsWord(2, "MEMBER"u8))
        {
            AdmitMember(context);
        }
        else if (context.Args.Count == 4 && context.IsWord(2, "RELAY"u8) && context.Session is { IsMember: true, Router: null })
        {
            Relay(context);
        }
        else if (context.Args.Count == 4 && context.IsWord(2, "SECRETS"u8))
        {
            AnswerSecretRequest(context);
        }
        else if (context.Args.Count == 4 && context.IsWord(2, "ADDRESSES"u8) && context.Session is { IsMember: true, Router: null })
        {
            ExchangeAddresses(context);
        }
        else if (context.Args.Count == 4 && context.IsWord(2, "OPERATOR"u8) && context.Session is { IsMember: true, Router: null })
        {
            HandToOperator(context);
        }
        else if (context.Args.Count > 3 && context.IsWord(2, "CHECK"u8) && context.Session.OperatorAddress is not null)
        {
            trustedRouter.Check(context);
        }
        else if (!crossShard.TryProbe(context)
            && (context.Session.Router is not { } link || !(crossShard.TryRun(context) || trustedRouter.TryRun(context, link))))
        {
            MarkRouted(context);
        }
    }

    /// <summary>
    /// CLIENT ROUTED id: marks the connection as coming from a router, and sets its client id, so that the router's client has the same id on every master.
    /// Only masters serve routed connections: a replica refuses their requests, and the router retries them on the new master.
    /// </summary>
    private void MarkRouted(CommandContext context)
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
        BeginRoutedSession(context);

        // The router of a killed client reconnects to ask why, which must not bring the client's id back into CLIENT LIST.
        if (routers.WasClosedDeliberately(id) || !sessions.TryRename(context.Session, id))
        {
            context.Reply.Error("ERR another connection has that client-id, or this one is in use already"u8);
            return;
        }

        context.Reply.Ok();
    }

    private void BeginRoutedSession(CommandContext context)
    {
        context.Session.IsRouted = true;

        // The router's client may already have written over the router's other connections, so a later WAIT on this session must cover all writes up to the
        // current replication offset.
        context.Session.WriteOffset = replication.Offset;
    }

    private void Challenge(CommandContext context)
    {
        if (!context.Settings.ClusterSecret.Value.IsSet)
        {
            context.Reply.Error("ERR This node has no cluster secret"u8);
            return;
        }

        // Every proof needs a challenge, so the port for applications never leads to the members' identity.
        if (context.Session.OperatorAddress is not null)
        {
            context.Reply.Error("ERR A connection through a router cannot become a member"u8);
            return;
        }

        Span<byte> random = stackalloc byte[ChallengeBytes];
        server.FillRandom(random);
        string name = context.Settings.Addresses.IsEmpty ? "" : MemberProof.NameSeparator + context.Settings.AnnouncedAddress.Host;
        context.Session.RouterChallenge = Convert.ToHexStringLower(random) + name + MemberProof.ChallengeSuffix;
        context.Reply.Bulk(context.Session.RouterChallenge);
    }

    /// <summary>CLIENT ROUTED MEMBER proof…: checks a <see cref="MemberProof"/>. A connection of a router's client never gets the identity.</summary>
    private void AdmitMember(CommandContext context)
    {
        (ClientSession session, ServerSettings settings) = (context.Session, context.Settings);
        string? challenge = session.RouterChallenge;
        session.RouterChallenge = null;
        var asReplica = new HostPort(
            settings.Get(Setting.ReplicaAnnounceHost) is { Length: > 0 } host ? host : settings.AnnouncedAddress.Host,
            settings.Get(Setting.ReplicaAnnouncePort) is not 0 and var port ? port : settings.AnnouncedAddress.Port);
        HostPort present = settings.Addresses.Resolve(settings.AnnouncedAddress);
        string[] addresses = [session.LocalAddress, settings.AnnouncedAddress.ToString(), present.ToString(), asReplica.ToString()];
        if (challenge is null || session.IsRouted || session.Router is not null
            || !MemberProof.IsValid(context.Args.From(3), settings.ClusterSecret.Value, challenge, addresses))
        {
            context.Reply.Error("WRONGPASS The proof does not match this node's cluster secret and address"u8);
            return;
        }

        SessionAccessControl.LogInMember(session);
        if (session.Place == ConnectionPlace.Candidate)
        {
            admission.Recognize(session);
        }

        context.Reply.Ok();
    }

    /// <summary>CLIENT ROUTED OPERATOR address: a router gives up the members' identity for good, before it passes a tool's bytes on.</summary>
    private void HandToOperator(CommandContext context)
    {
        ClientSession session = context.Session;
        (session.OperatorAddress, session.RouterChallenge) = (Encoding.UTF8.GetString(context.Args[3]), null);
        logins.LogOut(session);
        if (session.Place == ConnectionPlace.Reserved)
        {
            context.Reply.Error("ERR max number of clients reached"u8);
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// CLIENT ROUTED RELAY host:port: passes a member's connection on to this shard's master. The address is only compared, so no caller chooses the target.
    /// </summary>
    private static void Relay(CommandContext context)
    {
        string? master = context.Cluster is { } cluster ? cluster.View.Find(cluster.ShardName)?.Master.ToString() : null;
        if (context.IsInScript || !context.IsOnReplica || master != Encoding.UTF8.GetString(context.Args[3]))
        {
            context.Reply.Error("ERR This node is not a replica of that master"u8);
            return;
        }

        context.Session.BecomesRelay = true;
        context.Reply.Ok();
    }

    /// <summary>
    /// CLIENT ROUTED ADDRESSES book: takes the <see cref="AddressBook"/> of a machine that knows this one only by its present address. The reply has this
    /// machine's name and its book.
    /// </summary>
    private static void ExchangeAddresses(CommandContext context)
    {
        (AddressBook own, string name) = (context.Settings.Addresses, context.Settings.AnnouncedAddress.Host);
        if (context.IsInScript || context.Args[3].Length > AddressBook.TextLengthMax
            || AddressBook.Parse(Encoding.Latin1.GetString(context.Args[3])) is not { } theirs)
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
            return;
        }

        own.Merge(theirs, name);
        context.Reply.Array(2);
        context.Reply.Bulk(name);
        context.Reply.Bulk(own.Text);
    }

    /// <summary>CLIENT ROUTED SECRETS request: see <see cref="IMachineSecrets"/>. No user has this right, and neither has a router's channel.</summary>
    private static void AnswerSecretRequest(CommandContext context)
    {
        if (context.IsInScript || context.Session is not { IsMember: true, Router: null })
        {
            context.Reply.Error("NOPERM Only a member of the cluster may use its secrets"u8);
        }
        else if (context.Settings.MachineSecrets?.Answer(Encoding.ASCII.GetString(context.Args[3])) is { } report)
        {
            context.Reply.Bulk(report);
        }
        else
        {
            context.Reply.Error("ERR This node is not a machine of akkakv start, or the request is malformed"u8);
        }
    }

    /// <summary>
    /// CLIENT ROUTED TRUST proof id address local-address age-ms: authenticates a router's connection. The address is that of the router's client; it is empty
    /// if many clients share the connection. The reply contains the node's run id, whether the node had deliberately disconnected that client, and whether the
    /// node is a replica. A member of a quorum adds the id of the <see cref="RouterLink"/>.
    /// The id 0 asks for the members' identity. The master of another shard sends it, and a router on a connection that carries no clients.
    /// </summary>
    private void Trust(CommandContext context)
    {
        (ClientSession session, RequestArguments args) = (context.Session, context.Args);
        string? challenge = session.RouterChallenge;
        session.RouterChallenge = null;
        if (challenge is null || !RouterChallengeResponse.IsValid(args[3], context.Settings.ClusterSecret.Value, challenge))
        {
            context.Reply.Error("WRONGPASS The router's cluster secret differs from this node's"u8);
            return;
        }

        if (!context.TryReadInteger(4, out long id) || !context.TryReadInteger(7, out long ageMs))
        {
            return;
        }

        if (id == 0)
        {
            SessionAccessControl.LogInMember(session);
        }

        if (id != 0 && !TryTakeId(context, id))
        {
            return;
        }

        if (args[5].IsEmpty)
        {
            admission.Recognize(session);
        }

        if (session.Place == ConnectionPlace.Candidate)
        {
            admission.Refuse(session);
            return;
        }

        AdmitRouter(context, args[5], args[6], ageMs, args[5].IsEmpty ? RouterConnectionRole.Shared : RouterConnectionRole.Extra);
        ReplyWithTrust(context);
    }

    /// <summary>
    /// CLIENT ROUTED OPEN id address local-address age-ms [state]: the first request on a channel, whose link has proved the secret. A channel without an
    /// address has the members' identity: it is a router's own or, with the id 0, another master's. A client's channel has a <see cref="ChannelSessionState"/>.
    /// </summary>
    /// <remarks>A refusal ends the channel, because further requests follow without waiting.</remarks>
    private void OpenChannel(CommandContext context)
    {
        (ClientSession session, RequestArguments args) = (context.Session, context.Args);
        session.IsUnopenedChannel = false;
        session.Reply.MarksErrors = true;
        bool isOpen = false;
        if (!DecimalNumber.TryParse(args[3], out long id) || id < 0 || !DecimalNumber.TryParse(args[6], out long ageMs))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (args[4].IsEmpty && args.Count == SessionStateAt)
        {
            OpenMemberChannel(context, isOfRouter: id != 0);
            isOpen = true;
        }
        else if (id != 0 && ChannelSessionState.Read(args.From(SessionStateAt)) is { } state)
        {
            isOpen = TryOpenClientChannel(context, id, ageMs, state);
        }
        else
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }

        session.IsClosing |= !isOpen;
    }

    private void OpenMemberChannel(CommandContext context, bool isOfRouter)
    {
        context.Session.IsRouted = isOfRouter;
        SessionAccessControl.LogInMember(context.Session);
        AdmitRouter(context, address: [], localAddress: [], ageMs: 0, RouterConnectionRole.Shared);
        ReplyWithTrust(context);
    }

    /// <summary>Replies with an error, or with a pair: the reply of TRUST, and the session's user.</summary>
    private bool TryOpenClientChannel(CommandContext context, long id, long ageMs, ChannelSessionState state)
    {
        ClientSession session = context.Session;
        BeginRoutedSession(context);
        if (!TryTakeId(context, id) || (state.IsHome && !admission.TryAdmitChannel(session)))
        {
            return false;
        }

        AdmitRouter(context, context.Args[4], context.Args[5], ageMs, state.IsHome ? RouterConnectionRole.Home : RouterConnectionRole.Extra);
        if (!session.IsDisconnected && !restorer.TryRestore(context, state))
        {
            return false;
        }

        context.Reply.Array(2);
        ReplyWithTrust(context);
        RoutedSessionRestorer.ReplyWithUser(context);
        return !session.IsDisconnected;
    }

    /// <summary>Gives the session the id of the router's client, or replies with an error.</summary>
    private bool TryTakeId(CommandContext context, long id)
    {
        if (sessions.TryRename(context.Session, id))
        {
            return true;
        }

        if (sessions.Find(id) is { IsRouted: true } former)
        {
            closer.Abort(former, "its router has replaced the connection");
        }

        context.Reply.Error("TRYAGAIN The client's former connection is being closed"u8);
        return false;
    }

    /// <summary>Makes the session one of a trusted router.</summary>
    private void AdmitRouter(CommandContext context, ReadOnlySpan<byte> address, ReadOnlySpan<byte> localAddress, long ageMs, RouterConnectionRole role)
    {
        ClientSession session = context.Session;
        session.CreatedAtMs = context.NowMs - ageMs;
        session.Router = new RouterConnectionState(Encoding.UTF8.GetString(address), Encoding.UTF8.GetString(localAddress)) { Role = role };
        session.IsDisconnected = routers.WasClosedDeliberately(session.Id);
        results.Open(session, results.MakeRandomId());
    }

    private void ReplyWithTrust(CommandContext context)
    {
        ClientSession session = context.Session;
        context.Reply.Array(session.Link is null ? 3 : 5);
        context.Reply.Bulk(server.Facts.RunId);
        context.Reply.Integer(session.IsDisconnected ? 1 : 0);
        context.Reply.Integer(context.IsOnReplica ? 1 : 0);
        if (session.Link is { } link)
        {
            context.Reply.Integer(link.Id);
            context.Reply.Integer(results.CoversRenamedCommands ? 1 : 0);
        }
    }
}
