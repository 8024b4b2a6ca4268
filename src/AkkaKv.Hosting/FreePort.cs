using System.Net;
using System.Net.Sockets;
using AkkaKv.Node.LifeCycle;

namespace AkkaKv.Hosting;

/// <summary>
/// Chooses a port before a node starts, because a node reports its configured port to sentinels and in INFO. If another process takes the port first, another
/// one is tried.
/// </summary>
internal static class FreePort
{
    private const int Attempts = 10;

    /// <summary>Calls a start function that chooses its ports, and calls it again if one of them was taken.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> start)
    {
        for (int attempt = 1; ; attempt++)
        {
            try
            {
                return await start().ConfigureAwait(false);
            }
            catch (AkkaKvException e) when (attempt < Attempts && IsPortTaken(e))
            {
                // Another process took the chosen port first; retry with a different port.
            }
        }
    }

    /// <summary>Finds distinct ports that are free now.</summary>
    public static int[] Choose(int count)
    {
        if (count == 0)
        {
            return [];
        }

        // The socket stays bound while the others are chosen.
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Any, 0));
        return [((IPEndPoint)socket.LocalEndPoint!).Port, .. Choose(count - 1)];
    }

    /// <summary>Whether the port was in use. The socket error is an inner exception of a <see cref="NodeStartException"/>.</summary>
    private static bool IsPortTaken(Exception? e)
    {
        for (; e is not null; e = e.InnerException)
        {
            if (e is SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse })
            {
                return true;
            }
        }

        return false;
    }
}
