using System.Net;
using AkkaKv.Network;

namespace AkkaKv.DataNode.Gateway;

/// <summary>
/// Redis's protected mode: a server without a password that listens on every address serves only local clients, so that data are not exposed to a network by
/// accident.
/// </summary>
internal static class ProtectedMode
{
    /// <summary>The error sent to a client that protected mode refuses.</summary>
    public static ReadOnlySpan<byte> Refusal =>
        "-DENIED AkkaKv is running in protected mode because protected mode is enabled and no password is set. In this mode connections are only accepted "u8
            + "from the loopback interface. Set akkakv.gateway.password, or name the address to serve in akkakv.gateway.host, "u8
            + "or switch akkakv.gateway.protected-mode off; until the next start CONFIG SET protected-mode no from the server itself does the same.\r\n"u8;

    /// <summary>
    /// Whether a server without a password that listens on <paramref name="hosts"/> refuses <paramref name="client"/>. The hosts are parsed by
    /// <see cref="ListenAddress.ParseAll"/>. One wildcard address among them is enough to count as listening on every address.
    /// </summary>
    public static bool Refuses(string hosts, IPAddress client)
    {
        var address = client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client;
        return !IPAddress.IsLoopback(address) && ListenAddress.ParseAll(hosts).Any(host => host.IsWildcard);
    }
}
