using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Proof.Soak.Links;

/// <summary>
/// A proxy for one loopback port of a process. It finds the process behind each connection, so that faults can affect the link between just two processes.
/// </summary>
internal sealed class LinkProxy(NetworkLinkFaults rules, string target, int port, int targetPort)
{
    private Socket? _listener;

    /// <summary>The name of the process behind the proxy.</summary>
    public string Target => target;

    /// <summary>Starts accepting connections on the proxy's port.</summary>
    public void Open()
    {
        if (_listener is not null)
        {
            return;
        }

        var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port));
        listener.Listen(256);
        _listener = listener;
        _ = AcceptAsync(listener);
    }

    /// <summary>Refuses new connections; existing ones stay open.</summary>
    public void Close()
    {
        _listener?.Dispose();
        _listener = null;
    }

    private async Task AcceptAsync(Socket listener)
    {
        while (true)
        {
            try
            {
                Socket near = await listener.AcceptAsync();
                _ = Task.Run(() => ServeAsync(near));
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                return;
            }
        }
    }

    private async Task ServeAsync(Socket near)
    {
        var far = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            near.NoDelay = far.NoDelay = true;
            int sourcePort = ((IPEndPoint)near.RemoteEndPoint!).Port;
            await far.ConnectAsync(IPAddress.Loopback, targetPort);
            await new ProxiedConnection(rules, near, far, sourcePort, target).RunAsync();
        }
        catch (SocketException)
        {
            // The process behind the proxy has not started listening yet, or has stopped.
            near.LingerState = new LingerOption(true, 0);
            near.Dispose();
            far.Dispose();
        }
    }
}
