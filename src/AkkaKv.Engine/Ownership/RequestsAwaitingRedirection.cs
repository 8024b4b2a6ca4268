using AkkaKv.Engine.Clients;
using AkkaKv.Engine.Cluster;
using AkkaKv.Engine.Execution;
using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Ownership;

/// <summary>
/// Holds requests briefly while a node cannot redirect them: it has just started, or it has handed over its role and the sentinels have not announced the new
/// master yet.
/// </summary>
/// <remarks>
/// Client libraries follow a redirection at once and then fetch the slot map. If the new master has not taken over yet, it redirects them back to the old one.
/// The libraries also treat a slot map that contradicts a redirection as an error.
/// </remarks>
internal sealed class RequestsAwaitingRedirection(IReplicationControl replication, ShardScope scope, BlockedSessions waiting)
{
    /// <summary>
    /// The longest time that a request is delayed while this node does not know where to redirect it. If the cluster's topology is still unknown by then, it
    /// may never arrive, and client libraries give up after about five seconds.
    /// </summary>
    private const long WaitMaxMs = 2_000;

    private long? _unsettledSince;
    private bool _isHolding;

    /// <summary>
    /// Whether a request that would get the given cluster error is held instead. Its session then waits in the state <see cref="Sessions.BlockedBySlotMove"/>.
    /// </summary>
    public bool Holds(ReadOnlySpan<byte> error) => _isHolding && SlotOwnershipCheck.IsRedirection(error);

    /// <summary>
    /// Rechecks whether requests that would get a cluster redirection must wait. Called periodically and after a change of role or cluster state. Once they
    /// need not wait, <see cref="BlockedSessions.ResumeReady"/> resumes them.
    /// </summary>
    public void Update(long nowMs)
    {
        bool isUnsettled = scope.Cluster is { Bootstrap: null, ShardName.Length: > 0 } cluster
            && (!cluster.IsKnown || (replication.IsReplica && cluster.View.Find(cluster.ShardName)?.Master.Id == cluster.Self.Id));
        _unsettledSince = isUnsettled ? _unsettledSince ?? nowMs : null;
        bool wasHolding = _isHolding;
        _isHolding = nowMs - _unsettledSince is >= 0 and < WaitMaxMs;
        if (wasHolding && !_isHolding)
        {
            waiting.SlotsDecided();
        }
    }
}
