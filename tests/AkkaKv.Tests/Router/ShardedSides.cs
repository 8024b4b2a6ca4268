using System.Text;
using AkkaKv.Node.Router;
using AkkaKv.Protocol;
using AkkaKv.Routing;
using AkkaKv.Routing.Shards;
using AkkaKv.Routing.Sharing;
using AkkaKv.Slots;

namespace AkkaKv.Tests.Router;

/// <summary>All sides of a <see cref="ShardedSession"/>: a client and the masters of three shards, played by the test. Every master accepts whatever it is told about the client.</summary>
internal sealed class ShardedSides : IShardEffects
{
    /// <summary>At home the client of this number is at the first shard.</summary>
    public const long ClientId = 78;

    private readonly StringBuilder _toClient = new();
    private readonly StringBuilder[] _toUpstream = [new(), new(), new()];
    private readonly StringBuilder[] _toShared = [new(), new(), new()];
    private SlotMap? _map = SlotMap.Even(["a", "b", "c"]);

    public ShardedSides() => Session = new ShardedSession(this, new CommandPlaces(), RouterLimits.Default, () => _map, ClientId);

    public ShardedSession Session { get; }

    public long Now { get; set; }

    /// <summary>The shards that a connection was asked for, in order.</summary>
    public List<int> Wanted { get; } = [];

    public bool ClientClosed { get; private set; }

    /// <summary>The slots are not known, or are again.</summary>
    public void Know(bool isKnown) => _map = isKnown ? SlotMap.Even(["a", "b", "c"]) : null;

    /// <summary>There is another slot map.</summary>
    public void Learn(SlotMap map)
    {
        _map = map;
        Session.MapChanged(Now);
    }

    /// <summary>The client sends requests, each a line.</summary>
    public void Send(params string[] lines)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(string.Concat(lines.Select(line => RouterSides.Request(line.Split(' ')))));
        Assert.Equal(bytes.Length, Session.ClientInput(bytes, 0, bytes.Length, Now));
    }

    /// <summary>The masters of these shards are connected, and have accepted the client.</summary>
    public void Connect(params int[] shards)
    {
        foreach (int shard in shards)
        {
            Session.UpstreamConnected(shard);
            Reply(shard, "+OK\r\n");
        }
    }

    public void Reply(int shard, string text) => Assert.Equal(text.Length, Session.UpstreamInput(shard, Encoding.Latin1.GetBytes(text), Now));

    /// <summary>What a shard has got since the last call, a line for each request, without the client's introduction.</summary>
    public string[] At(int shard) => Requests(_toUpstream[shard]);

    /// <summary>What a shard has got over the connection that clients share.</summary>
    public string[] SharedAt(int shard) => Requests(_toShared[shard]);

    private static string[] Requests(StringBuilder sent)
    {
        byte[] bytes = Encoding.Latin1.GetBytes(sent.ToString());
        sent.Clear();
        var batch = new RequestBatch();
        new RequestParser().Parse(bytes, 0, bytes.Length, batch, out _);
        return [.. Enumerable.Range(0, batch.Count).Select(i => Line(batch[i])).Where(line => !line.StartsWith("CLIENT ROUTED", StringComparison.Ordinal))];
    }

    public string ToClient()
    {
        string taken = _toClient.ToString();
        _toClient.Clear();
        return taken;
    }

    public void SendToClient(OutputBuffer bytes) => Append(_toClient, bytes);

    public void CloseClient() => ClientClosed = true;

    public void SendToUpstream(int shard, OutputBuffer bytes) => Append(_toUpstream[shard], bytes);

    /// <summary>A connection is made while it is asked for, as on one machine.</summary>
    public bool ConnectsAtOnce { get; set; }

    public void ConnectUpstream(int shard)
    {
        Wanted.Add(shard);
        if (ConnectsAtOnce)
        {
            Session.UpstreamConnected(shard);
        }
    }

    public void DisconnectUpstream(int shard) => Session.UpstreamLost(shard);

    /// <summary>Whether there are connections that clients share.</summary>
    public bool HasShared { get; set; }

    /// <summary>Who the client was when it last asked for a place at one, a line for each request by which a master is told.</summary>
    public string[] SharedAs { get; private set; } = [];

    public bool TryShare(int shard, SharedIdentity identity)
    {
        var told = new OutputBuffer();
        identity.WriteTo(told);
        SharedAs = Requests(new StringBuilder(Encoding.Latin1.GetString(told.ToArray())));
        Assert.Equal(SharedAs.Length, identity.Count);
        return HasShared;
    }

    public void SendShared(int shard, OutputBuffer bytes, int requests) => Append(_toShared[shard], bytes);

    public void LeaveShared(int shard) => TimesLeft++;

    /// <summary>How often the client has left a shared connection.</summary>
    public int TimesLeft { get; private set; }

    public void ReplyShared(int shard, string text) => Session.SharedInput(shard, Encoding.Latin1.GetBytes(text), Now);

    private static string Line(Arguments request) => string.Join(' ', Enumerable.Range(0, request.Count).Select(i => Encoding.Latin1.GetString(request[i])));

    private static void Append(StringBuilder text, OutputBuffer bytes)
    {
        text.Append(Encoding.Latin1.GetString(bytes.ToArray()));
        bytes.Clear();
    }
}
