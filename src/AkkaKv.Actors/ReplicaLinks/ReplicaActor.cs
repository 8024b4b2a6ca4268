using AkkaKv.DataNode.ReplicaLinks;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary><c>/user/keyspace/replica-ADDRESS</c>: runs the <see cref="ReplicationStreamSender"/> of one attached replica.</summary>
internal sealed class ReplicaActor : ReplicationLinkActor
{
    private readonly ReplicationStreamSender _streamSender;

    public ReplicaActor(Func<IReplicationLinkActor, ReplicationStreamSender> createCore)
    {
        _streamSender = createCore(this);
        Receive<ReplicaActorMessage>(_streamSender.Handle);
    }

    /// <inheritdoc/>
    protected override void PreStart() => _streamSender.Start();

    /// <inheritdoc/>
    protected override void PostStop() => _streamSender.Stop();
}
