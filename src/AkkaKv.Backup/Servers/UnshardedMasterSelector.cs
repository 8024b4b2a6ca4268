using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// Picks the master of a cluster without shards. Redis has no cluster id, so its servers are recognised by their replication history and their processes.
/// </summary>
/// <remarks>Without sentinels, a replica that becomes a master when its master dies is followed. One that was seen detached before is not.</remarks>
/// <param name="given">The server address that the operator specified.</param>
internal sealed class UnshardedMasterSelector(HostPort given)
{
    private readonly HashSet<string> _histories = [];
    private readonly HashSet<string> _processes = [];

    /// <summary>
    /// The servers that were seen acting as masters alongside the master being backed up. They no longer replicate from that master, so they lack its later
    /// writes.
    /// </summary>
    private readonly HashSet<HostPort> _detached = [];
    private NodeClusterReport? _last;

    /// <summary>
    /// Whether a server belongs to the cluster being backed up: it shares the master's replication history, or its run id was seen in that cluster before.
    /// </summary>
    public bool Knows(NodeClusterReport node) => SharesHistory(node) || _processes.Contains(node.RunId);

    /// <param name="views">The status reports received from the servers so far, excluding servers with a different cluster id.</param>
    /// <param name="isFinal">Whether all status reports have arrived, so that no further server will answer.</param>
    public NodeClusterReport? Choose(IReadOnlyList<NodeClusterReport> views, bool isFinal)
    {
        var masters = views.Where(node => node is { IsMaster: true, IsSharded: false } && (node.Info["write_lease"] != "lost" || node.ServesWithoutLease))
            .ToList();
        if (masters.Find(node => node.HoldsLease && IsOurs(node, views)) is { } leased)
        {
            return leased;
        }

        if (views.Where(node => node.IsSentinel).SelectMany(node => node.Masters).MaxBy(master => master.Epoch) is { } named)
        {
            var runId = masters.Find(node => node.Address == named.Address)?.RunId;
            return masters.Find(node => node.RunId == runId && (IsOurs(node, views) || node.ClusterId == _last?.ClusterId));
        }

        // If several masters are equally good candidates, keep the previously selected master. A replica that an operator merely detached with REPLICAOF NO ONE
        // must not be mistaken for that master's successor.
        var best = masters.Where(node => IsOurs(node, views) && !IsDetached(node, views))
            .MaxBy(node => (SharesHistory(node), ListReplicas(node, views).Count(), node.RunId == _last?.RunId));
        if (best is not null || !isFinal || _last is not { ClusterId.Length: 0 } || views.Any(node => Knows(node) && !_detached.Contains(node.Address)))
        {
            return best;
        }

        // If all servers have restarted, none can be recognised as part of the cluster, so trust only the address that the operator gave. The server there may
        // now report a cluster id, if it belongs to a new AkkaKv cluster that had none before.
        var history = views.FirstOrDefault(node => node.Address == given)?.ReplicationId;
        return masters.Find(node => node.ReplicationId == history && (node.ClusterId.Length == 0 || _last.HasCheckpoints));
    }

    public void Remember(NodeClusterReport master, IReadOnlyList<NodeClusterReport> views)
    {
        _last = master;
        _detached.ExceptWith(views.Where(node => node.ReplicationId == master.ReplicationId).Select(node => node.Address));
        _detached.UnionWith(views.Where(node => node is { IsMaster: true, ClusterId: "" } && node.RunId != master.RunId).Select(node => node.Address));
        _histories.Add(master.ReplicationId);
        _processes.Add(master.RunId);
        _processes.UnionWith(
            views.Where(node => node is { IsDataNode: true, IsMaster: false } && master.Peers.Contains(node.Address)).Select(node => node.RunId));
    }

    private static IEnumerable<NodeClusterReport> ListReplicas(NodeClusterReport master, IReadOnlyList<NodeClusterReport> views) =>
        views.Where(node => node is { IsDataNode: true, IsMaster: false } && node.ReplicationId == master.ReplicationId).DistinctBy(node => node.RunId);

    /// <summary>
    /// Whether this server is a master only because an operator stopped it replicating from the master being backed up. It does not count as detached if the
    /// old master now replicates from it, as after a manual switchover.
    /// </summary>
    private bool IsDetached(NodeClusterReport master, IReadOnlyList<NodeClusterReport> views) =>
        master.ClusterId.Length == 0 && _detached.Contains(master.Address)
            && !views.Any(node => node.Address == _last?.Address && node.ReplicationId == master.ReplicationId);

    private bool SharesHistory(NodeClusterReport node) => _histories.Contains(node.ReplicationId) || _histories.Contains(node.Info["master_replid2"]);

    private bool IsOurs(NodeClusterReport master, IReadOnlyList<NodeClusterReport> views) =>
        _last is null || (master.ClusterId.Length > 0 && master.ClusterId == _last.ClusterId) || Knows(master) || ListReplicas(master, views).Any(Knows);
}
