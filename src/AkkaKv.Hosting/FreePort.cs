using System.Net;
using System.Net.Sockets;
using AkkaKv.Node.LifeCycle;

namespace AkkaKv.Hosting;

/// <summary>
/// Chooses a port before a node starts, because a node tells others which one it has been given: its replicas' sentinels, and clients that ask INFO. Somebody else may take the port before the node
/// does; then another one is tried.
/// </summary>
internal static class FreePort
{
    private const int Attempts = 10;

    /// <summary>Starts something on a free port.</summary>
    public static async Task<T> StartAsync<T>(Func<int, Task<T>> start)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await start(Choose()).ConfigureAwait(false);
            }
            catch (AkkaKvException e) when (attempt < Attempts && IsPortTaken(e))
            {
                // Another one.
            }
        }
    }

    private static int Choose()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    /// <summary>The reason is below a <see cref="NodeStartException"/>, as the actor that listens has told it.</summary>
    private static bool IsPortTaken(Exception? e)
    {
        for (; e is not null; e = e.InnerException)
        {
            if (e is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse })
                return true;
        }

        return false;
    }
}
