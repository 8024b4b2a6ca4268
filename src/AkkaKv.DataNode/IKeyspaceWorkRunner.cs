namespace AkkaKv.DataNode;

/// <summary>Lets one mailbox message run several work items on the keyspace, each as if it were a separate message.</summary>
internal interface IKeyspaceWorkRunner
{
    /// <summary>Handles one message with exclusive access to the keyspace. Returns false if the message's type is unknown.</summary>
    bool Receive(object message);

    /// <summary>Logs an unexpected exception.</summary>
    void ReportDefect(Exception defect, object message);
}
