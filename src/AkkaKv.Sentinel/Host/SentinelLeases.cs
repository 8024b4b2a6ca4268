using AkkaKv.Cluster;
using AkkaKv.Platform;
using AkkaKv.Sentinel.Fencing;
using AkkaKv.Slots;

namespace AkkaKv.Sentinel.Host;

/// <summary>
/// Forwards each master's lease messages to this sentinel's monitor for that master. Messages from masters that this sentinel does not watch are answered
/// directly.
/// </summary>
internal sealed class SentinelLeases(SentinelIdentityAndSettings profile, WatchedMasters masters, bool hasShards, IClock clock)
{
    private readonly UnmonitoredMasterLeaseGrantor? _unwatched = profile.Voters is { } voters ? new UnmonitoredMasterLeaseGrantor(profile.MyId, voters) : null;

    /// <summary>Handles a master's message about its lease.</summary>
    public void OnMessage(LeaseMessage message, IMailbox master)
    {
        if (message is LeaseRequest request && ClusterIds.Conflict(profile.ClusterId, request.ClusterId))
        {
            return;
        }

        // Treat a master as unwatched only once the sentinel's port is open. Before that, the monitors of the watched masters have not been started.
        if (masters.Find(message.MasterName) is { } monitor)
        {
            monitor.Post(new LeaseMessageForwarded(message, master));
        }
        else if (profile.ListeningPort is not null && !IsOfNewShard(message) && _unwatched?.On(message, clock.SentinelMs()) is { } grant)
        {
            master.Post(grant);
        }
    }

    /// <summary>
    /// Whether a lease request comes from a new shard that this sentinel is about to monitor. Such a request is not answered until the shard's monitor exists,
    /// because only the monitor can tell the master that the shard's quorum has never acknowledged a write.
    /// </summary>
    private bool IsOfNewShard(LeaseMessage message) => hasShards && message is LeaseRequest { Epoch: > 0 };
}
