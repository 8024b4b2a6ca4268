using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Benchmarks.SideBySide;

/// <summary>Measures the memory of connections that were used once and are now idle.</summary>
internal static class IdleConnectionMemoryBenchmark
{
    // How long to wait before measuring memory. Redis frees the buffers of clients that have been idle for two seconds, but only for some of the clients at a
    // time.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(8);

    /// <summary>Opens connections, sends a PING on each, waits, and returns the growth of the server's memory per connection.</summary>
    public static MemoryPerStoredItem Measure(ServerProcess server, int count)
    {
        using var connection = new RespConnection(server.Port);
        var warmUp = Open(server.Port, Math.Min(count, 200));
        warmUp.ForEach(socket => socket.Dispose());
        var (usedBefore, residentBefore) = (connection.InfoNumber("memory", "used_memory") ?? 0, server.ResidentBytes);
        var sockets = Open(server.Port, count);
        Thread.Sleep(SettlingTime);
        var used = (connection.InfoNumber("memory", "used_memory") ?? 0) - usedBefore;
        var resident = server.ResidentBytes - residentBefore;
        sockets.ForEach(socket => socket.Dispose());
        return new MemoryPerStoredItem(used / (double)count, resident / (double)count);
    }

    private static List<Socket> Open(int port, int count)
    {
        var sockets = new List<Socket>(count);
        var reply = new byte[7];
        for (var i = 0; i < count; i++)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            socket.Connect(IPAddress.Loopback, port);
            socket.Send("PING\r\n"u8);
            for (var received = 0; received < reply.Length;)
            {
                received += socket.Receive(reply.AsSpan(received)) is > 0 and var bytes
                    ? bytes
                    : throw new IOException("The server refuses connections; is its maxclients too low?");
            }

            sockets.Add(socket);
        }

        return sockets;
    }
}
