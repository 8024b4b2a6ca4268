using AkkaKv.Network;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.DataNode.ReplicaLinks;

/// <summary>
/// The replica's socket to its master. Received bytes stay in the buffer and the link's actor is notified. Receiving resumes only when the actor asks for it,
/// so the buffer always has exactly one owner.
/// </summary>
/// <remarks>
/// The replication link's actor, and with it the keyspace, runs inline on whichever thread posts a message to it. A socket thread that serves clients may
/// therefore run the master's commands, but snapshots are loaded on a worker thread. The other socket threads carry cluster messages and must not be blocked by
/// a long command.
/// </remarks>
internal sealed class MasterConnection : TcpConnection
{
    private readonly IMailbox _owner;
    private readonly MachineServices _machine;
    private readonly Action _announce;
    private readonly RequestParser _parser = new();
    private bool _isStreaming;
    private int _isResuming;

    public MasterConnection(ConnectedSocket connected, TrafficCounters traffic, IMailbox owner, MachineServices machine)
        : base(connected, traffic)
    {
        (_owner, _machine) = (owner, machine);
        var received = new UpstreamMessage.MasterBytesReceived(this);
        _announce = () => owner.Post(received);
    }

    /// <summary>The master's commands that <see cref="ParseCommands"/> has found.</summary>
    public RequestBatch Commands { get; } = new();

    /// <summary>The received bytes that are not consumed yet.</summary>
    public ReadOnlyMemory<byte> Unread => Buffer.AsMemory(InputStart, InputEnd - InputStart);

    /// <summary>Consumes the first bytes of <see cref="Unread"/>.</summary>
    public void Consume(int count) => InputStart += count;

    /// <summary>
    /// Parses and consumes the complete commands in <see cref="Unread"/>. Returns the protocol error if the master's replication stream is malformed, otherwise
    /// null.
    /// </summary>
    public string? ParseCommands()
    {
        Commands.Clear();
        var status = _parser.Parse(Buffer, InputStart, InputEnd, Commands, out var consumed);
        InputStart = consumed;
        return status == ParseStatus.Error ? _parser.ErrorMessage : null;
    }

    /// <summary>Resumes receiving from the master. New bytes are reported by <see cref="UpstreamMessage.MasterBytesReceived"/>.</summary>
    public void Resume(bool isStreaming)
    {
        _isStreaming = isStreaming;
        Volatile.Write(ref _isResuming, 1);
        ContinueReceiving();

        // If data from the master arrived synchronously while receiving was being resumed, notify the replication link's actor now, on this thread.
        if (Interlocked.Exchange(ref _isResuming, 0) == 0)
        {
            _announce();
        }
    }

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        if (Interlocked.Exchange(ref _isResuming, 0) == 0 && !(_isStreaming && _machine.Network.TryAtEndOfRound(_announce)))
        {
            _machine.Workers.Run(_announce);
        }

        return false;
    }

    /// <inheritdoc/>
    protected override void OnClosed() => _machine.Workers.Run(() => _owner.Post(new UpstreamMessage.MasterConnectionClosed(this)));
}
