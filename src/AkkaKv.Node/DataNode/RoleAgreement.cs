using AkkaKv.Node.Cluster;

namespace AkkaKv.Node.DataNode;

/// <summary>What a data node has to do about a sentinel's word.</summary>
internal enum RoleVerdict
{
    /// <summary>Nothing: it is what it should be, or the word is old, or about another master.</summary>
    Stay,

    /// <summary>It is the master, and may serve from now on.</summary>
    ServeAsMaster,

    /// <summary>Another node is the master: follow it.</summary>
    Follow,

    /// <summary>It has started as a replica, because its configuration says so, and was made the master since that was written.</summary>
    TakeRole,
}

/// <summary>
/// Keeps a data node of a cluster from acting as a master that the sentinels have replaced. A node that starts as a master serves
/// nobody before a sentinel has confirmed it, or a bounded time has passed in which no sentinel was heard; a master that hears of
/// a newer one, when it comes back from a pause or from the other side of a partition, gives up its role at once.
/// </summary>
/// <remarks>
/// Replicas are pointed at a new master by the sentinels, in the order that parallel-syncs asks for; only one that has just started is
/// corrected here, because its configuration may name a master of long ago. So it is with the master itself: when all nodes of a shard have
/// started again, one of them would else follow another that follows it. Time is monotonic milliseconds.
/// </remarks>
/// <param name="masterName">The name under which the sentinels watch this node's master.</param>
/// <param name="startsAsMaster">Its configuration makes it a master.</param>
/// <param name="deadline">Until when it waits for a sentinel.</param>
internal sealed class RoleAgreement(string masterName, bool startsAsMaster, long deadline)
{
    private long _epoch = -1;
    private bool _isConfirmed;
    private (string Host, int Port)? _promotedFrom;

    /// <summary>The node may not serve yet.</summary>
    public bool IsPending { get; private set; } = startsAsMaster;

    /// <summary>
    /// A command has made this node a master. It carries no epoch, so a node that has heard no sentinel yet would take word of the
    /// configuration before, which may come after it by another way, for news, and follow the master that it has just replaced.
    /// </summary>
    /// <param name="host">The address of the master that it followed.</param>
    /// <param name="port">That master's port.</param>
    public void Promoted(string host, int port) => _promotedFrom = (host, port);

    /// <summary>A sentinel says who is master.</summary>
    /// <param name="change">What it says.</param>
    /// <param name="isSelf">The address is this node's.</param>
    /// <param name="isReplica">This node is a replica now.</param>
    public RoleVerdict Hear(MasterChanged change, bool isSelf, bool isReplica)
    {
        if (change.MasterName != masterName || change.ConfigEpoch < _epoch)
            return RoleVerdict.Stay;
        if (!isSelf && !_isConfirmed && _promotedFrom == (change.Host, change.Port))
            return RoleVerdict.Stay;
        var isNews = change.ConfigEpoch > _epoch || !_isConfirmed;
        var isFirst = !_isConfirmed;
        _epoch = change.ConfigEpoch;
        _isConfirmed = true;
        if (isSelf)
        {
            var wasPending = IsPending;
            IsPending = false;
            return wasPending ? RoleVerdict.ServeAsMaster
                : isReplica && isFirst && change.ConfigEpoch > 0 ? RoleVerdict.TakeRole
                : RoleVerdict.Stay;
        }
        if (!isNews || (isReplica && !isFirst))
            return RoleVerdict.Stay;
        IsPending = false;
        return RoleVerdict.Follow;
    }

    /// <summary>Time passes; true when the wait has just ended without a word from any sentinel.</summary>
    public bool GiveUpWaiting(long now)
    {
        if (!IsPending || now < deadline)
            return false;
        IsPending = false;
        return true;
    }
}
