using AkkaKv.Commands.Sessions;
using AkkaKv.Network.Io;
using AkkaKv.Node.DataNode;
using AkkaKv.Platform;

namespace AkkaKv.Node.Gateway;

/// <summary>
/// Answers clients during a long script. The keyspace's thread calls it from inside the script, and it claims and answers the batches posted to the keyspace.
/// After the script, the queued messages for those batches have nothing left to do.
/// </summary>
public sealed class BusyScriptResponder(IClock clock)
{
    /// <summary>The minimum interval between two scans of all connections during a long script.</summary>
    private const long IntervalMs = 10;

    private readonly Lock _gate = new();
    private readonly HashSet<ClientConnection> _opening = [];
    private long _servedAt;

    /// <summary>Registers a new connection, whose session begins either in its own keyspace turn or during a long script.</summary>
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

    /// <summary>Answers the requests that have arrived. Called on the keyspace's turn, from inside a long script.</summary>
    internal void Serve(KeyspaceTurn turn)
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
    /// Whether the session has a reply from the script's own turn, such as to a blocking pop, that must wait for the disk or a majority. The disk and the
    /// replicas get the turn's writes only when the turn ends, so the client must wait until then.
    /// </summary>
    private static bool HasUnsafeOutput(ClientSession session, KeyspaceTurn turn) =>
        session.Output.Length > 0
            && (turn.Commits.Quorum is { HoldsReplies: true } || (turn.Commits.Stream is { } stream && stream.HoldsReplies(isAfterWrite: true)));
}
