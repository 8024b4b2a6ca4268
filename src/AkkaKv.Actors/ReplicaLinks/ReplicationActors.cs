using Akka.Actor;
using AkkaKv.Actors.Composition;
using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Platform;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary>Starts the replication actors as children of a given parent actor.</summary>
internal sealed class ReplicationActors(IActorContext parent) : IReplicationActors
{
    /// <inheritdoc/>
    public IMailbox Keyspace { get; } = parent.Self.AsMailbox();

    /// <inheritdoc/>
    public IMailbox StartUpstream(Func<IReplicationLinkActor, UpstreamClient> createCore) =>
        parent.ActorOf(Props.Create(() => new UpstreamActor(createCore)).WithDispatcher(ActorSystemConfiguration.KeyspaceDispatcher), "upstream").AsMailbox();

    /// <inheritdoc/>
    public IReplicaMailbox StartReplica(string name, Func<IReplicationLinkActor, ReplicationStreamSender> createCore) =>
        new ReplicaActorMailbox(parent, parent.ActorOf(Props.Create(() => new ReplicaActor(createCore)), name));

    private sealed class ReplicaActorMailbox(IActorContext parent, IActorRef actor) : IReplicaMailbox
    {
        public void Post(object message) => actor.Tell(message, ActorRefs.NoSender);

        public void Stop() => parent.Stop(actor);
    }
}
