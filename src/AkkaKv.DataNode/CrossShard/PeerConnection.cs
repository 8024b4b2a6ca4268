using System.Text;
using AkkaKv.Client;
using AkkaKv.Definitions;
using AkkaKv.Definitions.Access;
using AkkaKv.Engine.Statistics;
using AkkaKv.Network;
using AkkaKv.Node.Routes;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Slots;

namespace AkkaKv.DataNode.CrossShard;

/// <summary>
/// A connection to another shard's master, for one call at a time: a socket, which proves the cluster's secret as a router does, or a channel of such a socket.
/// Its events are posted to the keyspace actor, which alone uses its state.
/// </summary>
internal sealed class PeerConnection(
    DataNodeContext context, string shard, ShardNode master, MasterRoutes routes, CurrentAndPreviousSecret secret, ServerStatistics statistics)
    : IReplyListener
{
    private readonly ActorConnector _connector = new(routes.Connect);
    private readonly Queue<string> _secrets = new(secret.Accepted);
    private readonly OutputBuffer _request = new();
    private RespCallConnection? _socket;
    private Action<RespValue>? _onHandshakeReply;
    private Action<RespValue?>? _done;
    private bool _asksForLink;
    private bool _isLossReported;

    /// <summary>The connection of which this one is a channel.</summary>
    private PeerConnection? _carrier;

    public bool IsClosed { get; private set; }

    public bool IsIdle => _done is null && !IsClosed;

    /// <summary>When the last call times out, in monotonic milliseconds.</summary>
    public long DueAtMs { get; private set; }

    /// <summary>When the last call began, in monotonic milliseconds.</summary>
    public long CalledAtMs { get; private set; }

    /// <summary>Whether the last call is one that may wait for another round's locks.</summary>
    public bool AsksForLocks { get; private set; }

    public bool IsRetransmitting => _socket is { IsClosed: false, IsRetransmitting: true };

    public void Open(ConnectRequest target) => _connector.Connect(target, result => Post(() => OnConnected(result)));

    /// <summary>Opens a socket whose only call asks for a link. After the reply 1 it carries channels.</summary>
    public void OpenLink(ConnectRequest target, long dueAtMs, Action<RespValue?> done)
    {
        (_asksForLink, _done, DueAtMs) = (true, done, dueAtMs);
        RequestWriter.Write(_request, ["CLIENT", "ROUTED", "LINK"]);
        Open(target);
    }

    public void OpenChannel(PeerConnection carrier)
    {
        _carrier = carrier;
        _socket = new RespCallConnection(carrier._socket!.AddChannel(), new TrafficCounters(context.Traffic), lineLengthMax: null, this);
        Ask(["CLIENT", "ROUTED", "OPEN", "0", "", "", "0"], OnIdentityAnswered);
        _socket.StartReceiving();
    }

    public bool IsOverdue(long nowMs) => _done is not null && nowMs >= DueAtMs;

    public void Call(string verb, byte[] payload, long dueAtMs, Action<RespValue?> done)
    {
        (_done, CalledAtMs, DueAtMs, AsksForLocks) = (done, context.MonotonicMs, dueAtMs, verb == "LOCK");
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

    /// <summary>Sends an empty line, which the master ignores and its machine must acknowledge.</summary>
    public void SendHeartbeat()
    {
        var line = new OutputBuffer();
        line.Write("\r\n"u8);
        _socket?.Send(line);
    }

    public void Close()
    {
        Drop();
        Answer(null);
    }

    /// <summary>Closes the connection because it has failed. Only one that was established is counted and logged, once for each socket.</summary>
    public void Lose(string cause)
    {
        if (!IsClosed && (_carrier ?? this) is { _socket: not null, _onHandshakeReply: null, _isLossReported: false } established)
        {
            established._isLossReported = true;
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
        var value = (_carrier is null ? ErrorSentences.Classifier : ErrorMarks.Classifier).Parse(reply);
        if (value is null)
        {
            Post(() => Lose("its reply is malformed"));
            return;
        }

        // The input changes hands on the thread that reads it. No reply of the proof is an integer.
        if (_asksForLink && value.Integer == 1)
        {
            _socket!.BecomeLink();
        }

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
            challenge => Ask(["CLIENT", "ROUTED", "TRUST", RouterChallengeResponse.Of(next, challenge.Text), "0", "", "", "0"], OnIdentityAnswered));
    }

    private void OnIdentityAnswered(RespValue reply)
    {
        if (!reply.IsError)
        {
            _onHandshakeReply = null;
            _socket!.Send(_request);
        }
        else if (_carrier is null)
        {
            Prove();
        }
        else
        {
            Close();
        }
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
