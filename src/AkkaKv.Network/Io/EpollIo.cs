using System.Diagnostics;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using AkkaKv.Protocol;

namespace AkkaKv.Network.Io;

/// <summary>
/// Socket I/O through an <see cref="EpollLoop"/>, on Linux. Unlike <see cref="AsyncEventArgsSocketIo"/> it needs no extra empty read after each receive, and an
/// idle connection holds no buffer.
/// </summary>
/// <remarks>
/// One state variable per socket decides which thread reads from it:
/// <code>
/// idle ──event──► busy ──event──► signaled
///   ▲              │ TryWait          │ TryWait
///   └──────────────┘                  └──► busy, the caller reads again
/// </code>
/// The thread that sets it to busy does all receiving, until TryWait sets it to idle. An event that comes meanwhile is remembered as signaled.
/// </remarks>
internal sealed unsafe class EpollIo : SocketIo, IEpollTarget
{
    private const int Idle = 0;
    private const int Busy = 1;
    private const int Signaled = 2;

    /// <summary>The maximum number of buffer segments in one send.</summary>
    private const int SegmentsMax = 16;

    /// <summary>
    /// The maximum bytes passed to one send call; the kernel copies this much in about half a millisecond. A lower limit of 256 KB would make sending a large
    /// value a third more expensive.
    /// </summary>
    private const int SentAtOnceMax = 2 * 1024 * 1024;

    /// <summary>
    /// The most bytes that the epoll thread sends on one socket before it serves the others. Without this limit a reader on the same machine, which drains the
    /// socket as fast as it is filled, would get megabytes of a snapshot at once while a PING waited for milliseconds.
    /// </summary>
    private const int SentInARowMax = 256 * 1024;

    private readonly SafeSocketHandle _handle;
    private readonly ISocketIoOwner _owner;
    private readonly EpollLoop _loop;
    private int _descriptor = -1;
    private int _state;
    private int _awaitsWritable;
    private int _sentInARow;
    private bool _drained;
    private volatile bool _ending;

    public EpollIo(Socket socket, ISocketIoOwner owner, LoopChoice loop = default)
    {
        _loop = EpollLoop.Choose(loop);
        _handle = socket.SafeHandle;
        _owner = owner;
    }

    public override bool IsDrained => _drained;

    public override bool WaitsWithoutBuffer => true;

    public override bool HasPeerEnded => _ending;

    public override EpollInbox? Inbox => _loop.Inbox;

    public override void StartAsReceiver()
    {
        _state = Busy;
        Start();
    }

    public override bool Start()
    {
        if (!TryHold(out var descriptor))
        {
            return false;
        }

        try
        {
            _descriptor = descriptor;
            if (!_loop.Add(descriptor, this))
            {
                _owner.Close();
            }
        }
        finally
        {
            _handle.DangerousRelease();
        }

        if (_owner.IsClosed)
        {
            Stop();
        }

        return false;
    }

    public override bool TryWait()
    {
        Debug.Assert(_drained && Volatile.Read(ref _state) != Idle);
        if (Interlocked.CompareExchange(ref _state, Idle, Busy) == Busy)
        {
            return true;
        }

        Volatile.Write(ref _state, Busy);
        _drained = false;
        return false;
    }

    public override int Receive(Memory<byte> target)
    {
        Debug.Assert(!target.IsEmpty);
        if (!TryHold(out var descriptor))
        {
            return Failed;
        }

        nint received;
        int error;
        var count = target.Length;
        fixed (byte* start = target.Span)
        {
            do
            {
                received = LinuxCalls.Receive(descriptor, start, (nuint)count, LinuxCalls.DontWaitNoSignal);
                error = received < 0 ? Marshal.GetLastSystemError() : 0;
            }
            while (error == LinuxCalls.Interrupted);
        }

        _handle.DangerousRelease();
        if (error != 0 && error != LinuxCalls.WouldBlock)
        {
            return Failed;
        }

        // A new request has arrived, so reset the count of bytes sent without yielding. A client that pauses between requests already lets other sockets be
        // served.
        if (received > 0)
        {
            _sentInARow = 0;
        }

        // A read that does not fill the buffer has drained the socket, and later data will raise a new epoll event. If the peer has closed its side, keep
        // reading: the event for the close may already have been delivered.
        _drained = received < 0 || (received > 0 && received < count && !_ending);
        return received < 0 ? NoData : (int)received;
    }

