using AkkaKv.Network;
using AkkaKv.Node.Routes;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.CrossShard;

/// <summary>
/// The one socket to another shard's master. A call has a channel of it to itself, because it may wait for a lock; idle channels are used again. If the master
/// declines to be linked, sockets take the place of the channels. Used only inside the keyspace actor.
/// </summary>
internal sealed class PeerLink(
    DataNodeContext context, string shard, ShardNode master, MasterRoutes routes, Func<ConnectRequest> target, Func<PeerConnection> createConnection)
{
    /// <summary>Longer than a wait for a majority. A call to a master that is replaced ends sooner.</summary>
    private const long CallMaxMs = 5_000;

    /// <summary>A large request gets a further millisecond for so many bytes.</summary>
    private const int BytesPerMs = 5_000;

    private const long IdleMaxMs = 30_000;

    /// <summary>While a call has waited for this long, the link is tested at this interval.</summary>
    private const long WatchIntervalMs = 500;

    private readonly PeerConnection _carrier = createConnection();
    private readonly List<PeerConnection> _connections = [];
    private readonly HostPort? _relay = routes.RelayOf(master.Address);
    private LinkState _state;
    private long _watchedAtMs;
    private long _answeredAtMs = long.MinValue;

    /// <summary>From this time on, new calls go to another link.</summary>
    private long _retiresAtMs = long.MaxValue;

    /// <summary>A link goes from <see cref="Opening"/> to one of the next two states, and from any to <see cref="Closed"/>.</summary>
    private enum LinkState
    {
        Opening,
        Linked,
        Declined,
        Closed,
    }

    public string Shard => shard;

    public ShardNode Master => master;

    public bool IsClosed => _state == LinkState.Closed;

    public bool TakesCalls => context.MonotonicMs < _retiresAtMs && (_state == LinkState.Declined || !_carrier.IsClosed);

    public void Open() => _carrier.OpenLink(target(), context.MonotonicMs + CallMaxMs, OnLinkAnswered);

    public void Call(string verb, byte[] payload, Action<RespValue?> done)
    {
        // The first idle one, so that the surplus of a burst stays idle and is closed.
        var connection = _connections.Find(one => one.IsIdle);
        if (connection is null)
        {
            _connections.Add(connection = createConnection());
            Connect(connection);
        }

        connection.Call(verb, payload, context.MonotonicMs + CallMaxMs + (payload.Length / BytesPerMs), reply =>
        {
            _answeredAtMs = reply is { IsError: false } ? context.MonotonicMs : _answeredAtMs;
            done(reply);
        });
    }

    /// <summary>Closes the connections that are overdue or unused, and the link with the last of them.</summary>
    public void Review()
    {
        var nowMs = context.MonotonicMs;
        WatchRoute(nowMs);
        foreach (var connection in _connections.ToArray())
        {
            if (connection.IsIdle && (!TakesCalls || nowMs >= connection.DueAtMs + IdleMaxMs))
            {
                connection.Close();
            }
            else if (connection.IsOverdue(nowMs) && !WaitsAtHealthyMaster(connection, nowMs))
            {
                // The socket may be broken. The other calls keep their own deadlines, because the master may only be busy with a large one.
                _retiresAtMs = nowMs;
                connection.Lose("it has not answered a call in time");
            }
        }

        _connections.RemoveAll(connection => connection.IsClosed);
        if (_connections.Count == 0 || _carrier.IsOverdue(nowMs))
        {
            Close();
        }
    }

    /// <summary>Fails all calls.</summary>
    public void Close()
    {
        Drop();
        Array.ForEach([.. _connections], connection => connection.Close());
    }

    /// <summary>Closes the link without answering its calls.</summary>
    public void Drop()
    {
        _state = LinkState.Closed;
        _carrier.Drop();
        _connections.ForEach(connection => connection.Drop());
    }

    /// <summary>A lock may have a long queue. That is no fault while the master answers other calls on the same socket.</summary>
    private bool WaitsAtHealthyMaster(PeerConnection connection, long nowMs) =>
        connection.AsksForLocks && _state == LinkState.Linked && nowMs < _answeredAtMs + CallMaxMs;

    /// <summary>Leaves a route that has changed, and tells a broken link from a call that waits for a lock.</summary>
    private void WatchRoute(long nowMs)
    {
        var relay = routes.RelayOf(master.Address);
        if (relay != _relay)
        {
            _retiresAtMs = Math.Min(_retiresAtMs, nowMs);
            if (relay is not null)
            {
                _carrier.Lose("its packets do not arrive");
                Close();
            }
        }
        else if (nowMs - _watchedAtMs >= WatchIntervalMs && _connections.Find(IsWaiting) is { } waiting)
        {
            _watchedAtMs = nowMs;
            if (waiting.IsRetransmitting || _carrier.IsRetransmitting)
            {
                routes.Suspect(master.Address);
            }

            waiting.SendHeartbeat();
        }

        bool IsWaiting(PeerConnection connection) => connection is { IsIdle: false, IsClosed: false } && nowMs - connection.CalledAtMs >= WatchIntervalMs;
    }

    private void Connect(PeerConnection connection)
    {
        if (_state == LinkState.Linked)
        {
            connection.OpenChannel(_carrier);
        }
        else if (_state == LinkState.Declined)
        {
            connection.Open(target());
        }
    }

    private void OnLinkAnswered(RespValue? reply)
    {
        if (reply is null)
        {
            Close();
            return;
        }

        _state = reply.Integer == 1 ? LinkState.Linked : LinkState.Declined;
        if (_state == LinkState.Declined)
        {
            // 1.0.0 answers with an error. A master that answers 0 is inside a long script, and is asked again.
            _retiresAtMs = reply.IsError ? _retiresAtMs : context.MonotonicMs + CallMaxMs;
            _carrier.Drop();
        }

        _connections.ForEach(Connect);
    }
}
