using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using AkkaKv.EndToEnd.Tests.Differential.Sessions;

namespace AkkaKv.EndToEnd.Tests.Differential;

/// <summary>Connects differential test sessions to a real server on a loopback port.</summary>
internal sealed class LoopbackServer(int port, TimeSpan patience) : ISessionTestServer
{
    private const int PollUs = 1000;

    private readonly List<Socket> _open = [];
    private Socket? _sentOn;

    public ISessionSocket Connect()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        socket.Connect(IPAddress.Loopback, port);
        _open.Add(socket);
        return new LoopbackClientConnection(socket, this);
    }

    public bool Await(Func<bool> isDone)
    {
        for (Stopwatch waited = Stopwatch.StartNew(); !isDone();)
        {
            if (waited.Elapsed > patience || _open.Count == 0)
            {
                return false;
            }

            // Do not wait on sockets that already have unread input: they stay readable, so the loop would spin.
            List<Socket> idle = _open.FindAll(socket => socket == _sentOn || !socket.Poll(0, SelectMode.SelectRead));
            Socket.Select(idle.Count > 0 ? idle : [.. _open], null, null, PollUs);
        }

        return true;
    }

    public void Pause() => Thread.Sleep(1);

    private sealed class LoopbackClientConnection(Socket socket, LoopbackServer server) : ISessionSocket
    {
        public void Send(ReadOnlySpan<byte> bytes)
        {
            if (server._open.Contains(socket))
            {
                server._sentOn = socket;
                socket.Send(bytes, SocketFlags.None, out _);
            }
        }

        public void ShutDownSending()
        {
            try
            {
                socket.Shutdown(SocketShutdown.Send);
            }
            catch (SocketException)
            {
                // Ignore the error: the server has already closed the connection, and the next read will report that.
            }
        }

        public byte[]? Receive()
        {
            if (!socket.Poll(0, SelectMode.SelectRead))
            {
                return [];
            }

            byte[] bytes = new byte[Math.Max(1, socket.Available)];
            int count = socket.Receive(bytes, SocketFlags.None, out _);
            return count > 0 ? bytes[..count] : null;
        }

        public void Dispose()
        {
            server._open.Remove(socket);
            socket.Dispose();
        }
    }
}
