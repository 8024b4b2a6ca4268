using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>One of the addresses that a server listens on, as Redis's <c>bind</c> names them: <c>127.0.0.1 -::1 192.168.1.5</c>.</summary>
/// <param name="Host">An address, a name of this machine, or a wildcard: <c>0.0.0.0</c> or <c>*</c> for IPv4, <c>::</c> or <c>::*</c> for IPv6.</param>
/// <param name="IsOptional">Whether the server starts without this address if the machine does not have it; written as a leading <c>-</c>.</param>
public sealed record ListenAddress(string Host, bool IsOptional = false)
{
    /// <summary>Whether the address is a wildcard for all of the machine's addresses.</summary>
    public bool IsWildcard =>
        Host is "*" or "::*" || (IPAddress.TryParse(Host, out var address) && (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)));

    /// <summary>Parses a blank-separated list of listen addresses.</summary>
    public static IReadOnlyList<ListenAddress> ParseAll(string text) =>
        [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(word => word.StartsWith('-') ? new ListenAddress(word[1..], IsOptional: true) : new ListenAddress(word))];

    /// <summary>The first address in a list for <see cref="ParseAll"/>, which is the address by which other nodes know the server.</summary>
    public static string FirstHost(string text) => ParseAll(text) is [var first, ..] ? first.Host : "";

    /// <summary>The IP addresses to bind.</summary>
    /// <param name="isAlone">Whether this is the server's only listen address: then <c>*</c> includes all IPv6 addresses too.</param>
    /// <exception cref="SocketException">The host name cannot be resolved.</exception>
    internal IReadOnlyList<IPAddress> Resolve(bool isAlone) => Host switch
    {
        "*" when !isAlone => [IPAddress.Any],
        "::*" => [IPAddress.IPv6Any],
        _ => [.. BindEndpointResolver.Resolve(Host, 0).Select(endPoint => endPoint.Address)],
    };
}
