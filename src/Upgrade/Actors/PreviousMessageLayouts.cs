using Akka.Actor;
using Akka.Serialization;
using AkkaKv.Actors.Messages;
using AkkaKv.Cluster;
using AkkaKv.Cluster.Consensus;
using AkkaKv.Protocol;
using AkkaKv.Sentinel.Messages;
using AkkaKv.Slots;

namespace AkkaKv.Actors.Upgrade;

/// <summary>Sends the messages that the previous release knows in its layouts, for as long as a peer may run it.</summary>
/// <remarks>
/// A serializer is not told the receiver, so the feature level decides: once it has risen, the handshake refuses that release. Both forms are always read.
/// The switch replaces the serializer of each type. Akka.Remote asks a serializer for id, manifest and bytes in three calls, so one that switched by itself
/// could mix the forms.
/// </remarks>
internal static class PreviousMessageLayouts
{
    private static readonly (Func<ExtendedActorSystem, Serializer> Create, Type[] Messages)[] Layouts =
    [
        (system => new NodeMessageSerializer(system), [
            typeof(NodeAnnouncement), typeof(DataNodeStatus), typeof(BusyNodeHeartbeat), typeof(MasterChanged), typeof(UpcomingHandoverAnnouncement),
            typeof(MessagePublished), typeof(SlotMapRequest), typeof(SlotMapResponse), typeof(ShardLayoutUpdate), typeof(SlotChangeRequest),
            typeof(ShardLoadReport), typeof(RebalanceRequest), typeof(ShardAssignmentNotice), typeof(QuorumNodesUpdate), typeof(ShutdownPermissionRequest),
            typeof(ShutdownPermissionResponse), typeof(MembershipRequest), typeof(NotInThisClusterReply), typeof(ReachableMembersReport),
            typeof(SentinelViewRequest), typeof(SentinelViewResponse)]),
        (system => new SentinelMessageSerializer(system), [
            typeof(SentinelHello), typeof(ElectionCandidacyAnnouncement), typeof(VoteRequest), typeof(VoteReply), typeof(ReplicaForgotten)]),
        (system => new LeaseMessageSerializer(system), [typeof(LeaseRequest), typeof(LeaseGrant), typeof(LeaseReturned), typeof(HandoverRequest)]),
        (system => new SlotMessageSerializer(system), [
            typeof(BallotOpened<SlotMap>), typeof(BallotPromised<SlotMap>), typeof(ValueProposed<SlotMap>), typeof(ValueAccepted<SlotMap>),
            typeof(BallotRefused<SlotMap>), typeof(ValueChosen<SlotMap>)]),
    ];

    /// <summary>Makes an actor system write the form that the node's feature level allows, from now on.</summary>
    public static void Follow(ExtendedActorSystem system, RejoinState node)
    {
        node.OnFeatureLevel = level => Choose(system, level);
        Choose(system, node.FeatureLevel);
    }

    private static void Choose(ExtendedActorSystem system, int level)
    {
        foreach (var (create, messages) in Layouts)
        {
            var serializer = level < FeatureLevels.MessageSchema ? create(system) : new MessageSerializer(system);
            foreach (var message in messages)
            {
                system.Serialization.AddSerializationMap(message, serializer);
            }
        }
    }
}
