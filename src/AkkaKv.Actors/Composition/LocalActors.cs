using Akka.Actor;
using AkkaKv.Node.Durability;

namespace AkkaKv.Actors.Composition;

/// <summary>The parts of a node that survive a rejoin. The actor of a role that the node does not have is <see cref="ActorRefs.Nobody"/>.</summary>
/// <param name="Keyspace">Owns the data.</param>
/// <param name="Fence">The master's lease; null: the node needs none.</param>
/// <param name="Router">Forwards clients.</param>
internal sealed record LocalActors(IActorRef Keyspace, WriteFence? Fence, IActorRef Router);
