using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>Opens one port on all addresses that a server listens on.</summary>
public static class TcpAcceptors
{
    /// <summary>How many system-chosen ports to try, because a port chosen for one address may be in use at another address.</summary>
    private const int PortTries = 10;

    /// <summary>Listens on all addresses of one host; see <see cref="Open(IReadOnlyList{ListenAddress}, int, int, Action{Socket})"/>.</summary>
    public static IReadOnlyList<TcpAcceptor> Open(string host, int port, int backlog, Action<Socket> accepted) =>
        Open([new ListenAddress(host)], port, backlog, accepted);

    /// <summary>
    /// Listens on all addresses. If a name resolves to an address that this system lacks, such as <c>::1</c> for <c>localhost</c> in many containers, that
    /// address is skipped as long as the name has another.
    /// </summary>
    /// <param name="addresses">The addresses to listen on, at least one.</param>
    /// <param name="port">The port; with 0 the system chooses one, the same for all addresses.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="accepted">Called with each accepted socket.</param>
    /// <exception cref="ListenException">
    /// A name cannot be resolved, an address is in use or not this machine's, or the machine has none of the addresses. All ports then stay closed.
    /// </exception>
    public static IReadOnlyList<TcpAcceptor> Open(IReadOnlyList<ListenAddress> addresses, int port, int backlog, Action<Socket> accepted)
    {
        var resolved = Find(addresses);

        // "::" alone also accepts IPv4, as in earlier releases. Together with other addresses it means IPv6 only, as in Redis.
        var isDual = addresses is [{ Host: not "::*" }];
        for (var triesLeft = port == 0 ? PortTries : 1; ; triesLeft--)
        {
            var acceptors = new List<TcpAcceptor>();
            try
            {
                OpenEach(resolved, isDual, port, backlog, accepted, acceptors);
                return acceptors;
            }
            catch (ListenException e)
            {
                acceptors.ForEach(acceptor => acceptor.Dispose());
                if (triesLeft == 1 || e.SocketErrorCode != SocketError.AddressAlreadyInUse)
                {
                    throw;
                }
            }
        }
    }

    /// <summary>The IP addresses to bind for each configured address. Those that a wildcard such as <c>0.0.0.0</c> already covers are left out.</summary>
    internal static List<BindTarget> Find(IReadOnlyList<ListenAddress> addresses)
    {
        var resolved = new List<BindTarget>();
        ListenException? unknown = null;
        foreach (var address in addresses)
        {
            try
            {
                resolved.Add(new BindTarget(address, address.Resolve(isAlone: addresses.Count == 1)));
            }
            catch (SocketException e)
            {
                unknown = new ListenException(address.Host, e);
                if (!address.IsOptional)
                {
                    throw unknown;
                }
            }
        }

        if (resolved.Count == 0)
        {
            throw unknown!;
        }

        var all = resolved.SelectMany(listenAddress => listenAddress.Addresses).ToHashSet();
        var bound = new HashSet<IPAddress>();
        bool IsNeeded(IPAddress address) =>
            (address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any)
                || !all.Contains(address.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any))
            && bound.Add(address);
        return [.. resolved.Select(listenAddress => listenAddress with { Addresses = [.. listenAddress.Addresses.Where(IsNeeded)] })
            .Where(listenAddress => listenAddress.Addresses.Count > 0)];
    }

    private static void OpenEach(List<BindTarget> resolved, bool isDual, int port, int backlog, Action<Socket> accepted, List<TcpAcceptor> acceptors)
    {
        ListenException? missing = null;
        foreach (var (address, ipAddresses) in resolved)
        {
            var opened = acceptors.Count;
            foreach (var ipAddress in ipAddresses)
            {
                var endPoint = new IPEndPoint(ipAddress, acceptors.Count == 0 ? port : acceptors[0].LocalEndPoint.Port);
                try
                {
                    acceptors.Add(new TcpAcceptor(endPoint, backlog, accepted, isDual));
                }
                catch (SocketException e)
                {
                    missing = new ListenException(address.Host, e);
                    if (!missing.IsAddressUnavailable)
                    {
                        throw missing;
                    }
                }
            }

            // As in Redis, an IPv6 address is skipped on a system without IPv6.
            if (acceptors.Count == opened && !address.IsOptional && missing!.SocketErrorCode != SocketError.AddressFamilyNotSupported)
            {
                throw missing;
            }
        }

        if (acceptors.Count == 0)
        {
            throw missing!;
        }
    }

    /// <summary>A configured address with the IP addresses to bind for it.</summary>
    internal sealed record BindTarget(ListenAddress Address, IReadOnlyList<IPAddress> Addresses);
}

/// <summary>An address cannot be listened on.</summary>
/// <param name="host">The listen address, as configured.</param>
/// <param name="cause">The socket error.</param>
public sealed class ListenException(string host, SocketException cause) : SocketException((int)cause.SocketErrorCode)
{
    /// <summary>The listen address that cannot be opened, as configured.</summary>
    public string Host => host;

    /// <inheritdoc/>
    public override string Message => cause.Message;

    /// <summary>Whether listening failed only because this machine does not have the address, or does not support its address family.</summary>
    internal bool IsAddressUnavailable => SocketErrorCode is SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported;
}
