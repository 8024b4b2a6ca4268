using System.Collections.Concurrent;
using Akka.Actor;

namespace AkkaKv.Actors.Remoting;

/// <summary>Holds an actor system's <see cref="DirectLink"/> to each other node.</summary>
internal sealed class DirectLinks(ExtendedActorSystem system) : IExtension
{
    private readonly ConcurrentDictionary<Address, DirectLink> _links = new();

    /// <summary>Returns the actor system's links to the other nodes.</summary>
    public static DirectLinks Of(ActorSystem system) => system.WithExtension<DirectLinks, DirectLinksExtensionId>();

    /// <summary>The link to the node with the given Akka address.</summary>
    public DirectLink To(Address node) => _links.GetOrAdd(node, static (node, system) => new DirectLink(system, node), system);

    private sealed class DirectLinksExtensionId : ExtensionIdProvider<DirectLinks>
    {
        public override DirectLinks CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
