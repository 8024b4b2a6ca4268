using AkkaKv.Platform;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>Starts the keyspace's child actors, which send and receive replication data outside the keyspace. Used only inside the keyspace actor.</summary>
internal interface IReplicationActors
{
    /// <summary>The mailbox of the keyspace actor. Safe from any thread.</summary>
    IMailbox Keyspace { get; }

    /// <summary>Starts the actor of the link to the master, which runs as long as the keyspace does.</summary>
    IMailbox StartUpstream(Func<IReplicationLinkActor, UpstreamClient> createCore);

    /// <summary>Starts the actor that feeds a replica.</summary>
    IReplicaMailbox StartReplica(string name, Func<IReplicationLinkActor, ReplicationStreamSender> createCore);
}

/// <summary>The keyspace's handle to the actor that sends the replication stream to one replica.</summary>
internal interface IReplicaMailbox : IMailbox
{
    /// <summary>Stops the actor that sends the replication stream to the replica, and thereby closes the replica's connection.</summary>
    void Stop();
}
