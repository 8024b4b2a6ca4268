using System.Text;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Table;
using AkkaKv.Engine.CrossShard.Plans;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Sessions;
using AkkaKv.Protocol;
using AkkaKv.Protocol.Records;
using AkkaKv.Slots;
using Google.Protobuf;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Makes a router's request atomic although its keys are on several shards. The master that gets the request coordinates a round of two-phase commit:
/// <see cref="LockingRound"/>, <see cref="RoundDecision"/>, <see cref="CommittingRound"/>. This class connects those parts with the engine.
/// </summary>
/// <remarks>
/// The engine cannot undo a command. So nothing runs before the decision, and nothing is refused after it.
/// <para>The router sends a request whole to the master of its first key, on the client's own connection. <c>rounds.proto</c> has the messages. The router
/// keeps no state for it, and learns a lost reply like any other.</para>
/// <list type="number">
/// <item><c>CrossShardPlanner</c> makes a <c>CommandPlan</c> for each command, and <c>RoundCoordinator</c> groups waiting requests into rounds.</item>
/// <item><c>LockingRound</c> locks the keys (<c>KeyLocks</c>). Each other shard checks the commands (<c>LockAdmission</c>) and the client's <c>WATCH</c>,
/// reads what the plan needs, and answers when its majority has the locks. <c>LockedKeyCheck</c> makes its own clients wait for those keys, and
/// <c>SilentShards</c> keeps rounds away from a shard that hangs.</item>
/// <item><c>RoundDecision</c> commits the round. <c>CommittingRound</c> then has the other shards execute their parts (<c>RoundParticipant</c>), and
/// <c>RoundReplies</c> builds and stores the replies.</item>
/// <item>A shard releases locks only on the coordinator's word. <c>PartCollector</c> asks for it, and a round without a decision that its master does not know
/// never gets one.</item>
/// </list>
/// <para>A plain read of several keys first tries without a round (<c>UnlockedReads</c>). A round that only reads writes no records: each shard reads under a
/// lock in its memory, and confirms afterwards that it has kept it. A blocking pop or stream read that finds nothing waits in <c>PopWaiters</c>. A slot move
/// first waits for the locks in its slots, and a backup for all locks (<c>BackupFence</c>).</para>
/// <para>A script that reaches another shard is discarded and handed to a round (<c>ScriptRestarts</c>), where it runs on copies (<c>TentativeRun</c>). The
/// router must have sent such a request alone (<c>ScriptReachTable</c>).</para>
/// </remarks>
public sealed class CrossShardTransactions
{
    /// <summary>How the errors begin after which a router repeats a request.</summary>
    internal const string RetryPrefix = "TRYAGAIN A transaction across shards ";

    private readonly CommandEngine _engine;
    private readonly RequestDispatcher _dispatcher;
    private readonly PartCollector _collector;

    internal CrossShardTransactions(CommandEngine engine, RequestDispatcher dispatcher)
    {
        (_engine, _dispatcher) = (engine, dispatcher);
        Locks = new KeyLocks(engine);
        KeyCheck = new LockedKeyCheck(engine, Locks);
        Records = new RoundRecords(engine, Locks);
        Runner = new PartRunner(engine, dispatcher.Runner);
        Admission = new LockAdmission(engine, dispatcher.Preconditions, Runner);
        Participant = new RoundParticipant(engine, this);
        Coordinator = new RoundCoordinator(engine, this);
        Silent = new SilentShards(this);
        Pops = new PopWaiters(engine, this);
        Fence = new BackupFence(engine, this);
        ChangeTimes = new KeyChangeTimes(engine);
        Restarts = new ScriptRestarts(engine, this, dispatcher);
        _collector = new PartCollector(engine, this);
    }

    /// <summary>The way to the other shards; null on a node without shards or without a quorum.</summary>
    public IShardPeers? Peers { get; set; }

    internal bool IsOn => Peers is not null && _engine.Replication.FeatureLevel >= FeatureLevels.CrossShardTransactions;

    /// <summary>Whether the dispatcher must call <see cref="Dispatch"/>.</summary>
    internal bool NeedsAttention => MaySpanShards || Resumed is not null || (Peers is not null && Locks.Any);

    /// <summary>Set by the check of a request's slots in place of a redirection.</summary>
    internal bool MaySpanShards { get; set; }

