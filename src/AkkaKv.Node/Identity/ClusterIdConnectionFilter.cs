using AkkaKv.Platform;
using AkkaKv.Slots;

namespace AkkaKv.Node.Identity;

/// <summary>Refuses sentinels and replicas of other clusters on a data node's RESP port. They connect there when an address is reused.</summary>
internal sealed class ClusterIdConnectionFilter(ILog log)
{
    /// <summary>Advice for the operator, appended to every log line about a node that belongs to another cluster.</summary>
    public const string HowToMove =
        $"To move a node to another cluster on purpose, stop it and remove {ClusterRecordFile.Name} from its directory; "
            + $"its data may then be replaced by that cluster's";

    /// <summary>The minimum interval between log lines, because a refused peer retries every second.</summary>
    private const long LogEveryMs = 60_000;

    private long _logAt = long.MinValue;

    /// <summary>The cluster id that this node reports as its own; see <see cref="ClusterIds"/>.</summary>
    public string ClusterId { get; set; } = "";

    /// <summary>The error for a peer of another cluster; null if the peer is accepted.</summary>
    /// <param name="peer">The kind of peer: sentinel or replica.</param>
    /// <param name="address">The peer's address.</param>
    /// <param name="clusterId">The cluster id that the peer reports as its own.</param>
    /// <param name="now">The current monotonic time in milliseconds.</param>
    public string? Refusal(string peer, string address, string clusterId, long now)
    {
        if (ClusterIds.Match(ClusterId, clusterId))
        {
            return null;
        }

        if (!ClusterIds.Conflict(ClusterId, clusterId))
        {
            return $"ERR {(ClusterId == ClusterIds.Pending ? "This node" : $"The {peer}")} has not learned the id of its cluster from its sentinels yet";
        }

        if (now >= _logAt)
        {
            _logAt = now + LogEveryMs;
            log.Warning("Refused the {0} at {1}: it belongs to cluster {2} and this node to cluster {3}. {4}", peer, address, clusterId, ClusterId, HowToMove);
        }

        return $"ERR This node belongs to cluster {ClusterId} and the {peer} to cluster {clusterId}. {HowToMove}";
    }
}
