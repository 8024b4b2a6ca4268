using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Definitions.Parameters;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.Access;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Effects;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Observers;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Statistics;
using AkkaKv.Engine.Storage;
using AkkaKv.Protocol;
using AkkaKv.Scripting.Runtime;

namespace AkkaKv.Engine.Scripts;

/// <summary>
/// The running script or function: its permissions, its progress, and the internal session on which it calls commands. Only one runs at a time.
/// </summary>
internal sealed class RunningScript(
    ServerSettings settings, IServerControl server, IReplicationControl replication, AccessControl access, RunningRequest running, ShardScope scope,
    ServerStatistics statistics, WatchedKeys watchedKeys, CommandEffects effects, MaxMemoryAccounting memory, SessionAccessControl logins,
    SlotOwnershipCheck slotCheck, CommandRunner runner, ScriptAttempt attempt) : IScriptHost, ISessionHost
{
    /// <summary>The time limit for a library to register its functions, as in Redis.</summary>
    private const long LoadLimitMs = 500;

    /// <summary>How long a script may run before a node that must stop, or has been replaced, interrupts it.</summary>
    private const long InterruptAfterMs = 1_000;

    private const int ReplicateToReplicas = 2;

    private const string Discarded = "ERR The run is discarded";

    private readonly long _createdNanoseconds = server.TimestampNanoseconds;
    private ClientSession? _session;
    private ScriptFlags _flags;
    private bool _isReadOnly;
    private string? _killReason;
    private long _startedNanoseconds;
    private OwnedRequestArguments? _request;

    /// <summary>In a cluster: the slot of the keys that the script used last; -1 if it has used none.</summary>
    private int _slot;

    /// <summary>The script's digest or the function's name; null when nothing runs.</summary>
    public string? Name { get; private set; }

    /// <summary>Whether an EVAL script is running, rather than a function.</summary>
    public bool IsEval { get; private set; }

    /// <summary>Whether the script has exceeded busy-reply-threshold, so that other clients get BUSY.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Whether the script has run a write command.</summary>
    public bool HasWritten { get; private set; }

    /// <summary>Why the server has refused a write of the script, as long as the script has made none.</summary>
    public ErrorKind WriteRefusal { get => HasWritten ? ErrorKind.None : field; private set; }

    /// <summary>The client that runs the script; null while a library is being loaded.</summary>
    public ClientSession? Caller { get => running.ScriptCaller; private set => running.ScriptCaller = value; }

    /// <summary>The database that the script has selected.</summary>
    public int DatabaseIndex => Session.DatabaseIndex;

    /// <summary>The request that started the script; null until the script has run longer than <c>busy-reply-threshold</c>.</summary>
    public OwnedRequestArguments? Request => _request;

    /// <summary>The version of the protocol in which the script wants and gives replies.</summary>
    public int RespVersion => Session.Reply.RespVersion;

    /// <inheritdoc/>
    public bool ShortestDoubles => settings.RepliesAsRedis8;

    /// <summary>How long the script has been running.</summary>
    public long ElapsedMs => (server.TimestampNanoseconds - _startedNanoseconds) / 1_000_000;

    /// <inheritdoc/>
    public double ClockSeconds
    {
        get
        {
            double seconds = (server.TimestampNanoseconds - _createdNanoseconds) / 1e9;
            return attempt.Tentative?.ReadLuaClock(seconds) ?? seconds;
        }
    }

    /// <inheritdoc/>
    public string? StopReason => attempt.MustStop ? Discarded : null;

    ConnectionBufferSizes ISessionHost.Buffers => default;

    /// <summary>The internal session on which the script's commands run.</summary>
    private ClientSession Session => _session ??= new ClientSession(0, this, "lua", "", 0) { IsAuthenticated = true };

    /// <summary>Starts the run of a script or function for <paramref name="caller"/>.</summary>
    public void Begin(ClientSession caller, string name, bool isEval, ScriptFlags flags, bool isReadOnly)
    {
        Caller = caller;
        Name = name;
        IsEval = isEval;
        _flags = flags;
        _isReadOnly = isReadOnly || (flags & ScriptFlags.NoWrites) != 0;
        ClientSession session = Session;
        session.Kind = caller.Kind;
        session.Commands = caller.Commands;
        session.DatabaseIndex = caller.DatabaseIndex;
        session.Account = caller.Account;
        session.IsNoTouch = caller.IsNoTouch;
        session.IsImportSource = caller.IsImportSource;
        session.WriteOffset = caller.WriteOffset;
        session.Reply.RespVersion = 2;
        session.Reply.Muted = false;
        session.Reply.ShortestDoubles = ShortestDoubles;
        _slot = scope.Cluster is { } cluster ? slotCheck.SlotOf(cluster, runner.RunningRow, runner.RunningRequest) : -1;
        Start();
    }

    /// <summary>Starts executing a function library's top-level code, which registers its functions.</summary>
    public void BeginLoad()
    {
        Caller = null;
        Name = "";
        Start();
    }

    /// <summary>Forgets the script's name, caller and request when it ends.</summary>
    public void End()
    {
        Name = null;
        Caller = null;
        _request = null;
        IsBusy = false;
        effects.IsPropagationSuspended = false;
        _session?.Output.Restart();
    }

    /// <summary>Ends the script at the next opportunity.</summary>
    public void Kill(string reason) => _killReason = reason;

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Call(scoped in RequestArguments request)
    {
        CommandRow? row = Session.Commands.FindForCall(request);
        ReadOnlySpan<byte> refusal = row is null ? "ERR Unknown Redis command called from script"u8 : CheckPermission(row, request);
        if (!refusal.IsEmpty)
        {
            return Refuse(row, refusal);
        }

        if (attempt.Tentative is not { } run)
        {
            return CallHere(row!, request);
        }

        if (run.LacksMemory && !HasWritten && NeedsMemory(row!))
        {
            return Refuse(row, CommonErrorReplies.OutOfMemory);
        }

        if (run.Intercept(Session, row!, request, DatabaseIndex) is { } reply)
        {
            HasWritten |= row!.Has(CommandFlags.Write);
            return reply;
        }

        return run.Copies.TranslateBack(run.Copies.Translate(row!, request) is { } translated ? CallHere(row!, translated.View) : CallHere(row!, request));
    }

    private bool NeedsMemory(CommandRow row) =>
        (row.FlagsAt(settings.RedisVersion) & CommandFlags.DenyOom) != 0 && (_flags & ScriptFlags.AllowOutOfMemory) == 0;

    private ReadOnlySpan<byte> CallHere(CommandRow row, scoped in RequestArguments request)
    {
        running.NeedsOneShard = false;
        ReadOnlySpan<byte> reply = CheckAndRun(row, request);
        if (running.NeedsOneShard && !attempt.MustStop)
        {
            attempt.Refuse(Encoding.UTF8.GetString(reply[1..^2]));
        }

        return reply;
    }

    private ReadOnlySpan<byte> CheckAndRun(CommandRow row, scoped in RequestArguments request)
    {
        if (CheckState(row, request) is { IsEmpty: false } refusal)
        {
            return attempt.TryDiscard(row, request, DatabaseIndex) ? ScriptAttempt.DiscardedReply : Refuse(row, refusal);
        }

        if (attempt.MustStop || !attempt.Admits(row, isBeforeScript: true))
        {
            return ScriptAttempt.DiscardedReply;
        }

        HasWritten |= row.Has(CommandFlags.Write);
        Session.Output.Restart();
        runner.CallFromScript(Session, row, request);
        return TakeReply(row);
    }

    private ReadOnlySpan<byte> Refuse(CommandRow? row, scoped ReadOnlySpan<byte> refusal)
    {
        Session.Output.Restart();
        Session.Reply.Error(refusal);
        statistics.RecordError(Session.Reply.LastErrorCode);
        if (row is not null)
        {
            statistics.RecordRejected(row);
        }

        return TakeReply(row);
    }

    private ReadOnlySpan<byte> TakeReply(CommandRow? row)
    {
        OutputBuffer output = Session.Output;
        if (output.IsEmpty)
        {
            throw new InvalidOperationException($"'{row?.FullName}' gave a script no reply.");
        }

        return output.IsSingleSegment ? output.First.Span : output.ToArray();
    }

    /// <inheritdoc/>
    public void Log(int level, ReadOnlySpan<byte> message) => server.Log(level, Encoding.UTF8.GetString(message));

    /// <inheritdoc/>
    public void SetRespVersion(int version) => Session.Reply.RespVersion = version;

    /// <inheritdoc/>
    public void SetReplication(int flags)
    {
        // The writes to other shards would be replicated anyway, and the replicas need each copy that a later command reads.
        if (attempt.Tentative is not null)
        {
            return;
        }

        effects.IsPropagationSuspended = (flags & ReplicateToReplicas) == 0;
        if (effects.IsPropagationSuspended)
        {
            watchedKeys.UnreplicatedAtOffset = replication.Offset;
        }
    }

    /// <inheritdoc/>
    public bool? MayRun(in RequestArguments request)
    {
        if (Session.Commands.FindForCall(request) is not { } row || !row.AcceptsCount(request.Count))
        {
            return null;
        }

        return Caller?.Account is not { } user || access.Check(user, row, request, DatabaseIndex).IsAllowed;
    }

    /// <inheritdoc/>
    public string? Tick()
    {
        long elapsedMs = ElapsedMs;
        if (Caller is null)
        {
            return elapsedMs >= LoadLimitMs ? "ERR FUNCTION LOAD timeout" : null;
        }

        // Each of the steps below may stop the node, whose file must then end with whole transactions.
        if (elapsedMs > 0)
        {
            runner.IsolateScript();
        }

        if (elapsedMs >= InterruptAfterMs && _killReason is null && server.InterruptsScripts)
        {
            Interrupt();
        }

        if (elapsedMs >= InterruptAfterMs && _killReason is null && server.IsReplacedMaster)
        {
            Abandon();
        }

        long thresholdMs = settings.BusyReplyThresholdMs;
        if (thresholdMs > 0 && elapsedMs >= thresholdMs)
        {
            if (!IsBusy)
            {
                IsBusy = true;
                _request = new OwnedRequestArguments(runner.RunningRequest);
                server.Log(
                    3, $"Slow script detected: still in execution after {elapsedMs} milliseconds. Its name is {Name}; SCRIPT KILL or FUNCTION KILL ends it.");
            }

            server.ServeWhileBusy();
        }

        // A discarded run goes on with wrong data, on which it may never end.
        return attempt.IsDiscarded ? Discarded : _killReason;
    }

    void ISessionHost.OutputReady()
    {
        // Does nothing, because a script reads each command's reply directly and has no connection to send it on.
    }

    void ISessionHost.Close(string reason)
    {
        // Does nothing, because a script's session has no connection.
    }

    /// <summary>Ends the script like SCRIPT KILL. If it has written, only SHUTDOWN NOSAVE keeps half of its writes from being saved.</summary>
    private void Interrupt()
    {
        if (HasWritten || Caller!.Kind == SessionKind.Master)
        {
            server.Log(3, $"The node stops without saving, because the script {Name} has written and does not end.");
            _ = server.Shutdown(new ShutdownOptions(Save: false, Now: true, Force: true, Abort: false) { KillsScript = true });
        }

        Kill("ERR The server is shutting down");
    }

    /// <summary>Ends the script of a replaced master. Its writes are only in memory, so a start from the files takes them back.</summary>
    private void Abandon()
    {
        string consequence = HasWritten ? "The script has written, so the data node starts again from its files" : "The script is ended";
        server.Log(3, $"This master was replaced while it ran the script {Name}. {consequence}. Check the script for an endless loop.");
        if (HasWritten)
        {
            _ = server.Shutdown(new ShutdownOptions(Save: false, Now: true, Force: true, Abort: false) { KillsScript = true, Restarts = true });
        }

        Kill("ERR The script was ended, because its master has been replaced");
    }

    private void Start()
    {
        _killReason = null;
        HasWritten = false;
        WriteRefusal = ErrorKind.None;
        IsBusy = false;
        _startedNanoseconds = server.TimestampNanoseconds;
    }

    /// <summary>Checks a command called by a script, in the order of Redis's scriptCall. Returns the error; empty if it may run.</summary>
    private ReadOnlySpan<byte> CheckPermission(CommandRow row, scoped in RequestArguments request)
    {
        if (!row.AcceptsCount(request.Count))
        {
            return "ERR Wrong number of args calling Redis command from script"u8;
        }

        if ((row.FlagsAt(settings.RedisVersion) & CommandFlags.NoScript) != 0 && !settings.AllowsDeniedInScripts)
        {
            return "ERR This Redis command is not allowed from script"u8;
        }

        bool fromMaster = Caller!.Kind == SessionKind.Master;
        if (!row.Has(CommandFlags.Stale) && replication.IsReplica && !replication.IsMasterLinkUp && !settings.ReplicaServeStaleData && !fromMaster)
        {
            return "ERR Can not execute the command on a stale replica"u8;
        }

        if (!fromMaster && logins.CheckAccess(Caller, row, request, AclRequestOrigin.Script, DatabaseIndex) is { IsAllowed: false } denial)
        {
            return AclByteStringConverter.Bytes(denial.ErrorInScript());
        }

        return _isReadOnly && row.Has(CommandFlags.Write | CommandFlags.MayReplicate)
            ? "ERR Write commands are not allowed from read-only scripts."u8
            : default;
    }

    /// <summary>The checks that follow <see cref="CheckPermission"/>. The request may name copies in place of its keys.</summary>
    private ReadOnlySpan<byte> CheckState(CommandRow row, in RequestArguments request)
    {
        bool fromMaster = Caller!.Kind == SessionKind.Master;
        if (scope.Cluster is { } cluster && !fromMaster
            && slotCheck.CheckScriptCall(cluster, Caller, _flags, ref _slot, row, request) is { IsEmpty: false } foreign)
        {
            return foreign;
        }

        // Once a script has written, skip the checks of the server's state and memory: as in Redis, it must continue. A round has made these checks
        // when it took its locks.
        if (HasWritten || fromMaster || running.IsInRound)
        {
            return default;
        }

        if (row.Has(CommandFlags.Write))
        {
            ReadOnlySpan<byte> refusal = WhyNoWrites();
            if (!refusal.IsEmpty)
            {
                WriteRefusal = RefusalKinds.Of(refusal);
                return refusal;
            }
        }

        return settings.MaxMemory > 0 && NeedsMemory(row) && memory.IsOutOfMemory ? CommonErrorReplies.OutOfMemory : default;
    }

    /// <summary>The error if the server's state forbids writes; otherwise empty.</summary>
    public ReadOnlySpan<byte> WhyNoWrites()
    {
        if (replication.IsReplica)
        {
            return settings.ReplicaReadOnly ? CommonErrorReplies.ReadOnly : default;
        }

        if (replication.IsFenced)
        {
            return CommonErrorReplies.Fenced;
        }

        // A round that was admitted before a demotion must commit at all of its shards.
        if (!running.IsCommitting && StandbyWriteRule.FindRefusal(settings, Session) is { IsEmpty: false } wrongRole)
        {
            return wrongRole;
        }

        if (server.RefusesWrites)
        {
            return CommonErrorReplies.SavingFails;
        }

        if (server.AofWriteError is { } error)
        {
            return System.Text.Encoding.UTF8.GetBytes(error);
        }

        int needed = settings.MinReplicasToWrite;
        int lag = settings.MinReplicasMaxLagSeconds;
        return needed > 0 && lag > 0 && replication.CountReplicasWithin(lag) < needed ? CommonErrorReplies.NoReplicas : default;
    }
}
