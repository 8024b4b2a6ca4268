using Akka.Actor;
using AkkaKv.Node.Cluster;

namespace AkkaKv.Actors.Cluster;

/// <summary>The interface of a node's actors to Akka.Cluster and Akka.Remote. Each actor system has one; the simulator replaces it.</summary>
internal interface IMembership
{
    /// <summary>This node's address, as the other nodes see it.</summary>
    Address SelfAddress { get; }

    /// <summary>The configured seed nodes, which may include this one.</summary>
    IReadOnlyList<Address> Seeds { get; }

    /// <summary>The present members, this node included, in the same order at each call.</summary>
    IEnumerable<ClusterMember> Members { get; }

    /// <summary>
    /// Sends the actor a <see cref="ClusterMember"/> for each present member, and another one whenever a member's status changes. Disposing the result ends
    /// that.
    /// </summary>
    IDisposable Subscribe(IActorRef subscriber);

    /// <summary>The actor <c>/user/NAME</c> of a node. Messages to it may be lost.</summary>
    /// <param name="address">The node. <see cref="SelfAddress"/> and an address with local scope mean this one.</param>
    /// <param name="actorName">The actor's name.</param>
    ICanTell At(Address address, string actorName);

    /// <summary>The reply target for a message's sender. Replies stay in order with other messages to its node.</summary>
    ICanTell At(IActorRef sender) => sender;
}

/// <summary>A member of the cluster. As a message, it reports the member's current status.</summary>
/// <param name="Address">Its address.</param>
/// <param name="Uid">Distinguishes the actor systems that have had this address.</param>
/// <param name="Roles">Its <see cref="RoleNames"/>, in ordinal order.</param>
/// <param name="Status">Its status.</param>
internal sealed record ClusterMember(Address Address, long Uid, IReadOnlyList<string> Roles, ClusterMemberStatus Status);
