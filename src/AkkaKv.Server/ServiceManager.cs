using System.Net.Sockets;
using System.Text;

namespace AkkaKv.Server;

/// <summary>
/// Tells systemd how far the process is, where a unit has <c>Type=notify</c>: the environment names a socket then. Nobody has to listen, so nothing that goes wrong here matters.
/// </summary>
internal static class ServiceManager
{
    /// <summary>It serves: its data are loaded.</summary>
    public const string Ready = "STATUS=Ready to accept connections\nREADY=1\n";

    /// <summary>The process is about to exit; not for a node that starts anew inside of it.</summary>
    public const string Stopping = "STOPPING=1\n";

    /// <summary>The variable; the processes of a local topology do not get it, because they are not the service.</summary>
    public const string Variable = "NOTIFY_SOCKET";

    /// <summary>Sends a state.</summary>
    public static void Tell(string state)
    {
        if (Environment.GetEnvironmentVariable(Variable) is not ['/' or '@', _, ..] path)
            return;
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);

            // Names that begin with @ are in no file system.
            socket.SendTo(Encoding.UTF8.GetBytes(state), new UnixDomainSocketEndPoint(path[0] == '@' ? "\0" + path[1..] : path));
        }
        catch (Exception e) when (e is SocketException or ArgumentException or PlatformNotSupportedException)
        {
            // See above.
        }
    }
}
