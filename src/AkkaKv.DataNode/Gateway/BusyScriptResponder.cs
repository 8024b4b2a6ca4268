using AkkaKv.Engine.Sessions;
using AkkaKv.Network.Io;
using AkkaKv.Platform;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// Answers other clients while a long script runs. It is called from inside the script, and handles the request batches that wait in the keyspace actor's
/// mailbox. When the actor reaches those mailbox messages after the script, they do nothing.
/// </summary>
public sealed class BusyScriptResponder(IClock clock)
{
    /// <summary>The minimum interval between two checks for waiting client requests while a long script runs.</summary>
    private const long IntervalMs = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<ClientConnection> _opening = [];
    private long _servedAt;

    /// <summary>Whether the node must stop even if a script does not end. Any thread may set it, since a script keeps the keyspace from its mailbox.</summary>
    public bool InterruptsScripts
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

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
                connection.TakeOverReading();
                connection.AnswerWhileBusy(turn);
            }
        }
    }

    /// <summary>
    /// Whether the client has a buffered reply, such as that of a blocking pop, that must not be sent until its write is durable. The write was made while the
    /// keyspace actor handled the same message as the running script, so it reaches the disk and the replicas only when that message is finished.
    /// </summary>
    private static bool HasUnsafeOutput(ClientSession session, KeyspaceWorkContext turn) =>
        session.Output.Length > 0
            && (turn.Commits.Quorum is { HoldsReplies: true } || (turn.Commits.Stream is { } stream && stream.HoldsReplies(isAfterWrite: true)));
}
