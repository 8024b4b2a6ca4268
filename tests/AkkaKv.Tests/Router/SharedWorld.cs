using System.Text;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;
using AkkaKv.Routing.Sharing;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Router;

/// <summary>
/// Three masters, and clients behind a router that share connections to them. Bytes arrive in pieces of any length, connections end at any time, and a master may become another one. Every client has keys of its own, so
/// it knows what each reply may be.
/// </summary>
internal sealed class SharedWorld(int seed)
{
    public const int Shards = 3;

    private readonly Random _random = new(seed);
    private readonly List<SharedWorldClient> _clients = [];
    private readonly Dictionary<SharedIdentity, SharedWire>[] _shared = [[], [], []];
    private readonly List<SharedWire> _former = [];
    private int _named;

    public SlotMap Map { get; } = SlotMap.Even(["a", "b", "c"]);

    public Random Random => _random;

    public long Now { get; private set; }

    public Dictionary<string, string>[] Data { get; } = [[], [], []];

    /// <summary>Which node in a row each shard's master is. A former one refuses everything.</summary>
    public int[] Masters { get; } = new int[Shards];

    /// <summary>Replies that came by shared connections.</summary>
    public int SharedReplies { get; set; }

    public int TimesHeldUp { get; private set; }

    public int Losses { get; private set; }

    public void Run(int steps)
    {
        for (var i = 0; i < steps; i++)
        {
            while (_clients.Count < 5)
                _clients.Add(new SharedWorldClient(this, _named++));
            Step();
            _clients.RemoveAll(client => client.IsClosed);
        }

        for (var i = 0; i < 2_000 && _clients.Exists(client => client.IsOwed); i++)
        {
            Now += 20;
            Move();
            Tick();
        }

        foreach (var client in _clients)
            Assert.True(client.IsClosed || !client.IsOwed, $"A client waits for ever: {client.Describe()}");
    }

    /// <summary>A place at the shared connection to the node that a client's own leads to.</summary>
    public SharedPlace? TryJoin(int shard, SharedIdentity identity, int node, ISharedUser user, out SharedWire? wire)
    {
        if (!_shared[shard].TryGetValue(identity, out wire))
        {
            _shared[shard].Add(identity, new SharedWire(this, shard, Masters[shard], identity));
            return null;
        }

        return wire.Node == node ? wire.Join(user) : null;
    }

    /// <summary>How much of what is on its way arrives: often all.</summary>
    public int Part(int of, int atLeast = 0) => _random.Next(2) == 0 ? of : _random.Next(atLeast, of + 1);

    private void Step()
    {
        Now += _random.Next(3);
        switch (_random.Next(400))
        {
            case 0:
                _clients[_random.Next(_clients.Count)].LoseOwn(_random.Next(Shards));
                Losses++;
                break;
            case 1:
                LoseShared(_random.Next(Shards));
                break;
            case 2:
                MoveMaster(_random.Next(Shards));
                break;
            case 3 when _shared[_random.Next(Shards)].Values is { Count: > 0 } wires:
                wires.ElementAt(_random.Next(wires.Count)).HoldUp();
                TimesHeldUp++;
                break;
            case < 20:
                Tick();
                break;
            case < 140:
                _clients[_random.Next(_clients.Count)].Send();
                break;
            default:
                Move();
                break;
        }
    }

    private void Tick()
    {
        foreach (var client in _clients)
            client.Tick();
    }

    /// <summary>Some bytes get on their way, on every connection.</summary>
    private void Move()
    {
        foreach (var wire in _shared.SelectMany(wires => wires.Values).Concat(_former).ToArray())
            wire.Move();
        foreach (var client in _clients)
            client.Move();
    }

    private void LoseShared(int shard)
    {
        var wires = _shared[shard].Values.ToArray();
        _shared[shard].Clear();
        Losses += wires.Length;
        foreach (var wire in wires)
            wire.Lose();
    }

    /// <summary>Another node is the master. It has all data; the former one refuses until everybody has left, or dies.</summary>
    private void MoveMaster(int shard)
    {
        Masters[shard]++;
        Losses++;
        var isDead = _random.Next(2) == 0;
        if (isDead)
            LoseShared(shard);
        else
            _former.AddRange(_shared[shard].Values);
        Now += _random.Next(50);
        foreach (var client in _clients)
        {
            if (isDead)
                client.LoseOwn(shard);
            else
                client.MasterMoved(shard);
        }

        _shared[shard].Clear();
    }
}

