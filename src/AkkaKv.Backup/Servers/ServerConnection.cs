using System.Security.Authentication;
using AkkaKv.Network;
using AkkaKv.Protocol;

namespace AkkaKv.Backup.Servers;

/// <summary>
/// A RESP2 connection with one reader at a time. A broken or silent connection is closed, and throws a transient <see cref="BackupException"/>.
/// </summary>
internal sealed class ServerConnection : IDisposable
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private readonly BackpressuredSocket _socket;

    private ServerConnection(HostPort address, BackpressuredSocket socket) => (Address, _socket) = (address, socket);

    public HostPort Address { get; }

    /// <summary>How long the server may be silent while a reader waits.</summary>
    public long SilenceMaxMs { get; set; } = 5_000;

    /// <inheritdoc cref="BackpressuredSocket.Input"/>
    public ArraySegment<byte> Input => _socket.Input;

    /// <summary>Connects to one of the cluster's servers and logs in.</summary>
    public static async Task<ServerConnection> OpenAsync(JobEventLoop loop, ServerConnectionOptions access, HostPort address, CancellationToken stop)
    {
        if (access.Routers is { } routers && address != access.Address)
        {
            return await RouterPassage.OpenAsync(loop, access, routers, address, stop);
        }

        var connection = await ConnectAsync(loop, access, access.Addresses.Resolve(address), name: address);
        try
        {
            stop.ThrowIfCancellationRequested();
            var credentials = access.ReadCredentials();
            connection._socket.Introduce(credentials.ProofFor(address.Host, address.Port));
            await connection.LogInAsync(credentials, stop);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    /// <summary>Connects to <paramref name="address"/> without a login. The connection's <see cref="Address"/> is <paramref name="name"/>.</summary>
    public static async Task<ServerConnection> ConnectAsync(JobEventLoop loop, ServerConnectionOptions access, HostPort address, HostPort name)
    {
        var connecting = new TaskCompletionSource<ConnectResult>();
        loop.Machine.Network.Connect(
            new ConnectRequest(address.Host, address.Port, access.Tls) { Timeout = ConnectTimeout }, done => loop.Post(() => connecting.SetResult(done)));
        var result = await connecting.Task;
        if (!result.IsConnected)
        {
            throw new BackupException(result.Error is AuthenticationException ? BackupFailureKind.Denied : BackupFailureKind.Unreachable,
                $"Cannot connect to {address}: {result.Error.Message.Replace($": {address}", "", StringComparison.Ordinal)}");
        }

        return new ServerConnection(name, new BackpressuredSocket(loop, result.Socket, new TrafficCounters()));
    }

    /// <summary>Queues the encoded requests for sending to the server, leaving the given buffer empty.</summary>
    public void Send(OutputBuffer requests) => _socket.Send(requests);

    public void Send(params string[] words) => _socket.SendCommands(words);

    /// <summary>Sends a command and returns its reply, which may be an error.</summary>
    public Task<RespValue> CallAsync(string[] words, CancellationToken stop)
    {
        Send(words);
        return ReadAsync(stop);
    }

    /// <summary>Sends a command and returns its reply; an error reply is thrown as a <see cref="Refusal"/>.</summary>
    public async Task<RespValue> RequireAsync(string[] words, CancellationToken stop)
    {
        var reply = await CallAsync(words, stop);
        return reply.IsError ? throw Refusal(words[0], reply.Text) : reply;
    }

    public async Task<RespValue> ReadAsync(CancellationToken stop)
    {
        while (true)
        {
            if (_socket.TakeReply() is { } reply)
            {
                return reply;
            }

            await ReceiveAsync(stop);
        }
    }

    /// <summary>Waits until more bytes from the server have been added to <see cref="Input"/>.</summary>
    public async Task ReceiveAsync(CancellationToken stop)
    {
        if (await _socket.ReceiveAsync(SilenceMaxMs, stop) is { } problem)
        {
            throw Broken(problem);
        }
    }

    public void Consume(int count) => _socket.Consume(count);

    /// <summary>Classifies an error reply. Errors caused by a failover, a slot move, a server's start or missing sentinels are transient.</summary>
    public static BackupFailureKind KindOf(string error) => error.Split(' ')[0] switch
    {
        "NOAUTH" or "WRONGPASS" or "NOPERM" or "DENIED" => BackupFailureKind.Denied,
        "LOADING" or "BUSY" or "TRYAGAIN" or "MOVED" or "ASK" or "CLUSTERDOWN" or "MASTERDOWN" or "NOMASTERLINK" => BackupFailureKind.Unreachable,
        "READONLY" or "NOREPLICAS" or "NOQUORUM" or "MISCONF" or "UNKNOWNOUTCOME" => BackupFailureKind.Unreachable,
        _ => error.StartsWith("ERR max number of clients", StringComparison.Ordinal) ? BackupFailureKind.Unreachable : BackupFailureKind.Other,
    };

    /// <summary>Creates the exception for an error reply.</summary>
    public BackupException Refusal(string command, string error) => new(KindOf(error), $"{Address} has refused {command}: {error}");

    public void Dispose() => _socket.Close();

    private async Task LogInAsync(Credentials credentials, CancellationToken stop)
    {
        var logins = credentials.ToCommands();
        if (logins.Length == 0 || (logins is [var current, _] && !(await CallAsync(current, stop)).IsError))
        {
            return;
        }

        if (await CallAsync(logins[^1], stop) is { IsError: true } refused)
        {
            throw Refusal(logins[^1][0], refused.Text.Contains("without any password configured", StringComparison.Ordinal)
                ? $"{refused.Text} This server has no password: give none, and unset REDISCLI_AUTH"
                : refused.Text);
        }
    }

    private BackupException Broken(string problem)
    {
        Dispose();
        return new BackupException(BackupFailureKind.Unreachable, $"{Address}: {problem}");
    }
}
