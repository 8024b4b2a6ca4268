using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

public sealed class SocketOptionsTests
{
    [Theory]
    [InlineData(300, 300, 100)]
    [InlineData(1, 1, 1)]
    [InlineData(40_000, 32_767, 10_922)]
    [InlineData(int.MaxValue, 32_767, 10_922)]
    public void A_keepalive_interval_beyond_the_system_limit_is_capped(int seconds, int time, int interval)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        SocketOptions.SetKeepalive(socket, seconds);
        Assert.Equal(1, socket.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(time, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Equal(interval, socket.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval));
    }

    [Fact]
    public void An_option_that_a_socket_does_not_support_is_ignored()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        SocketOptions.SetNoDelay(socket);
        SocketOptions.SetKeepalive(socket, 300);
        Assert.True(socket.IsBound);
    }
}