    /// <summary>The former attempt of the request that is being dispatched.</summary>
    internal BlockedOnShards? Resumed { get; set; }

    /// <summary>The copies of keys on which commands are running.</summary>
    internal KeyCopies? Copies { get; set; }

    /// <summary>Whether <see cref="EndTurn"/> has work.</summary>
    internal bool IsDue { get; set; }

    internal KeyLocks Locks { get; }

    internal LockedKeyCheck KeyCheck { get; }

    internal RoundRecords Records { get; }

    internal PartRunner Runner { get; }

    internal LockAdmission Admission { get; }

    internal RoundParticipant Participant { get; }

    internal RoundCoordinator Coordinator { get; }

    internal SilentShards Silent { get; }

    internal PopWaiters Pops { get; }

    internal BackupFence Fence { get; }

    internal KeyChangeTimes ChangeTimes { get; }

    internal ScriptRestarts Restarts { get; }

    internal CrossShardStatistics Statistics { get; } = new();

    internal long MonotonicMs => _engine.Server.TimestampNanoseconds / 1_000_000;

    internal long UnixMs => _engine.Server.UnixTimeMicroseconds / 1000;

    /// <summary>Whether a round still needs some of the slots here, which therefore cannot be handed over.</summary>
    public bool Uses(SlotMove move) =>
        Locks.All.Any(held => held.Part.LocksAll || KeyLocks.KeysOf(held.Part).Any(key => move.Has(_engine.Cluster!.SlotOf(key.Key.Span))))
        || Records.Decided.Values.Any(round => round.Slots.Any(move.Has));

    /// <summary>Whether a session's requests may have keys of other shards. One that waited on a shared connection would delay other clients.</summary>
    internal bool Coordinates(ClientSession session) =>
        IsOn && session is { Link: not null, Router.Role: not RouterConnectionRole.Shared } && !_engine.Replication.IsReplica;

    /// <summary>Whether the outcome of a link's request is not known yet, because other shards are still executing it.</summary>
    internal bool IsCommitting(long link) => Records.Decided.Values.Any(round => round.Requests.Any(request => request.Link == link));

    /// <summary>Whether a request that has just been checked needs other shards or a locked key.</summary>
    internal bool Delays(ClientSession session, CommandRow row, in RequestArguments request) =>
        (MaySpanShards && Coordinates(session)) || (Locks.Any && KeyCheck.StateOf(session, row, request, out _) != LockState.Free);

    /// <summary>Takes over a request that needs other shards or a locked key. Returns null if it can run here now.</summary>
    internal ExecutionResult? Dispatch(ClientSession session, CommandRow row, in RequestArguments request, long nowMs)
    {
        UndeclaredKeys? undeclared = Resumed?.Session == session ? Resumed.Plan.Undeclared : null;
        bool maySpan = (MaySpanShards || undeclared is not null) && Coordinates(session);
        MaySpanShards = false;
        if (session is not { Kind: SessionKind.Normal, Import: null } || _engine.Replication.IsReplica || IsDoomed(session, row, nowMs))
        {
            return null;
        }

        if (maySpan && new CrossShardPlanner(_engine, session, undeclared).Plan(row, request) is { Shards.Count: > 1 } plan)
        {
            return Submit(session, row, request, plan, nowMs);
        }

        switch (KeyCheck.StateOf(session, row, request, out bool needsAll))
        {
            case LockState.Free:
                return null;
            case LockState.Held or LockState.Stuck when session.Router is { Declines: not DeclinedRequests.None }:
                session.Output.Write(CommonErrorReplies.DeclinedReply);
                return ExecutionResult.Continue;
            case LockState.Held when session is { Link: not null, Router.Role: RouterConnectionRole.Shared } && Locks.HasSlow:
                session.Router.Declines = DeclinedRequests.All;
                session.Output.Write(CommonErrorReplies.DeclinedReply);
                return ExecutionResult.Continue;
            case LockState.Held:
                Statistics.LockWaits++;
                return _dispatcher.HoldBack(session, KeyCheck.Wait(session, request, needsAll));
            default:
                return _dispatcher.Rejections.Reject(session, row, LockedKeyCheck.Stuck);
        }
    }

    /// <summary>Wakes the waiters for locks and starts rounds. All requests that have arrived in one turn can then share a round.</summary>
    internal void EndTurn(long nowMs)
    {
        if (IsDue || Locks.IsWakeDue || (Coordinator.HasOrphans && !_engine.Replication.IsReplica))
        {
            Advance(nowMs);
        }
    }

