using System.Net;
using System.Net.Sockets;
using System.Security.Authentication;
using AkkaKv.Network.Io;
using AkkaKv.Network.Tls;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Network;

/// <summary>Opens outgoing TCP connections. The name lookup, the connect and the TLS handshake each have a timeout.</summary>
public static class TcpConnector
{
    /// <summary>The timeout for connecting to one IP address, so that a host that drops packets does not stall the caller.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(1);

    /// <summary>The timeout for a TLS handshake. It allows for the cryptographic work on both sides, possibly on a busy machine.</summary>
    public static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(3);

    /// <summary>The delay after which a name's next address is tried in parallel, as in RFC 8305.</summary>
    private static readonly TimeSpan NextAttemptDelay = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether an exception is a connection failure rather than a bug in this program.</summary>
    public static bool IsFailure(Exception e) => e is SocketException or OperationCanceledException or IOException or AuthenticationException;

    /// <summary>Connects to a host name or address; all addresses of a name are tried.</summary>
    /// <param name="host">The host name or address to connect to.</param>
    /// <param name="port">The TCP port to connect to.</param>
    /// <param name="tls">The TLS certificates; null: without TLS.</param>
    /// <param name="source">The local address to connect from, if this machine has that address; null: the system chooses.</param>
    /// <exception cref="ConnectException">The name cannot be looked up, or no address of it answers in time.</exception>
    /// <exception cref="AuthenticationException">The host is not trusted.</exception>
    /// <exception cref="IOException">The host broke the handshake off.</exception>
    public static async Task<SystemSocket> ConnectAsync(string host, int port, TlsContext? tls = null, IPAddress? source = null)
    {
        var socket = await ConnectAsync(host, port, CancellationToken.None, source).ConfigureAwait(false);
        return await SecureAsync(socket, host, port, tls, HandshakeTimeout).ConfigureAwait(false);
    }

    /// <summary>Connects with the caller's timeout, which applies to lookup and connecting together, and again to the TLS handshake.</summary>
    public static async Task<SystemSocket> ConnectAsync(string host, int port, TlsContext? tls, IPAddress? source, TimeSpan timeout)
    {
        using var deadline = new CancellationTokenSource(timeout);
        var socket = await ConnectAsync(host, port, deadline.Token, source).ConfigureAwait(false);
        return await SecureAsync(socket, host, port, tls, timeout).ConfigureAwait(false);
    }

    /// <summary>Connects without TLS. The caller's deadline covers the lookup and all addresses together, and replaces <see cref="Timeout"/>.</summary>
    public static async Task<Socket> ConnectAsync(string host, int port, CancellationToken deadline, IPAddress? source = null, bool isUnwatched = false)
    {
        var addresses = await DnsFallbackCache.Shared.FindAsync(host, deadline).ConfigureAwait(false);
        Socket? socket = null;
        try
        {
            socket = await ConnectToAnyAsync(addresses, CopyPorts.MachinePortOf(port), deadline, source, isUnwatched).ConfigureAwait(false);
            SharedPort.NameCopy(socket, port);
            return socket;
        }
        catch (SocketException e)
        {
            socket?.Dispose();
            DnsFallbackCache.Shared.OnConnectFailed(host, e.SocketErrorCode);
            var tried = IPAddress.TryParse(host, out _) ? "" : $" ({string.Join(", ", addresses.Select(address => address.ToString()))})";
            throw new ConnectException(e.SocketErrorCode, $"{Reason(e)}: {FormatAddress(host, port)}{tried}");
        }
    }

    /// <summary>Connects to the first of a host's addresses that answers.</summary>
    internal static async Task<Socket> ConnectToAnyAsync(
        IPAddress[] addresses, int port, CancellationToken deadline, IPAddress? source = null, bool isUnwatched = false)
    {
        var attempts = new List<Task<Socket>>();
        using var over = CancellationTokenSource.CreateLinkedTokenSource(deadline);
        SocketException? worst = null;
        for (var next = 0; next < addresses.Length || attempts.Count > 0;)
        {
            if (next < addresses.Length)
            {
                attempts.Add(ConnectToAsync(new IPEndPoint(addresses[next++], port), source, isUnwatched, deadline, over.Token));
            }

            var ended = next < addresses.Length ? await FirstOfAsync(attempts).ConfigureAwait(false) : await Task.WhenAny(attempts).ConfigureAwait(false);
            if (ended is null)
            {
                continue;
            }

            attempts.Remove(ended);
            try
            {
                var socket = await ended.ConfigureAwait(false);
                await over.CancelAsync().ConfigureAwait(false);
                foreach (var late in attempts)
                {
                    _ = DropAsync(late);
                }

                return socket;
            }
            catch (SocketException e)
            {
                worst = worst is null || Weight(e) > Weight(worst) ? e : worst;
            }
        }

        throw worst!;
    }

