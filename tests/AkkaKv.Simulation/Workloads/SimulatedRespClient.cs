using System.Buffers;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>A RESP client of one server. It connects when it has something to send, and gives its connection up after a timeout.</summary>
internal sealed class SimulatedRespClient(IClientNetwork network, EventQueue queue, string host, int port)
{
    private readonly Queue<PendingPipeline> _waiting = new();
    private ReplyReader _reader = new();
    private IClientSocket? _socket;
    private byte[] _unread = [];

    /// <summary>Raised for a message that answers no request, such as a Pub/Sub message. If there is no handler, such a message fails the simulation.</summary>
    public event Action<RespValue>? Pushed;

    public bool IsOpen => _socket is not null;

    public (string Host, int Port) Address => (host, port);

    /// <summary>Whether the server closed this client's last connection gracefully.</summary>
    public bool WasClosedByServer { get; private set; }

    /// <summary>Sends one command. <paramref name="done"/> is called once, never from inside this call, with the reply or with null if none arrived.</summary>
    public void Call(string[] command, long timeoutMs, Action<RespValue?> done) => Send([command], timeoutMs, (replies, _) => done(replies[0]));

    /// <summary>
    /// Sends a pipeline of commands. <paramref name="done"/> receives each command's reply (null if none arrived), and a flag that is false if the server
    /// cannot have received any of the commands.
    /// </summary>
    public void Send(IReadOnlyList<string[]> commands, long timeoutMs, Action<RespValue?[], bool> done)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var command in commands)
        {
            RequestWriter.Write(bytes, command);
        }

        var pipeline = new PendingPipeline(new RespValue?[commands.Count], done);
        _waiting.Enqueue(pipeline);
        _socket ??= network.Connect(host, port, Receive, OnClosed);
        _socket.Send(bytes.WrittenSpan);
        queue.AfterMs(timeoutMs, () =>
        {
            if (_waiting.Contains(pipeline))
            {
                Close();
            }
        });
    }

    /// <summary>Closes the connection. Pending calls complete without a reply, and the next call reconnects.</summary>
    public void Close()
    {
        _socket?.Close();
        WasClosedByServer = false;
        End(wasConnected: true);
    }

    public override string ToString() => $"{host}:{port}";

    private void OnClosed(bool wasConnected)
    {
        WasClosedByServer = wasConnected && _socket is { IsReset: false };
        End(wasConnected);
    }

    private void End(bool wasConnected)
    {
        (_socket, _unread) = (null, []);
        _reader = new();
        while (_waiting.TryDequeue(out var pipeline))
        {
            Finish(pipeline, wasConnected);
        }
    }

    private void Finish(PendingPipeline pipeline, bool wasSent) => queue.After(0, () => pipeline.Done(pipeline.Replies, wasSent));

    private void Receive(byte[] received)
    {
        var bytes = _unread.Length == 0 ? received : [.. _unread, .. received];
        var position = 0;
        ParseStatus status;
        while ((status = _reader.Read(bytes, ref position, out var reply)) == ParseStatus.Ok)
        {
            Deliver(reply);
        }

        if (status == ParseStatus.Error)
        {
            throw new InvariantViolation("replies", $"{this} sent bytes that are not RESP: {_reader.ErrorMessage}");
        }

        _unread = bytes[position..];
    }

    private void Deliver(RespValue reply)
    {
        if (_waiting.TryPeek(out var pipeline))
        {
            pipeline.Replies[pipeline.Answered++] = reply;
            if (pipeline.Answered == pipeline.Replies.Length)
            {
                Finish(_waiting.Dequeue(), wasSent: true);
            }
        }
        else if (Pushed is { } pushed)
        {
            pushed(reply);
        }
        else
        {
            throw new InvariantViolation("replies", $"{this} sent {ReplyClassifier.Show(reply)}, which answers no request");
        }
    }

    private sealed class PendingPipeline(RespValue?[] replies, Action<RespValue?[], bool> done)
    {
        public RespValue?[] Replies { get; } = replies;

        public Action<RespValue?[], bool> Done { get; } = done;

        public int Answered { get; set; }
    }
}
