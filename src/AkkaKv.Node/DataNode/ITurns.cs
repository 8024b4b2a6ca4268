namespace AkkaKv.Node.DataNode;

/// <summary>The keyspace as a message sees it that consists of several turns.</summary>
internal interface ITurns
{
    /// <summary>Handles a message in a turn of its own. Returns false if it is of no known type.</summary>
    bool Receive(object message);

    /// <summary>Logs an unexpected exception.</summary>
    void ReportDefect(Exception defect, object message);
}
