using System.Text;
using AkkaKv.Node.Router;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;
using AkkaKv.Routing.Sharing;

namespace AkkaKv.Tests.Router;

/// <summary>A client of <see cref="SharedWorld"/> with its sockets at the router: sends at random, and checks each reply against all that it can be.</summary>
internal sealed class SharedWorldClient : IShardEffects
{
    private readonly SharedWorld _world;
    private readonly int _number;
    private readonly ShardedSession _session;
    private readonly Upstream[] _upstreams;
    private readonly Queue<(string[] Words, int Losses, string User, bool IsResp3)> _sent = new();
    private readonly Dictionary<string, HashSet<string?>> _mayBe = [];
    private readonly List<byte> _unread = [];
    private readonly List<byte> _replies = [];
    private readonly ReplyScanner _scanner = new();
    private string _user = "";
    private bool _isResp3;
    private int _losses;
    private int _scanned;
    private int _arrived;

    public SharedWorldClient(SharedWorld world, int number)
    {
        (_world, _number) = (world, number);
        _upstreams = [.. Enumerable.Range(0, SharedWorld.Shards).Select(shard => new Upstream(this, shard))];
        _session = new ShardedSession(this, new CommandPlaces(), RouterLimits.Default with { ShareAfter = 5 }, () => world.Map, number + 1);
    }

    public bool IsClosed { get; private set; }

    public bool IsOwed => _sent.Count > 0;

    public void Send()
    {
        for (var count = _world.Random.Next(1, 12); count > 0; count--)
        {
            var words = Next();
            if (words[0] == "AUTH")
                _user = words[1];
            else if (words[0] == "HELLO")
                _isResp3 = words[1] == "3";
            _sent.Enqueue((words, _losses, _user, _isResp3));
            _unread.AddRange(Encoding.Latin1.GetBytes(RouterSides.Request(words)));
        }

        Read();
    }

    public string Describe() =>
        $"{string.Join(' ', _sent.Select(one => one.Words).FirstOrDefault() ?? [])}, and {_sent.Count - 1} more; {string.Join(", ", _upstreams.Select(one => $"{one.Own?.Node} {one.IsWanted} {one.IsShared}"))}";

    public void Tick()
    {
        _session.Tick(_world.Now);
        foreach (var upstream in _upstreams)
            upstream.ConnectIfWanted();
        Read();
    }

    public void Move()
    {
        foreach (var upstream in _upstreams)
            upstream.Move();
    }

    public void LoseOwn(int shard)
    {
        _losses++;
        _upstreams[shard].Lose();
    }

    public void MasterMoved(int shard)
    {
        _losses++;
        if (_upstreams[shard].Own is not null)
            _session.MasterMoved(shard, _world.Now);
    }

    void IShardEffects.SendToClient(OutputBuffer bytes)
    {
        _replies.AddRange(bytes.ToArray());
        bytes.Clear();
        var all = _replies.ToArray();
        var start = 0;
        while (_scanned < all.Length && _scanner.Scan(all, ref _scanned) == ParseStatus.Ok)
        {
            Check(Encoding.Latin1.GetString(all, start, _scanned - start));
            start = _scanned;
        }

        _replies.RemoveRange(0, start);
        _scanned -= start;
    }

    void IShardEffects.CloseClient() => IsClosed = true;

    void IShardEffects.SendToUpstream(int shard, OutputBuffer bytes)
    {
        if (_upstreams[shard].Own is { } own)
            own.Send(bytes);
        else
            bytes.Clear();
    }

    void IShardEffects.ConnectUpstream(int shard) => _upstreams[shard].IsWanted = true;

    void IShardEffects.DisconnectUpstream(int shard)
    {
        _losses++;
        _upstreams[shard].Lose();
    }

    bool IShardEffects.TryShare(int shard, SharedIdentity identity) => _upstreams[shard].TryShare(identity);

    void IShardEffects.SendShared(int shard, OutputBuffer bytes, int requests) => _upstreams[shard].SendShared(bytes, requests);

    void IShardEffects.LeaveShared(int shard) => _upstreams[shard].LeaveShared();

