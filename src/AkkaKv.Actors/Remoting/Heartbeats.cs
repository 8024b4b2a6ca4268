using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Remoting;

/// <summary>The small periodic messages between nodes, and those of a failover. They are immutable, and handling one never blocks.</summary>
internal static class Heartbeats
{
    /// <summary>Whether the message is one of them.</summary>
    public static bool Include(object message) =>
        message is PeerMessage or LeaseMessage or DataNodeStatus or NodeAnnouncement or MasterChanged or UpcomingHandoverAnnouncement or BusyNodeHeartbeat
            or ShardLoadReport or RoomOffer or MembershipRequest or MachineMessage { Body.Hello: not null }
            or CatalogMessage { Body: { Report: not null } or { CheckReply: not null } }
            or CatalogMessage { Body.Vote: { Step: CatalogVote.Types.Step.Chosen, Value: { BaseId: not 0, Entries.Count: 0 } } };
}
