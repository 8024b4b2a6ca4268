using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>Resolves a configured host to addresses that sockets can bind.</summary>
public static class BindEndpointResolver
{
    /// <summary>Resolves a host to bind: an address literal, <c>*</c> for all addresses, or a name of this machine with all its addresses.</summary>
    /// <exception cref="SocketException">The host name cannot be resolved.</exception>
    public static IReadOnlyList<IPEndPoint> Resolve(string host, int port)
    {
        if (host == "*")
        {
            return [new IPEndPoint(Socket.OSSupportsIPv6 ? IPAddress.IPv6Any : IPAddress.Any, port)];
        }

        if (IPAddress.TryParse(host, out var literal))
        {
            return [new IPEndPoint(literal, port)];
        }

        IPAddress[] addresses;
        try
        {
            addresses = Dns.GetHostAddresses(host);
        }
        catch (SocketException e)
        {
            throw new ConnectException(e.SocketErrorCode, $"The address of '{host}' is not known: {e.Message}");
        }

        return addresses.Length > 0
            ? [.. addresses.Distinct().Select(address => new IPEndPoint(address, port))]
            : throw new ConnectException(SocketError.HostNotFound, $"'{host}' has no address");
    }
}
