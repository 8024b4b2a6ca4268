using AkkaKv.Cluster.Consensus;

namespace AkkaKv.Sentinel.Election;

/// <summary>
/// Voters as in Redis Sentinel: this sentinel and all others known to watch the same master. A known sentinel counts until SENTINEL RESET, even if it is dead.
/// Sentinels that do not know each other yet can elect two leaders in one epoch. All are reached over RESP, because some may be Redis Sentinels.
/// </summary>
internal sealed class DiscoveredVoters(MasterMonitorState monitor) : IVoters
{
    public int Count => monitor.Peers.Count + 1;

    public int Majority => (Count / 2) + 1;

    public bool AreDiscovered => true;

    public bool HasRedisSentinels => true;

    public bool IsRedisSentinel(string id) => id != monitor.Identity.Id;

    public bool Includes(string id) => id == monitor.Identity.Id || monitor.FindPeer(id) is not null;
}
