using AkkaKv.Platform;
using AkkaKv.Sentinel;
using AkkaKv.Slots;

namespace AkkaKv.Node.SentinelNode;

/// <summary>Passes a master's lease messages to its monitor, and answers those of a master that this sentinel does not watch.</summary>
internal sealed class SentinelLeases(SentinelProfile profile, WatchedMasters masters, bool hasShards, IClock clock)
{
    private readonly UnwatchedLeaseGrantor? _unwatched = profile.Voters is { } voters ? new UnwatchedLeaseGrantor(profile.MyId, voters) : null;

    /// <summary>Handles a master's message about its lease.</summary>
    public void OnMessage(LeaseMessage message, IMailbox master)
    {
        if (message is LeaseRequest request && ClusterIds.Conflict(profile.ClusterId, request.ClusterId))
        {
            return;
        }

        // Until the port is open, the sentinel has not started the monitors of the masters that it does watch.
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
    /// A new shard will be watched in a moment, and only its monitor can confirm to the master that its quorum has never acknowledged a write.
    /// </summary>
    private bool IsOfNewShard(LeaseMessage message) => hasShards && message is LeaseRequest { Epoch: > 0 };
}
