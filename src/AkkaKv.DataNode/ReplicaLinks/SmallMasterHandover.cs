using AkkaKv.DataNode.Durability;
using AkkaKv.Engine.Host;
using AkkaKv.Replication;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// Hands the role of a new master whose data fill its <c>maxmemory</c> to a member with more memory. Such a node is promoted when it alone has the latest
/// writes. Until the other has caught up, it holds as much as that one could, as it did as a replica. Used only inside the keyspace actor.
/// </summary>
internal sealed class SmallMasterHandover(ReplicationContext context, ShardQuorum quorum, AttachedReplicas replicas, PlannedFailover failover)
{
    /// <summary>The share of the limit from which data count as filling it. The clients that a master gets need the rest.</summary>
    private const double FullShare = 0.9;

    /// <summary>Machines of one type report slightly different memory, which is no reason for a handover.</summary>
    private const double LargerFactor = 1.02;

    /// <summary>More than any machine has, and safe to subtract.</summary>
    private const long Unlimited = long.MaxValue / 2;

    /// <summary>How long a larger member may take to connect. It was passed over, so it may be slow or have a stalled disk.</summary>
    private const long ConnectMs = 15_000;

    /// <summary>How long the master serves before its first attempt, so that the failover that promoted it has ended.</summary>
    private const long SettleMs = 1_000;

    private const long PauseMaxMs = 2_000;
    private const long RetryMs = 10_000;
    private const long ServingMaxMs = 60_000;

    private HandoverStage _stage;
    private string? _formerMaster;
    private long _tolerated;
    private long _successorSeenAt;
    private long? _servingSince;
    private long _retryAt;
    private long _offsetAtLastCron;

    private enum HandoverStage
    {
        AwaitingElection,
        AwaitingSuccessor,
        Over,
    }

    /// <inheritdoc cref="IReplicationControl.ToleratedMemoryExcess"/>
    public long ToleratedExcess => _stage switch
    {
        HandoverStage.AwaitingElection when !quorum.MayAppend || quorum.HasWonElection => Unlimited,
        HandoverStage.AwaitingSuccessor => _tolerated,
        _ => 0,
    };

    private long Limit => context.Engine.Settings.MaxMemory;

    private long Now => context.MonotonicMs;

    /// <summary>Rules out the master that has handed over to this node, because that one may be about to stop.</summary>
    public void OnTakeover(string? formerMaster) => _formerMaster = formerMaster;

    /// <summary>Before each keyspace message, notices a change of the role.</summary>
    public void BeginTurn(IReplicationControl replication)
    {
        // A refused handover makes the node a replica for a moment, and must not begin the wait anew.
        if (replication.IsReplica && !failover.IsUnderWay)
        {
            (_stage, _formerMaster) = (HandoverStage.AwaitingElection, null);
        }
        else if (_stage == HandoverStage.AwaitingElection && quorum.HasWonElection)
        {
            Begin(context.Engine.Store.UsedMemory + replication.BacklogMemory);
        }
    }

    /// <summary>Begins the handover when it is due, or gives it up; call several times a second.</summary>
    public void Cron()
    {
        if (_stage != HandoverStage.AwaitingSuccessor || failover.IsUnderWay || !quorum.HasWonElection)
        {
            return;
        }

        var successor = FindSuccessor();
        _servingSince ??= quorum.LeadsUnderLease ? Now : null;
        if (Now - _successorSeenAt >= ConnectMs || Now - _servingSince >= ServingMaxMs)
        {
            _stage = HandoverStage.Over;
        }
        else if (successor is not null && quorum.LeadsUnderLease && Now - _servingSince >= SettleMs && Now >= _retryAt)
        {
            HandOverIfCaughtUp(successor.Host, successor.Handshake.ListeningPort);
        }

        _offsetAtLastCron = quorum.Offset;
    }

    private void Begin(long dataBytes)
    {
        _stage = Limit > 0 && dataBytes >= FullShare * Limit ? HandoverStage.AwaitingSuccessor : HandoverStage.Over;

        // Until a larger member connects, the excess may double. A cache that is merely full has none, and goes on evicting.
        (_tolerated, _successorSeenAt, _servingSince) = (2 * Math.Max(0, dataBytes - Limit), Now, null);
        FindSuccessor();
    }

    private AttachedReplica? FindSuccessor()
    {
        if (Limit == 0 || replicas.FindLargestMember(except: _formerMaster) is not { } largest || largest.Handshake.Capacity <= LargerFactor * Limit)
        {
            return null;
        }

        (_tolerated, _successorSeenAt) = (Math.Min(Unlimited, largest.Handshake.Capacity - Limit), Now);
        return largest;
    }

    private void HandOverIfCaughtUp(string host, int port)
    {
        if (replicas.ListedReplicas.Find(host, port)?.Offset >= _offsetAtLastCron
            && failover.Begin(new FailoverRequest(host, port, IsForced: false, PauseMaxMs), isReplica: false) is null)
        {
            _retryAt = Now + RetryMs;
            context.Log.Warning("The data fill this master's maxmemory, so it hands over to {0}:{1}. Give all data nodes the same memory", host, port);
        }
    }
}