    public override int Send(OutputBuffer output)
    {
        if (!TryHold(out var descriptor))
        {
            return Failed;
        }

        try
        {
            if (_sentInARow >= SentInARowMax && EpollLoop.IsThisThread)
            {
                return AwaitWritable(descriptor);
            }

            nint sent;
            int error;
            do
            {
                sent = output.IsSingleSegment ? SendOne(descriptor, output.First.Span) : SendMany(descriptor, output);
                error = sent < 0 ? Marshal.GetLastSystemError() : 0;
            }
            while (error == LinuxCalls.Interrupted);

            if (error == 0)
            {
                _sentInARow = Math.Min(SentInARowMax, _sentInARow + (int)sent);
                return (int)sent;
            }

            return error == LinuxCalls.WouldBlock ? AwaitWritable(descriptor) : Failed;
        }
        finally
        {
            _handle.DangerousRelease();
        }
    }

    public override void Stop()
    {
        if (_descriptor >= 0)
        {
            _loop.Remove(_descriptor, this);
        }
    }

    /// <summary>Handles the socket's epoll events, on the loop's thread.</summary>
    public void OnEvents(uint events)
    {
        const uint broken = LinuxCalls.HasHungUp | LinuxCalls.HasFailed;
        const uint ended = LinuxCalls.PeerHasShutDown | broken;
        var endsNow = (events & ended) != 0 && !_ending;
        if (endsNow)
        {
            _ending = true;
        }

        if ((events & (LinuxCalls.CanRead | ended)) != 0)
        {
            if (TrySetBusy())
            {
                _drained = false;
                _owner.OnReadable();
            }
            else if (endsNow)
            {
                _owner.OnPeerEnded();
            }
        }

        // A half-closed peer may still read. Its shutdown flag comes with every event, and does not mean that the socket is writable.
        if ((events & (LinuxCalls.CanWrite | broken)) != 0 && Volatile.Read(ref _awaitsWritable) != 0 && Interlocked.Exchange(ref _awaitsWritable, 0) != 0)
        {
            _owner.OnWritable();
        }
    }

    private bool TrySetBusy()
    {
        while (true)
        {
            switch (Volatile.Read(ref _state))
            {
                case Idle:
                    if (Interlocked.CompareExchange(ref _state, Busy, Idle) == Idle)
                    {
                        return true;
                    }

                    break;
                case Busy:
                    if (Interlocked.CompareExchange(ref _state, Signaled, Busy) == Busy)
                    {
                        return false;
                    }

                    break;
                default:
                    return false;
            }
        }
    }

    /// <summary>
    /// Registers for an event when the socket becomes writable. If it is writable already, the event is delivered right after the pending events of other
    /// sockets.
    /// </summary>
    private int AwaitWritable(int descriptor)
    {
        _sentInARow = 0;

        // Set the waiting flag before registering with epoll, so that the socket's writable event cannot be missed.
        Interlocked.Exchange(ref _awaitsWritable, 1);
        return _loop.AddWriting(descriptor) ? Pending : Failed;
    }

    /// <summary>Holds the socket's handle and gets its descriptor, which cannot be reused until the handle is released.</summary>
    private bool TryHold(out int descriptor)
    {
        descriptor = -1;
        try
        {
            var held = false;
            _handle.DangerousAddRef(ref held);
            descriptor = (int)_handle.DangerousGetHandle();
            return true;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }

    private static nint SendOne(int descriptor, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
        {
            return LinuxCalls.Send(descriptor, start, (nuint)Math.Min(bytes.Length, SentAtOnceMax), LinuxCalls.DontWaitNoSignal);
        }
    }

    private static nint SendMany(int descriptor, OutputBuffer output)
    {
        var runs = stackalloc LinuxCalls.IoVector[SegmentsMax];
        var count = 0;
        var left = SentAtOnceMax;
        foreach (var segment in output)
        {
            var length = Math.Min(segment.Length, left);
            left -= length;

            // Taking a raw pointer is safe, because the arrays of an output buffer never move in memory.
            runs[count++] = new LinuxCalls.IoVector { Start = (byte*)Unsafe.AsPointer(ref MemoryMarshal.GetReference(segment.Span)), Length = (nuint)length };
            if (count == SegmentsMax || left == 0)
            {
                break;
            }
        }

        var message = new LinuxCalls.LinuxMsgHdr { Segments = runs, SegmentCount = (nuint)count };
        return LinuxCalls.Send(descriptor, &message, LinuxCalls.DontWaitNoSignal);
    }
}
