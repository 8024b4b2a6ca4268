using System.Net.Sockets;
using System.Security.Authentication;
using AkkaKv.Client;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Actors.Remoting;

/// <summary>
/// A small RESP client for the command-line tools, one request at a time. A node uses <see cref="RespCall"/>, which needs no tasks.
/// </summary>
public sealed class RespClient : RespClientConnection, IDisposable
{
    /// <summary>Ends with true when bytes have arrived, and with false when the connection has closed.</summary>
    private TaskCompletionSource<bool>? _receiving;

    /// <summary>Ends when the output has been sent, or the connection has closed.</summary>
    private TaskCompletionSource? _draining;

    private RespClient(SystemSocket socket)
        : base(socket, new TrafficCounters())
    {
    }

    /// <summary>Connects to a RESP server, with TLS unless <paramref name="tls"/> is null.</summary>
    /// <exception cref="SocketException">The connection cannot be established.</exception>
    /// <exception cref="IOException">The server does not speak TLS, or one side does not trust the other's certificate.</exception>
    public static async Task<RespClient> ConnectAsync(HostPort address, TlsContext? tls, CancellationToken cancel)
    {
        try
        {
            // A node gives up after a second, and tries again. A command does not, so it must outlast a lost packet and its own slow start.
            Task<SystemSocket> connecting = TcpConnector.ConnectAsync(address.Host, address.Port, tls, source: null, TcpConnector.HandshakeTimeout);
            return new RespClient(await connecting.WaitAsync(cancel).ConfigureAwait(false));
        }
        catch (AuthenticationException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    /// <summary>Sends a request and returns its reply, which may be an error.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak RESP.</exception>
    public Task<RespValue> CallAsync(CancellationToken cancel, params string[] arguments)
    {
        cancel.ThrowIfCancellationRequested();
        SendCommands(arguments);
        return ReceiveAsync(cancel);
    }

    /// <summary>Sends bytes, and waits until the system has taken them or the connection has closed. Replies may be received meanwhile.</summary>
    public Task SendAsync(OutputBuffer output)
    {
        var draining = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Interlocked.Exchange(ref _draining, draining);
        Send(output);
        return IsClosed || UnsentBytes == 0 ? Task.CompletedTask : draining.Task;
    }

    /// <summary>Returns the server's next reply or push message.</summary>
    /// <exception cref="IOException">The connection broke, or the peer does not speak RESP.</exception>
    public async Task<RespValue> ReceiveAsync(CancellationToken cancel)
    {
        await using var closing = cancel.Register(Close).ConfigureAwait(false);
        for (var isOpen = !IsClosed; isOpen;)
        {
            if (TryReadReply(out var reply))
            {
                return reply;
            }

            var receiving = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            Interlocked.Exchange(ref _receiving, receiving);
            if (IsClosed)
            {
                break;
            }

            ReceiveMore();
            isOpen = await receiving.Task.ConfigureAwait(false);
        }

        cancel.ThrowIfCancellationRequested();
        throw new IOException(EndReason);
    }

    /// <inheritdoc/>
    public void Dispose() => Close();

    /// <inheritdoc/>
    protected override bool OnInput()
    {
        _receiving!.TrySetResult(true);
        return false;
    }

    /// <inheritdoc/>
    protected override void OnDrained() => Volatile.Read(ref _draining)?.TrySetResult();

    /// <inheritdoc/>
    protected override void OnClosed()
    {
        Volatile.Read(ref _receiving)?.TrySetResult(false);
        OnDrained();
    }
}
