using AkkaKv.Cluster;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>Finds in the data nodes' reports the proof that a shard has all its copies without a replica that is being released.</summary>
/// <param name="nodesPerShard">How many copies a shard should have.</param>
internal sealed class CompleteQuorums(int nodesPerShard)
{
    /// <summary>Nodes report every second.</summary>
    private const long ReportLastsMs = 3_000;

    private readonly Dictionary<string, Report> _reports = new(StringComparer.Ordinal);

    public void Record(DataNodeStatus status, QuorumReport? quorum, long now)
    {
        var node = new ShardNode(status.Host, status.Port);
        _reports[node.ToString()] = new Report(node, status, quorum, now);
    }

    public void Forget(ShardNode node) => _reports.Remove(node.ToString());

    /// <summary>The members of a replica's shard, the master first, if they are enough without it and each has all data on a working disk; else none.</summary>
    public IReadOnlyList<ShardNode> FindWithout(ShardNode replica, long now)
    {
        if (Find(replica.ToString(), now)?.Master is not { } followed
            || Find(followed.ToString(), now) is not { Status.IsMaster: true, Quorum: { Epoch: > 0, IsCutOff: false } quorum } master
            || quorum.Members.Count < nodesPerShard || quorum.Members.Contains(replica.ToString()) || !quorum.Members.Contains(followed.ToString()))
        {
            return [];
        }

        var whole = quorum.Members.Select(member => Find(member, now)).OfType<Report>().Where(HasAllData).ToList();
        return whole.Count == quorum.Members.Count ? [.. whole.OrderByDescending(member => member == master).Select(member => member.Node)] : [];

        bool HasAllData(Report member) => member is { Status: { MayDiffer: false, CannotWrite: false }, Quorum: { IsWhole: true, IsLoading: false } own }
            && own.Epoch == quorum.Epoch && (member == master || member.Master == followed);
    }

    private Report? Find(string node, long now) => _reports.GetValueOrDefault(node) is { } report && now - report.At < ReportLastsMs ? report : null;

    private sealed record Report(ShardNode Node, DataNodeStatus Status, QuorumReport? Quorum, long At)
    {
        /// <summary>The master whose stream the node gets; null if there is none.</summary>
        public ShardNode? Master => Status is { IsMaster: false, LinkUp: true } ? new ShardNode(Status.MasterHost, Status.MasterPort) : null;
    }
}
