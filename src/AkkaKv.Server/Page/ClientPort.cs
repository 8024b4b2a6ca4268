using System.Net;
using AkkaKv.Network;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Server.Page;

/// <summary>The RESP port of this process at which a client sees all keys. The page's commands go there, like those of any other client.</summary>
/// <param name="Local">The address at which this process reaches the port.</param>
/// <param name="IsEncrypted">Whether that address needs TLS.</param>
/// <param name="Announced">The address for applications. Its host is empty if the port listens on all addresses.</param>
/// <param name="Scheme">The URL scheme of the address for applications.</param>
internal sealed record ClientPort(HostPort Local, bool IsEncrypted, HostPort Announced, string Scheme)
{
    /// <summary>The router's port, or else that of a data node without shards; null if the process has neither.</summary>
    /// <param name="settings">The process's settings.</param>
    /// <param name="listening">Where the process's first role listens, which tells a port that the system has chosen.</param>
    public static ClientPort? Of(NodeSettings settings, IPEndPoint? listening)
    {
        var (router, data) = (settings.Router, settings.Gateway);
        if (settings.Has(RoleSet.Gateway))
        {
            return Of(router.Host, router.Port, router.TlsPort, settings.Roles == RoleSet.Gateway ? listening : null, router.ReachableHost, 0);
        }

        return settings.Has(RoleSet.Data) && !settings.HasShards && data.HasTcpPort
            ? Of(data.Host, data.Port, data.TlsPort, listening, data.ReachableHost, data.AnnouncePort)
            : null;
    }

    private static ClientPort? Of(string hosts, int port, int tlsPort, IPEndPoint? listening, string announcedHost, int announcedPort)
    {
        bool isEncrypted = port == 0 && tlsPort != 0;
        port = isEncrypted ? tlsPort : port != 0 ? port : listening?.Port ?? 0;
        ListenAddress first = ListenAddress.ParseAll(hosts).OrderBy(address => address.IsOptional).First();
        string host = !first.IsWildcard ? first.Host : first.Host.Contains(':') ? "::1" : "127.0.0.1";
        var announced = new HostPort(new ListenAddress(announcedHost).IsWildcard ? "" : announcedHost, announcedPort != 0 ? announcedPort : port);
        return port == 0 ? null : new ClientPort(new HostPort(host, port), isEncrypted, announced, isEncrypted ? "rediss" : "redis");
    }
}