    /// <summary>Takes over a connected socket, and does any TLS handshake. A loop may be named only if .NET does not poll it.</summary>
    internal static async Task<SystemSocket> SecureAsync(Socket socket, string host, int port, TlsContext? tls, TimeSpan timeout, LoopChoice? loop = null)
    {
        if (tls is null)
        {
            return Wrap(null);
        }

        using var deadline = new CancellationTokenSource(timeout);
        try
        {
            return Wrap(await TlsSession.ConnectAsync(socket, host, tls, deadline.Token, loop).ConfigureAwait(false));
        }
        catch (OperationCanceledException)
        {
            socket.Dispose();
            throw new ConnectException(
                SocketError.TimedOut, $"{FormatAddress(host, port)} has not completed the TLS handshake within {timeout.TotalSeconds:0} s");
        }
        catch
        {
            socket.Dispose();
            throw;
        }

        SystemSocket Wrap(TlsSession? session) => loop is { } chosen ? SystemSocket.Unwatched(socket, session, chosen) : SystemSocket.Outgoing(socket, session);
    }

    /// <summary>
    /// Returns the first of the running connection attempts to finish; null if none finishes before it is time to try the host's next address.
    /// </summary>
    private static async Task<Task<Socket>?> FirstOfAsync(List<Task<Socket>> attempts)
    {
        var first = Task.WhenAny(attempts);
        using var enough = new CancellationTokenSource();
        var ended = await Task.WhenAny(first, Task.Delay(NextAttemptDelay, enough.Token)).ConfigureAwait(false) == first;
        await enough.CancelAsync().ConfigureAwait(false);
        return ended ? await first.ConfigureAwait(false) : null;
    }

    private static async Task<Socket> ConnectToAsync(
        IPEndPoint endPoint, IPAddress? source, bool isUnwatched, CancellationToken callersDeadline, CancellationToken over)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(over);
        if (!callersDeadline.CanBeCanceled)
        {
            deadline.CancelAfter(Timeout);
        }

        Socket? socket = null;
        try
        {
            socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            if (source?.AddressFamily == endPoint.AddressFamily)
            {
                TryBind(socket, source);
            }

            if (isUnwatched)
            {
                await ConnectOnThreadAsync(socket, endPoint).WaitAsync(deadline.Token).ConfigureAwait(false);
            }
            else
            {
                await ConnectWatchedAsync(socket, endPoint).WaitAsync(deadline.Token).ConfigureAwait(false);
            }

            return socket;
        }
        catch (OperationCanceledException)
        {
            socket?.Dispose();
            throw new SocketException((int)SocketError.TimedOut);
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Avoids .NET's task-based connect: on an immediate failure it loads debug symbols for a stack trace. That takes milliseconds, just when a master has
    /// died.
    /// </summary>
    private static Task ConnectWatchedAsync(Socket socket, IPEndPoint endPoint)
    {
        var done = new TaskCompletionSource();
        var attempt = new SocketAsyncEventArgs { RemoteEndPoint = endPoint };
        attempt.Completed += (_, _) => End();
        if (!socket.ConnectAsync(attempt))
        {
            End();
        }

        return done.Task;

        void End()
        {
            var error = attempt.SocketError;
            attempt.Dispose();
            if (error == SocketError.Success)
            {
                done.SetResult();
            }
            else
            {
                Fail(done, new SocketException((int)error));
            }
        }
    }

    private static void Fail(TaskCompletionSource attempt, Exception failure)
    {
        attempt.SetException(failure);

        // Mark the exception as observed; after a timeout nothing awaits this task.
        _ = attempt.Task.Exception;
    }

    /// <summary>
    /// Connects with a blocking call on a separate thread. Unlike an async connect, this leaves the socket unregistered with .NET's event loop, so that
    /// AkkaKv's own threads can poll it. Disposing the socket aborts the call.
    /// </summary>
    private static Task ConnectOnThreadAsync(Socket socket, IPEndPoint endPoint)
    {
        var done = new TaskCompletionSource();
        SystemBackgroundWorkRunner.Instance.RunLong("akkakv connect", () =>
        {
            try
            {
                socket.Connect(endPoint);
                done.SetResult();
            }
            catch (Exception e) when (e is SocketException or ObjectDisposedException)
            {
                Fail(done, e);
            }
        });
        return done.Task;
    }

    /// <summary>Binds the socket to the source address if possible. As in Redis, a link from another address is better than none.</summary>
    private static void TryBind(Socket socket, IPAddress source)
    {
        try
        {
            socket.Bind(new IPEndPoint(source, 0));
        }
        catch (SocketException)
        {
            // The configured source address is not assigned to this machine at the moment, so connect without binding to it.
        }
    }

    private static async Task DropAsync(Task<Socket> attempt)
    {
        try
        {
            (await attempt.ConfigureAwait(false)).Dispose();
        }
        catch (SocketException)
        {
            // The connection attempt has failed, so there is no socket to close.
        }
    }

    /// <summary>
    /// Ranks the errors of a host's addresses; the highest is reported. An unusable address says nothing about the host, a refusal shows that one address has
    /// no listener, and a timeout leaves open whether the host is up.
    /// </summary>
    private static int Weight(SocketException e) => e.SocketErrorCode switch
    {
        SocketError.AddressNotAvailable or SocketError.AddressFamilyNotSupported or SocketError.NetworkUnreachable => 0,
        SocketError.ConnectionRefused => 1,
        _ => 2,
    };

    private static string Reason(SocketException e) => e.SocketErrorCode switch
    {
        SocketError.ConnectionRefused => "Connection refused",
        SocketError.TimedOut => "No answer in time",
        _ => new SocketException(e.ErrorCode).Message,
    };

    private static string FormatAddress(string host, int port) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]:{port}" : $"{host}:{port}";
}
