using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Eviction;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Migrations;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Scripts;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Keyspace;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Checks;

/// <summary>
/// The checks that every command passes before it runs, in the order of processCommand in Redis 7.0's server.c. Each check (gate) reads only the command's
/// flags and the session and server state, and fails with one well-known error.
/// </summary>
internal sealed class CommandPreconditions(
    KeyValueStore store, ServerSettings settings, IServerControl server, IReplicationControl replication, AccessControl access, MigratingKeys migratingKeys,
    RunningRequest running, ShardScope scope, OtherShards otherShards, CommandPauseState pause, WriteThrottle throttle, QuorumAccessState quorum,
    KeyLocks locks, NewMasterForwarder forwarder, CommandEffects effects, SessionAccessControl logins, LockedKeyCheck keyCheck, SlotOwnershipCheck slotCheck,
    ReplicatedScripts sharedScripts, ScriptEngine scripts, CatalogStatus catalogStatus, MaxMemoryEnforcer memoryLimit)
{
    private const int HugeRequest = 1024 * 1024;

    private const CommandFlags WriteFlags = CommandFlags.Write | CommandFlags.MayReplicate;

    private const CommandFlags DataAccessFlags = WriteFlags | CommandFlags.ReadOnly;

    private readonly CommandRow _debugRow = CommandTable.Default.Find("debug"u8)!;

    /// <summary>Runs the checks that precede a command. Returns the error of the first check that fails; empty if all pass.</summary>
    public ReadOnlySpan<byte> Check(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        if (row == _debugRow && !settings.DebugCommand.Allows(session))
        {
            return CommonErrorReplies.DebugNotAllowed;
        }

        // EXEC is checked with the flags of its queued commands.
        CommandFlags any = FlagsOf(row, request);
        CommandFlags common = any;
        if (row.Has(CommandFlags.NeverQueued) && session.Transaction is { Commands.Count: > 0 } transaction && row == KnownCommands.Exec)
        {
            any |= transaction.AnyFlags;
            common &= transaction.CommonFlags;
        }

        bool fromMaster = session.Kind == SessionKind.Master;
        if (fromMaster && IsAdministration(row) && !ShardSettings.Has(row))
        {
            return CommonErrorReplies.NotFromMaster;
        }

        ReadOnlySpan<byte> closed = CheckUser(session, row, request);
        if (!closed.IsEmpty)
        {
            return closed;
        }

        if (scope.Cluster is { } cluster && !fromMaster && session.Import is null)
        {
            closed = slotCheck.Check(cluster, session, row, request, any);
            if (!closed.IsEmpty)
            {
                return closed;
            }

            if (cluster.AwaitsUsers && catalogStatus.NeedsUsers(session, row, any))
            {
                return CatalogGate.LacksUsers;
            }
        }

        if (session.TakesRedirects && MasterFor(session, any) is { } master)
        {
            return Encoding.UTF8.GetBytes(master);
        }

        // Enforce maxmemory before every command, evicting keys if needed. If memory is still short, refuse commands that may take more, which includes
        // any command queued in a transaction.
        if (settings.MaxMemory > 0 && !memoryLimit.Enforce(nowMs, session.Output.Length) && !fromMaster
            && ((any & CommandFlags.DenyOom) != 0 || (session.Transaction is not null && !row.Has(CommandFlags.NeverQueued)))
            && !ImportMarkerKeys.PassesMemoryLimit(session, row, request))
        {
            return CommonErrorReplies.OutOfMemory;
        }

        if (session.Import?.Failure is { } failure)
        {
            return Encoding.UTF8.GetBytes(failure);
        }

        // If the operating system would refuse the memory, reject the command before it changes anything.
        if ((any & CommandFlags.DenyOom) != 0
            && (store.IsShortOfMemory || (request.RawLength >= HugeRequest && !store.CanAllocate(request.RawLength))))
        {
            return CommonErrorReplies.NoMemory;
        }

        bool needsDisk = !fromMaster && ((any & CommandFlags.Write) != 0 || row == KnownCommands.Ping);
        if (needsDisk && server.RefusesWrites && !replication.IsReplica)
        {
            return CommonErrorReplies.SavingFails;
        }

        if (needsDisk && server.AofWriteError is { } aofError && !replication.IsReplica)
        {
            return Encoding.UTF8.GetBytes(aofError);
        }

        if (row == KnownCommands.Ping && throttle.FailsSentinelPings && IsSentinel(session))
        {
            return "MISCONF The disk of the AOF file does not respond"u8;
        }

        if (session.IsRouted && replication.IsReplica && IsForMaster(row))
        {
            return CommonErrorReplies.ReadOnly;
        }

        if (session.IsRouted && replication.IsFenced && IsForShard(row))
        {
            return CommonErrorReplies.Fenced;
        }

        if (quorum.Refusal is { } refusal && !fromMaster && (any & DataAccessFlags) != 0)
        {
            return refusal;
        }

        if (quorum.WriteRefusal is { } writeRefusal && !fromMaster && (any & WriteFlags) != 0)
        {
            return writeRefusal;
        }

        if ((any & CommandFlags.Write) != 0 && !fromMaster)
        {
            if (replication.IsReplica)
            {
                // Do not reject a write with READONLY during a failover: the failover may still be aborted, so the write waits for the outcome.
                if (settings.ReplicaReadOnly && !replication.IsFailingOver && !forwarder.CanForward(session, row))
                {
                    session.GotReadOnlyError = true;
                    return CommonErrorReplies.ReadOnly;
                }
            }
            else if (replication.IsFenced)
            {
                return CommonErrorReplies.Fenced;
            }
            else if (StandbyWriteRule.FindRefusal(settings, session) is { IsEmpty: false } wrongRole)
            {
                return wrongRole;
            }
            else if (settings.MinReplicasToWrite > 0 && settings.MinReplicasMaxLagSeconds > 0
                && replication.CountReplicasWithin(settings.MinReplicasMaxLagSeconds) < settings.MinReplicasToWrite)
            {
                return CommonErrorReplies.NoReplicas;
            }
        }

        if (session.IsSubscribed && session.Reply.RespVersion == 2 && !row.Has(CommandFlags.SubscribedContext))
        {
            return Encoding.Latin1.GetBytes(
                $"ERR Can't execute '{row.FullName}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context");
        }

        if (!settings.ReplicaServeStaleData && !fromMaster && (common & CommandFlags.Stale) == 0
            && replication.IsReplica && !replication.IsMasterLinkUp)
        {
            return CommonErrorReplies.MasterDown;
        }

        if (effects.Unconfirmed is { AreInDoubt: true } && !fromMaster && (any & (CommandFlags.ReadOnly | CommandFlags.RunsScript)) != 0
            && replication is { IsReplica: true, IsFailingOver: false } && !forwarder.CanForward(session, row))
        {
            return "MASTERDOWN This former master has unconfirmed writes, and serves reads once it has synchronised with its successor"u8;
        }

        if ((common & CommandFlags.Loading) == 0 && !fromMaster && server.Loading is not null)
        {
            return CommonErrorReplies.Loading;
        }

        // Redis treats a MONITOR client as a kind of replica, so it may not access the keyspace either.
        if ((session.Kind == SessionKind.Replica || session.IsMonitor) && (any & (CommandFlags.Write | CommandFlags.ReadOnly | CommandFlags.MayReplicate)) != 0)
        {
            return "ERR Replica can't interact with the keyspace"u8;
        }

        return default;
    }

    /// <summary>The authentication, transaction and ACL checks. They depend only on the client, so they apply even while a script blocks the server.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public ReadOnlySpan<byte> CheckUser(ClientSession session, CommandRow row, in RequestArguments request)
    {
        bool fromMaster = session.Kind == SessionKind.Master;
        if (!session.IsAuthenticated && !fromMaster && session.MustAuthenticate(access) && !row.Has(CommandFlags.NoAuth))
        {
            return CommonErrorReplies.NoAuth;
        }

        if (session.Transaction is not null && row.Has(CommandFlags.NoMulti))
        {
            return CommonErrorReplies.NotInTransaction;
        }

        // Skip the ACL check for a user who has all permissions.
        if (session.Account is { HasAllPermissions: false } && !fromMaster)
        {
            AclDenial denial = logins.CheckAccess(
                session, row, request, session.Transaction is null ? AclRequestOrigin.TopLevel : AclRequestOrigin.Transaction);
            if (!denial.IsAllowed)
            {
                return AclByteStringConverter.Bytes(denial.Error(row));
            }
        }

        return session.OperatorAddress is null || OperatorCommands.Has(row, request) ? default : OperatorCommands.Refusal;
    }

    /// <summary>Whether a request that has just been checked needs other shards or a locked key.</summary>
    private bool NeedsRoundOrLock(ClientSession session, CommandRow row, in RequestArguments request) =>
        (running.MaySpanShards && otherShards.Coordinates(session)) || (locks.Any && keyCheck.StateOf(session, row, request, out _) != LockState.Free);

    /// <summary>
    /// Whether a command is administrative, like SHUTDOWN, REPLICAOF or DEBUG, and therefore refused in the replication stream: only an impostor or a faulty
    /// master would send it. The exceptions are REPLCONF, with which the master requests confirmations, and the slot migration commands of Redis and Valkey,
    /// which are ignored.
    /// </summary>
    private static bool IsAdministration(CommandRow row) =>
        row.Has(CommandFlags.Admin) && !row.Has(CommandFlags.Write) && row.Name is not ("replconf" or "syncslots" or "setslot");

    /// <summary>
    /// Whether a command sent through a router must run on a master, as all but connection-level commands must. Otherwise, until the router learns of a role
    /// change, a replica would serve stale reads and publish to no subscribers.
    /// </summary>
    private bool IsForMaster(CommandRow row) =>
        row == KnownCommands.Exec || row.Name is "wait" or "waitaof"
            || ((row.AllCategories & (AclCategories.Connection | AclCategories.Transaction)) == 0 && !row.Has(CommandFlags.SubscribedContext));

    /// <summary>
    /// The REDIRECT error that sends a client with CLIENT CAPA redirect to the master; null if this server handles the command. During a planned failover
    /// commands wait instead, because the failover may still be aborted.
    /// </summary>
    private string? MasterFor(ClientSession session, CommandFlags flags)
    {
        bool needsMaster = (flags & (session.ReadsReplicas ? CommandFlags.Write : CommandFlags.Write | CommandFlags.ReadOnly)) != 0;
        return needsMaster && scope.Cluster is null && session is { Kind: SessionKind.Normal, IsRouted: false, IsFromFormerTerm: false }
            && replication is { IsReplica: true, IsFailingOver: false } && replication.GetFacts().Master is { } master
            ? string.Create(CultureInfo.InvariantCulture, $"REDIRECT {master.Host}:{master.Port}")
            : null;
    }

    /// <summary>The effective flags of a request. A command that runs a script takes them from the script's declared flags.</summary>
    public CommandFlags FlagsOf(CommandRow row, in RequestArguments request) =>
        row.Has(CommandFlags.RunsScript) ? scripts.FlagsOf(row, request) : row.FlagsAt(settings.RedisVersion);

    /// <summary>Whether CLIENT PAUSE or a failover holds the command back.</summary>
    public bool IsHeldBack(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        if (!pause.IsActive(nowMs) || session.Kind != SessionKind.Normal)
        {
            return false;
        }

        return (pause.HoldsAllCommands(nowMs) && !IsSupervision(session, row, request))
            || MayChange(session, row, request)
            || (quorum.ReadsWait && (FlagsWithTransaction(session, row, request) & DataAccessFlags) != 0)
            || (quorum.ReadsWait && RouterResults.IsQuestion(session, request));
    }

    /// <summary>Whether a pause, a migration, a slot move, a handover or a lock keeps the command from running here now.</summary>
    public bool MustWait(ClientSession session, CommandRow row, in RequestArguments request, long nowMs) =>
        IsHeldBack(session, row, request, nowMs) || (migratingKeys.Any && IsHeldBackByMigration(session, row, request))
        || IsHeldBackByMove(session, row, request) || (forwarder.IsForwarding && IsForSuccessor(session, row, request))
        || NeedsRoundOrLock(session, row, request);

    /// <summary>Whether the <see cref="WriteThrottle"/> applies. A sentinel's hello passes, because its PINGs would wait behind it.</summary>
    public bool IsThrottled(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.Kind == SessionKind.Normal && (session.Transaction is null || row == KnownCommands.Exec) && MayChange(session, row, request)
        && !(row.Name == "publish" && IsSentinel(session)) && !(throttle.AdmitsImport && session.Import is not null);

    /// <summary>Whether the command may change a key that MIGRATE is sending to another server.</summary>
    public bool IsHeldBackByMigration(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.Kind == SessionKind.Normal && MayChange(session, row, request) && migratingKeys.BlocksWrite(session, row, request);

    /// <summary>Whether the command must wait because its keys are in hash slots that are being moved and whose owner is not yet decided.</summary>
    public bool IsHeldBackByMove(ClientSession session, CommandRow row, in RequestArguments request) =>
        scope.Cluster is { HoldsAny: true } cluster && session is { Kind: SessionKind.Normal, Import: null }
        && slotCheck.IsHeld(cluster, session, row, request, FlagsWithTransaction(session, row, request));

    /// <summary>
    /// Whether a node that is now a replica must forward the command to the new master, because the command writes or its client expects to read the master's
    /// data. A transaction is forwarded whole at EXEC.
    /// </summary>
    public bool IsForSuccessor(ClientSession session, CommandRow row, in RequestArguments request) =>
        session is { Kind: SessionKind.Normal, Import: null } && replication.IsReplica && settings.ReplicaReadOnly
            && (session.Transaction is null || row == KnownCommands.Exec)
        && (session.IsFromFormerTerm ? row.MayRevealData : (FlagsWithTransaction(session, row, request) & CommandFlags.Write) != 0);

    /// <summary>
    /// Whether a command is replicated to all nodes of the shard when it is sent through a router. While writes are paused, such a command waits too.
    /// </summary>
    private bool IsForShard(CommandRow row) => ShardSettings.Has(row) || sharedScripts.Has(row);

    private static bool IsSentinel(ClientSession session) => session.Name.StartsWith("sentinel-", StringComparison.Ordinal);

    /// <summary>Whether a member introduces itself or watches this node. If a pause held that back, the node would count as failed.</summary>
    private bool IsSupervision(ClientSession session, CommandRow row, in RequestArguments request) => session.IsMember
        ? !session.IsShardPeer && (FlagsWithTransaction(session, row, request) & DataAccessFlags) == 0
        : session.Router is null && row.FullName == "client|routed";

    private bool MayChange(ClientSession session, CommandRow row, in RequestArguments request)
    {
        return (session.IsRouted && IsForShard(row)) || (FlagsWithTransaction(session, row, request) & WriteFlags) != 0;
    }

    private CommandFlags FlagsWithTransaction(ClientSession session, CommandRow row, in RequestArguments request)
    {
        CommandFlags any = FlagsOf(row, request);
        return row == KnownCommands.Exec && session.Transaction is { } transaction ? any | transaction.AnyFlags : any;
    }
}
