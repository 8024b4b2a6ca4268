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
internal static class StartChecks
{
    /// <summary>How long a joining machine waits for the other, which may have been started at the same moment.</summary>
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than a sentinel waits between two attempts to reach a data node.</summary>
    private static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(1_200);

    /// <summary>Checks that an option's value is one host that other machines can connect to.</summary>
    public static IPAddress Resolve(string option, string host)
    {
        try
        {
            if (Uri.CheckHostName(host) != UriHostNameType.Unknown && !host.StartsWith('[')
                && (IPAddress.TryParse(host, out var address) ? address : Dns.GetHostAddresses(host).FirstOrDefault()) is { } found
                && !found.Equals(IPAddress.Any) && !found.Equals(IPAddress.IPv6Any))
            {
                return found;
            }
        }
        catch (SocketException)
        {
            throw new AdminException($"{option}: the name {host} has no address.");
        }

        throw new AdminException($"{option}: expected the address or name of one machine, without a port, found '{host}'.");
    }

    /// <summary>Checks that the node can open its ports on the advertised address.</summary>
    public static void CheckPorts(NodeSettings settings)
    {
        string host = settings.Cluster.Host;
        (string Host, int Port)[] ports =
        [
            (settings.Router.Host, settings.Router.Port), (settings.Gateway.Host, settings.Gateway.TlsPort), (host, settings.Cluster.Port),
            (settings.Sentinel.Host, settings.Sentinel.Port), (settings.Http.Host, settings.Http.Port),
            (settings.Router.Host, settings.Router.TlsPort), (settings.Http.Host, settings.Http.TlsPort),
        ];
        var address = ListenAddress.ParseAll(host) is [{ IsWildcard: true }, ..] ? IPAddress.Any : Resolve("--advertise", host);
        foreach (int port in ports.Where(port => port.Host == host && port.Port != 0).Select(port => port.Port))
        {
            using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                socket.Bind(new IPEndPoint(address, port));
                socket.Listen();
            }
            catch (SocketException e)
            {
                throw new AdminException(e.SocketErrorCode switch
                {
                    SocketError.AddressAlreadyInUse => $"Port {port} of {host} is in use by another process.",
                    SocketError.AddressNotAvailable => $"{host} is not an address of this machine.",
                    _ => $"Port {port} of {host} cannot be opened: {e.Message}.",
                });
            }
        }
    }

    /// <summary>
    /// Checks that no cluster is looking for a data node at this address. A service repeats its first command after the loss of its disk, which must not found
    /// a second cluster. No token exists yet, so whoever connects is not about to join.
    /// </summary>
    public static async Task CheckNotMissedAsync(IPAddress own)
    {
        using var listener = new Socket(own.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var deadline = new CancellationTokenSource(SearchInterval);
        try
        {
            listener.Bind(new IPEndPoint(own, StartDirectory.DataPort));
            listener.Listen();
            using Socket caller = await listener.AcceptAsync(deadline.Token).ConfigureAwait(false);
            throw new AdminException($"The cluster of {((IPEndPoint)caller.RemoteEndPoint!).Address} still has a machine at {own}, so no new one is founded. "
                + "Give --join and --token-file to return to it, or first remove this machine there.");
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Nobody has connected, or the port cannot be opened, which CheckPorts explains.
        }
    }

    /// <summary>Proves the token to a machine of the cluster, and returns its present password and whether it resumes after a loss of power.</summary>
    public static async Task<(string Password, bool Resumes)> FetchSettingsAsync(HostPort member, NodeSettings settings)
    {
        var tls = new TlsContext(settings.Tls);
        using var deadline = new CancellationTokenSource(JoinTimeout);
        string problem = $"{member} does not answer. Check --join, and that the firewall lets this machine through.";
        while (!deadline.IsCancellationRequested)
        {
            try
            {
                using RespClient client = await RespClient.ConnectAsync(member, tls, deadline.Token).ConfigureAwait(false);
                client.Introduce(new MemberProof(settings.Cluster.Secret.Value, member, HasPassword: false));
                RespValue reply = await client.CallAsync(deadline.Token, "CONFIG", "GET", "requirepass").ConfigureAwait(false);
                if (reply is { IsError: false, Items: [_, { Text.Length: > 0 } password] })
                {
                    RespValue resumes = await client.CallAsync(deadline.Token, "CONFIG", "GET", "quorum-resume-after-power-loss").ConfigureAwait(false);
                    return (password.Text, resumes.Items is [_, { Text: "yes" }]);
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

        throw new AdminException(problem);
    }
}
