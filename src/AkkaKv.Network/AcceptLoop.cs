using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>Accepts connections on a listening socket, and passes each to a callback.</summary>
internal static class AcceptLoop
{
    /// <summary>The pause after a failed accept: its client has disconnected, or no file descriptors are left.</summary>
    public static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(10);

    /// <summary>Accepts connections until the listening socket is closed.</summary>
    public static async Task RunAsync(Socket listener, Action<Socket> accepted)
    {
        while (true)
        {
            Socket socket;
            try
            {
                socket = await listener.AcceptAsync().ConfigureAwait(false);
            }
            catch (ObjectDisposedException)
            {
                return;
            }
            catch (SocketException e) when (e.SocketErrorCode is SocketError.OperationAborted or SocketError.Interrupted)
            {
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(RetryDelay).ConfigureAwait(false);
                continue;
            }
            Pass(socket, accepted);
        }
    }

    public static void Pass(Socket socket, Action<Socket> accepted)
    {
        try
        {
            accepted(socket);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // This client has already disconnected; keep accepting other clients.
            socket.Dispose();
        }
    }
}
