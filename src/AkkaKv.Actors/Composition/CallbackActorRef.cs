using Akka.Actor;

namespace AkkaKv.Actors.Composition;

/// <summary>
/// An actor reference that passes replies to a callback, so that code outside an actor can send a request. Unlike <c>Ask</c> it needs no task, so the simulator
/// can run it.
/// </summary>
/// <param name="system">The actor system of the actor that is asked.</param>
/// <param name="answered">Receives the answer, on the thread of the answering actor.</param>
internal sealed class CallbackActorRef(ActorSystem system, Action<object> answered) : MinimalActorRef
{
    /// <inheritdoc/>
    public override IActorRefProvider Provider { get; } = ((ExtendedActorSystem)system).Provider;

    /// <inheritdoc/>
    public override ActorPath Path { get; } = ((ExtendedActorSystem)system).Provider.TempPath();

    /// <inheritdoc/>
    protected override void TellInternal(object message, IActorRef sender) => answered(message);
}
