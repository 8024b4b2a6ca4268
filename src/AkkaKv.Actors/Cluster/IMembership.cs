using Akka.Actor;
using AkkaKv.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>The interface of a node's actors to Akka.Cluster and Akka.Remote. Each actor system has one; the simulator replaces it.</summary>
internal interface IMembership
{
    /// <summary>This node's address, as the other nodes see it.</summary>
    Address SelfAddress { get; }

    /// <summary>The configured seed nodes, which may include this node.</summary>
    IReadOnlyList<Address> Seeds { get; }

    /// <summary>The current cluster members, this node included, in the same order at each call.</summary>
    IEnumerable<ClusterMember> Members { get; }

    /// <summary>
    /// Sends the subscriber a <see cref="ClusterMember"/> for each current member, and another whenever a member's status changes. Disposing the result ends
    /// the subscription.
    /// </summary>
    IDisposable Subscribe(IActorRef subscriber);

    /// <summary>Returns a handle for sending messages to the actor <c>/user/NAME</c> on the given node. Delivery is not guaranteed.</summary>
    /// <param name="address">The target node's address. <see cref="SelfAddress"/> and an address with local scope mean the local node.</param>
    /// <param name="actorName">The target actor's name below <c>/user</c>.</param>
    ICanTell At(Address address, string actorName);

    /// <summary>Returns where to send replies to the given sender, so that they stay in order with other messages to the sender's node.</summary>
    ICanTell At(IActorRef sender) => sender;
}

/// <summary>A member of the cluster. As a message, it reports the member's current status.</summary>
/// <param name="Address">The member's Akka address.</param>
/// <param name="Uid">A unique id that distinguishes the successive actor systems that have used the member's address.</param>
/// <param name="Roles">The member's <see cref="RoleNames"/>, in ordinal order.</param>
/// <param name="Status">The member's status in the cluster.</param>
internal sealed record ClusterMember(Address Address, long Uid, IReadOnlyList<string> Roles, ClusterMemberStatus Status);
