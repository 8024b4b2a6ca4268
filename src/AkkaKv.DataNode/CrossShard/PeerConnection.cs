using System.Text;
using AkkaKv.Client;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Statistics;
using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.CrossShard;

/// <summary>
/// A connection to another shard's master, for one call at a time. It proves the cluster's secret as a router does. Its events are posted to the keyspace
/// actor, which alone uses its state.
/// </summary>
internal sealed class PeerConnection(DataNodeContext context, string shard, ShardNode master, CurrentAndPreviousSecret secret, ServerStatistics statistics)
    : IReplyListener
{
    private readonly ActorConnector _connector = new(context.Machine.Network);
    private readonly Queue<string> _secrets = new(secret.Accepted);
    private readonly OutputBuffer _request = new();
    private RespCallConnection? _socket;
    private Action<RespValue>? _onHandshakeReply;
    private Action<RespValue?>? _done;

    public string Shard => shard;

    public ShardNode Master => master;

    public bool IsClosed { get; private set; }

    public bool IsIdle => _done is null && !IsClosed;

    /// <summary>When the last call times out, in monotonic milliseconds.</summary>
    public long DueAtMs { get; private set; }

    public void Open(ConnectRequest target) => _connector.Connect(target, result => Post(() => OnConnected(result)));

    public void Call(string verb, byte[] payload, long dueAtMs, Action<RespValue?> done)
    {
        (_done, DueAtMs) = (done, dueAtMs);
        RequestWriter.WriteHeader(_request, 4);
        RequestWriter.WriteArgument(_request, "CLIENT"u8);
        RequestWriter.WriteArgument(_request, "ROUTED"u8);
        RequestWriter.WriteArgument(_request, Encoding.ASCII.GetBytes(verb));
        RequestWriter.WriteArgument(_request, payload);
        if (_onHandshakeReply is null)
        {
            _socket?.Send(_request);
        }
    }

    public void Close()
    {
        Drop();
        Answer(null);
    }

    /// <summary>Closes the connection because it has failed. Only one that was established is counted and logged.</summary>
    public void Lose(string cause)
    {
        if (!IsClosed && _socket is not null && _onHandshakeReply is null)
        {
            statistics.LostMasterLinks++;
            context.Log.Warning("Lost the link to the master {0} of {1}: {2}", new HostPort(master.Host, master.Port), shard, cause);
        }

        Close();
    }

    public void Drop()
    {
        IsClosed = true;
        _connector.Close();
        _socket?.Close();
        _request.Clear();
    }

    void IReplyListener.OnReply(byte[] reply)
    {
        var value = ErrorSentences.Classifier.Parse(reply)!;
        Post(() => (_onHandshakeReply ?? Answer)(value));
    }

    void IReplyListener.OnClosed() => Post(() => Lose("the connection was closed or has broken"));

    private void Answer(RespValue? reply)
    {
        var done = _done;
        _done = null;
        done?.Invoke(reply);
    }

    private void OnConnected(ConnectResult result)
    {
        if (!result.IsConnected)
        {
            Close();
            return;
        }

        _connector.Take(result.Socket);
        _socket = new RespCallConnection(result.Socket, new TrafficCounters(context.Traffic), lineLengthMax: null, this);
        Prove();
        _socket.StartReceiving();
    }

    private void Prove()
    {
        if (!_secrets.TryDequeue(out var next))
        {
            Close();
            return;
        }

        Ask(["CLIENT", "ROUTED", "CHALLENGE"],
            challenge => Ask(["CLIENT", "ROUTED", "TRUST", RouterChallengeResponse.Of(next, challenge.Text), "0", "", "", "0"], OnProofAnswered));
    }

    private void OnProofAnswered(RespValue reply)
    {
        if (reply.IsError)
        {
            Prove();
            return;
        }

        _onHandshakeReply = null;
        _socket!.Send(_request);
    }

    private void Ask(string[] command, Action<RespValue> onReply)
    {
        _onHandshakeReply = onReply;
        _socket!.SendCommands(command);
    }

    /// <summary>The keyspace runs on the thread that posts to it, which must not be one of those that carry the cluster's messages.</summary>
    private void Post(Action action)
    {
        Action post = () => context.Shell.Keyspace.Post(new PeerEvent(this, action));
        if (!context.Machine.Network.TryAtEndOfRound(post))
        {
            context.Machine.Workers.Run(post);
        }
    }

    private sealed record PeerEvent(PeerConnection Connection, Action Action) : IKeyspaceWorkItem
    {
        public void Execute(KeyspaceWorkContext turn) => (Connection.IsClosed ? null : Action)?.Invoke();
    }
}
