using System.Runtime.CompilerServices;
using AkkaKv.Engine.Host;

namespace AkkaKv.Engine.Sessions;

/// <summary>The open connections, in the order in which they came.</summary>
public sealed class SessionRegistry
{
    private readonly Dictionary<long, ClientSession> _sessions = [];
    private long _lastId;
    private long _stateBytes;

    /// <summary>The session whose state may have changed since its memory was counted.</summary>
    private ClientSession? _uncounted;

    /// <summary>How many connections are open, those of replicas and of the master included.</summary>
    public int Count => _sessions.Count;

    /// <summary>The memory of all sessions, excluding connection buffers.</summary>
    internal long Bytes
    {
        get
        {
            CountPending();
            return (_sessions.Count * SessionMemoryEstimator.SessionBytes) + _stateBytes;
        }
    }

    /// <summary>The numbers of connections by class.</summary>
    internal SessionCensus Census { get; } = new();

    /// <summary>The id that the newest connection was given.</summary>
    internal long LastId => _lastId;

    /// <summary>A copy of the list of open connections, by ascending id, which may be iterated while connections are closed.</summary>
    public IReadOnlyList<ClientSession> All => [.. _sessions.Values.OrderBy(session => session.Id)];

    /// <summary>Like <see cref="All"/>, but copies and sorts only the connections that match.</summary>
    public IReadOnlyList<ClientSession> FindAll(Func<ClientSession, bool> matches) => FindAmong(_sessions.Values, matches);

    /// <summary>Like <see cref="FindAll"/>, but visits only the sessions that subscribe to a channel or pattern.</summary>
    public IReadOnlyList<ClientSession> FindSubscribers(Func<ClientSession, bool> matches) => FindAmong(Census.Subscribers, matches);

    private static List<ClientSession> FindAmong(IEnumerable<ClientSession> candidates, Func<ClientSession, bool> matches)
    {
        List<ClientSession> found = [];
        foreach (ClientSession session in candidates)
        {
            if (matches(session))
            {
                found.Add(session);
            }
        }

        found.Sort((left, right) => left.Id.CompareTo(right.Id));
        return found;
    }

    /// <summary>Finds an open connection by client id; null if there is none.</summary>
    public ClientSession? Find(long id) => _sessions.GetValueOrDefault(id);

    internal ClientSession Add(ISessionHost host, string address, string localAddress, long nowMs)
    {
        var session = new ClientSession(++_lastId, host, address, localAddress, nowMs);
        _sessions.Add(session.Id, session);
        Census.Add(session);
        return session;
    }

    /// <summary>
    /// Changes a session's client id. Returns false if the new id is taken, or if the session uses CLIENT TRACKING, whose table may already refer to the old
    /// id.
    /// </summary>
    internal bool TryRename(ClientSession session, long id)
    {
        if (session.Id != id && (session.Tracking is not null || !_sessions.TryAdd(id, session)))
        {
            return false;
        }

        if (session.Id != id)
        {
            _sessions.Remove(session.Id);
            session.Id = id;
        }

        return true;
    }

    internal bool Remove(ClientSession session)
    {
        CountPending();
        _stateBytes -= session.CountedStateBytes;
        session.CountedStateBytes = 0;
        Census.Remove(session);
        return _sessions.Remove(session.Id);
    }

    /// <summary>Notes that the memory of a session's state may have changed. It is counted when needed, so a pipeline pays only once.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    internal void Recount(ClientSession session)
    {
        if (_uncounted != session)
        {
            CountPending();
            _uncounted = session;
        }
    }

    private void CountPending()
    {
        if (_uncounted is { } session)
        {
            long bytes = SessionMemoryEstimator.OfState(session);
            _stateBytes += bytes - session.CountedStateBytes;
            (session.CountedStateBytes, _uncounted) = (bytes, null);
        }
    }

    /// <summary>Enumerates the open connections without copying the list. No connection may be added or removed during the enumeration.</summary>
    internal Dictionary<long, ClientSession>.ValueCollection InAnyOrder => _sessions.Values;
}
