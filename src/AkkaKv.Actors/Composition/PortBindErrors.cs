using System.Net.Sockets;
using Akka.Actor;
using AkkaKv.Network;
using AkkaKv.Node.LifeCycle;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Composition;

/// <summary>Turns a failure to open a port into an error that names the port's setting.</summary>
internal static class PortBindErrors
{
    /// <summary>
    /// Turns an actor's failure to open its port into a <see cref="NodeStartException"/>. An exception that indicates a bug is returned unchanged.
    /// </summary>
    /// <param name="error">The exception from the attempt to open the port.</param>
    /// <param name="section">The configuration path of the listening actor's settings.</param>
    public static Exception NameSetting(Exception error, string section)
    {
        if (Find<PortOpenFailedException>(error) is { } port)
        {
            return new NodeStartException(
                $"{section}.{port.Setting}: cannot listen on {new HostPort(port.Host, port.Port)}: {Explain((SocketException)port.InnerException!)}", error);
        }

        return Find<UnixSocketException>(error) is { } unix ? new NodeStartException($"{section}.unix-socket: {unix.Message}", error) : error;
    }

    /// <summary>Creates the actor system that opens the cluster port.</summary>
    /// <exception cref="NodeStartException">The cluster port cannot be opened.</exception>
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
            {
                return error;
            }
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
