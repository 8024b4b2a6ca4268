using AkkaKv.Slots;

namespace AkkaKv.DataNode.Saving;

/// <summary>
/// The cluster id, shard name and master that a data node knows at startup. The shard's member list is left out, because it may be out of date.
/// </summary>
/// <param name="ClusterId">The cluster id that the node reports.</param>
/// <param name="Name">The shard's name.</param>
/// <param name="Master">The master that the node is to follow, as <c>host:port</c>; null: none.</param>
internal sealed record StartingNodeShardIdentity(string ClusterId, string Name, string? Master);

/// <summary>Decides from the other members' <c>INFO replication</c> whether a shard has every acknowledged write without this node.</summary>
internal static class ShardCompletenessCheck
{
    /// <summary>
    /// Whether the shard's other members have every acknowledged write without this node. They do if one of them is a serving master, or if members that have
    /// lost none of their confirmed writes form a majority of the shard, since each acknowledged write is then on at least one of them.
    /// </summary>
    /// <param name="self">This node's name among the members.</param>
    /// <param name="memberCount">How many members the shard has, this node included.</param>
    /// <param name="answers">The INFO replies of the shard's other members; an empty string for a member that did not answer.</param>
    public static bool IsComplete(string self, int memberCount, IEnumerable<string> answers)
    {
        var whole = 0;
        foreach (var lines in answers.Select(answer => answer.Split("\r\n")))
        {
            // Ignore a reply whose member list does not include this node, because the node at that address may belong to another shard by now.
            var standing = Array.Find(lines, line => line.StartsWith("quorum_standing:", StringComparison.Ordinal))?.Split(',') ?? [];
            if (Array.Find(standing, field => field.StartsWith("members=", StringComparison.Ordinal)) is not { } members
                || !members["members=".Length..].Split(' ').Contains(self))
            {
                continue;
            }

            if (lines.Contains("quorum_serving:1"))
            {
                return true;
            }

            if (standing.Contains("whole=1"))
            {
                whole++;
            }
        }

        return whole > memberCount / 2;
    }

    /// <summary>
    /// Whether an INFO reply comes from a serving master of the given shard. The member list is not checked, because the shard may have replaced this node and
    /// every member that this node knew.
    /// </summary>
    public static bool IsServedBy(StartingNodeShardIdentity shard, string answer)
    {
        var lines = answer.Split("\r\n");
        return ClusterIds.IsId(shard.ClusterId) && lines.Contains($"cluster_id:{shard.ClusterId}") && lines.Contains($"quorum_shard:{shard.Name}")
            && lines.Contains("quorum_serving:1");
    }
}
