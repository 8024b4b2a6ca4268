using AkkaKv.Commands.Handlers.Streams;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Placement;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Protocol;

namespace AkkaKv.Commands.Handlers.Connection;

/// <summary>
/// The CLIENT ROUTED subcommands that a router uses to maintain its clients' state on this node. The router must know the cluster's secret; the connection's
/// user needs no ACL permission for them.
/// </summary>
internal sealed class TrustedRouterCommands(
    IServerControl server, IReplicationControl replication, SessionRegistry sessions, ScriptEngine scripts, AccessControl access, SessionAccessControl logins,
    RouterReconnectHistory routers, QuorumAccessState quorum, RoutedSessionRestorer restorer, RouterResultCommands results,
    RouterWatchCommands watches, ShardPlacement placement, WriteThrottle throttle)
{
    private const int FirstArgument = 3;

    /// <summary>Runs a CLIENT ROUTED subcommand that is reserved for trusted routers. Returns false for any other request.</summary>
    public bool TryRun(CommandContext context, RouterConnectionState link)
    {
        int count = context.Args.Count - FirstArgument;
        if (count == 3 && context.IsWord(2, "USER"u8))
        {
            LogIn(context);
        }
        else if (count == 0 && context.IsWord(2, "WHOAMI"u8))
        {
            ReplyWithUser(context);
        }
        else if (count == 1 && context.IsWord(2, "HOME"u8))
        {
            link.Role = context.IsWord(FirstArgument, "YES"u8) ? RouterConnectionRole.Home : RouterConnectionRole.Extra;
            sessions.Census.Update(context.Session);
            context.Reply.Ok();
        }
        else if (count == 0 && context.IsWord(2, "LINK"u8) && context.Session.IsMember)
        {
            // A session cannot end inside a long script.
            link.BecomesLink = !context.IsInScript;
            context.Reply.Integer(link.BecomesLink ? 1 : 0);
        }
        else if (count == 1 && context.IsWord(2, "KILLED"u8) && DecimalNumber.TryParse(context.Args[FirstArgument], out long unlistedMs))
        {
            context.Reply.Integer(routers.WasKilledWithin(context.Session, unlistedMs) ? 1 : 0);
        }
        else if (count > 0 && context.IsWord(2, "DO"u8))
        {
            restorer.Replay(context, context.Args.From(FirstArgument));
        }
        else if (count > 0 && context.IsWord(2, "CHECK"u8))
        {
            Check(context);
        }
        else if (count == 1 && context.IsWord(2, "SCRIPT"u8))
        {
            LoadScript(context);
        }
        else if (count == 1 && context.IsWord(2, "KEEPSCRIPT"u8))
        {
            KeepScript(context);
        }
        else if (count == 1 && context.IsWord(2, "LASTID"u8))
        {
            ReplyWithLastId(context);
        }
        else if (count > 0 && context.IsWord(2, "REGISTER"u8))
        {
            results.Register(context);
        }
        else if (count == 2 && context.IsWord(2, "OUTCOME"u8))
        {
            results.Outcome(context);
        }
        else if (count == 0 && context.IsWord(2, "INVALIDATE"u8))
        {
            context.Reply.Integer(context.Effects.TryInvalidateRedirected(context.Session) ? 1 : 0);
        }
        else if (count == 0 && context.IsWord(2, "POSITION"u8))
        {
            watches.Position(context);
        }
        else if (count % 2 == 1 && context.IsWord(2, "REWATCH"u8))
        {
            watches.Rewatch(context);
        }
        else if (count % 2 == 0 && context.IsWord(2, "REPORT"u8))
        {
            Report(context);
        }
        else
        {
            return false;
        }

        return true;
    }

    /// <summary>CLIENT ROUTED USER name age-ms PASSWORD|NOPASS: logs the connection in as a user that the router's client has authenticated as.</summary>
    private void LogIn(CommandContext context)
    {
        if (!restorer.IsWaitingForUsers(context) && restorer.TryLogIn(context, context.Args.From(FirstArgument)))
        {
            context.Reply.Ok();
        }
    }

    /// <summary>CLIENT ROUTED WHOAMI: replies with the connection's user.</summary>
    private void ReplyWithUser(CommandContext context)
    {
        if (!restorer.IsWaitingForUsers(context))
        {
            RoutedSessionRestorer.ReplyWithUser(context);
        }
    }

    /// <summary>
    /// CLIENT ROUTED CHECK <c>command</c>: replies OK if the ACL allows the connection's user to run the given command. The command is not executed.
    /// </summary>
    public void Check(CommandContext context)
    {
        RequestArguments request = context.Args.From(FirstArgument);
        if (CommandTable.Default.FindForCall(request) is not { } row || !row.AcceptsCount(request.Count))
        {
            context.Reply.Error(CommonErrorReplies.Syntax);
        }
        else if (context.MustAuthenticate)
        {
            context.Reply.Error(CommonErrorReplies.NoAuth);
        }
        else if (logins.CheckAccess(context.Session, row, request, AclRequestOrigin.TopLevel) is { IsAllowed: false } denial)
        {
            context.Reply.Error(AclByteStringConverter.Bytes(denial.Error(row)));
        }
        else
        {
            context.Reply.Ok();
        }
    }

    /// <summary>
    /// CLIENT ROUTED SCRIPT text: caches a script that a client has loaded on another shard. The script is sent to replicas only when it is called.
    /// </summary>
    private void LoadScript(CommandContext context)
    {
        if (context.IsInScript)
        {
            context.Reply.Error(CommonErrorReplies.BusyWith(isEval: true));
            return;
        }

        ScriptCache cache = scripts.Cache;
        ScriptDigest digest = ScriptDigest.Of(context.Args[FirstArgument]);
        if (cache.Find(digest) is null && cache.Add(digest, context.Args[FirstArgument], isEvictable: true, out string? error) is null)
        {
            context.Reply.Error(error!);
            return;
        }

        context.Reply.Ok();
    }

    /// <summary>CLIENT ROUTED KEEPSCRIPT sha1: exempts a script from eviction, because a client has loaded it with SCRIPT LOAD.</summary>
    private void KeepScript(CommandContext context)
    {
        ScriptCache cache = scripts.Cache;
        if (cache.Find(context.Args[FirstArgument]) is { } script)
        {
            cache.Keep(script);
        }

        context.Reply.Ok();
    }

    /// <summary>
    /// CLIENT ROUTED LASTID key: replies with the id that <c>$</c> currently stands for in XREAD, so that the router can resume the blocked read on another
    /// master. Null if this node does not serve the key.
    /// </summary>
    private void ReplyWithLastId(CommandContext context)
    {
        ReadOnlySpan<byte> key = context.Args[FirstArgument];
        if (context.IsInScript || context.IsOnReplica || server.Loading is not null || !context.Owns(key))
        {
            context.Reply.NullBulk();
            return;
        }

        StreamReadReport.ReplyWithLastId(context, context.Database, key);
    }

    /// <summary>
    /// CLIENT ROUTED REPORT [id command]…: a router reports that the listed clients have been active on other connections, with each one's last command. The
    /// reply contains the settings that the router must apply to its clients, followed by flags that describe this master's ACL rules and say whether it serves
    /// reads and writes, and whether the router should send REGISTER.
    /// </summary>
    private void Report(CommandContext context)
    {
        for (int i = FirstArgument; i < context.Args.Count; i += 2)
        {
            if (DecimalNumber.TryParse(context.Args[i], out long id) && sessions.Find(id) is { Router: not null, Blocked: null } session)
            {
                session.LastInteractionMs = context.NowMs;
                session.ReportedCommand = CommandTable.Default.FindServed(context.Args[i + 1]);
            }
        }

        ClientOutputLimit normal = ClientOutputLimits.Of(context.Settings, "normal");
        ClientOutputLimit pubSub = ClientOutputLimits.Of(context.Settings, "pubsub");
        ReadOnlySpan<long> settings =
        [
            context.Settings.IdleTimeoutSeconds, context.Settings.ProtoMaxBulkLength, context.Settings.QueryBufferLimit,
            normal.HardBytes, normal.SoftBytes, normal.SoftSeconds, pubSub.HardBytes, pubSub.SoftBytes, pubSub.SoftSeconds,
            access.Users.Any(user => user.Selectors.Count > 0 || user.Root is { AllKeys: false, Keys.Count: > 0 }) ? 1 : 0,
            quorum.Refusal is not null ? 1 : 0,
            quorum is { Refusal: null, WriteRefusal: null } && server.Loading is null && !replication.IsReplica
                && context.Cluster is not { ShardName.Length: 0 } && !scripts.Running.IsBusy && throttle.Refusal is null
                && replication is { QuorumGeneration: null } or { LeadsQuorum: true }
                && replication.GetFacts() is { Lease: null or { Right: MasterWritePermission.Granted } } or { Quorum.ServesWithoutLease: true } ? 1 : 0,
            access.Find("default") is { IsOpen: true, HasAllPermissions: true } ? 1 : 0,
            results.WantsRegister(context.Session) ? 1 : 0,
        ];
        bool hasHadRules = placement.State.Generation > 0;
        context.Reply.Array(settings.Length + (hasHadRules ? 2 : 0));
        foreach (long setting in settings)
        {
            context.Reply.Integer(setting);
        }

        if (hasHadRules)
        {
            context.Reply.Integer(placement.State.Generation);
            context.Reply.Bulk(placement.Rules.ToString());
        }
    }
}
