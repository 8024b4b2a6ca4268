using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using AkkaKv.Network.Io;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;

namespace AkkaKv.Network;

/// <summary>A socket of the operating system.</summary>
public sealed class SystemSocket : ConnectedSocket
{
    private const int LinuxTcpLevel = 6;
    private const int LinuxTcpCork = 3;

    private readonly Socket _socket;
    private readonly TlsSession? _clientTls;
    private readonly TlsContext? _serverTls;

    /// <summary>
    /// Whether .NET already polls this socket, as it does from the socket's first asynchronous operation on. Polling it on our own threads as well would only
    /// waste time.
    /// </summary>
    private readonly bool _isWatched;

    private SystemSocket(Socket socket, TlsSession? clientTls, TlsContext? serverTls, bool isWatched) =>
        (_socket, _clientTls, _serverTls, _isWatched) = (socket, clientTls, serverTls, isWatched);

    /// <inheritdoc/>
    public override IPEndPoint RemoteEndPoint => PairAddresses?.Remote ?? AddressOf(static socket => socket.RemoteEndPoint);

    /// <inheritdoc/>
    public override IPEndPoint LocalEndPoint => PairAddresses?.Local ?? AddressOf(static socket => socket.LocalEndPoint);

    /// <inheritdoc/>
    public override bool IsUnix => !IsTcp && PairAddresses is null;

    /// <inheritdoc/>
    public override bool IsEncrypted => _clientTls is not null || _serverTls is not null;

    /// <inheritdoc/>
    internal override long Number => _socket.SafeHandle.DangerousGetHandle();

    /// <inheritdoc/>
    internal override bool HasInput
    {
        get
        {
            try
            {
                return _socket.Available > 0;
            }
            catch (Exception e) when (HasEnded(e))
            {
                return false;
            }
        }
    }

    /// <inheritdoc/>
    internal override bool HasUndeliveredOutput =>
        ReadTcpInfo() is { State: not LinuxTcpInfo.Closed } and ({ UnacknowledgedSegments: > 0 } or { UnsentBytes: > 0 });

    /// <summary>A peer that merely does not read is sent window probes too, but its machine answers them.</summary>
    internal override bool IsRetransmitting => ReadTcpInfo() is { Retransmissions: > 0 } or { UnansweredProbes: > 1 };

    /// <inheritdoc/>
    internal override IBackgroundWorkRunner Workers => SystemBackgroundWorkRunner.Instance;

    private bool IsTcp => _socket.AddressFamily != AddressFamily.Unix;

    /// <summary>The addresses of the TCP connection that a pair of sockets stands for.</summary>
    private (IPEndPoint Local, IPEndPoint Remote)? PairAddresses { get; init; }

    /// <summary>Takes ownership of an accepted socket. If <paramref name="tls"/> is given, the TLS handshake runs later, when the client starts it.</summary>
    public static SystemSocket Accepted(Socket socket, TlsContext? tls) => new(socket, null, tls, isWatched: false);

    /// <summary>Takes over a socket that has connected asynchronously, and its TLS session if it has one.</summary>
    public static SystemSocket Outgoing(Socket socket, TlsSession? tls) => new(socket, tls, null, isWatched: true);

    /// <summary>
    /// Wraps an outgoing socket that was connected by a blocking call. Such a socket can be served by the same I/O threads as accepted sockets.
    /// </summary>
    internal static SystemSocket Unwatched(Socket socket, TlsSession? tls, LoopChoice loop) =>
        new(socket, tls, null, isWatched: false) { ServesKeyspace = loop.ServesKeyspace, Copy = loop.Copy, PreferredThread = loop.Number };

    /// <summary>Takes ownership of one end of a connection to <see cref="InProcessPorts"/>.</summary>
    internal static SystemSocket OfPair(int descriptor, IPEndPoint local, IPEndPoint remote) =>
        new(new Socket(new SafeSocketHandle(descriptor, ownsHandle: true)), null, null, isWatched: false) { PairAddresses = (local, remote) };

    /// <inheritdoc/>
    public override void SetKeepalive(int seconds) => SocketOptions.SetKeepalive(_socket, seconds);

    /// <inheritdoc/>
    public override void Refuse(ReadOnlySpan<byte> reply)
    {
        _socket.Blocking = false;
        if (!IsEncrypted)
        {
            _socket.Send(reply, SocketFlags.None, out _);
        }

        Dispose();
    }

    /// <inheritdoc/>
    internal override SocketIo CreateIo(ISocketIoOwner owner)
    {
        SocketOptions.SetNoDelay(_socket);
        LoopChoice? loop = _isWatched ? null : new LoopChoice(ServesKeyspace, PreferredThread, Copy);
        var tls = _serverTls is null ? _clientTls : TlsSession.Accept(_socket, _serverTls, loop);
        return tls is null ? SocketIo.Over(_socket, owner, loop) : new TlsIo(tls, owner);
    }

    /// <inheritdoc/>
    internal override void HoldOutputUntilClosed()
    {
        if (!OperatingSystem.IsLinux() || !IsTcp)
        {
            return;
        }

        try
        {
            _socket.SetRawSocketOption(LinuxTcpLevel, LinuxTcpCork, BitConverter.GetBytes(1));
        }
        catch (Exception e) when (HasEnded(e))
        {
            // Ignore the error: the socket has failed or is closed, so it has no output left for TCP_CORK to delay.
        }
    }

    /// <inheritdoc/>
    internal override void DiscardOutputOnClose()
    {
        try
        {
            _socket.LingerState = new LingerOption(enable: true, seconds: 0);
        }
        catch (Exception e) when (HasEnded(e))
        {
            // A socket that has failed holds no output.
        }
    }

    /// <inheritdoc/>
    internal override void Shutdown()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (SocketException)
        {
            // The peer has already closed the connection.
        }
    }

    /// <inheritdoc/>
    protected override void Close()
    {
        _clientTls?.Dispose();
        _socket.Dispose();
    }

    private static bool HasEnded(Exception e) => e is SocketException or ObjectDisposedException;

    private LinuxTcpInfo ReadTcpInfo()
    {
        if (!OperatingSystem.IsLinux() || !IsTcp)
        {
            return default;
        }

        try
        {
            var info = default(LinuxTcpInfo);
            _socket.GetRawSocketOption(LinuxTcpLevel, LinuxTcpInfo.Option, MemoryMarshal.AsBytes(new Span<LinuxTcpInfo>(ref info)));
            return info;
        }
        catch (Exception e) when (HasEnded(e))
        {
            return default;
        }
    }

    private IPEndPoint AddressOf(Func<Socket, EndPoint?> address)
    {
        try
        {
            return address(_socket) as IPEndPoint ?? NoEndPoint;
        }
        catch (SocketException)
        {
            return NoEndPoint;
        }
    }

    /// <summary>The fields of Linux's <c>struct tcp_info</c> that give a connection's state and its unacknowledged and unsent data.</summary>
    [StructLayout(LayoutKind.Explicit)]
    private readonly struct LinuxTcpInfo
    {
        public const int Option = 11;
        public const byte Closed = 7;

        [FieldOffset(0)]
        public readonly byte State;

        [FieldOffset(2)]
        public readonly byte Retransmissions;

        [FieldOffset(3)]
        public readonly byte UnansweredProbes;

        [FieldOffset(24)]
        public readonly uint UnacknowledgedSegments;

        [FieldOffset(144)]
        public readonly uint UnsentBytes;
    }
}
