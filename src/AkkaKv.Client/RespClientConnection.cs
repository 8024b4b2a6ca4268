using AkkaKv.Network;
using AkkaKv.Network.Channels;
using AkkaKv.Protocol;

namespace AkkaKv.Client;

/// <summary>
/// The client's side of a RESP connection. A subclass takes the replies either as values or as bytes, while no receive is running. A peer that does not speak
/// RESP is disconnected.
/// </summary>
/// <param name="socket">The socket connected to the server.</param>
/// <param name="traffic">Counts the connection's bytes.</param>
/// <param name="unreadBytesMax">The most bytes of an unfinished reply that may wait in the buffer.</param>
public abstract class RespClientConnection(ConnectedSocket socket, TrafficCounters traffic, int unreadBytesMax = int.MaxValue) : ChannelCarrier(socket, traffic)
{
    private readonly ReplyReader _reader = new() { BulkLengthMax = int.MaxValue };
    private readonly ReplyScanner _scanner = new();

    /// <summary>How many bytes of the unfinished reply have been scanned. They stay in the buffer until the reply is complete.</summary>
    private int _scanned;
    private bool _hasStarted;
    private MemberIntroduction? _introduction;

    /// <summary>What was wrong with the server's bytes, if the connection was closed for that; otherwise null.</summary>
    public string? ProtocolError { get; private set; }

    /// <summary>The counters of the connection's bytes.</summary>
    protected TrafficCounters Traffic { get; } = traffic;

    /// <summary>Tells the user of a tool why the connection has ended.</summary>
    protected string EndReason => ProtocolError is not null
        ? "it does not speak RESP. Check the port, and whether it needs TLS"
        : $"the connection was closed{(Traffic.Received == 0 ? " before any reply. Check whether the port needs TLS or a client certificate" : "")}";

    /// <summary>The received bytes that have not been taken yet.</summary>
    protected ArraySegment<byte> Unread => new(Buffer, InputStart, InputEnd - InputStart);

    /// <summary>Offers the server a proof of membership, if there is one. Call it before anything is sent or received.</summary>
    public void Introduce(MemberProof? proof)
    {
        _introduction = proof is null ? null : new MemberIntroduction(proof, RemoteEndPoint.ToString(), base.Send);
        _introduction?.Begin(IsTls);
    }

    /// <inheritdoc/>
    public override void Send(OutputBuffer output)
    {
        if (_introduction?.TryHold(output) != true)
        {
            base.Send(output);
        }
    }

    /// <summary>Sends commands in one write. Safe from any thread.</summary>
    public void SendCommands(params ReadOnlySpan<string[]> commands)
    {
        var output = new OutputBuffer();
        foreach (var command in commands)
        {
            RequestWriter.Write(output, command);
        }

        Send(output);
    }

    /// <summary>Begins the next receive, for a subclass that pauses after each one.</summary>
    protected void ReceiveMore()
    {
        if (_hasStarted)
        {
            ContinueReceiving();
            return;
        }

        _hasStarted = true;
        StartReceiving();
    }

    /// <summary>Takes the next reply, if it is complete.</summary>
    protected bool TryReadReply(out RespValue reply)
    {
        if (!TryCompleteIntroduction())
        {
            reply = default!;
            return false;
        }

        var used = 0;
        var status = _reader.Read(Unread, ref used, out reply);
        InputStart += used;
        return Accept(status, _reader.ErrorMessage);
    }

    /// <summary>Takes the bytes of the next reply, if it is complete, without allocating. They are valid until the next receive.</summary>
    protected bool TryReadRawReply(out ReadOnlySpan<byte> reply)
    {
        reply = default;
        return TryCompleteIntroduction() && TryTakeScanned(_scanner.Scan(Unread, ref _scanned), out reply);
    }

    /// <summary>Takes the next line with its line end, whether it is RESP or not.</summary>
    protected bool TryReadLine(int lengthMax, out ReadOnlySpan<byte> line)
    {
        _scanned = Unread.AsSpan(0, Math.Min(Unread.Count, lengthMax)).IndexOf((byte)'\n') + 1;
        return TryTakeScanned(_scanned > 0 ? ParseStatus.Ok : Unread.Count < lengthMax ? ParseStatus.NeedMore : ParseStatus.Error, out line);
    }

    private bool TryCompleteIntroduction()
    {
        while (_introduction is { IsComplete: false })
        {
            if (!TryTakeScanned(_scanner.Scan(Unread, ref _scanned), out var reply))
            {
                return false;
            }

            if (!_introduction.Take(reply))
            {
                InputStart -= reply.Length;
            }
        }

        return true;
    }

    private bool TryTakeScanned(ParseStatus status, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        if (status == ParseStatus.Ok)
        {
            bytes = Unread.AsSpan(0, _scanned);
            (InputStart, _scanned) = (InputStart + _scanned, 0);
        }

        return Accept(status, "the reply is malformed");
    }

    private bool Accept(ParseStatus status, string error)
    {
        if (status == ParseStatus.Error || (status == ParseStatus.NeedMore && Unread.Count >= unreadBytesMax))
        {
            ProtocolError = status == ParseStatus.Error ? error : "the reply is too long";
            Close();
        }

        return status == ParseStatus.Ok;
    }
}
