using AkkaKv.Cluster;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Assignments;

/// <summary>
/// Decides whether a data node that is shutting down may stop, and what must happen first: its shard's slots move away, or spares replace its nodes.
/// </summary>
internal sealed class NodeStopPolicy(NodeRoster roster, ZoneRepairCoordinator repair, ShardAssignmentTimeouts times, IShardAssignerHost effects)
{
    private readonly Dictionary<string, long> _emptied = new(StringComparer.Ordinal);
    private readonly Dictionary<string, long> _replacementRequestedAt = new(StringComparer.Ordinal);

    /// <inheritdoc cref="ShardAssigner.IsEmptied"/>
    public bool IsEmptied(string shardName, long now) => _emptied.TryGetValue(shardName, out var at) && now - at < ShardAssignmentTimeouts.SilenceMaxMs;

    /// <summary>Whether a shard's nodes that have asked to stop are being replaced by spare nodes at once, without the usual replacement delay.</summary>
    public bool IsBeingReplaced(string shardName, long now) =>
        _replacementRequestedAt.TryGetValue(shardName, out var at) && now - at < ShardAssignmentTimeouts.SilenceMaxMs;

    /// <summary>Has spares replace a shard's missing and leaving nodes at once, for the next few seconds.</summary>
    public void RequestReplacement(string shardName, long now) => _replacementRequestedAt[shardName] = now;

    /// <summary>Has a shard give its slots away, for the next few seconds.</summary>
    public void Empty(string shardName, string reason, long now)
    {
        if (!IsEmptied(shardName, now))
        {
            effects.Log($"{reason}: the slots of {shardName} go to the others");
        }

        _emptied[shardName] = now;
    }

    /// <summary>Answers a data node's request to stop; see <see cref="ShardAssigner.MayLeave"/>.</summary>
    public NodeStopDecision? Decide(ShardNode node, string shardName, long waitedMs, ClusterView view, bool isNewCluster, long now)
    {
        var since = roster.RecordLeaving(node, now);
        if (IsEmptied(shardName, now))
        {
            _emptied[shardName] = now;
        }

        if (waitedMs < times.StaggerMs || !times.IsWarm(now))
        {
            return NodeStopDecision.Stay;
        }

        if (view.Map is null)
        {
            return isNewCluster ? NodeStopDecision.Go : null;
        }

        if (view.Find(shardName) is not { } shard)
        {
            return view.HasOrAwaitsSlots(shardName) ? null : NodeStopDecision.Go;
        }

        if (!view.HasOrAwaitsSlots(shard.Name) || roster.IsSurplus(node, shard, now))
        {
            return NodeStopDecision.GoAndRelease;
        }

        // Wait to see whether the shard's other nodes also ask to stop, because then all must keep running until the shard's slots have moved. Measure the wait
        // both as the stopping node reports it and from when this sentinel first received the request, which may be much later.
        if (waitedMs < times.StaggerMs + ShardAssignmentTimeouts.GatherMs || now - since < ShardAssignmentTimeouts.GatherMs)
        {
            return NodeStopDecision.Stay;
        }

        if (!roster.KnowsMembers(shard.Name, now))
        {
            return NodeStopDecision.Stay;
        }

        if (!roster.KeepsWorking(shard, now))
        {
            return repair.IsRefilling(shard.Name, now) ? NodeStopDecision.Stay : DecideForStoppingShard(node, shard, view, now);
        }

        var complete = roster.Staying(shard, now).Where(one => roster.IsUpToDate(one, shard, since, now) && !roster.MayLackWrites(one, shard, now));
        return roster.IsMajority(shard, complete) ? NodeStopDecision.Go : NodeStopDecision.Stay;
    }

    private NodeStopDecision DecideForStoppingShard(ShardNode node, Shard shard, ClusterView view, long now)
    {
        if (!view.Shards.Any(other => other.Name != shard.Name && !IsEmptied(other.Name, now) && roster.KeepsWorking(other, now))
            && !MergesIntoAnother(shard, view, now))
        {
            if (!HasReplacement(shard, view, now))
            {
                return MayTakeOverLater(shard, view, now) ? NodeStopDecision.Stay : AllowStopWithSlots(node, shard);
            }

            _replacementRequestedAt[shard.Name] = now;
            return NodeStopDecision.Stay;
        }

        if (!IsEmptied(shard.Name, now))
        {
            effects.Log($"The nodes of {shard.Name} are told to stop: its slots go to other shards");
        }

        _emptied[shard.Name] = now;
        return NodeStopDecision.Stay;
    }

    /// <summary>
    /// Whether a shard should move its slots to another shard while the cluster shrinks. This applies when no shard will keep a majority of its nodes, but the
    /// remaining nodes of all shards together can form one majority. The first shard by name takes the slots, and its stopping nodes wait until nodes from the
    /// other shards have replaced them.
    /// </summary>
    private bool MergesIntoAnother(Shard shard, ClusterView view, long now)
    {
        var working = view.Shards.Where(one => roster.Staying(one, now).Any() && roster.IsMajority(one, one.Nodes.Where(node => !node.IsDown))).ToList();
        return working.Exists(one => one.Name == shard.Name)
            && working.Sum(one => roster.Staying(one, now).Count()) > roster.NodesPerShard / 2
            && working.Exists(other => string.CompareOrdinal(other.Name, shard.Name) < 0 && view.HasOrAwaitsSlots(other.Name) && !IsEmptied(other.Name, now));
    }

    /// <summary>
    /// Lets a node stop although its shard has slots, because the whole cluster seems to be stopping. This is logged, so that an operator who only meant to
    /// remove this node learns that it is still needed.
    /// </summary>
    private NodeStopDecision AllowStopWithSlots(ShardNode node, Shard shard)
    {
        effects.Log($"{node} may stop, but {shard.Name} keeps its slots, because no other shard keeps running. Start the node again to serve them");
        return NodeStopDecision.Go;
    }

    /// <summary>
    /// Whether another shard may still take over the given shard's slots. True if a spare or a node of another shard keeps running, or if a majority of another
    /// shard's nodes, up or down, were never told to stop. Always false if no data node keeps running, because the whole cluster is then stopping.
    /// </summary>
    private bool MayTakeOverLater(Shard shard, ClusterView view, long now)
    {
        var running = roster.Nodes.Where(node => node.Value.IsAlive(now) && !roster.WasToldToStop(node.Key)).Select(node => node.Value.ShardName).ToList();
        return running.Exists(name => name != shard.Name)
            || (running.Count > 0
                && view.Shards.Any(other => other.Name != shard.Name && roster.IsMajority(other, other.Nodes.Where(node => !roster.WasToldToStop(node)))));
    }

    /// <summary>
    /// Whether any node can replace a stopping node of the shard: a spare, a node just assigned to the shard, or a node of the shard that is still catching up
    /// and not yet a quorum member.
    /// </summary>
    private bool HasReplacement(Shard shard, ClusterView view, long now) =>
        roster.Nodes.Any(
            node => node.Value.ShardName.Length == 0 && !roster.IsLeaving(node.Key, now) && (node.Value.IsAlive(now) || node.Value.IsRestarting(now))
            && (roster.FindShardOfMember(node.Key, view, effects) ?? shard).Name == shard.Name)
        || (roster.QuorumMembers.TryGetValue(shard.Name, out var counting) && roster.Staying(shard, now).Any(node => !counting.Contains(node.ToString())));
}
