namespace AkkaKv.Node.ReplicaLinks;

/// <summary>The actor of a replication link, as the core that it runs sees it.</summary>
internal interface ILinkActor
{
    /// <summary>Messages posted here reach the core.</summary>
    IMailbox Mailbox { get; }

    /// <summary>The actor's log.</summary>
    ILog Log { get; }

    /// <summary>Delivers a message to the core after a delay. There is one timer, so this cancels the previous one.</summary>
    void StartTimer(object message, TimeSpan delay);

    /// <summary>Lets the operating system run another thread first, if one is ready.</summary>
    void YieldProcessor();
}
