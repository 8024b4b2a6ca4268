using System.Net;
using System.Net.NetworkInformation;
using AkkaKv.Protocol;
using AkkaKv.Server.Start;

namespace AkkaKv.Server.CommandLine;

/// <summary>Finds the server on this machine for a command that names no host. A machine of <c>akkakv start</c> listens only at its own address.</summary>
/// <remarks>The server does not listen at 127.0.0.1 too, because a load balancer or the Redis that it replaces may need that port.</remarks>
internal static class OwnServerAddress
{
    /// <summary>The address to use instead of 127.0.0.1, by the system's list of listening sockets; null if there is none.</summary>
    public static HostPort? Find(int port) => Choose(ListListeners(), port);

    /// <summary>As <see cref="Find"/>, but also finds a machine whose router has closed the port, by its sentinel.</summary>
    public static HostPort? FindForStatus(int port)
    {
        IPEndPoint[] listeners = ListListeners();
        return Array.Exists(listeners, listener => listener.Port == port) ? Choose(listeners, port)
            : Choose(listeners, StartDirectory.SentinelPort) is { } sentinel ? sentinel with { Port = port }
            : null;
    }

    /// <summary>The port's only listener. One at a loopback address is never chosen, because it is usually one of several machines of a trial.</summary>
    public static HostPort? Choose(IEnumerable<IPEndPoint> listeners, int port)
    {
        IPAddress[] addresses = [.. listeners.Where(listener => listener.Port == port).Select(listener => listener.Address).Distinct()];
        return addresses is [var only] && !IPAddress.IsLoopback(only) && !only.Equals(IPAddress.Any) && !only.Equals(IPAddress.IPv6Any)
            ? new HostPort(only.ToString(), port)
            : null;
    }

    private static IPEndPoint[] ListListeners()
    {
        try
        {
            return IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners();
        }
        catch (Exception e) when (e is NetworkInformationException or PlatformNotSupportedException or IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }
}
