using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Host;

/// <summary>The CHECKPOINT subcommands used by backups, which the data node implements for the command engine. Each method writes its own reply.</summary>
public interface ICheckpointCommandHost
{
    /// <summary>
    /// Records the current replication offset as a backup checkpoint, and delays the replies to later writes for at most <paramref name="holdMs"/>
    /// milliseconds.
    /// </summary>
    /// <param name="session">The backup's connection.</param>
    /// <param name="holdMs">The longest delay.</param>
    /// <param name="writeCatalog">Writes the reply's last element.</param>
    void Mark(ClientSession session, int holdMs, Action<ClientSession> writeCatalog);

    /// <summary>Sends the replies to writes that were delayed for the session's backup checkpoint.</summary>
    void Commit(ClientSession session);

    /// <summary>Called when a session closes. Sends the replies to writes that were delayed for that session's backup checkpoint.</summary>
    void Forget(ClientSession session);

    /// <summary>Lists the cluster's masters and data nodes, even if the client is connected through a router.</summary>
    void ListNodes(ClientSession session);
}
