using System.Net;
using System.Net.Sockets;
using Akka.Actor;
using AkkaKv.Actors.Gateway;
using AkkaKv.Network;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>Opens a node's ports, and names the setting if one cannot be opened.</summary>
internal static class PortOpening
{
    /// <summary>To open a port takes no time; to get a processor for it may, where everything starts at once.</summary>
    private static readonly TimeSpan ListenTimeout = TimeSpan.FromMinutes(2);

    /// <summary>Has an actor open its port, and returns where it listens.</summary>
    /// <param name="listener">The actor.</param>
    /// <param name="section">The path of its settings.</param>
    /// <exception cref="NodeStartException">The port cannot be opened.</exception>
    public static async Task<IPEndPoint?> ListenAsync(IActorRef listener, string section)
    {
        try
        {
            return (await listener.Ask<Listening>(Listen.Instance, ListenTimeout).ConfigureAwait(false)).EndPoint;
        }
        catch (Exception e) when (Find<PortException>(e) is { } problem)
        {
            throw new NodeStartException($"{section}.{problem.Setting}: cannot listen on {new HostPort(problem.Host, problem.Port)}: {Explain((SocketException)problem.InnerException!)}", e);
        }
        catch (Exception e) when (Find<UnixSocketException>(e) is { } problem)
        {
            throw new NodeStartException($"{section}.unix-socket: {problem.Message}", e);
        }
    }

    /// <summary>Creates the actor system that opens the cluster port.</summary>
    /// <exception cref="NodeStartException">The port cannot be opened.</exception>
    public static ActorSystem OpenClusterPort(ClusterSettings cluster, Func<ActorSystem> create)
    {
        try
        {
            return create();
        }
        catch (Exception e) when (Find<SocketException>(e) is { } error)
        {
            throw new NodeStartException($"akkakv.cluster.port: cannot listen on {new HostPort(cluster.Host, cluster.Port)}: {Explain(error)}", e);
        }
    }

    private static T? Find<T>(Exception? e)
        where T : Exception
    {
        for (; e is not null; e = e.InnerException)
        {
            if (e is T error)
                return error;
        }
        return null;
    }

    private static string Explain(SocketException error) => error.SocketErrorCode switch
    {
        SocketError.AddressAlreadyInUse => "another program listens there already",
        SocketError.AccessDenied => "this user may not open that port",
        SocketError.AddressNotAvailable => "that is not an address of this machine",
        _ => error.Message,
    };
}
