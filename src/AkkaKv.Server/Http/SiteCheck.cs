using System.Net;
using System.Text.RegularExpressions;

namespace AkkaKv.Server.Http;

/// <summary>
/// Keeps other web sites from using an operator's browser to reach this port. <c>Origin</c> tells their requests from the page's own. <c>Host</c> stops a site
/// that points its own DNS name at this address, which it cannot do with an IP address or one of our names.
/// </summary>
/// <param name="names">The host names of this process.</param>
/// <param name="isInCertificate">Whether the process's certificate has a name, which then is one of its own too.</param>
internal sealed partial class SiteCheck(IEnumerable<string> names, Func<string, bool>? isInCertificate = null)
{
    private readonly HashSet<string> _names = new([.. names, "localhost"], StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the browser runs on this machine.</summary>
    /// <remarks>
    /// A proxy on this machine has a loopback address too, and may put it into <c>Host</c>. So the request must be as a browser sends a POST: with an origin,
    /// without a proxy's headers, and on a connection that stays open. A remote program can choose the origin, but not the other two.
    /// </remarks>
    public static bool IsLocal(HttpCall call) =>
        IsLoopback(call.Peer) && call.Request is { Origin: not null, IsForwarded: false, KeepsAlive: true } && HostOf(call.Request) is { } host
        && (host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(host, out IPAddress? address) && IsLoopback(address)));

    /// <summary>Why a request is refused; null if it is not.</summary>
    public string? FindProblem(HttpRequest request)
    {
        if (HostOf(request) is not { } host || !(_names.Contains(host) || IPAddress.TryParse(host, out _) || isInCertificate?.Invoke(host) == true))
        {
            return "This host name is not known to the node. Open the page by its IP address, or add the name to akkakv.http.names.";
        }

        // Both schemes are accepted, because a proxy may have taken TLS off. Other programs than browsers send no origin.
        return request.Origin is null || IsOrigin("http") || IsOrigin("https")
            ? null
            : "The request comes from another site. A proxy must pass the Host header on unchanged.";

        bool IsOrigin(string scheme) => request.Origin.Equals($"{scheme}://{request.Host}", StringComparison.OrdinalIgnoreCase);
    }

    private static string? HostOf(HttpRequest request) =>
        HostAndPort().Match(request.Host ?? "") is { Success: true } found ? found.Groups["host"].Value : null;

    private static bool IsLoopback(IPAddress address) => IPAddress.IsLoopback(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address);

    [GeneratedRegex(@"\A(?:\[(?<host>[0-9A-Fa-f:.]+)\]|(?<host>[0-9A-Za-z._-]+))(?::[0-9]{1,5})?\z")]
    private static partial Regex HostAndPort();
}
