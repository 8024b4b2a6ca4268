using AkkaKv.Commands.Sessions;
using AkkaKv.Network.Io;
using AkkaKv.Node.DataNode;
using AkkaKv.Platform;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// Answers clients during a long script. The keyspace calls this class from inside the script, to take and answer the request batches that wait in its mailbox.
/// After the script, the queued messages for those batches have nothing left to do.
/// </summary>
public sealed class BusyScriptResponder(IClock clock)
{
    /// <summary>The minimum interval between two scans of all connections during a long script.</summary>
    private const long IntervalMs = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<ClientConnection> _opening = [];
    private long _servedAt;

    /// <summary>
    /// Registers a new client connection. Its session begins when the keyspace actor processes the message that announces the connection, or earlier if clients
    /// are answered during a long script.
    /// </summary>
    internal void Announce(ClientConnection connection)
    {
        lock (_gate)
        {
            _opening.Add(connection);
        }
    }

    /// <summary>
    /// Removes a new client connection from the set of those waiting for a session, so that the caller can start its session. Returns false if the session has
    /// already been started.
    /// </summary>
    internal bool TakeAnnounced(ClientConnection connection)
    {
        lock (_gate)
        {
            return _opening.Remove(connection);
        }
    }

    /// <summary>Answers waiting client requests during a long-running script. Called by the script's execution, inside the keyspace actor.</summary>
    internal void Serve(KeyspaceWorkContext turn)
    {
        var now = clock.MonotonicMs;
        if (now - _servedAt < IntervalMs)
        {
            return;
        }

        _servedAt = now;
        EpollLoop.HandOffLoop();
        ClientConnection[] opening;
        lock (_gate)
        {
            opening = [.. _opening];
        }

        foreach (var connection in opening)
        {
            connection.BeginIfAnnounced(turn);
        }

        foreach (var session in turn.Engine.Sessions.All)
        {
            if (session.Host is ClientConnection connection && !HasUnsafeOutput(session, turn))
            {
                connection.AnswerWhileBusy(turn);
            }
        }
    }

    /// <summary>
    /// Whether the client has a buffered reply that must not be sent before its write is durable, such as the reply to a blocking pop. Such a reply comes from
    /// the same keyspace actor message as the running script, and that message's writes reach the disk and the replicas only after the message has been fully
    /// processed.
    /// </summary>
    private static bool HasUnsafeOutput(ClientSession session, KeyspaceWorkContext turn) =>
        session.Output.Length > 0
            && (turn.Commits.Quorum is { HoldsReplies: true } || (turn.Commits.Stream is { } stream && stream.HoldsReplies(isAfterWrite: true)));
}