    private void Advance(long nowMs)
    {
        IsDue = false;
        if (Locks.IsWakeDue)
        {
            Locks.Wake(nowMs);
        }

        Coordinator.Advance();
        _engine.ServeAwaitedKeys(nowMs);
        _engine.Tracking.EndCommand();
        _engine.Waiting.ResumeReady(nowMs);
        if (IsDue || Locks.IsWakeDue)
        {
            _engine.Housekeeping.RequestTurn();
        }
    }

    internal void Cron()
    {
        ChangeTimes.Cron();

        // Waiters must notice when a lock has become stuck.
        Locks.IsWakeDue |= Locks.HasWaiters;
        if (Participant.HasReadLocks || Coordinator.IsLocking || Records.Parts.Count > 0 || Records.Decided.Count > 0)
        {
            Participant.EndReadLocks(endsAll: false);
            Coordinator.Cron();
            _collector.Cron();
        }
    }

    /// <summary>Drops all state that only this master's memory has. Another master may be telling the shards that its rounds have ended.</summary>
    internal void BecameReplica()
    {
        Coordinator.Abandon();
        Participant.EndReadLocks(endsAll: true);
        Pops.WakeAll();
        (IsDue, Locks.IsWakeDue) = (true, true);
    }

    /// <summary>Dispatches a waiting request again at the end of this turn.</summary>
    internal void Resume(BlockedOnShards wait)
    {
        if (wait.IsCurrent)
        {
            _engine.Waiting.Resume(wait);
            IsDue = true;
        }
    }

    internal void Call(string shard, string verb, IMessage payload, Action<RespValue?> done) => Peers!.Call(shard, verb, payload.ToByteArray(), reply =>
    {
        IsDue = true;
        done(reply);
    });

    /// <summary>Runs commands and writes records as one transaction of the replication stream.</summary>
    internal void RunAtomically(Action action)
    {
        long offset = _engine.Replication.Offset;
        _engine.Propagation.BeginGroup();
        try
        {
            action();
        }
        finally
        {
            _engine.Propagation.EndGroup();
            _engine.Propagation.Suppress();
            IsDue = true;
            if (_engine.Replication.Offset != offset)
            {
                // A slot move hands over only when a majority has this, so no successor finds locks on slots that are gone.
                _engine.Recorder.RecordedOffset = _engine.Replication.Offset;
            }
        }
    }

    internal long NewRoundId()
    {
        Span<byte> random = stackalloc byte[sizeof(long)];
        _engine.Server.FillRandom(random);
        return BitConverter.ToInt64(random);
    }

    /// <summary>Blocks a client until a round has answered its request.</summary>
    internal ExecutionResult Submit(ClientSession session, CommandRow row, in RequestArguments request, RequestPlan plan, long nowMs)
    {
        BlockedOnShards? former = Resumed?.Session == session ? Resumed : null;
        if ((plan.Refusal ?? former?.Error) is { } error)
        {
            return _dispatcher.Rejections.Reject(session, row, Encoding.UTF8.GetBytes(error));
        }

        if (plan is { IsTransaction: false, Commands: [PopPlan pop] } && pop.FindShortcut(_engine, nowMs) is { } firstKeyOnly)
        {
            return _dispatcher.Runner.Execute(session, row, firstKeyOnly.View, nowMs);
        }

        var wait = new BlockedOnShards(session, new OwnedRequestArguments(request), plan)
        {
            DeadlineMs = long.MaxValue,
            Failures = former?.Failures ?? 0,
            FailingSinceMs = former?.FailingSinceMs,
            IsAlone = former?.IsAlone ?? false,
            PopDeadlineMs = former is { IsParked: true } ? former.DeadlineMs : former?.PopDeadlineMs ?? plan.FindDeadline(nowMs),
        };
        Coordinator.Submit(wait);
        return _dispatcher.HoldBack(session, wait);
    }

    /// <summary>Whether the request is an EXEC that will execute nothing.</summary>
    private bool IsDoomed(ClientSession session, CommandRow row, long nowMs) => row == _engine.ExecRow
        && (session.Transaction is null or { IsBroken: true } || session.Watched.IsDirty || WatchedKeys.HasExpired(session, _engine.Store, nowMs));
}