/// <summary>A connection to a master, with bytes on their way in both directions.</summary>
internal class WorldWire(SharedWorld world, int shard, int node)
{
    private readonly List<byte> _toMaster = [];
    private readonly List<byte> _toRouter = [];
    private readonly List<byte> _unread = [];
    private string _user = "";
    private bool _isResp3;

    public int Node => node;

    public void Send(OutputBuffer bytes)
    {
        _toMaster.AddRange(bytes.ToArray());
        bytes.Clear();
    }

    /// <summary>The master executes what has arrived, and a part of its replies reaches the router.</summary>
    public void Move(Func<byte[], int> read)
    {
        var arrived = _toMaster.GetRange(0, world.Part(_toMaster.Count)).ToArray();
        var batch = new RequestBatch();
        new RequestParser().Parse(arrived, 0, arrived.Length, batch, out var consumed);
        for (var i = 0; i < batch.Count; i++)
            _toRouter.AddRange(Encoding.Latin1.GetBytes(Execute(batch[i])));
        _toMaster.RemoveRange(0, consumed);
        var count = world.Part(_toRouter.Count);
        if (count == 0)
            return;
        _unread.AddRange(_toRouter.GetRange(0, count));
        _toRouter.RemoveRange(0, count);
        _unread.RemoveRange(0, read([.. _unread]));
    }

    private string Execute(Arguments request)
    {
        var words = Enumerable.Range(0, request.Count).Select(i => Encoding.Latin1.GetString(request[i])).ToArray();
        switch (words[0])
        {
            case "CLIENT":
                return "+OK\r\n";
            case "AUTH":
                _user = words[1];
                return "+OK\r\n";
            case "HELLO":
                _isResp3 = words[1] == "3";
                return "*0\r\n";
        }

        if (node != world.Masters[shard])
            return "-READONLY You can't write against a read only replica.\r\n";
        // Each user has data of its own, so that a request with another one's rights shows.
        var data = world.Data[shard];
        var key = $"{_user}/{words[1]}";
        var (reply, value) = WorldCommand.Apply(words, data.GetValueOrDefault(key), _isResp3);
        if (value is not null)
            data[key] = value;
        return reply;
    }
}

/// <summary>What a command answers, and what its key has then; null: no more than before.</summary>
internal static class WorldCommand
{
    public static (string Reply, string? Value) Apply(string[] words, string? value, bool isResp3) => words[0] switch
    {
        "SET" => ("+OK\r\n", words[2]),
        "INCR" => ($":{int.Parse(value ?? "0") + 1}\r\n", $"{int.Parse(value ?? "0") + 1}"),
        "SELECT" => ("+OK\r\n", null),
        "OBJECT" => ("$3\r\nraw\r\n", null),
        "WAIT" => (":0\r\n", null),
        _ => (value is null ? isResp3 ? "_\r\n" : "$-1\r\n" : $"${value.Length}\r\n{value}\r\n", null),
    };
}

/// <summary>A connection that clients of one identity share.</summary>
internal sealed class SharedWire : WorldWire
{
    private readonly SharedReplies _replies = new();
    private readonly List<SharedPlace> _places = [];

    public SharedWire(SharedWorld world, int shard, int node, SharedIdentity identity)
        : base(world, shard, node)
    {
        var introduction = new OutputBuffer();
        identity.WriteTo(introduction);
        var nobody = new SharedPlace(null!);
        nobody.Leave();
        Send(nobody, introduction, identity.Count);
    }

    public SharedPlace Join(ISharedUser user)
    {
        _places.Add(new SharedPlace(user));
        return _places[^1];
    }

    public void Send(SharedPlace place, OutputBuffer bytes, int count)
    {
        _replies.Expect(place, count, 0);
        Send(bytes);
    }

    public void Move() => Move(bytes =>
    {
        var taken = _replies.Take(bytes, 0);
        Assert.InRange(taken, 0, bytes.Length);
        return taken;
    });

    public void HoldUp() => _replies.HoldUp();

    public void Lose()
    {
        foreach (var place in _places.Where(place => !place.IsLeft).ToArray())
            place.User.OnLost(place);
    }
}
