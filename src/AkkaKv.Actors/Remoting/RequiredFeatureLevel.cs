using Akka.Actor;
using AkkaKv.Cluster;
using AkkaKv.Protocol;

namespace AkkaKv.Actors.Remoting;

/// <summary>Tells an actor system's <see cref="NodeTransport"/> which feature level its peers must support.</summary>
internal sealed class RequiredFeatureLevel : IExtension
{
    private volatile RejoinState? _node;

    /// <summary>The cluster's feature level.</summary>
    public int Value => _node?.FeatureLevel ?? FeatureLevels.Initial;

    /// <summary>Returns the actor system's instance.</summary>
    public static RequiredFeatureLevel Of(ActorSystem system) => system.WithExtension<RequiredFeatureLevel, RequiredFeatureLevelExtensionId>();

    /// <summary>Takes the level from the given state from now on.</summary>
    public void Follow(RejoinState node) => _node = node;

    private sealed class RequiredFeatureLevelExtensionId : ExtensionIdProvider<RequiredFeatureLevel>
    {
        public override RequiredFeatureLevel CreateExtension(ExtendedActorSystem system) => new();
    }
}
