using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;
using AkkaKv.Engine.Sessions;
using AkkaKv.Engine.State;
using AkkaKv.Engine.Tracking;
using AkkaKv.Slots;

namespace AkkaKv.Engine.CrossShard;

/// <summary>
/// Makes a router's request atomic although its keys are on several shards. The master that gets the request coordinates a round of two-phase commit:
/// <see cref="LockingRound"/>, <see cref="RoundDecision"/>, <see cref="CommittingRound"/>. Hosts and handlers reach those parts here.
/// </summary>
/// <remarks>
/// No uncommitted change outlives a turn of the keyspace. So nothing is written before the decision, and nothing is refused after it.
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
/// <para>A script that reaches another shard is undone and handed to a round (<c>ScriptAttempt</c>), where it runs until it has had all
/// replies of other shards (<c>TentativeRun</c>, <c>RemoteCalls</c>). The router must have sent such a request alone (<c>ScriptReachTable</c>).</para>
/// </remarks>
public sealed class CrossShardTransactions
{
    private readonly IReplicationControl _replication;
    private readonly RunningRequest _running;
    private readonly ShardScope _scope;
    private readonly OtherShards _otherShards;
    private readonly TurnRequests _turns;
    private readonly TrackingTable _trackingTable;
    private readonly BlockedSessions _waiting;
    private readonly BlockedCommandRunner _blockedCommands;
    private readonly RoundSteps _roundSteps;
    private readonly BackupFence _fence;
    private readonly RoundCoordinator _coordinator;
    private readonly PartCollector _collector;

    internal CrossShardTransactions(
        IReplicationControl replication, RunningRequest running, ShardScope scope, OtherShards otherShards, TurnRequests turns, KeyLocks locks,
        TrackingTable trackingTable, BlockedSessions waiting, BlockedCommandRunner blockedCommands, CrossShardStatistics roundStatistics, RoundSteps roundSteps,
        RoundRecords roundRecords, KeyChangeTimes changeTimes, BackupFence fence, LockAdmission lockAdmission, PopWaiters pops, RoundCoordinator coordinator,
        RoundParticipant participant, PartCollector collector)
    {
        _replication = replication;
        _running = running;
        _scope = scope;
        _otherShards = otherShards;
        _turns = turns;
        _trackingTable = trackingTable;
        _waiting = waiting;
        _blockedCommands = blockedCommands;
        _roundSteps = roundSteps;
        _fence = fence;
        _coordinator = coordinator;
        _collector = collector;
        Participant = participant;
        Pops = pops;
        Admission = lockAdmission;
        ChangeTimes = changeTimes;
        Records = roundRecords;
        Statistics = roundStatistics;
        Locks = locks;
    }

    /// <inheritdoc cref="OtherShards.Peers"/>
    public IShardPeers? Peers { get => _otherShards.Peers; set => _otherShards.Peers = value; }

    /// <inheritdoc cref="OtherShards.IsLevelDue"/>
    public bool IsLevelDue { get => _otherShards.IsLevelDue; set => _otherShards.IsLevelDue = value; }

    /// <inheritdoc cref="RunningRequest.IsInRound"/>
    internal bool IsRunningPart => _running.IsInRound;

    internal KeyLocks Locks { get; }

    internal RoundRecords Records { get; }

    internal LockAdmission Admission { get; }

    internal RoundParticipant Participant { get; }

    internal PopWaiters Pops { get; }

    internal KeyChangeTimes ChangeTimes { get; }

    internal CrossShardStatistics Statistics { get; }

    /// <summary>Whether a round still needs some of the slots here, which therefore cannot be handed over.</summary>
    public bool Uses(SlotMove move) =>
        Locks.All.Any(held => held.Part.LocksAll || KeyLocks.KeysOf(held.Part).Any(key => move.Has(_scope.Cluster!.SlotOf(key.Key.Span))))
        || Records.Decided.Values.Any(round => round.Slots.Any(move.Has) || round.RulesSince != _scope.Placement.RulesSince);

    /// <inheritdoc cref="OtherShards.Coordinates"/>
    internal bool Coordinates(ClientSession session) => _otherShards.Coordinates(session);

    /// <inheritdoc cref="BackupFence.Settle"/>
    internal void SettleForBackup(CommandContext context) => _fence.Settle(context, _coordinator.HasUnannounced);

    /// <inheritdoc cref="BackupFence.Lift"/>
    internal void LiftBackupFence(ClientSession session) => _fence.Lift(session);

    /// <summary>Whether the outcome of a link's request is not known yet, because other shards are still executing it.</summary>
    internal bool IsCommitting(long link) => Records.Decided.Values.Any(round => round.Requests.Any(request => request.Link == link));

    /// <summary>Wakes the waiters for locks and starts rounds. All requests that have arrived in one turn can then share a round.</summary>
    internal void EndTurn(long nowMs)
    {
        if (_roundSteps.IsDue || Locks.IsWakeDue || (_coordinator.HasOrphans && !_replication.IsReplica))
        {
            Advance(nowMs);
        }
    }

    private void Advance(long nowMs)
    {
        _roundSteps.IsDue = false;
        if (Locks.IsWakeDue)
        {
            Locks.Wake(nowMs);
        }

        _coordinator.Advance();
        _blockedCommands.ServeAwaitedKeys(nowMs);
        _trackingTable.EndCommand();
        _waiting.ResumeReady(nowMs);
        if (_roundSteps.IsDue || Locks.IsWakeDue)
        {
            _turns.RequestTurn();
        }
    }

    internal void Cron()
    {
        ChangeTimes.Cron();

        // Waiters must notice when a lock has become stuck.
        Locks.IsWakeDue |= Locks.HasWaiters;
        if (Participant.HasReadLocks || _coordinator.IsLocking || Records.Parts.Count > 0 || Records.Decided.Count > 0)
        {
            Participant.EndReadLocks(endsAll: false);
            _coordinator.Cron();
            _collector.Cron();
        }
    }

    /// <summary>Drops all state that only this master's memory has. Another master may be telling the shards that its rounds have ended.</summary>
    internal void BecameReplica()
    {
        _coordinator.Abandon();
        Participant.EndReadLocks(endsAll: true);
        Pops.WakeAll();
        (_roundSteps.IsDue, Locks.IsWakeDue) = (true, true);
    }
}
