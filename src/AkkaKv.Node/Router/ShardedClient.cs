using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Node.Router;

/// <summary>
/// The sockets of one client behind the router of several shards, one to each master that it needs: performs what its <see cref="ShardedSession"/> asks for. Input of all sides and the
/// router's ticks come on different threads; a lock makes them one sequence.
/// </summary>
internal sealed class ShardedClient : TcpConnection, IRoutedClient, IShardEffects
{
    /// <summary>Unsent bytes towards one side from which on nothing more is read from the other.</summary>
    private const long UnsentBytesMax = 1024 * 1024;

    private readonly Lock _gate = new();
    private readonly ShardedSession _session;
    private readonly RouterContext _context;
    private readonly IClock _clock;
    private readonly SharedConnections _shared;
    private readonly long _id;
    private readonly List<ShardUpstream?> _upstreams = [];
    private readonly OutputBuffer _output = new();
    private readonly Action _flush;
    private bool _flushesLater;
    private bool _isClientPaused;

    /// <summary>Takes over a client's socket.</summary>
    public ShardedClient(ConnectedSocket socket, RouterContext context, SharedConnections shared)
        : base(socket, context.Traffic)
    {
        (_context, _clock, _shared, _id) = (context, context.Machine.Clock, shared, context.Ids.Next());
        _flush = Flush;
        var masters = context.Masters;
        _session = new ShardedSession(this, new CommandPlaces(), context.Limits, () => masters.Shards is { IsComplete: true } known ? known.Map : null, _id);
    }

    private long Now => _clock.MonotonicMs;

    private bool IsWaiting => !IsClosed && (_session.IsWaiting || _isClientPaused || _upstreams.Exists(upstream => upstream is { Seeker.IsWanted: true }));

    /// <inheritdoc/>
    public bool Tick()
    {
        lock (_gate)
        {
            _session.Tick(Now);
            if (_session.IsHomeless)
                CloseWhenSent();
            for (var shard = 0; shard < _upstreams.Count; shard++)
                _upstreams[shard]?.Seeker.Seek();
            ResumeClient();
            return IsWaiting;
        }
    }

    /// <inheritdoc/>
    public void MasterLeaves(string masterName)
    {
        lock (_gate)
        {
            if (_context.Masters.Shards.Map?.IndexOf(masterName) is { } shard && shard >= 0 && shard < _upstreams.Count)
                _session.MasterLeaves(shard, Now);
            AskForTicks();
        }
    }

    /// <inheritdoc/>
    public void MastersMoved()
    {
        lock (_gate)
        {
            for (var shard = 0; shard < _upstreams.Count; shard++)
            {
                if (_upstreams[shard] is not { } upstream)
                    continue;
                if (upstream.Seeker.IsElsewhere)
                    _session.MasterMoved(shard, Now);
                else
                    upstream.Seeker.Seek();
            }

            _session.MapChanged(Now);
            if (_session.IsHomeless)
                CloseWhenSent();
            AskForTicks();
        }
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        lock (_gate)
        {
            InputStart = _session.ClientInput(Buffer, InputStart, InputEnd, Now);
            if (_session.WasInputDirect && !_isClientPaused)
                return true;
            _isClientPaused = !MayRead;
            AskForTicks();
            return !_isClientPaused;
        }
    }

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        lock (_gate)
        {
            foreach (var upstream in _upstreams)
                upstream?.End();
        }

