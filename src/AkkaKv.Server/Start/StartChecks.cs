using System.Net;
using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.Administration;
using AkkaKv.Settings;

namespace AkkaKv.Server.Start;

/// <summary>Finds the usual mistakes before a node starts. Each is an <see cref="AdminException"/> with one sentence.</summary>
/// <remarks>A failure that may end by itself is an <see cref="IOException"/>. Its exit code tells a service manager to try again.</remarks>
internal static class StartChecks
{
    /// <summary>How long a joining machine waits for the other, which may have been started at the same moment.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan ForwardingTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than a sentinel waits between two attempts to reach a data node.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(1_200);

    /// <summary>The first address of an option's host.</summary>
    /// <exception cref="IOException">The name has no address, which may change by itself.</exception>
    public static IPAddress Resolve(string option, string host)
    {
        try
        {
            return BindEndpointResolver.Resolve(host, port: 0)[0].Address;
        }
        catch (SocketException)
        {
            throw new IOException($"{option}: the name {host} has no address.");
        }
    }

    /// <summary>Checks that the joining machine and the member are two machines that can reach each other.</summary>
    public static void CheckJoin(string join, string advertise, bool listensElsewhere)
    {
        var (own, other) = (Resolve("--advertise", advertise), Resolve("--join", join));
        if (other.Equals(own))
        {
            throw new AdminException($"--join names this machine itself, {advertise}. Give each machine its own address with --advertise.");
        }

        // A hosts file may give this machine's name a loopback address that holds only here.
        bool isName = !IPAddress.TryParse(advertise, out _);
        if (IPAddress.IsLoopback(own) != IPAddress.IsLoopback(other) && !(isName && listensElsewhere))
        {
            throw new AdminException($"{join} and {advertise} cannot reach each other, because only one is a loopback address. "
                + (isName && IPAddress.IsLoopback(own) ? DescribeLoopbackRemedy(advertise) : "Check --advertise."));
        }
    }

    /// <summary>The warning for a machine that listens at a name with only loopback addresses, as Debian's hosts file gives one; otherwise null.</summary>
    public static string? FindLoopbackName(string host, Func<string, IPAddress[]> lookUp)
    {
        bool isMeant = host == "localhost" || host.EndsWith(".localhost", StringComparison.Ordinal) || IPAddress.TryParse(host, out _);
        return !isMeant && lookUp(host) is [var first, ..] addresses && addresses.All(IPAddress.IsLoopback)
            ? $"Warning: {host} is the loopback address {first} here, so no other machine can reach this one. {DescribeLoopbackRemedy(host)}"
            : null;
    }

