using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Catalog;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Results;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;

namespace AkkaKv.Engine.Execution;

/// <summary>
/// The checks that every command passes before it runs, in the order of processCommand in Redis 7.0's server.c. Each check (gate) reads only the command's
/// flags and the session and server state, and fails with one well-known error.
/// </summary>
internal sealed class CommandPreconditions
{
    private const int HugeRequest = 1024 * 1024;

    private const CommandFlags WriteFlags = CommandFlags.Write | CommandFlags.MayReplicate;

    private const CommandFlags DataAccessFlags = WriteFlags | CommandFlags.ReadOnly;

    private readonly CommandEngine _engine;

    private readonly CommandRow _debugRow;

    private readonly SlotOwnershipCheck _slots;

    public CommandPreconditions(CommandEngine engine)
    {
        _engine = engine;
        _debugRow = engine.Table.Find("debug"u8)!;
        _slots = new SlotOwnershipCheck(engine);
    }

    /// <summary>Runs the checks that precede a command. Returns the error of the first check that fails; empty if all pass.</summary>
    public ReadOnlySpan<byte> Check(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        ServerSettings settings = _engine.Settings;
        IReplicationControl replication = _engine.Replication;
        if (row == _debugRow && !settings.DebugCommand.Allows(session))
        {
            return CommonErrorReplies.DebugNotAllowed;
        }

        // EXEC is checked with the flags of its queued commands.
        CommandFlags any = FlagsOf(row, request);
        CommandFlags common = any;
        if (row.Has(CommandFlags.NeverQueued) && session.Transaction is { Commands.Count: > 0 } transaction && row == _engine.ExecRow)
        {
            any |= transaction.AnyFlags;
            common &= transaction.CommonFlags;
        }

        bool fromMaster = session.Kind == SessionKind.Master;
        if (fromMaster && IsAdministration(row) && !_engine.ShardSettings.Has(row))
        {
            return CommonErrorReplies.NotFromMaster;
        }

        ReadOnlySpan<byte> closed = CheckUser(session, row, request);
        if (!closed.IsEmpty)
        {
            return closed;
        }

        if (_engine.Cluster is { } cluster && !fromMaster && session.Import is null)
        {
            closed = _slots.Check(cluster, session, row, request, any);
            if (!closed.IsEmpty)
            {
                return closed;
            }

            if (cluster.AwaitsUsers && _engine.CatalogGate.NeedsUsers(session, row, any))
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
        if (settings.MaxMemory > 0 && !_engine.MemoryLimit.Enforce(nowMs, session.Output.Length) && !fromMaster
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
            && (_engine.Store.IsShortOfMemory || (request.RawLength >= HugeRequest && !_engine.Store.CanAllocate(request.RawLength))))
        {
            return CommonErrorReplies.NoMemory;
        }

        bool needsDisk = !fromMaster && ((any & CommandFlags.Write) != 0 || row == _engine.PingRow);
        if (needsDisk && _engine.Server.RefusesWrites && !replication.IsReplica)
        {
            return CommonErrorReplies.SavingFails;
        }

        if (needsDisk && _engine.Server.AofWriteError is { } aofError && !replication.IsReplica)
        {
            return Encoding.UTF8.GetBytes(aofError);
        }

        if (row == _engine.PingRow && _engine.Throttle.FailsSentinelPings && IsSentinel(session))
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

        if (_engine.Shard.Refusal is { } refusal && !fromMaster && (any & DataAccessFlags) != 0)
        {
            return refusal;
        }

        if (_engine.Shard.WriteRefusal is { } writeRefusal && !fromMaster && (any & WriteFlags) != 0)
        {
            return writeRefusal;
        }

        if ((any & CommandFlags.Write) != 0 && !fromMaster)
        {
            if (replication.IsReplica)
            {
                // Do not reject a write with READONLY during a failover: the failover may still be aborted, so the write waits for the outcome.
                if (settings.ReplicaReadOnly && !replication.IsFailingOver && !_engine.SuccessorForwarder.CanForward(session, row))
                {
                    session.GotReadOnlyError = true;
                    return CommonErrorReplies.ReadOnly;
                }
            }
            else if (replication.IsFenced)
            {
                return CommonErrorReplies.Fenced;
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

        if (_engine.Unconfirmed is { AreInDoubt: true } && !fromMaster && (any & (CommandFlags.ReadOnly | CommandFlags.RunsScript)) != 0
            && replication is { IsReplica: true, IsFailingOver: false } && !_engine.SuccessorForwarder.CanForward(session, row))
        {
            return "MASTERDOWN This former master has unconfirmed writes, and serves reads once it has synchronised with its successor"u8;
        }

        if ((common & CommandFlags.Loading) == 0 && !fromMaster && _engine.Server.Loading is not null)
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
        if (!session.IsAuthenticated && !fromMaster && _engine.MustAuthenticate(session) && !row.Has(CommandFlags.NoAuth))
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
            AclDenial denial = _engine.Logins.CheckAccess(
                session, row, request, session.Transaction is null ? AclRequestOrigin.TopLevel : AclRequestOrigin.Transaction);
            if (!denial.IsAllowed)
            {
                return AclByteStringConverter.Bytes(denial.Error(row));
            }
        }

        return default;
    }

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
        row == _engine.ExecRow || row.Name is "wait" or "waitaof"
            || ((row.AllCategories & (AclCategories.Connection | AclCategories.Transaction)) == 0 && !row.Has(CommandFlags.SubscribedContext));

    /// <summary>
    /// The REDIRECT error that sends a client with CLIENT CAPA redirect to the master; null if this server handles the command. During a planned failover
    /// commands wait instead, because the failover may still be aborted.
    /// </summary>
    private string? MasterFor(ClientSession session, CommandFlags flags)
    {
        IReplicationControl replication = _engine.Replication;
        bool needsMaster = (flags & (session.ReadsReplicas ? CommandFlags.Write : CommandFlags.Write | CommandFlags.ReadOnly)) != 0;
        return needsMaster && _engine.Cluster is null && session is { Kind: SessionKind.Normal, IsRouted: false, IsFromFormerTerm: false }
            && replication is { IsReplica: true, IsFailingOver: false } && replication.GetFacts().Master is { } master
            ? string.Create(CultureInfo.InvariantCulture, $"REDIRECT {master.Host}:{master.Port}")
            : null;
    }

    /// <summary>The effective flags of a request. A command that runs a script takes them from the script's declared flags.</summary>
    public CommandFlags FlagsOf(CommandRow row, in RequestArguments request) =>
        row.Has(CommandFlags.RunsScript) ? _engine.Scripts.FlagsOf(row, request) : row.FlagsAt(_engine.Settings.RedisVersion);

    /// <summary>Whether CLIENT PAUSE or a failover holds the command back.</summary>
    public bool IsHeldBack(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        if (!_engine.Pause.IsActive(nowMs) || session.Kind != SessionKind.Normal)
        {
            return false;
        }

        return (_engine.Pause.HoldsAllCommands(nowMs) && !IsSupervision(session, row, request))
            || MayChange(session, row, request)
            || (_engine.Shard.ReadsWait && (FlagsWithTransaction(session, row, request) & DataAccessFlags) != 0)
            || (_engine.Shard.ReadsWait && RouterResults.IsQuestion(session, request));
    }

    /// <summary>Whether a pause, a migration, a slot move, a handover or a lock keeps the command from running here now.</summary>
    public bool MustWait(ClientSession session, CommandRow row, in RequestArguments request, long nowMs) =>
        IsHeldBack(session, row, request, nowMs) || (_engine.MigratingKeys.Any && IsHeldBackByMigration(session, row, request))
        || IsHeldBackByMove(session, row, request) || (_engine.SuccessorForwarder.IsForwarding && IsForSuccessor(session, row, request))
        || _engine.CrossShard.Delays(session, row, request);

    /// <summary>Whether the <see cref="WriteThrottle"/> applies. A sentinel's hello passes, because its PINGs would wait behind it.</summary>
    public bool IsThrottled(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.Kind == SessionKind.Normal && (session.Transaction is null || row == _engine.ExecRow) && MayChange(session, row, request)
        && !(row.Name == "publish" && IsSentinel(session));

    /// <summary>Whether the command may change a key that MIGRATE is sending to another server.</summary>
    public bool IsHeldBackByMigration(ClientSession session, CommandRow row, in RequestArguments request) =>
        session.Kind == SessionKind.Normal && MayChange(session, row, request) && _engine.MigratingKeys.BlocksWrite(session, row, request);

    /// <summary>Whether the command must wait because its keys are in hash slots that are being moved and whose owner is not yet decided.</summary>
    public bool IsHeldBackByMove(ClientSession session, CommandRow row, in RequestArguments request) =>
        _engine.Cluster is { HoldsAny: true } cluster && session is { Kind: SessionKind.Normal, Import: null }
        && _slots.IsHeld(cluster, session, row, request, FlagsWithTransaction(session, row, request));

    /// <summary>
    /// Whether a node that is now a replica must forward the command to the new master, because the command writes or its client expects to read the master's
    /// data. A transaction is forwarded whole at EXEC.
    /// </summary>
    public bool IsForSuccessor(ClientSession session, CommandRow row, in RequestArguments request) =>
        session is { Kind: SessionKind.Normal, Import: null } && _engine.Replication.IsReplica && _engine.Settings.ReplicaReadOnly
            && (session.Transaction is null || row == _engine.ExecRow)
        && (session.IsFromFormerTerm ? row.MayRevealData : (FlagsWithTransaction(session, row, request) & CommandFlags.Write) != 0);

    /// <summary>
    /// Whether a command is replicated to all nodes of the shard when it is sent through a router. While writes are paused, such a command waits too.
    /// </summary>
    private bool IsForShard(CommandRow row) => _engine.ShardSettings.Has(row) || _engine.Scripts.Shared.Has(row);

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
        return row == _engine.ExecRow && session.Transaction is { } transaction ? any | transaction.AnyFlags : any;
    }
}
