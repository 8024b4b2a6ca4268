using System.Runtime.InteropServices;
using System.Text;

namespace AkkaKv.Platform;

/// <summary>
/// Lets other processes check whether a process is alive through a beacon: a name that the kernel keeps until that process ends. On Linux the beacon is a
/// datagram socket with an abstract Unix address, visible within one network namespace. Other systems have no beacons.
/// </summary>
/// <remarks>
/// A liveness beacon's abstract socket address is not a file, so nobody can delete it, and firewalls do not affect it. A process id would not work instead: ids
/// are reused, and the same id means a different process in each container. The socket's descriptor is never closed, and is not wrapped in a handle that a
/// finalizer could close.
/// </remarks>
public sealed partial class SystemLivenessBeacons : IProcessLivenessBeacons
{
    private const int NameLength = 32;
    private const short UnixFamily = 1;
    private const int Datagram = 2;
    private const int CloseOnExec = 0x80000;
    private const int ShutdownRead = 0;
    private const int ConnectionRefused = 111;

    private readonly Lazy<string> _own = new(Create);

    private SystemLivenessBeacons()
    {
    }

    /// <summary>The singleton that checks whether a process is alive through a socket name, which the kernel keeps until that process ends.</summary>
    public static SystemLivenessBeacons Instance { get; } = new();

    /// <inheritdoc/>
    public string Own => _own.Value;

    /// <inheritdoc/>
    public ProcessLiveness Probe(string name)
    {
        if (name.Length != NameLength || !TryOpen(out var socket))
        {
            return ProcessLiveness.Unknown;
        }

        var address = AddressOf(name);
        var state = Connect(socket, address, address.Length) == 0 ? ProcessLiveness.Present
            : Marshal.GetLastPInvokeError() == ConnectionRefused ? ProcessLiveness.Absent
            : ProcessLiveness.Unknown;
        _ = Close(socket);
        return state;
    }

    private static string Create()
    {
        if (!TryOpen(out var socket))
        {
            return "";
        }

        var name = Guid.NewGuid().ToString("N");
        var address = AddressOf(name);
        if (Bind(socket, address, address.Length) != 0)
        {
            _ = Close(socket);
            return "";
        }

        // Nothing reads from this socket, which only shows that the process is alive, so shut down its receiving side.
        _ = Shutdown(socket, ShutdownRead);
        return name;
    }

    private static bool TryOpen(out int socket) => (socket = OperatingSystem.IsLinux() ? Open(UnixFamily, Datagram | CloseOnExec, 0) : -1) >= 0;

    /// <summary>Builds a struct sockaddr_un. The path starts with a zero byte, which makes it an abstract socket address instead of a file name.</summary>
    private static byte[] AddressOf(string name) => [.. BitConverter.GetBytes(UnixFamily), .. Encoding.ASCII.GetBytes("\0akkakv-" + name)];

    [LibraryImport("libc", EntryPoint = "socket")]
    private static partial int Open(int family, int type, int protocol);

    [LibraryImport("libc", EntryPoint = "bind")]
    private static partial int Bind(int socket, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", EntryPoint = "connect", SetLastError = true)]
    private static partial int Connect(int socket, ReadOnlySpan<byte> address, int length);

    [LibraryImport("libc", EntryPoint = "shutdown")]
    private static partial int Shutdown(int socket, int direction);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial int Close(int socket);
}