    /// <summary>Checks that the node can open its ports.</summary>
    public static void CheckPorts(NodeSettings settings)
    {
        string host = settings.Cluster.Host;
        (string Host, int Port)[] ports =
        [
            (settings.Router.Host, settings.Router.Port), (settings.Gateway.Host, settings.Gateway.TlsPort), (host, settings.Cluster.Port),
            (settings.Sentinel.Host, settings.Sentinel.Port), (settings.Http.Host, settings.Http.Port),
            (settings.Router.Host, settings.Router.TlsPort), (settings.Http.Host, settings.Http.TlsPort),
        ];
        IPAddress address = FindListenAddress(settings);
        foreach (int port in ports.Where(port => port.Host == host && port.Port != 0).Select(port => port.Port))
        {
            try
            {
                Listen(address, port).Dispose();
            }
            catch (SocketException e)
            {
                throw new AdminException(e.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse => $"Port {port} of {host} is in use by another process.",
                    SocketError.AddressNotAvailable => $"{host} is not an address of this machine."
                        + (host != settings.Cluster.PresentHost ? ""
                            : " If it has a new one, give --advertise. Behind NAT or a published port, add --listen 0.0.0.0."),
                    _ => $"Port {port} of {host} cannot be opened: {e.Message}.",
                });
            }
        }
    }

    /// <summary>
    /// Checks that no cluster is looking for a data node at this address. A service repeats its first command after the loss of its disk, which must not found
    /// a second cluster. No token exists yet, so whoever connects is not about to join.
    /// </summary>
    public static async Task CheckNotMissedAsync(string advertise, IPAddress own)
    {
        using var deadline = new CancellationTokenSource(SearchInterval);
        try
        {
            using Socket listener = Listen(own, StartDirectory.DataPort);
            using Socket caller = await listener.AcceptAsync(deadline.Token).ConfigureAwait(false);
            IPAddress member = ((IPEndPoint)caller.RemoteEndPoint!).Address;
            throw new AdminException($"The cluster of {member} still has a machine at {advertise}, so no new one is founded. "
                + "Give --join and --token-file to return to it, or first remove this machine there.");
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Nobody has connected, or the port cannot be opened, which CheckPorts explains.
        }
    }

    /// <summary>
    /// Checks that the advertised address leads to the ports of the data node, the cluster and the sentinel. A machine's roles call each other there, and a
    /// founder that cannot do so never forms its first shard.
    /// </summary>
    public static async Task CheckForwardedAsync(NodeSettings settings, string advertise)
    {
        (int Advertised, int Listening)[] ports =
        [
            (settings.Gateway.ReachablePort, settings.Gateway.TlsPort), (settings.Cluster.ReachablePort, settings.Cluster.Port),
            (settings.Sentinel.ReachablePort, settings.Sentinel.Port),
        ];
        foreach (var (advertised, listening) in ports.Where(port => port.Listening != 0))
        {
            await CheckForwardedAsync(new(advertise, advertised), new(settings.Cluster.Host, listening), ForwardingTimeout).ConfigureAwait(false);
        }
    }

    /// <summary>Checks that a connection to one advertised port arrives at the port on which this machine will listen.</summary>
    /// <exception cref="IOException">No connection has arrived in time.</exception>
    public static async Task CheckForwardedAsync(HostPort advertised, HostPort listening, TimeSpan timeout)
    {
        using Socket listener = Listen(Resolve("--listen", listening.Host), listening.Port);
        using var deadline = new CancellationTokenSource(timeout);
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                using Socket probe = await TcpConnector.ConnectAsync(advertised.Host, advertised.Port, deadline.Token).ConfigureAwait(false);
                using Socket arrived = await listener.AcceptAsync(deadline.Token).ConfigureAwait(false);
                return;
            }
            catch (Exception e) when (TcpConnector.IsFailure(e))
            {
                // A container's ports may be published a moment after it has started.
                await Task.Delay(RetryInterval, CancellationToken.None).ConfigureAwait(false);
            }
        }

        throw new IOException($"This machine does not reach itself at {advertised}. Forward that port to {listening}, also for its own connections.");
    }

    /// <summary>Proves the token to a machine of the cluster, and returns its present password and the defaults that it was founded with.</summary>
    /// <exception cref="IOException">The machine does not answer yet.</exception>
    public static async Task<(string Password, ClusterDefaults Defaults)> FetchSettingsAsync(HostPort member, NodeSettings settings)
    {
        var tls = new TlsContext(settings.Tls);
        using var deadline = new CancellationTokenSource(JoinTimeout);
        string problem = $"{member} does not answer. Check --join, and that the firewall lets this machine through.";
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                using RespClient client = await RespClient.ConnectAsync(member, tls, deadline.Token).ConfigureAwait(false);
                client.Introduce(new MemberProof(settings.Cluster.Secret.Value, member, HasPassword: false) { IsForAnyMember = true });
                RespValue reply = await client.CallAsync(deadline.Token, "CONFIG", "GET", "requirepass").ConfigureAwait(false);
                if (reply is { IsError: false, Items: [_, { Text.Length: > 0 } password] })
                {
                    RespValue resumes = await client.CallAsync(deadline.Token, "CONFIG", "GET", "quorum-resume-after-power-loss").ConfigureAwait(false);
                    RespValue splits = await client.CallAsync(deadline.Token, "CONFIG", "GET", "split-on-need").ConfigureAwait(false);
                    return (password.Text, new ClusterDefaults(resumes.Items is [_, { Text: "yes" }], splits.Items is [_, { Text: "yes" }]));
                }

                problem = $"{member.Host} does not give out the cluster's password: {(reply.IsError ? reply.Text : "it has none")}";
            }
            catch (IOException e) when (e.InnerException is System.Security.Authentication.AuthenticationException)
            {
                throw new AdminException($"The token is not that of the cluster at {member.Host}. Copy join-token from one of its machines.");
            }
            catch (Exception e) when (TcpConnector.IsFailure(e))
            {
                // The machine may still be starting.
            }

            await Task.Delay(RetryInterval, CancellationToken.None).ConfigureAwait(false);
        }

        throw new IOException(problem);
    }

    /// <summary>Listens as the node will, for which :: includes IPv4.</summary>
    private static Socket Listen(IPAddress address, int port)
    {
        var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (address.Equals(IPAddress.IPv6Any))
            {
                socket.DualMode = true;
            }

            socket.Bind(new IPEndPoint(address, port));
            socket.Listen();
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static IPAddress FindListenAddress(NodeSettings settings) => settings.Cluster.Host switch
    {
        "*" or "::*" => IPAddress.Any,
        var host => Resolve(host == settings.Cluster.ReachableHost ? "--advertise" : "--listen", host),
    };

    private static string DescribeLoopbackRemedy(string name) => $"Give {name} this machine's real address in /etc/hosts, or add --listen 0.0.0.0.";
}
