using AkkaKv.Platform;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>The services that a replication link's actor offers to the state machine that it runs.</summary>
internal interface IReplicationLinkActor
{
    /// <summary>The link actor's mailbox, whose messages reach the link's state machine.</summary>
    IMailbox Mailbox { get; }

    /// <summary>The log of the replication link's actor.</summary>
    ILog Log { get; }

    /// <summary>Delivers a message to the link's state machine after a delay. There is one timer, so each call cancels the previous one.</summary>
    void StartTimer(object message, TimeSpan delay);

    /// <summary>Lets the operating system run another thread first, if one is ready.</summary>
    void YieldProcessor();
}
