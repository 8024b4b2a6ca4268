namespace AkkaKv.Node.DataNode;

/// <summary>Lets a message that spans several turns run each of them on the keyspace.</summary>
internal interface ITurnRunner
{
    /// <summary>Handles a message in a separate keyspace turn. Returns false if the message's type is unknown.</summary>
    bool Receive(object message);

    /// <summary>Logs an unexpected exception.</summary>
    void ReportDefect(Exception defect, object message);
}
