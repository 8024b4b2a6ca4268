namespace AkkaKv.Commands.Sessions;

/// <summary>Recent disconnects and user changes, from which a reconnecting router learns whether its client may continue.</summary>
public sealed class RouterReconnectHistory(CommandEngine engine)
{
    /// <summary>
    /// How many ids of deliberately disconnected clients are remembered. A router asks about a closed connection within milliseconds, so only the newest ids
    /// are needed.
    /// </summary>
    private const int DismissedMax = 100_000;

    private readonly HashSet<long> _dismissed = [];
    private readonly Queue<long> _dismissedInOrder = new();
    private readonly Dictionary<string, long> _removedUsersAtMs = new(StringComparer.Ordinal);
    private long _usersChangedAtMs = engine.Server.TimestampNanoseconds / 1_000_000;

    private long MonotonicMs => engine.Server.TimestampNanoseconds / 1_000_000;

    /// <summary>
    /// Whether a connection is shown to <paramref name="asker"/> as a client. Through a router each client is shown once, and the router's own connections are
    /// not shown.
    /// </summary>
    internal static bool IsClientTo(ClientSession asker, ClientSession session) =>
        asker.Router is null || session.Router is null or { Role: RouterConnectionRole.Home };

    /// <summary>Records that a routed connection is being closed on purpose, so that its router closes the client's connection too.</summary>
    public void Dismiss(ClientSession session)
    {
        if (session.Router is not { Role: not RouterConnectionRole.Shared } || !_dismissed.Add(session.Id))
        {
            return;
        }

        _dismissedInOrder.Enqueue(session.Id);
        if (_dismissedInOrder.Count > DismissedMax)
        {
            _dismissed.Remove(_dismissedInOrder.Dequeue());
        }
    }

    internal bool WasDismissed(long clientId) => _dismissed.Contains(clientId);

    internal void UsersChanged() => _usersChangedAtMs = MonotonicMs;

    /// <summary>Whether users have changed, or this node has started, within the given time.</summary>
    internal bool HaveUsersChangedWithin(long ageMs) => MonotonicMs - _usersChangedAtMs <= ageMs;

    internal void UserRemoved(string name) => _removedUsersAtMs[name] = MonotonicMs;

    /// <summary>Whether the user was deleted within the given time. A recreated user counts as a different one.</summary>
    internal bool WasRemovedWithin(string name, long ageMs) => _removedUsersAtMs.TryGetValue(name, out long removedAtMs) && MonotonicMs - removedAtMs < ageMs;
}
