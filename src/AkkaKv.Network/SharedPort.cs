using System.Net;
using System.Net.Sockets;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>A port behind which a machine has several shard copies. It is open while any of them listens.</summary>
/// <remarks>
/// A connection to a copy other than 0 begins with one byte that names it, before any TLS handshake, because that already runs on the copy's own threads.
/// Neither TLS nor RESP begins with such a byte. The byte is awaited with <c>poll</c>: after an asynchronous read, only .NET's threads could serve the socket.
/// </remarks>
internal sealed class SharedPort
{
    private const byte CopyMark = 0x80;
    private const int WaitingMax = 1_024;
    private const long WaitMaxMs = 10_000;

    /// <summary>The longest time for which a new connection is not polled, because a poll for older ones is running.</summary>
    private static readonly TimeSpan PollTime = TimeSpan.FromMilliseconds(2);

    private static readonly Lock Gate = new();
    private static readonly Dictionary<(string Hosts, int Port), SharedPort> OpenPorts = [];

    private readonly (string Hosts, int Port) _key;
    private readonly bool _isTls;
    private readonly IReadOnlyList<TcpAcceptor> _acceptors;
    private readonly Dictionary<int, Action<Socket>> _copies = [];
    private readonly List<(Socket Socket, long Since)> _waiting = [];
    private int _users;
    private bool _isAccepting;
    private bool _isPolling;

    private SharedPort(string hosts, int port, int backlog, bool isTls)
    {
        (_key, _isTls) = ((hosts, port), isTls);
        _acceptors = TcpAcceptors.Open(ListenAddress.ParseAll(hosts), port, backlog, OnAccepted);
    }

    public IEnumerable<IPEndPoint> EndPoints => _acceptors.Select(acceptor => acceptor.LocalEndPoint);

    /// <summary>Opens the port unless another copy has done so. <see cref="Release"/> must follow.</summary>
    /// <exception cref="ListenException">The port cannot be opened.</exception>
    public static SharedPort Acquire(string hosts, int port, int backlog, bool isTls)
    {
        lock (Gate)
        {
            var shared = OpenPorts[(hosts, port)] = OpenPorts.GetValueOrDefault((hosts, port)) ?? new SharedPort(hosts, port, backlog, isTls);
            shared._users++;
            return shared;
        }
    }

    /// <summary>Tells the other end of a new connection which copy it is for.</summary>
    public static void NameCopy(Socket socket, int port)
    {
        if (CopyPorts.CopyOf(port) is > 0 and var copy)
        {
            socket.Send([(byte)(CopyMark | copy)]);
        }
    }

    /// <summary>Begins to pass a copy its connections.</summary>
    public void Serve(int copy, Action<Socket> accepted)
    {
        lock (Gate)
        {
            _copies[copy] = accepted;
            if (_isAccepting)
            {
                return;
            }

            _isAccepting = true;
        }

        foreach (var acceptor in _acceptors)
        {
            acceptor.Start();
        }
    }

    public void Release(int copy)
    {
        lock (Gate)
        {
            _copies.Remove(copy);
            if (--_users > 0)
            {
                return;
            }

            OpenPorts.Remove(_key);
            foreach (var acceptor in _acceptors)
            {
                acceptor.Dispose();
            }
        }
    }

    private void OnAccepted(Socket socket)
    {
        Action<Socket>? onlyCopy;
        lock (Gate)
        {
            // A connection for a copy that does not exist then fails in its handshake. Without TLS, copy 0 would execute its requests.
            onlyCopy = _isTls && _copies.Count == 1 ? _copies.GetValueOrDefault(0) : null;
        }

        if (onlyCopy is not null)
        {
            onlyCopy(socket);
        }
        else if (socket.Poll(TimeSpan.Zero, SelectMode.SelectRead))
        {
            PassOn(socket);
        }
        else
        {
            AwaitFirstByte(socket);
        }
    }

    private void AwaitFirstByte(Socket socket)
    {
        lock (Gate)
        {
            _waiting.Add((socket, Environment.TickCount64));
            if (_isPolling)
            {
                return;
            }

            _isPolling = true;
        }

        SystemBackgroundWorkRunner.Instance.RunLong("akkakv accept", Poll);
    }

    private void Poll()
    {
        while (ListWaiting() is [_, ..] readable)
        {
            Socket.Select(readable, checkWrite: null, checkError: null, PollTime);
            lock (Gate)
            {
                _waiting.RemoveAll(waiting => readable.Contains(waiting.Socket));
            }

            readable.ForEach(socket => AcceptLoop.Pass(socket, PassOn));
        }
    }

    /// <summary>Closes the oldest connections, so that silent ones cannot keep others out, and returns the rest.</summary>
    private List<Socket> ListWaiting()
    {
        lock (Gate)
        {
            while (_waiting is [var oldest, ..] && (_users == 0 || _waiting.Count > WaitingMax || Environment.TickCount64 - oldest.Since >= WaitMaxMs))
            {
                oldest.Socket.Dispose();
                _waiting.RemoveAt(0);
            }

            _isPolling = _waiting.Count > 0;
            return _waiting.ConvertAll(waiting => waiting.Socket);
        }
    }

    private void PassOn(Socket socket)
    {
        Span<byte> first = stackalloc byte[1];
        var isOpen = socket.Receive(first, SocketFlags.Peek) == 1;
        var copy = isOpen && first[0] > CopyMark && socket.Receive(first) == 1 ? first[0] - CopyMark : 0;
        Action<Socket>? accepted;
        lock (Gate)
        {
            accepted = _copies.GetValueOrDefault(copy);
        }

        if (isOpen && accepted is not null)
        {
            accepted(socket);
        }
        else
        {
            socket.Dispose();
        }
    }
}
