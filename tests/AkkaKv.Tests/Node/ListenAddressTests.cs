using System.Net;
using System.Net.Sockets;
using AkkaKv.Network;

namespace AkkaKv.Tests.Node;

/// <summary>Servers that listen on several addresses, named as Redis's <c>bind</c> names them.</summary>
public sealed class ListenAddressTests
{
    /// <summary>An address in a reserved range, which no host has.</summary>
    private const string Missing = "240.0.0.1";

    [Fact]
    public void Addresses_are_separated_by_blanks_and_a_minus_marks_optional_ones()
    {
        Assert.Equal([new("127.0.0.1"), new("::1", IsOptional: true), new("192.168.1.5")], ListenAddress.ParseAll("127.0.0.1  -::1 192.168.1.5"));
        Assert.Equal("::1", ListenAddress.FirstHost("-::1 127.0.0.1"));
    }

    [Theory]
    [InlineData("127.0.0.1 ::1", "127.0.0.1 ::1")]
    [InlineData("127.0.0.1 127.0.0.1", "127.0.0.1")]
    [InlineData("127.0.0.1 0.0.0.0 -::1", "0.0.0.0 ::1")]
    [InlineData("* -::*", "0.0.0.0 ::")]
    [InlineData("::*", "::")]
    public void An_address_that_another_one_includes_is_not_bound_twice(string given, string expected) =>
        Assert.Equal(expected, string.Join(' ', TcpAcceptors.Find(ListenAddress.ParseAll(given)).SelectMany(found => found.Addresses)));

    [Fact]
    public void A_lone_asterisk_also_covers_all_IPv6_addresses() =>
        Assert.Equal([Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any], Assert.Single(TcpAcceptors.Find(ListenAddress.ParseAll("*"))).Addresses);

    [Theory]
    [InlineData("127.0.0.1 127.0.0.2")]
    [InlineData($"127.0.0.1 -{Missing} 127.0.0.2")]
    [InlineData("-no-such-host.invalid 127.0.0.1 127.0.0.2")]
    public void Each_address_is_listened_on_at_the_same_port(string given)
    {
        if (!OperatingSystem.IsLinux())
        {
            return; // Other systems have only one loopback address.
        }

        var acceptors = TcpAcceptors.Open(ListenAddress.ParseAll(given), 0, 10, accepted => accepted.Dispose());
        try
        {
            Assert.Equal(["127.0.0.1", "127.0.0.2"], acceptors.Select(acceptor => acceptor.LocalEndPoint.Address.ToString()));
            Assert.Single(acceptors.Select(acceptor => acceptor.LocalEndPoint.Port).Distinct());
        }
        finally
        {
            foreach (var acceptor in acceptors)
            {
                acceptor.Dispose();
            }
        }
    }

    [Theory]
    [InlineData($"127.0.0.1 {Missing}")]
    [InlineData($"-{Missing}")]
    [InlineData($"-{Missing} -240.0.0.2")]
    public void An_unavailable_required_address_is_named_in_the_error_and_no_listener_stays_open(string given)
    {
        var port = FreePort();
        var missing = Assert.Throws<ListenException>(() => TcpAcceptors.Open(ListenAddress.ParseAll(given), port, 10, accepted => accepted.Dispose()));
        Assert.Equal(SocketError.AddressNotAvailable, missing.SocketErrorCode);
        Assert.StartsWith("240.0.0.", missing.Host);
        using var free = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, port), 10, accepted => accepted.Dispose());
        Assert.Equal(port, free.LocalEndPoint.Port);
    }

    private static int FreePort()
    {
        using var listener = new TcpAcceptor(new IPEndPoint(IPAddress.Loopback, 0), 10, accepted => accepted.Dispose());
        return listener.LocalEndPoint.Port;
    }
}
