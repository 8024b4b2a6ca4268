using Akka.Actor;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// A proxy in the local actor system for one of the <see cref="ClusterActors"/>, which are replaced when the node rejoins. Messages sent during a rejoin are
/// lost, as they may be on the network.
/// </summary>
/// <param name="target">Returns the cluster actor to which messages are currently forwarded.</param>
internal sealed class RelayActor(Func<IActorRef> target) : UntypedActor
{
    /// <summary>The Akka props that create a relay actor, which runs on the sender's thread.</summary>
    public static Props Props(Func<IActorRef> target) =>
        Akka.Actor.Props.Create(() => new RelayActor(target)).WithDispatcher(ActorSystemConfiguration.MonitorDispatcher);

    /// <inheritdoc/>
    protected override void OnReceive(object message) => target().Tell(message, Sender);
}
