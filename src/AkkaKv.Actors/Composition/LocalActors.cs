using Akka.Actor;
using AkkaKv.DataNode.Durability;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// The parts of a node that keep running when the node leaves and rejoins its cluster. If the node lacks a role, that role's actor is
/// <see cref="ActorRefs.Nobody"/>.
/// </summary>
/// <param name="Keyspace">The keyspace actor, which owns the node's data.</param>
/// <param name="Fence">The write fence, which lets a master accept writes only while it holds a lease; null if the node needs no lease.</param>
/// <param name="Router">The router actor, which forwards client requests to the masters.</param>
internal sealed record LocalActors(IActorRef Keyspace, WriteFence? Fence, IActorRef Router);
