using System.Net;
using System.Net.Sockets;
using AkkaKv.Network.Io;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>Connects to a port of this very process through a pair of sockets, which needs neither TCP nor encryption. Only Linux uses it.</summary>
/// <remarks>A pair has no name, so no other process can reach it. A queue in memory would save little more, because it too must wake a thread.</remarks>
internal static class InProcessPorts
{
    private static readonly Lock Gate = new();
    private static readonly List<OpenPort> Ports = [];

    public static void Add(OpenPort port)
    {
        lock (Gate)
        {
            Ports.Add(port);
        }
    }

    public static void Remove(OpenPort port)
    {
        lock (Gate)
        {
            Ports.Remove(port);
        }
    }

    /// <summary>Returns the caller's end of a new connection; null if the request is for another process.</summary>
    public static async Task<SystemSocket?> TryConnectAsync(ConnectRequest request)
    {
        List<OpenPort> candidates;
        lock (Gate)
        {
            candidates = Ports.FindAll(port => CopyPorts.Of(port.EndPoint.Port, port.Copy) == request.Port && port.IsTls == (request.Tls is not null));
        }

        if (!OperatingSystem.IsLinux() || candidates.Count == 0)
        {
            return null;
        }

        // TCP would try the first address first, too.
        var addresses = await DnsFallbackCache.Shared.FindAsync(request.Host, CancellationToken.None).ConfigureAwait(false);
        var target = new IPEndPoint(addresses[0], CopyPorts.MachinePortOf(request.Port));
        return candidates.Find(port => Receives(port.EndPoint.Address, target)) is { } own ? Connect(own, target, request) : null;
    }

    private static bool Receives(IPAddress bound, IPEndPoint target)
    {
        if (!bound.Equals(target.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any))
        {
            return bound.Equals(target.Address);
        }

        try
        {
            // This sends nothing, and only asks for the route. An address is its own source only if the machine has it.
            using var probe = new Socket(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Connect(target);
            return probe.LocalEndPoint is IPEndPoint source && source.Address.Equals(target.Address);
        }
        catch (SocketException)
        {
            return false;
        }
    }

    private static unsafe SystemSocket? Connect(OpenPort port, IPEndPoint target, ConnectRequest request)
    {
        var pair = stackalloc int[2];
        if (LinuxCalls.CreateSocketPair(LinuxCalls.UnixFamily, LinuxCalls.StreamSocket | LinuxCalls.CloseOnExec, protocol: 0, pair) != 0)
        {
            return null;
        }

        var source = new IPEndPoint(target.Address, 0);
        var outgoing = SystemSocket.OfPair(pair[0], source, target);
        (outgoing.ServesKeyspace, outgoing.Copy, outgoing.PreferredThread) = (request.ServesKeyspace, request.Copy, request.PreferredThread);
        var incoming = SystemSocket.OfPair(pair[1], target, source);

        // A port that has been closed meanwhile would neither answer nor end the connection.
        lock (Gate)
        {
            if (Ports.Contains(port))
            {
                port.Accept(incoming);
                return outgoing;
            }
        }

        incoming.Dispose();
        outgoing.Dispose();
        return null;
    }

    internal sealed record OpenPort(IPEndPoint EndPoint, bool IsTls, Action<ConnectedSocket> Accept, int Copy = 0);
}
