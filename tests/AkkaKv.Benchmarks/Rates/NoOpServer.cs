using System.Net;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Text;
using AkkaKv.Benchmarks.Load;

namespace AkkaKv.Benchmarks.Rates;

/// <summary>
/// A baseline server that executes nothing: it reads a batch, counts the asterisks that begin requests, and writes one OK for each. Its processor time is the
/// kernel's overhead for any server, and its request rate is the load generator's limit.
/// </summary>
internal static class NoOpServer
{
    private const int ListenerTag = 0;
    private const string Reply = "+OK\r\n";

    /// <summary>Runs the no-op baseline server on the given port until the process is killed.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static int Execute(int port)
    {
        using var epoll = new Epoll();
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen();
        epoll.Add(listener, ListenerTag);
        List<Socket> sockets = [listener];
        var input = new byte[64 * 1024];
        var replies = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Repeat(Reply, input.Length)));
        while (true)
        {
            var ready = epoll.Wait(Timeout.Infinite);
            for (var i = 0; i < ready; i++)
            {
                if (epoll.TagAt(i) != ListenerTag)
                {
                    Answer(sockets[epoll.TagAt(i)], input, replies);
                    continue;
                }

                var accepted = listener.Accept();
                accepted.NoDelay = true;
                epoll.Add(accepted, sockets.Count);
                sockets.Add(accepted);
            }
        }
    }

    private static void Answer(Socket socket, byte[] input, byte[] replies)
    {
        var received = Epoll.Receive(socket, input);
        if (received < 0)
        {
            socket.Dispose();
            return;
        }

        var unsent = replies.AsSpan(0, input.AsSpan(0, received).Count((byte)'*') * Reply.Length);
        while (!unsent.IsEmpty && Epoll.Send(socket, unsent) is >= 0 and var sent)
        {
            unsent = unsent[sent..];
        }
    }
}
