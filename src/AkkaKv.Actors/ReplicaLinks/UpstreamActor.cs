using AkkaKv.DataNode.ReplicaLinks;

namespace AkkaKv.Actors.ReplicaLinks;

/// <summary><c>/user/keyspace/upstream</c>: runs the <see cref="UpstreamClient"/>, a replica's link to its master.</summary>
internal sealed class UpstreamActor : ReplicationLinkActor
{
    private readonly UpstreamClient _client;

    public UpstreamActor(Func<IReplicationLinkActor, UpstreamClient> createCore)
    {
        _client = createCore(this);
        Receive<UpstreamMessage>(_client.Handle);
    }

    /// <inheritdoc/>
    private protected override bool SurvivesExceptions => true;

    /// <inheritdoc/>
    private protected override void Recover() => _client.StartOver();

    /// <inheritdoc/>
    protected override void PostStop() => _client.Close();
}
