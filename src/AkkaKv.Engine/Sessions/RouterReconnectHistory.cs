using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Sessions;

/// <summary>
/// Remembers recent deliberate disconnects and ACL user changes. A router that reconnects to this node uses them to decide whether its own client may stay
/// connected.
/// </summary>
public sealed class RouterReconnectHistory(IServerControl server)
{
    /// <summary>
    /// How many ids of deliberately disconnected clients are remembered. A router asks about a closed connection within milliseconds, so only the newest ids
    /// are needed.
    /// </summary>
    private const int ClosedIdsMax = 100_000;

    /// <summary>How many CLIENT KILL commands are remembered for the idle clients that routers bring to this node in the seconds after a failover.</summary>
    private const int KillsMax = 1_000;

    private readonly Queue<(long AtMs, Func<ClientSession, bool> Matches)> _kills = new();
    private readonly HashSet<long> _closedIds = [];
    private readonly Queue<long> _closedIdsInOrder = new();
    private readonly Dictionary<string, long> _removedUsersAtMs = new(StringComparer.Ordinal);
    private long _usersChangedAtMs = server.TimestampNanoseconds / 1_000_000;

    private long MonotonicMs => server.TimestampNanoseconds / 1_000_000;

    /// <summary>
    /// Whether a connection is listed as a client for the session <paramref name="asker"/>. If that session comes through a router, each routed client is
    /// listed once, and the cluster's own connections are hidden.
    /// </summary>
    internal static bool IsListedFor(ClientSession asker, ClientSession session) =>
        asker.Router is null || session is { IsClusterClient: false, Router: null or { Role: RouterConnectionRole.Home } };

    /// <summary>
    /// Records that this node is deliberately closing a connection that a router opened for a client, so that the router disconnects that client too.
    /// </summary>
    public void RecordDeliberateClose(ClientSession session)
    {
        if (session.Router is not { Role: not RouterConnectionRole.Shared } || !_closedIds.Add(session.Id))
        {
            return;
        }

        _closedIdsInOrder.Enqueue(session.Id);
        if (_closedIdsInOrder.Count > ClosedIdsMax)
        {
            _closedIds.Remove(_closedIdsInOrder.Dequeue());
        }
    }

    internal bool WasClosedDeliberately(long clientId) => _closedIds.Contains(clientId);

    internal void RecordKill(Func<ClientSession, bool> matches)
    {
        _kills.Enqueue((MonotonicMs, matches));
        if (_kills.Count > KillsMax)
        {
            _kills.Dequeue();
        }
    }

    /// <summary>Whether a CLIENT KILL of the last <paramref name="ageMs"/> milliseconds would have closed the session, had it been open then.</summary>
    internal bool WasKilledWithin(ClientSession session, long ageMs)
    {
        long sinceMs = MonotonicMs - ageMs;
        return _kills.Any(kill => kill.AtMs > sinceMs && kill.Matches(session));
    }

    internal void UsersChanged() => _usersChangedAtMs = MonotonicMs;

    /// <summary>Whether the ACL users were changed, or this node was started, within the last <paramref name="ageMs"/> milliseconds.</summary>
    internal bool HaveUsersChangedWithin(long ageMs) => MonotonicMs - _usersChangedAtMs <= ageMs;

    internal void UserRemoved(string name) => _removedUsersAtMs[name] = MonotonicMs;

    /// <summary>
    /// Whether the ACL user was deleted within the last <paramref name="ageMs"/> milliseconds, even if a user with the same name has been created since.
    /// </summary>
    internal bool WasRemovedWithin(string name, long ageMs) => _removedUsersAtMs.TryGetValue(name, out long removedAtMs) && MonotonicMs - removedAtMs < ageMs;
}
