using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Host;

/// <summary>The host's implementation of the CHECKPOINT subcommands. Each method writes its own reply.</summary>
public interface ICheckpoints
{
    /// <summary>
    /// Records the current replication offset as a backup checkpoint, and holds the replies to later writes for at most <paramref name="holdMs"/>.
    /// </summary>
    void Mark(ClientSession session, int holdMs);

    /// <summary>Releases the write replies that were held for the session's checkpoint.</summary>
    void Commit(ClientSession session);

    /// <summary>Releases the write replies that were held for the checkpoint of a session that has closed.</summary>
    void Forget(ClientSession session);

    /// <summary>Lists the cluster's masters and data nodes, even if the client is connected through a router.</summary>
    void ListNodes(ClientSession session);
}
