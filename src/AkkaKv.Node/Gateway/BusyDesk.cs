using AkkaKv.Commands.Sessions;
using AkkaKv.Network.Io;
using AkkaKv.Node.DataNode;
using AkkaKv.Platform;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// Serves clients while a script runs for long. The keyspace's thread is inside the script: from there this desk takes the batches that were told to the keyspace and has
/// them answered. The messages that told of them find them done when the script has ended.
/// </summary>
public sealed class BusyDesk(IClock clock)
{
    /// <summary>Looking at all connections is done this seldom.</summary>
    private const long IntervalMs = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<ClientConnection> _opening = [];
    private long _servedAt;

    /// <summary>A connection will begin with the keyspace's next turn, or here.</summary>
    internal void Announce(ClientConnection connection)
    {
        lock (_gate)
            _opening.Add(connection);
    }

    /// <summary>The connection begins; false if it has done so already.</summary>
    internal bool TakeAnnounced(ClientConnection connection)
    {
        lock (_gate)
            return _opening.Remove(connection);
    }

    /// <summary>On the keyspace's turn, inside a script that has run for long: answers what has arrived.</summary>
    internal void Serve(KeyspaceTurn turn)
    {
        var now = clock.MonotonicMs;
        if (now - _servedAt < IntervalMs)
            return;
        _servedAt = now;
        EpollLoop.RelieveThisThread();
        ClientConnection[] opening;
        lock (_gate)
            opening = [.. _opening];
        foreach (var connection in opening)
            connection.BeginIfAnnounced(turn);
        foreach (var session in turn.Engine.Sessions.All)
        {
            if (session.Host is ClientConnection connection && !HasUnsafeOutput(session, turn))
                connection.AnswerWhileBusy(turn);
        }
    }

    /// <summary>
    /// Whether the session was answered in the turn that the script is in, by a pop that it waited for, and that must wait for the disk or a majority. They hear of the turn's writes
    /// when it ends, so the client waits as long.
    /// </summary>
    private static bool HasUnsafeOutput(ClientSession session, KeyspaceTurn turn) =>
        session.Output.Length > 0 && (turn.Commits.Quorum is { HoldsReplies: true } || (turn.Commits.Stream is { } stream && stream.HoldsReplies(isAfterWrite: true)));
}
