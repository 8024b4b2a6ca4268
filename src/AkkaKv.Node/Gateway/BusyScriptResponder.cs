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
    /// Registers a new connection. Its session begins either when the keyspace handles the connection's message, or earlier, during a long script.
    /// </summary>
    internal void Announce(ClientConnection connection)
    {
        lock (_gate)
        {
            _opening.Add(connection);
        }
    }

    /// <summary>Claims a registered connection to begin its session; false if the session has already begun.</summary>
    internal bool TakeAnnounced(ClientConnection connection)
    {
        lock (_gate)
        {
            return _opening.Remove(connection);
        }
    }

    /// <summary>Answers the requests that have arrived. Called inside the keyspace actor, from inside a long script.</summary>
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
    /// Whether the session has a reply, such as to a blocking pop, that was produced in the same keyspace message as the running script and must wait for
    /// durability. That message's writes reach the disk and the replicas only after the message has been handled, so the client must wait until then.
    /// </summary>
    private static bool HasUnsafeOutput(ClientSession session, KeyspaceWorkContext turn) =>
        session.Output.Length > 0
            && (turn.Commits.Quorum is { HoldsReplies: true } || (turn.Commits.Stream is { } stream && stream.HoldsReplies(isAfterWrite: true)));
}
