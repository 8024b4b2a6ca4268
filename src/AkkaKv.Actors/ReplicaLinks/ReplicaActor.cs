using AkkaKv.Node.ReplicaLinks;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary><c>/user/keyspace/replica-ADDRESS</c>: runs the <see cref="ReplicationStreamSender"/> of one attached replica.</summary>
internal sealed class ReplicaActor : ReplicationLinkActor
{
    private readonly ReplicationStreamSender _feeder;

    public ReplicaActor(Func<IReplicationLinkActor, ReplicationStreamSender> createCore)
    {
        _feeder = createCore(this);
        Receive<ReplicaActorMessage>(_feeder.Handle);
    }

    /// <inheritdoc/>
    protected override void PreStart() => _feeder.Start();

    /// <inheritdoc/>
    protected override void PostStop() => _feeder.Stop();
}
