using AkkaKv.DataNode.Gateway;

namespace AkkaKv.DataNode;

/// <summary>Lets one mailbox message run several turns of the keyspace, each as if it were a separate message.</summary>
internal interface IKeyspaceWorkRunner
{
    /// <summary>Runs a connection's batch, and in the same turn those that <see cref="RequestBatchGroup.TakeForSameTurn"/> returns.</summary>
    void RunTurn(ClientConnection first, RequestBatchGroup group);

    /// <summary>Logs an unexpected exception.</summary>
    void ReportDefect(Exception defect, object message);
}
