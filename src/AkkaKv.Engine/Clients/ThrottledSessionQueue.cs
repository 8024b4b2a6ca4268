using AkkaKv.Engine.Sessions;

namespace AkkaKv.Engine.Clients;

/// <summary>Orders the sessions that the write throttle holds, so that each gets the same share of the bytes (fair queuing).</summary>
/// <remarks>In their order of arrival, a small write would wait for one large write of each client of a bulk load.</remarks>
internal sealed class ThrottledSessionQueue
{
    private readonly PriorityQueue<(ClientSession Session, long Bytes), (long EndsAt, long Number)> _sessions = new();

    /// <summary>The bytes that a session would have written by now if it had always been waiting.</summary>
    private long _servedBytes;
    private long _added;

    public int Count => _sessions.Count;

    /// <summary>The size of the write whose turn is next.</summary>
    public long NextBytes => _sessions.Peek().Bytes;

    public void Enqueue(ClientSession session, long requestBytes) => _sessions.Enqueue((session, requestBytes), (_servedBytes + requestBytes, _added++));

    public ClientSession Dequeue()
    {
        _sessions.TryPeek(out _, out var place);
        (ClientSession session, long bytes) = _sessions.Dequeue();

        // Stay short of this write's end, so that a small newcomer still passes the large writes that came with it.
        _servedBytes = Math.Max(_servedBytes, Math.Min(_servedBytes + (bytes / (_sessions.Count + 1)), place.EndsAt - (bytes / 2)));
        return session;
    }
}
