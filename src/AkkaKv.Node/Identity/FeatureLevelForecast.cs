using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Node.Identity;

/// <summary>
/// Tells a node at the initial feature level whether its cluster is about to leave it. If so, changes wait for the catalog, because the other way to make
/// them has none of its guarantees.
/// </summary>
internal sealed class FeatureLevelForecast
{
    /// <summary>The sentinels that keep the level back. A silent one stays, because it may return as it was.</summary>
    private readonly HashSet<HostPort> _obstacles = [];
    private bool _hasHeardSentinel;

    /// <summary>Whether nothing is known to keep the level back; null before any sentinel is heard, as in a cluster that has none.</summary>
    public bool? IsDue => _obstacles.Count > 0 ? false : _hasHeardSentinel ? true : null;

    /// <summary>The level with which a new cluster can begin if <see cref="IsDue"/>: no process heard so far lacks it or holds it back.</summary>
    public int CommonLevel { get; private set; } = FeatureLevels.Supported;

    /// <summary>Records an announcement, which may be this node's own.</summary>
    public void Record(NodeAnnouncement announcement, HostPort node)
    {
        _hasHeardSentinel |= announcement.Roles.Contains(RoleNames.Sentinel);
        CommonLevel = Math.Clamp(announcement.HoldsLevel ? FeatureLevels.OldestPeer : announcement.SupportedLevel, FeatureLevels.OldestPeer, CommonLevel);
        _ = announcement.KeepsLevelBack ? _obstacles.Add(node) : _obstacles.Remove(node);
    }
}
