using AkkaKv.DataNode.ReplicaLinks;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Platform;
using AkkaKv.Settings;

namespace AkkaKv.DataNode;

/// <summary>The services that a data node needs from its host actor. Used only inside the keyspace actor; the mailboxes are safe from any thread.</summary>
internal interface IDataNodeHost
{
    /// <summary>The data node's own mailbox.</summary>
    IMailbox Keyspace { get; }

    /// <summary>The mailbox of the actor that passes messages on to the sentinels and to other nodes.</summary>
    IMailbox Announcer { get; }

    /// <summary>The mailbox of the actor that changes this node's shard assignment.</summary>
    IMailbox Placement { get; }

    /// <summary>The mailbox of the actor that sent the message being handled.</summary>
    IMailbox Sender { get; }

    /// <summary>Starts the actors of replication.</summary>
    IReplicationActors ReplicationActors { get; }

    /// <summary>Posts <see cref="KeyspaceCron"/> at this interval from now on.</summary>
    void SetCronInterval(TimeSpan interval);

    /// <summary>Sets the level of the whole node's log.</summary>
    void SetLogLevel(LogThreshold level);

    /// <summary>Ends the node, after SHUTDOWN has saved its data.</summary>
    void EndNode();

    /// <summary>Replaces the stopped data node by one that starts from its files. The node's other roles keep running.</summary>
    void RestartDataNode();

    /// <summary>Ends the node without saving its data.</summary>
    void AbortNode(BrokenInvariantException defect);

    /// <summary>Restarts the node as a member of a manually created cluster.</summary>
    void Join(ManualClusterMembership membership);
}
