using System.Net;
using AkkaKv.Network;
using AkkaKv.Network.Io;
using AkkaKv.Platform;
using AkkaKv.Protocol;
using AkkaKv.Simulation.Machines;

namespace AkkaKv.Simulation.Links;

/// <summary>A socket of a simulated process. The production connection code runs on it unchanged.</summary>
internal sealed class SimulatedSocket(SimulatedTcpEndpoint end, ProcessLifetime life, IBackgroundWorkRunner workers) : ConnectedSocket
{
    /// <summary>The exception that the socket throws when a connection takes it over; null for none.</summary>
    public Exception? Defect { get; init; }

    public override IPEndPoint RemoteEndPoint =>
        Defect is not null ? throw Defect : new(IPAddress.Parse(end.Peer.Host), CopyPorts.MachinePortOf(end.Peer.Port));

    public override IPEndPoint LocalEndPoint => new(IPAddress.Parse(end.Host), CopyPorts.MachinePortOf(end.Port));

    public override bool IsUnix => false;

    public override bool IsEncrypted => false;

    internal override long Number => end.Port + end.Peer.Port;

    internal override bool HasInput => end.UnreadBytes > 0;

    internal override bool IsRetransmitting => end.IsRetransmitting;

    internal override IBackgroundWorkRunner Workers => workers;

    public override void SetKeepalive(int seconds) => end.SetKeepalive(seconds * 1_000_000L);

    public override void Refuse(ReadOnlySpan<byte> reply)
    {
        end.Write(reply);
        end.Close();
    }

    internal override SocketIo CreateIo(ISocketIoOwner owner) => new SimulatedSocketIo(end, life, owner);

    internal override void HoldOutputUntilClosed()
    {
        // Nothing to do: holding back output until the socket closes is an optimization that only saves a client one retry, so it is not simulated.
    }

    internal override void DiscardOutputOnClose() => end.DiscardOutput();

    internal override void Shutdown() => end.Close();

    protected override void Close() => end.Close();

    /// <summary>Simulated socket I/O that behaves like the epoll implementation.</summary>
    private sealed class SimulatedSocketIo : SocketIo
    {
        private readonly SimulatedTcpEndpoint _end;
        private readonly ProcessLifetime _life;
        private readonly ISocketIoOwner _owner;
        private readonly Action _look;
        private bool _isWaiting;
        private bool _isSendPending;
        private bool _isEndTold;
        private bool _isStarted;

        public SimulatedSocketIo(SimulatedTcpEndpoint end, ProcessLifetime life, ISocketIoOwner owner)
        {
            (_end, _life, _owner, _look) = (end, life, owner, Look);
            end.Changed += () => life.Deliver(_look);
        }

        public override bool IsDrained => _end.UnreadBytes == 0 && !HasPeerEnded;

        public override bool WaitsWithoutBuffer => true;

        public override bool HasPeerEnded => _end.HasPeerEnded || _end.IsReset;

        public override bool Start()
        {
            (_isStarted, _isWaiting) = (true, true);
            _life.After(0, _look);
            return false;
        }

        public override bool TryWait() => _isWaiting = IsDrained;

        public override int Receive(Memory<byte> target) =>
            _end.UnreadBytes > 0 ? _end.Read(target.Span) : _end.IsReset || _end.IsClosed ? Failed : _end.HasPeerEnded ? 0 : NoData;

        public override int Send(OutputBuffer output)
        {
            if (_end.IsReset || _end.IsClosed)
            {
                return Failed;
            }

            var count = (int)Math.Min(output.Length, _end.Room);
            if (count == 0)
            {
                (_isSendPending, _end.WaitsForRoom) = (true, true);
                return Pending;
            }
            _end.Write(output.IsSingleSegment ? output.First.Span[..count] : Gather(output, count));
            return count;
        }

        public override void Stop()
        {
            // Nothing to do: a closed socket raises no more events.
        }

        private static byte[] Gather(OutputBuffer output, int count)
        {
            var bytes = new byte[count];
            var filled = 0;
            foreach (var segment in output)
            {
                var length = Math.Min(segment.Length, count - filled);
                segment.Span[..length].CopyTo(bytes.AsSpan(filled));
                if ((filled += length) == count)
                {
                    break;
                }
            }
            return bytes;
        }

        private void Look()
        {
            _life.IsInSocketEvent = true;
            TellOwner();
            _life.IsInSocketEvent = false;
        }

        private void TellOwner()
        {
            if (_end.IsClosed)
            {
                return;
            }

            var endsNow = _isStarted && HasPeerEnded && !_isEndTold;
            _isEndTold |= endsNow;
            if (_isWaiting && !IsDrained)
            {
                _isWaiting = false;
                _owner.OnReadable();
            }
            else if (endsNow)
            {
                _owner.OnPeerEnded();
            }

            if (!_isSendPending || _end.IsClosed)
            {
                return;
            }

            _isSendPending = false;
            _owner.OnWritable();
        }
    }
}
