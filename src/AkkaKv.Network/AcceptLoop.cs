using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>Accepts connections on a listening socket, and passes each to a callback.</summary>
internal static class AcceptLoop
{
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
                // A client disconnected while being accepted, or no file descriptors are left. The next accept may succeed.
                await Task.Delay(10).ConfigureAwait(false);
                continue;
            }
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
}
