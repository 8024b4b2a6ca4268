using AkkaKv.Commands.Sessions;

namespace AkkaKv.Commands.Host;

/// <summary>The host's part of CHECKPOINT. It writes the replies.</summary>
public interface ICheckpoints
{
    /// <summary>Marks the current offset, and holds the replies to later writes for at most <paramref name="holdMs"/>.</summary>
    void Mark(ClientSession session, int holdMs);

    /// <summary>Ends the session's hold.</summary>
    void Commit(ClientSession session);

    /// <summary>Releases the hold of a closed session.</summary>
    void Forget(ClientSession session);

    /// <summary>Lists the masters and data nodes, also to the client of a router.</summary>
    void ListNodes(ClientSession session);
}
