using Akka.Actor;
using AkkaKv.Node.Durability;

namespace AkkaKv.Actors.Composition;

/// <summary>The parts of a node that survive a rejoin. The actor of a role that the node does not have is <see cref="ActorRefs.Nobody"/>.</summary>
/// <param name="Keyspace">The keyspace actor, which owns the node's data.</param>
/// <param name="Fence">The write fence that holds the master's lease; null if the node needs no lease.</param>
/// <param name="Router">The router actor, which forwards client requests to the masters.</param>
internal sealed record LocalActors(IActorRef Keyspace, WriteFence? Fence, IActorRef Router);
