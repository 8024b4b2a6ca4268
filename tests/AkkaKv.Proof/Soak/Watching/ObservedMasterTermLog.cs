using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Soak.Watching;

/// <summary>A master's term: a period in which it was seen as the only master, with all replicas caught up.</summary>
/// <param name="Master">The name of the master's process.</param>
/// <param name="History">The master's run id and the replication id that it wrote under.</param>
/// <param name="FromUs">When the master was first seen stable in this term, in microseconds.</param>
/// <param name="ToUs">When the master was last seen stable in this term, in microseconds.</param>
internal sealed record ObservedMasterTerm(string Master, string History, long FromUs, long ToUs);

/// <summary>
/// Groups polls of the nodes' roles into terms, which are periods with one stable master. Acknowledged writes may be lost between two terms, but never within
/// one.
/// </summary>
/// <param name="nodes">The number of data nodes. A sample is stable only if all of them have caught up.</param>
internal sealed class ObservedMasterTermLog(int nodes)
{
    /// <summary>
    /// A failover window starts this many microseconds before the old master was last seen with all replicas caught up, because writes acknowledged that late
    /// may not have reached the replicas.
    /// </summary>
    public const long SlackUs = 1_000_000;

    private readonly List<ObservedMasterTerm> _reigns = [];

    /// <summary>The master's sample that the replicas must reach. Under overload they need several polls for that.</summary>
    private NodeInfoSample? _goal;

    /// <summary>The time of the poll after the one that set the goal.</summary>
    private long? _pursuedSinceUs;

    /// <summary>All observed master terms, oldest first.</summary>
    public IReadOnlyList<ObservedMasterTerm> Terms => _reigns;

    /// <summary>All replicas have what was written before the poll that preceded this time; negative if that was never seen.</summary>
    public long CalmAtUs { get; private set; } = -1;

    /// <summary>Adds a sample; true if it is stable: there is one master, and every replica has reached an earlier sample's offset.</summary>
    public bool Add(TopologySample sample)
    {
        NodeInfoSample[] masters = [.. sample.Nodes.Where(node => node.IsMaster)];
        NodeInfoSample? master = masters.Length == 1 ? masters[0] : null;
        long sinceUs = _pursuedSinceUs ??= sample.AtUs;
        if (master is null)
        {
            return false;
        }

        string history = master.RunId + master.ReplicationId;
        if (_goal is not { } goal || goal.RunId + goal.ReplicationId != history)
        {
            (_goal, _pursuedSinceUs) = (master, null);
            return false;
        }

        if (sample.Nodes.Count < nodes
            || !sample.Nodes.All(node => node.IsMaster || (node.IsLinkUp && node.ReplicationId == master.ReplicationId && node.Offset >= goal.Offset)))
        {
            return false;
        }

        (_goal, _pursuedSinceUs, CalmAtUs) = (master, null, sinceUs);
        if (_reigns.Count > 0 && _reigns[^1].History == history)
        {
            _reigns[^1] = _reigns[^1] with { ToUs = sinceUs };
        }
        else
        {
            _reigns.Add(new ObservedMasterTerm(master.Name, history, sample.AtUs, sinceUs));
        }

        return true;
    }

    /// <summary>The failover windows, which are the periods between master terms.</summary>
    public IReadOnlyList<FailoverWindow> Disturbances() =>
    [
        .. _reigns.Zip(_reigns.Skip(1), (one, next) => new FailoverWindow(one.ToUs - SlackUs, next.FromUs, $"{one.Master} replaced by {next.Master}")),
    ];
}
