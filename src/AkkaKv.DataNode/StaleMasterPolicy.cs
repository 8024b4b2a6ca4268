using AkkaKv.Cluster;

namespace AkkaKv.DataNode;

/// <summary>What a data node does when a sentinel tells it which node is its shard's master.</summary>
internal enum MasterNoticeReaction
{
    /// <summary>Keep the current role: it is correct, or the sentinel's notice is stale or concerns another shard.</summary>
    Stay,

    /// <summary>This node is confirmed as master, and may start serving.</summary>
    ServeAsMaster,

    /// <summary>Another node is the master: follow it.</summary>
    Follow,

    /// <summary>Become master: the node started as a replica from its configuration, but was promoted after that configuration was written.</summary>
    TakeRole,
}

/// <summary>
/// Keeps a data node from acting as a master that the sentinels have replaced. A node that starts as a master serves no clients until a sentinel confirms it,
/// or until a timeout passes without a notice from any sentinel. A master that learns of a newer master, after a pause or a partition, steps down at once.
/// </summary>
/// <remarks>
/// This class redirects a replica only just after its start, when its configuration may name an old master. Later the sentinels redirect replicas themselves,
/// in the order that <c>parallel-syncs</c> requires. It also promotes a node that starts as a replica although the sentinels name it as master; otherwise two
/// nodes could follow each other after the whole shard restarts. Times are monotonic milliseconds.
/// </remarks>
/// <param name="masterName">The name under which the sentinels watch this node's master.</param>
/// <param name="startsAsMaster">Whether the configuration makes the node a master.</param>
/// <param name="deadline">The time at which a node that starts as a master stops waiting for a sentinel to confirm its role.</param>
internal sealed class StaleMasterPolicy(string masterName, bool startsAsMaster, long deadline)
{
    private long _epoch = -1;
    private bool _isConfirmed;
    private (string Host, int Port)? _promotedFrom;

    /// <summary>Whether this node started as a master and serves no clients yet, because it is waiting for a sentinel to confirm its role.</summary>
    public bool IsPending { get; private set; } = startsAsMaster;

    /// <summary>
    /// Records that a command promoted this node. The command carries no epoch. If the promotion were not recorded, a node that has had no sentinel notice yet
    /// could take a delayed notice of the previous master as new, and follow the master that it has just replaced.
    /// </summary>
    /// <param name="host">The host of the node's previous master.</param>
    /// <param name="port">The port of the node's previous master.</param>
    public void Promoted(string host, int port) => _promotedFrom = (host, port);

    /// <summary>Handles a sentinel's notice of the master.</summary>
    /// <param name="change">The sentinel's notice that names the current master.</param>
    /// <param name="isSelf">Whether the sentinel's notice names this node as the master.</param>
    /// <param name="isReplica">Whether this node is a replica now.</param>
    public MasterNoticeReaction OnMasterNotice(MasterChanged change, bool isSelf, bool isReplica)
    {
        if (change.MasterName != masterName || change.ConfigEpoch < _epoch)
        {
            return MasterNoticeReaction.Stay;
        }

        if (!isSelf && !_isConfirmed && _promotedFrom == (change.Host, change.Port))
        {
            return MasterNoticeReaction.Stay;
        }

        var isNews = change.ConfigEpoch > _epoch || !_isConfirmed;
        var isFirst = !_isConfirmed;
        _epoch = change.ConfigEpoch;
        _isConfirmed = true;
        if (isSelf)
        {
            var wasPending = IsPending;
            IsPending = false;
            return wasPending ? MasterNoticeReaction.ServeAsMaster
                : isReplica && isFirst && change.ConfigEpoch > 0 ? MasterNoticeReaction.TakeRole
                : MasterNoticeReaction.Stay;
        }
        if (!isNews || (isReplica && !isFirst))
        {
            return MasterNoticeReaction.Stay;
        }

        IsPending = false;
        return MasterNoticeReaction.Follow;
    }

    /// <summary>
    /// Stops waiting for a sentinel to confirm this node as master if the deadline has passed. Returns true only from the call that ends the wait.
    /// </summary>
    public bool GiveUpWaiting(long now)
    {
        if (!IsPending || now < deadline)
        {
            return false;
        }

        IsPending = false;
        return true;
    }
}
