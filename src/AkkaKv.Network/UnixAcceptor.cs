using System.Net;
using System.Net.Sockets;

namespace AkkaKv.Network;

/// <summary>
/// Listens on a Unix socket, a file by which programs of the same machine connect, and hands each accepted socket on. The handler runs on the accepting thread
/// and must be quick.
/// </summary>
internal sealed class UnixAcceptor : IListener
{
    private readonly Socket _listener;
    private readonly Action<Socket> _accepted;

    /// <summary>
    /// Creates the Unix socket's file and listens on it; connections are accepted after <see cref="Start"/>. A stale socket file left by a process that has
    /// ended is replaced.
    /// </summary>
    /// <param name="path">The path of the Unix socket's file.</param>
    /// <param name="permissions">The file's permissions; a client needs write permission to connect. None: the default for a new file (umask).</param>
    /// <param name="group">The socket file's group, by name or number; empty: the default for a new file.</param>
    /// <param name="backlog">How many connections may wait to be accepted.</param>
    /// <param name="accepted">Gets each accepted socket.</param>
    /// <exception cref="UnixSocketException">The file cannot be created, or another program listens there.</exception>
    public UnixAcceptor(string path, UnixFileMode permissions, string group, int backlog, Action<Socket> accepted)
    {
        _accepted = accepted;
        var endPoint = EndPointOf(path);
        if (Path.GetDirectoryName(Path.GetFullPath(path)) is { } directory && !Directory.Exists(directory))
        {
            throw new UnixSocketException(path, $"there is no directory {directory}");
        }

        _listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            RemoveLeftOver(path, endPoint);
            _listener.Bind(endPoint);

            // Set the socket file's group and permissions before listening, so that they apply before any client can connect.
            if (group.Length > 0)
            {
                UnixFileGroup.Set(path, group);
            }

            if (permissions != UnixFileMode.None && !OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(path, permissions);
            }

            _listener.Listen(backlog);
        }
        catch (Exception e)
        {
            _listener.Dispose();
            if (e is SocketException or IOException or UnauthorizedAccessException)
            {
                throw new UnixSocketException(path, Explain(e), e);
            }

            throw;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<IPEndPoint> EndPoints => [];

    /// <inheritdoc/>
    public void Start() => _ = AcceptLoop.RunAsync(_listener, _accepted);

    /// <summary>Stops listening on the Unix socket, and removes the socket file.</summary>
    public void Dispose() => _listener.Dispose();

    private static UnixDomainSocketEndPoint EndPointOf(string path)
    {
        try
        {
            return new UnixDomainSocketEndPoint(path);
        }
        catch (ArgumentOutOfRangeException e)
        {
            throw new UnixSocketException(path, "the path is too long for a Unix socket; Linux takes 107 bytes", e);
        }
    }

    /// <summary>
    /// Removes a stale socket file. Redis removes any file at the path. We remove only a socket without a listener, so that no running server is cut off and no
    /// regular file is lost.
    /// </summary>
    private static void RemoveLeftOver(string path, UnixDomainSocketEndPoint endPoint)
    {
        if (Directory.Exists(path))
        {
            throw new UnixSocketException(path, "it is a directory");
        }

        if (!File.Exists(path))
        {
            return;
        }

        if (new FileInfo(path).Length > 0)
        {
            throw new UnixSocketException(path, "there is a file that is not a socket");
        }

        using var caller = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified) { Blocking = false };
        try
        {
            caller.Connect(endPoint);
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
            return;
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.AccessDenied)
        {
            // A server listens on the Unix socket, but its backlog is full.
        }

        throw new SocketException((int)SocketError.AddressAlreadyInUse);
    }

    private static string Explain(Exception error) => error switch
    {
        UnauthorizedAccessException or SocketException { SocketErrorCode: SocketError.AccessDenied } => "this user may not do that",
        SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse } => "another program listens there already",
        _ => error.Message,
    };
}

/// <summary>A Unix socket cannot be listened on.</summary>
/// <param name="path">The path of the Unix socket's file.</param>
/// <param name="reason">Why the Unix socket cannot be opened, in plain words.</param>
/// <param name="inner">The operating system's error, if any.</param>
public sealed class UnixSocketException(string path, string reason, Exception? inner = null) : Exception($"cannot listen on {path}: {reason}", inner);
