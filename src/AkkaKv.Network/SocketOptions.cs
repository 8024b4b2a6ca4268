using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>
/// Sets optional socket options, and ignores those that the system refuses. A peer that has already disconnected is noticed by the first receive.
/// </summary>
public static class SocketOptions
{
    /// <summary>The longest keepalive interval that Linux accepts (MAX_TCP_KEEPIDLE and MAX_TCP_KEEPINTVL); other systems accept it as well.</summary>
    private const int KeepaliveSecondsMax = 32_767;

    private const int ProbesBeforeGivingUp = 3;

    /// <summary>Turns off Nagle's algorithm, so that small replies are sent at once.</summary>
    public static void SetNoDelay(Socket socket) => Try(socket, SocketOptionLevel.Tcp, SocketOptionName.NoDelay, 1);

    /// <summary>Turns on TCP keepalive probes.</summary>
    /// <param name="socket">A connected socket.</param>
    /// <param name="seconds">The idle time before the first probe, at most about nine hours; 0: never.</param>
    public static void SetKeepalive(Socket socket, int seconds)
    {
        if (seconds <= 0)
        {
            return;
        }

        var pause = Math.Min(seconds, KeepaliveSecondsMax);
        Try(socket, SocketOptionLevel.Socket, SocketOptionName.KeepAlive, 1);
        Try(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, pause);
        Try(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, Math.Max(1, pause / ProbesBeforeGivingUp));
        Try(socket, SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, ProbesBeforeGivingUp);
    }

    private static void Try(Socket socket, SocketOptionLevel level, SocketOptionName name, int value)
    {
        // A Unix socket refuses all TCP options, and an exception takes longer than the rest of the connection setup.
        if (level == SocketOptionLevel.Tcp && socket.AddressFamily == AddressFamily.Unix)
        {
            return;
        }

        try
        {
            socket.SetSocketOption(level, name, value);
        }
        catch (SocketException)
        {
            // The failure is ignored, because the socket option is not essential.
        }
    }
}