        _context.Clients.Remove(this);
    }

    /// <inheritdoc/>
    protected override void OnDrained()
    {
        List<UpstreamConnection>? paused = null;
        lock (_gate)
        {
            foreach (var upstream in _upstreams)
            {
                if (upstream is { IsPaused: true, Connection: { } connection })
                    (paused ??= []).Add(connection);
                if (upstream is not null)
                    upstream.IsPaused = false;
            }
        }

        paused?.ForEach(connection => connection.Resume());
    }

    /// <summary>What comes from several shards in one round of a socket thread leaves in one piece.</summary>
    void IShardEffects.SendToClient(OutputBuffer bytes)
    {
        bytes.MoveJoinedTo(_output);
        if (!_flushesLater && !(_flushesLater = _context.Machine.Network.TryAtEndOfRound(_flush)))
            Send(_output);
    }

    void IShardEffects.CloseClient()
    {
        Send(_output);
        CloseWhenSent();
    }

    void IShardEffects.SendToUpstream(int shard, OutputBuffer bytes)
    {
        if (UpstreamOf(shard).Connection is { } connection)
            connection.Send(bytes);
        else
            bytes.Clear();
    }

    /// <summary>Nobody would close a connection that is made after the client has gone.</summary>
    void IShardEffects.ConnectUpstream(int shard)
    {
        if (!IsClosed)
            UpstreamOf(shard).Seeker.Want();
    }

    void IShardEffects.DisconnectUpstream(int shard) => UpstreamOf(shard).Connection?.Close();

    bool IShardEffects.TryShare(int shard, SharedIdentity identity) => UpstreamOf(shard).TryShare(_shared, identity, _id);

    void IShardEffects.SendShared(int shard, OutputBuffer bytes, int requests) => UpstreamOf(shard).SendShared(bytes, requests);

    void IShardEffects.LeaveShared(int shard) => UpstreamOf(shard).LeaveShared();

    private bool MayRead => _session.WantsInput && !_upstreams.Exists(upstream => upstream?.Connection?.UnsentBytes > UnsentBytesMax);

    private void Flush()
    {
        lock (_gate)
        {
            _flushesLater = false;
            Send(_output);
        }
    }

    /// <summary>The client does not read as fast as the masters answer.</summary>
    private bool IsBehind => UnsentBytes + _output.Length > UnsentBytesMax;

    private ShardUpstream UpstreamOf(int shard)
    {
        while (_upstreams.Count <= shard)
            _upstreams.Add(null);
        return _upstreams[shard] ??= new ShardUpstream(this, shard);
    }

    private void AskForTicks()
    {
        if (IsWaiting)
            _context.Clients.Ticker.Request();
    }

    private void ResumeClient()
    {
        if (!_isClientPaused || !MayRead)
            return;
        _isClientPaused = false;
        ContinueReceivingLater();
    }

    /// <summary>The client's connection to the master of one shard, and its place at one that it shares.</summary>
    private sealed class ShardUpstream : IUpstreamOwner, ISharedUser
    {
        private readonly ShardedClient _client;
        private readonly int _shard;
        private SharedConnection? _shared;
        private SharedPlace? _place;

        public ShardUpstream(ShardedClient client, int shard)
        {
            (_client, _shard) = (client, shard);
            Seeker = new UpstreamSeeker(FindMaster, address => client._context.Connect(address, this, OnConnectEnded));
        }

        public UpstreamSeeker Seeker { get; }

        public UpstreamConnection? Connection { get; private set; }

        /// <summary>Nothing more is read from the master until the client has caught up.</summary>
        public bool IsPaused { get; set; }

        /// <summary>The session does not hear of this loss: it would go on to the requests that wait behind the lost ones.</summary>
        public void End()
        {
            Seeker.End();
            LeaveShared();
            var connection = Connection;
            Connection = null;
            connection?.Close();
        }

        public bool TryShare(SharedConnections connections, SharedIdentity identity, long clientId)
        {
            if (Seeker.ConnectedTo is { } master && Connection is { } connection)
                _place = connections.TryJoin(master, identity, connection.RemoteEndPoint, clientId, this, out _shared);
            return _place is not null;
        }

        public void SendShared(OutputBuffer bytes, int requests)
        {
            if (_place is { } place)
                _shared!.Send(place, bytes, requests);
            else
                bytes.Clear();
        }

        public void LeaveShared()
        {
            if (_place is { } place)
                _shared!.Leave(place);
            (_place, _shared) = (null, null);
        }

        public void OnReplies(SharedPlace place, ReadOnlySpan<byte> bytes)
        {
            lock (_client._gate)
            {
                if (place != _place)
                    return;
                var mayWait = _client._session.SharedInput(_shard, bytes, _client.Now);
                if (_client.IsBehind)
                    _client._session.StopSharing(_shard, _client.Now);
                else if (!mayWait)
                    return;
                _client.AskForTicks();
            }
        }

        public void OnHeldUp(SharedPlace place)
        {
            lock (_client._gate)
            {
                if (place == _place)
                    _client._session.HeldUp(_shard, _client.Now);
            }
        }

        public void OnLost(SharedPlace place)
        {
            lock (_client._gate)
            {
                if (place != _place)
                    return;
                _client._session.SharedLost(_shard, _client.Now);
                _client.AskForTicks();
            }
        }

        public bool OnUpstreamInput(UpstreamConnection connection)
        {
            lock (_client._gate)
            {
                if (connection != Connection)
                    return false;
                connection.Take(_client._session.UpstreamInput(_shard, connection.Unread, _client.Now));
                IsPaused = _client.IsBehind;
                _client.AskForTicks();
                return !IsPaused;
            }
        }

        public void OnUpstreamClosed(UpstreamConnection connection)
        {
            lock (_client._gate)
            {
                if (connection != Connection)
                    return;
                Connection = null;
                IsPaused = false;
                Seeker.Lost();
                _client._session.UpstreamLost(_shard);
                _client.ResumeClient();
                _client.AskForTicks();
            }
        }

        public void OnUpstreamDrained()
        {
            lock (_client._gate)
                _client.ResumeClient();
        }

        private MasterAddress? FindMaster() =>
            _client._context.Masters.Shards is { Map: { } map } view && _shard < map.Shards.Count && view.Find(map.Shards[_shard]) is { } shard
                ? new MasterAddress(shard.Master.Host, shard.Master.Port, shard.Epoch)
                : null;

        private void OnConnectEnded(MasterAddress address, UpstreamConnection? connection)
        {
            lock (_client._gate)
            {
                if (connection is null)
                {
                    Seeker.Failed(address);
                    return;
                }

                if (!Seeker.Arrived(address))
                {
                    connection.Close();
                    return;
                }

                Connection = connection;
                _client._session.UpstreamConnected(_shard);
                _client.ResumeClient();
            }

            connection.StartReceiving();
        }
    }
}
