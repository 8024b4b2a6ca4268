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
    private long _masterOffsetBefore = -1;
    private string _masterBefore = "";

    /// <summary>All observed master terms, oldest first.</summary>
    public IReadOnlyList<ObservedMasterTerm> Terms => _reigns;

    /// <summary>Adds a sample; true if it is stable: there is one master, and every replica has reached the master's offset of the previous sample.</summary>
    public bool Add(TopologySample sample)
    {
        NodeInfoSample[] masters = [.. sample.Nodes.Where(node => node.IsMaster)];
        NodeInfoSample? master = masters.Length == 1 ? masters[0] : null;
        bool isCalm = master is not null && sample.Nodes.Count == nodes && _masterBefore == master.RunId + master.ReplicationId
            && sample.Nodes.All(node => node.IsMaster
                || (node.IsLinkUp && node.ReplicationId == master.ReplicationId && node.Offset >= _masterOffsetBefore));
        _masterOffsetBefore = master?.Offset ?? -1;
        _masterBefore = master is null ? "" : master.RunId + master.ReplicationId;
        if (!isCalm)
        {
            return false;
        }

        string history = _masterBefore;
        if (_reigns.Count > 0 && _reigns[^1].History == history)
        {
            _reigns[^1] = _reigns[^1] with { ToUs = sample.AtUs };
        }
        else
        {
            _reigns.Add(new ObservedMasterTerm(master!.Name, history, sample.AtUs, sample.AtUs));
        }

        return true;
    }

    /// <summary>The failover windows, which are the periods between master terms.</summary>
    public IReadOnlyList<FailoverWindow> Disturbances() =>
    [
        .. _reigns.Zip(_reigns.Skip(1), (one, next) => new FailoverWindow(one.ToUs - SlackUs, next.FromUs, $"{one.Master} replaced by {next.Master}")),
    ];
}