    /// <summary>Most are plain, some are for the client's own connection, and some values are long.</summary>
    private string[] Next()
    {
        var key = $"{_number}:{_world.Random.Next(6)}";
        return _world.Random.Next(150) switch
        {
            0 => ["SELECT", "0"],
            1 => ["WAIT", "0", "0"],
            2 or 3 => ["OBJECT", "ENCODING", key],
            4 => ["SET", $"{key}s", new string('l', 100_000)],
            5 => ["AUTH", $"user{_world.Random.Next(2)}", "secret"],
            6 => ["HELLO", $"{_world.Random.Next(2, 4)}"],
            < 40 => ["SET", $"{key}s", $"{_world.Random.Next()}"],
            < 80 => ["INCR", $"{key}n"],
            _ => ["GET", key + (_world.Random.Next(2) == 0 ? "s" : "n")],
        };
    }

    private void Read()
    {
        if (IsClosed || !_session.WantsInput)
            return;
        _arrived = _world.Part(_unread.Count, atLeast: _arrived);
        var taken = _session.ClientInput(_unread.GetRange(0, _arrived).ToArray(), 0, _arrived, _world.Now);
        _unread.RemoveRange(0, taken);
        _arrived -= taken;
    }

    /// <summary>Every reply fits something that the key can have been then. What nobody knows the outcome of was done once, or not at all.</summary>
    private void Check(string reply)
    {
        Assert.True(_sent.TryDequeue(out var sent), $"A reply that nobody asked for: {reply}");
        var (words, losses, user, isResp3) = sent;
        if (words.Length == 1 || words[0] is "SELECT" or "WAIT" or "OBJECT" or "AUTH" or "HELLO")
            return;
        var key = $"{user}/{words[1]}";
        if (!_mayBe.TryGetValue(key, out var before))
            before = [null];
        var after = before.Select(value => (Value: value, Result: WorldCommand.Apply(words, value, isResp3)))
            .Where(one => one.Result.Reply == reply).Select(one => one.Result.Value ?? one.Value).ToHashSet();
        if (reply.StartsWith("-UNKNOWNOUTCOME", StringComparison.Ordinal))
            after = [.. before, .. before.Select(value => WorldCommand.Apply(words, value, isResp3).Value ?? value)];
        else if (reply.StartsWith("-TRYAGAIN", StringComparison.Ordinal))
            after = before;
        else if (after.Count == 0 && words[0] == "GET" && losses < _losses)
            after = before; // Asked again after a connection was lost, behind writes that it had been sent before.
        Assert.True(after.Count > 0, $"{string.Join(' ', words)} was answered {reply} and the key had one of {string.Join(", ", before)}; {Describe()}");
        _mayBe[key] = after;
    }

    /// <summary>The client's own connection to a master, and its place at the shared one.</summary>
    private sealed class Upstream(SharedWorldClient client, int shard) : ISharedUser
    {
        private SharedPlace? _place;
        private SharedWire? _wire;

        public bool IsWanted { get; set; }

        public WorldWire? Own { get; private set; }

        public bool IsShared => _place is not null;

        public void ConnectIfWanted()
        {
            if (!IsWanted || client.IsClosed)
                return;
            IsWanted = false;
            Own = new WorldWire(client._world, shard, client._world.Masters[shard]);
            client._session.UpstreamConnected(shard);
        }

        public void Move()
        {
            ConnectIfWanted();
            Own?.Move(bytes => client._session.UpstreamInput(shard, bytes, client._world.Now));
        }

        public void Lose()
        {
            if (Own is null)
                return;
            Own = null;
            client._session.UpstreamLost(shard);
        }

        public bool TryShare(SharedIdentity identity)
        {
            _place = client._world.TryJoin(shard, identity, Own!.Node, this, out _wire);
            return _place is not null;
        }

        public void SendShared(OutputBuffer bytes, int requests) => _wire!.Send(_place!, bytes, requests);

        public void LeaveShared()
        {
            _place?.Leave();
            (_place, _wire) = (null, null);
        }

        public void OnReplies(SharedPlace place, ReadOnlySpan<byte> bytes)
        {
            Assert.Same(_place, place);
            client._world.SharedReplies++;
            client._session.SharedInput(shard, bytes, client._world.Now);
        }

        public void OnHeldUp(SharedPlace place) => client._session.HeldUp(shard, client._world.Now);

        public void OnLost(SharedPlace place)
        {
            client._losses++;
            client._session.SharedLost(shard, client._world.Now);
        }
    }
}
