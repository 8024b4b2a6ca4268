using System.Net.Sockets;
using System.Text;

namespace AkkaKv.Server;

/// <summary>
/// Reports the process's state to systemd, for units with <c>Type=notify</c>, whose environment names a socket. Errors are ignored, because there need not be a
/// listener.
/// </summary>
internal static class SystemdNotifier
{
    /// <summary>The systemd message for a node that has loaded its data and serves clients. A machine of a cluster first returns to its quorum.</summary>
    public const string Ready = "STATUS=Ready to accept connections\nREADY=1\n";

    /// <summary>The systemd message for a process that is about to exit. It is not sent when the node restarts inside the process.</summary>
    public const string Stopping = "STOPPING=1\n";

    /// <summary>
    /// The environment variable that names systemd's notification socket. It is not passed to the child processes of a local cluster, because they are not the
    /// systemd service.
    /// </summary>
    public const string Variable = "NOTIFY_SOCKET";

    /// <summary>Sends a state message to systemd.</summary>
    public static void Notify(string state)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not ['/' or '@', _, ..] path)
        {
            return;
        }

        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

            // A leading @ means an abstract socket address.
            socket.SendTo(Encoding.UTF8.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? "\0" + path[1..] : path));
        }
        catch (Exception e) when (e is SocketException or ArgumentException or PlatformNotSupportedException)
        {
            // The failure is ignored, because notifying systemd is optional.
        }
    }
}
