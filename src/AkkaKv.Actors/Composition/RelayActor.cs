using Akka.Actor;

namespace AkkaKv.Actors.Composition;

/// <summary>Stands in the local actor system for an actor of the <see cref="ClusterActors"/>, which is replaced when the node rejoins. Messages in between are lost, as they may be on the network.</summary>
/// <param name="target">The present actor.</param>
internal sealed class RelayActor(Func<IActorRef> target) : UntypedActor
{
    /// <summary>How to make one. It runs on the sender's thread.</summary>
    public static Props Props(Func<IActorRef> target) => Akka.Actor.Props.Create(() => new RelayActor(target)).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher);

    /// <inheritdoc/>
    protected override void OnReceive(object message) => target().Tell(message, Sender);
}
