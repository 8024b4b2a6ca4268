using System.Diagnostics;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Channels;

/// <summary>A channel passes these states in their order, and may skip some.</summary>
internal enum ChannelState
{
    /// <summary>This end has opened the channel, and has sent nothing yet.</summary>
    New,
    Open,

    /// <summary>The peer has closed the channel, or the connection has ended. The remaining input can be read, and output is dropped.</summary>
    ClosedByPeer,
    Closed,
}

/// <summary>Sends and receives on one channel of a <see cref="ChannelMultiplexer"/>.</summary>
/// <remarks>A channel has no certified names: the certificate of its link must never log a client in.</remarks>
internal sealed class ChannelIo(ChannelMultiplexer multiplexer, uint number, ChannelState state) : SocketIo
{
    /// <summary>Credit is returned in steps of this size, so that ordinary requests need no frames for it.</summary>
    private const int CreditStepBytes = ChannelFrame.ReplyWindowBytes / 4;

    /// <summary>Longer output takes turns with that of other channels.</summary>
    private const int PieceBytesMax = 64 * 1024;

    private volatile ChannelState _state = state;
    private ChannelInput _input;
    private int _readWithoutCredit;
    private int _credit = multiplexer.SendWindowBytes;
    private bool _isDrained = true;
    private bool _hasStarted;
    private bool _awaitsInput;
    private bool _awaitsCredit;

    public ISocketIoOwner? Owner { get; set; }

    public bool HasInput => _input.Length > 0;

    public override bool IsDrained => _isDrained;

    public override bool WaitsWithoutBuffer => true;

    public override int? WaitingBytes => _input.Length;

    public override bool HasPeerEnded => _state == ChannelState.ClosedByPeer;

    private Action Readable => field ??= Owner!.OnReadable;

    private Action Writable => field ??= Owner!.OnWritable;

    public override bool Start()
    {
        lock (multiplexer.Gate)
        {
            _hasStarted = true;
            return !TryWait();
        }
    }

    public override bool TryWait()
    {
        lock (multiplexer.Gate)
        {
            Debug.Assert(!_awaitsInput);
            _isDrained = false;
            return _awaitsInput = !HasInput && _state <= ChannelState.Open;
        }
    }

    public override int Receive(Memory<byte> target)
    {
        int count;
        lock (multiplexer.Gate)
        {
            count = _input.Read(target.Span);
            _isDrained = !HasInput;
            if (count == 0)
            {
                return _state == ChannelState.Closed ? Failed : HasPeerEnded ? 0 : NoData;
            }

            _readWithoutCredit += count;
            if (_readWithoutCredit < CreditStepBytes || HasPeerEnded)
            {
                return count;
            }

            new ChannelFrame(ChannelFrameKind.Credit, number, _readWithoutCredit).WriteTo(multiplexer.Frames);
            _readWithoutCredit = 0;
        }

        ChannelSendBatch.Send(multiplexer);
        return count;
    }

    public override int Send(OutputBuffer output) =>
        output.Length > PieceBytesMax && _state <= ChannelState.Open && multiplexer.MustWaitForRoom(Writable) ? Pending : Send(output.First.Span);

    /// <inheritdoc cref="Send(OutputBuffer)"/>
    public int Send(ReadOnlySpan<byte> bytes)
    {
        int count;
        lock (multiplexer.Gate)
        {
            if (_state > ChannelState.Open || bytes.IsEmpty)
            {
                return _state == ChannelState.Closed ? Failed : bytes.Length;
            }

            if (_credit == 0)
            {
                _awaitsCredit = true;
                return Pending;
            }

            if (_state == ChannelState.New)
            {
                _state = ChannelState.Open;
                new ChannelFrame(ChannelFrameKind.Open, number).WriteTo(multiplexer.Frames);
            }

            count = Math.Min(bytes.Length, Math.Min(_credit, PieceBytesMax));
            _credit -= count;
            new ChannelFrame(ChannelFrameKind.Data, number, count).WriteTo(multiplexer.Frames);
            multiplexer.Frames.Write(bytes[..count]);
        }

        ChannelSendBatch.Send(multiplexer);
        return count;
    }

    public override void Stop()
    {
        bool wasSending;
        lock (multiplexer.Gate)
        {
            if (_state == ChannelState.Closed)
            {
                return;
            }

            if (_state == ChannelState.Open)
            {
                new ChannelFrame(ChannelFrameKind.Close, number).WriteTo(multiplexer.Frames);
            }

            (_state, wasSending) = (ChannelState.Closed, _awaitsCredit);
            _input.Clear();
            multiplexer.Remove(number);
        }

        ChannelSendBatch.Send(multiplexer);
        if (wasSending)
        {
            // This lets the owner release its output, which may hold values of the store.
            Owner!.OnSent(Failed);
        }
    }

    /// <summary>Returns false if the peer has exceeded its window.</summary>
    public bool TryAddInput(ReadOnlySpan<byte> bytes)
    {
        bool wakes;
        lock (multiplexer.Gate)
        {
            if (_state != ChannelState.Open)
            {
                return true;
            }

            if (_input.Length + _readWithoutCredit + bytes.Length > multiplexer.ReceiveWindowBytes)
            {
                return false;
            }

            _input.Append(bytes);
            (wakes, _awaitsInput) = (_awaitsInput, false);
        }

        if (wakes)
        {
            multiplexer.Deliver(Readable);
        }

        return true;
    }

    /// <summary>Returns false if the peer has returned more credit than was used.</summary>
    public bool TryAddCredit(int bytes)
    {
        bool wakes;
        lock (multiplexer.Gate)
        {
            if (_state != ChannelState.Open || _credit + bytes > multiplexer.SendWindowBytes)
            {
                return _state != ChannelState.Open;
            }

            _credit += bytes;
            (wakes, _awaitsCredit) = (_awaitsCredit, false);
        }

        if (wakes)
        {
            multiplexer.Deliver(Writable);
        }

        return true;
    }

    public void OnPeerClosed()
    {
        Action? reader, writer;
        lock (multiplexer.Gate)
        {
            if (_state > ChannelState.Open)
            {
                return;
            }

            reader = _awaitsInput ? Readable : _hasStarted ? Owner!.OnPeerEnded : null;
            writer = _awaitsCredit ? Writable : null;
            (_state, _awaitsInput, _awaitsCredit) = (ChannelState.ClosedByPeer, false, false);
        }

        if (writer + reader is { } both)
        {
            multiplexer.Deliver(both);
        }
    }
}
