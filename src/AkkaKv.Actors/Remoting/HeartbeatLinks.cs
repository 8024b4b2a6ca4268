using System.Collections.Concurrent;
using Akka.Actor;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Catalog;
using AkkaKv.Cluster.Machines;
using AkkaKv.Sentinel.Messages;

namespace AkkaKv.Actors.Remoting;

/// <summary>Holds an actor system's heartbeat connections: one <see cref="HeartbeatLink"/> for each other node.</summary>
internal sealed class HeartbeatLinks(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<Address, HeartbeatLink> _links = new();

    /// <summary>Returns the actor system's heartbeat connections to the other nodes.</summary>
    public static HeartbeatLinks Of(ActorSystem system) => system.WithExtension<HeartbeatLinks, HeartbeatLinksExtensionId>();

    /// <summary>
    /// Whether a message is sent over the separate heartbeat connection between nodes, which carries the small periodic messages and the failover messages.
    /// </summary>
    public static bool Carries(object message) =>
        message is PeerMessage or LeaseMessage or DataNodeStatus or NodeAnnouncement or MasterChanged or UpcomingHandoverAnnouncement or BusyNodeHeartbeat
            or ShardLoadReport or RoomOffer or MembershipRequest or MachineMessage { Body.Hello: not null }
            or CatalogMessage { Body: { Report: not null } or { CheckReply: not null } }
            or CatalogMessage { Body.Vote: { Step: CatalogVote.Types.Step.Chosen, Value: { BaseId: not 0, Entries.Count: 0 } } };

    /// <summary>The heartbeat link to the node with the given Akka address.</summary>
    public HeartbeatLink To(Address node) => _links.GetOrAdd(node, static (node, system) => new HeartbeatLink(system, node), system);

    private sealed class HeartbeatLinksExtensionId : ExtensionIdProvider<HeartbeatLinks>
    {
        public override HeartbeatLinks CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
