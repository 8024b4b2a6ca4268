using AkkaKv.Client;
using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Server.Administration;

/// <summary>
/// Prepares a data node to be stopped, with the least work: a master hands over to a replica, and a shard that cannot run without the node moves its slots to
/// the other shards.
/// </summary>
internal sealed class NodeDrain(AdminSession session)
{
    /// <summary>How long a master pauses writes for a replica to catch up, in milliseconds.</summary>
    private const string HandoverMaxMs = "5000";

    /// <summary>Drains a data node, and returns once the node can be stopped.</summary>
    /// <param name="address">The address of the node to drain.</param>
    /// <param name="isWholeShard">Whether to move all slots off the drained node's shard, even if that shard could run without the node.</param>
    /// <exception cref="AdminException">The node cannot be drained.</exception>
    public async Task RunAsync(HostPort address, bool isWholeShard)
    {
        List<ClusterNodesEntry> nodes = await ClusterNodesEntry.AskAsync(session, address).ConfigureAwait(false);
        ClusterNodesEntry node = nodes.First(one => one.IsMyself);
        ClusterNodesEntry master = nodes.First(one => one.Id == node.MasterId);
        List<ClusterNodesEntry> shard = nodes.FindAll(one => one.MasterId == master.Id);
        if (master.SlotCount == 0)
        {
            session.Say($"The shard of {node.Address} has no slots. The node can be stopped.");
            return;
        }

        List<ClusterNodesEntry> staying = await FindInSyncAsync(shard.Where(one => one != node)).ConfigureAwait(false);
        QuorumReport? quorum = QuorumReport.TryRead((await InfoAsync(master, "replication").ConfigureAwait(false))["quorum_standing"]);
        staying.RemoveAll(one => quorum?.Members.Contains(one.Address.ToString()) == false);
        if (isWholeShard || staying.Count < (quorum?.Majority ?? 1))
        {
            await EmptyAsync(master, shard, hasOthers: nodes.Exists(one => one is { IsMaster: true, IsDown: false } && one != master)).ConfigureAwait(false);
        }
        else if (node.IsMaster)
        {
            await HandOverAsync(master, staying).ConfigureAwait(false);
        }
        else
        {
            session.Say($"{node.Address} is a replica, and its shard keeps serving without it. It can be stopped.");
        }
    }

    /// <summary>The nodes that report that they have the shard's data. A replica that is still loading does not count.</summary>
    private async Task<List<ClusterNodesEntry>> FindInSyncAsync(IEnumerable<ClusterNodesEntry> nodes)
    {
        var inStep = new List<ClusterNodesEntry>();
        foreach (ClusterNodesEntry node in nodes.Where(node => !node.IsDown))
        {
            if (node.IsMaster || (await InfoAsync(node, "replication").ConfigureAwait(false))["master_link_status"] == "up")
            {
                inStep.Add(node);
            }
        }
        return inStep;
    }

    private async Task HandOverAsync(ClusterNodesEntry master, List<ClusterNodesEntry> replicas)
    {
        HostPort successor = await ChooseAsync(replicas).ConfigureAwait(false)
            ?? throw new AdminException($"All replicas of {master.Address} have priority 0. With --shard its slots go to other shards.");
        session.Say($"{master.Address} hands the master role over to {successor}. No slots move.");
        if (!session.MayChange())
        {
            return;
        }

        await session.CallAsync(master.Address, "FAILOVER", "TO", successor.Host, $"{successor.Port}", "TIMEOUT", HandoverMaxMs).ConfigureAwait(false);
        if (!await session.FollowAsync(
            async () => (await ClusterNodesEntry.AskItselfAsync(session, successor).ConfigureAwait(false)).IsMaster ? null : "handing over")
            .ConfigureAwait(false))
        {
            throw new AdminException($"{successor} has not taken over. The log of {master.Address} says why.");
        }

        session.Say($"{master.Address} is a replica now. It can be stopped.");
    }

    /// <summary>Chooses the replica to promote as the sentinels would: the one with the lowest <c>replica-priority</c> above 0.</summary>
    private async Task<HostPort?> ChooseAsync(List<ClusterNodesEntry> replicas)
    {
        (HostPort? Address, long Priority) best = (null, long.MaxValue);
        foreach (ClusterNodesEntry replica in replicas)
        {
            if (long.TryParse((await InfoAsync(replica, "replication").ConfigureAwait(false))["slave_priority"], out long priority)
                && priority > 0 && priority < best.Priority)
            {
                best = (replica.Address, priority);
            }
        }
        return best.Address;
    }

    /// <summary>Moves all slots off a shard. The sentinels drive the moves, so they continue if this command is interrupted.</summary>
    private async Task EmptyAsync(ClusterNodesEntry master, List<ClusterNodesEntry> shard, bool hasOthers)
    {
        if (!hasOthers)
        {
            throw new AdminException($"No other shard can take the slots of {master.Address}. Start more data nodes first.");
        }

        string size = (await InfoAsync(master, "memory").ConfigureAwait(false))["used_memory_human"];
        session.Say(
            $"The shard of {master.Address} gives its {Plural.Of(master.SlotCount, "slot")} ({size}) to the shards that have fewest and are not pinned.");
        if (!session.MayChange())
        {
            return;
        }

        HashSet<string> earlier = [.. (await MovesAsync(master.Address).ConfigureAwait(false)).Items.Select(move => move.Field("name"))];
        await session.CallAsync(master.Address, "CLUSTER", "LEAVE", "ON").ConfigureAwait(false);
        if (!await session.FollowAsync(() => ProgressAsync(master.Address, earlier)).ConfigureAwait(false))
        {
            await session.CallAsync(master.Address, "CLUSTER", "LEAVE", "OFF").ConfigureAwait(false);
            throw new AdminException(
                "No more slots move, and the shard keeps those that are left. The other shards may be pinned, or one of them has no master.");
        }
        session.Say($"The shard has no slots any more. {string.Join(", ", shard.Select(one => one.Address))} can be stopped.");
    }

    private async Task<string?> ProgressAsync(HostPort master, HashSet<string> earlierMoves)
    {
        ClusterNodesEntry node = await ClusterNodesEntry.AskItselfAsync(session, master).ConfigureAwait(false);
        if (!node.IsMaster)
        {
            throw new AdminException("The shard has another master now, and keeps the slots that are left. Run the command again.");
        }

        if (node.SlotCount == 0)
        {
            return null;
        }

        RespValue[] moves = [.. (await MovesAsync(master).ConfigureAwait(false)).Items.Where(move => !earlierMoves.Contains(move.Field("name")))];
        if (Array.Find(moves, move => move.Field("state") == "failed") is { } failed)
        {
            await session.CallAsync(master, "CLUSTER", "LEAVE", "OFF").ConfigureAwait(false);
            throw new AdminException($"The shard keeps {Plural.Of(node.SlotCount, "slot")}, because a move has failed: {failed.Field("message")}");
        }
        var running = moves is [var newest, ..] && newest.Field("state") != "success" ? $"; {ManualSlotMove.Progress(newest)}" : "";
        return $"{Plural.Of(node.SlotCount, "slot")} left{running}";
    }

    private Task<RespValue> MovesAsync(HostPort master) => session.CallAsync(master, "CLUSTER", "GETSLOTMIGRATIONS");

    private async Task<ParsedInfoReply> InfoAsync(ClusterNodesEntry node, string section) =>
        new((await session.CallAsync(node.Address, "INFO", section).ConfigureAwait(false)).Text);
}
