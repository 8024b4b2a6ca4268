using System.Globalization;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Server.CommandLine;

namespace AkkaKv.Server.Cli;

/// <summary>The connection to the server. It is opened on demand, also after a loss, with the session's login, database and protocol.</summary>
/// <remarks>
/// No request is sent twice, because the first one may have run. A receive is always pending, so a connection that ends while idle is noticed before the next
/// request is sent. Every failure is a <see cref="CliException"/>.
/// </remarks>
internal sealed class CliConnection : IDisposable
{
    private const string TransactionLost = "The open transaction and its watched keys are discarded";

    private static readonly TimeSpan SetUpTimeout = TimeSpan.FromSeconds(10);

    private readonly TlsContext? _tls;
    private readonly CliOutput _output;
    private readonly CliDirectory? _directory;
    private (RespClient Client, Task<RespValue> Next)? _open;
    private bool _wasRefused;

    /// <summary>Whether the user has named the host, or a server has answered there. A session never moves to another server.</summary>
    private bool _isHostSettled;

    public CliConnection(CliOptions options, CliOutput output)
    {
        _directory = options.DataDirectory is { } path ? CliDirectory.Open(path, options.DataNode) : null;
        (Address, _isHostSettled, _output) = (_directory?.Router ?? options.Address.Endpoint, options.HasHost, output);

        // REDISCLI_AUTH alone does not replace the directory's login, because it may be left over from another server.
        var login = _directory is not null && options.Address is { User: null, Password: null } ? [] : options.Address.CreateLogin();
        State = new SessionState(login.Length > 0 ? CliRequest.Of(login) : null, options.Address.Database ?? 0, options.Protocol);
        try
        {
            _tls = _directory is not null ? _directory.CreateTls(options.TlsFiles) : TlsOptions.CreateContext(options.TlsFiles, options.Address.IsTls);
        }
        catch (TlsConfigurationException failure)
        {
            throw new CliException($"--{failure.Setting}: {failure.Message}");
        }

        if (_tls is null && options.TlsFiles.Files.Any())
        {
            throw new CliException("A client certificate needs --tls");
        }
    }

    public HostPort Address { get; private set; }

    public SessionState State { get; }

    public bool IsOpen => _open is not null;

    /// <summary>Connects, unless the connection is open.</summary>
    public async Task OpenAsync(CancellationToken cancel)
    {
        if (_open is null)
        {
            Listen(await ConnectAsync(State.Login, cancel).ConfigureAwait(false));
        }
    }

    /// <summary>Opens a further connection, which the caller reads and disposes.</summary>
    public Task<RespClient> OpenSeparateAsync() => ConnectAsync(State.Login, CancellationToken.None);

    /// <summary>Sends a request. Messages that have arrived since the last reply are printed first.</summary>
    public async Task SendAsync(CliRequest request, CancellationToken cancel)
    {
        while (_open is { Next.IsCompletedSuccessfully: true })
        {
            _output.WriteUnrequested(await ReceiveAsync(cancel).ConfigureAwait(false));
        }

        // On a new connection the command would run at once, outside the transaction that it was meant for.
        if (_open is { Client.IsClosed: true } && Drop())
        {
            throw new CliException($"{Address}: the connection was closed. {TransactionLost}, and this command was not sent");
        }

        // A server that refuses the session's login must still get the user's new one.
        if (_open is null)
        {
            Listen(await ConnectAsync((_wasRefused ? request.FindLogin() : null) ?? State.Login, cancel).ConfigureAwait(false));
        }

        _open!.Value.Client.Send(request.Encode());
    }

    /// <summary>Returns the next reply or push message. Cancelling closes the connection, which is the only way to end a blocked command.</summary>
    /// <param name="cancel">Ends the wait.</param>
    /// <param name="consequence">What a loss of the connection means to the user, as a sentence; empty: nothing.</param>
    public async Task<RespValue> ReceiveAsync(CancellationToken cancel, string consequence = "")
    {
        var (client, next) = _open ?? throw new InvalidOperationException("No request was sent.");
        try
        {
            cancel.ThrowIfCancellationRequested();
            var reply = await next.WaitAsync(cancel).ConfigureAwait(false);
            Listen(client);
            return reply;
        }
        catch (Exception e) when (e is IOException or OperationCanceledException)
        {
            string[] sentences = [e is IOException ? $"{Address}: {e.Message}" : "Interrupted", consequence, Drop() ? TransactionLost : ""];
            throw new CliException(string.Join(". ", sentences.Where(sentence => sentence.Length > 0)));
        }
    }

    public void Dispose() => Drop();

    private static async Task<RespValue> CallAsync(RespClient client, CliRequest request, CancellationToken cancel)
    {
        client.Send(request.Encode());
        return await client.ReceiveAsync(cancel).ConfigureAwait(false);
    }

    private void Listen(RespClient client) => _open = (client, client.ReceiveAsync(CancellationToken.None));

    /// <summary>Closes the connection, and returns whether that has ended a transaction.</summary>
    private bool Drop()
    {
        _open?.Client.Dispose();
        _open = null;
        return State.EndTransaction();
    }

    private async Task<RespClient> ConnectAsync(CliRequest? login, CancellationToken cancel)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        deadline.CancelAfter(SetUpTimeout);
        RespClient? client = null;
        string failure;
        try
        {
            client = await DialAsync(deadline.Token).ConfigureAwait(false);
            _isHostSettled = true;
            var refusal = await SetUpAsync(client, login, deadline.Token).ConfigureAwait(false);
            _wasRefused = refusal is not null;
            if (refusal is null)
            {
                return client;
            }

            failure = refusal;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            failure = e switch
            {
                ConnectException => e.Message,
                OperationCanceledException => cancel.IsCancellationRequested ? "Interrupted" : $"{Address}: no answer within {SetUpTimeout.TotalSeconds:0} s",
                _ when e.Message.Contains("is not trusted", StringComparison.Ordinal) =>
                    $"{Address}: {e.Message.TrimEnd('.')}. Name its authority with --cacert",
                _ => $"{Address}: {e.Message}",
            };
        }

        client?.Dispose();
        throw new CliException(failure);
    }

    private async Task<RespClient> DialAsync(CancellationToken cancel)
    {
        if (_directory is not null)
        {
            var client = await _directory.DialAsync(_tls, cancel).ConfigureAwait(false);
            Address = _directory.Router;
            return client;
        }

        try
        {
            return await RespClient.ConnectAsync(Address, _tls, cancel).ConfigureAwait(false);
        }
        catch (ConnectException) when (!_isHostSettled && OwnServerAddress.Find(Address.Port) is { } own)
        {
            Address = own;
            return await RespClient.ConnectAsync(Address, _tls, cancel).ConfigureAwait(false);
        }
    }

    /// <summary>Returns the server's refusal, or null. After a refusal the user's commands would run as another user or in another database.</summary>
    private async Task<string?> SetUpAsync(RespClient client, CliRequest? login, CancellationToken cancel)
    {
        if (login is null && _directory is not null && await _directory.LogInAsync(client, cancel).ConfigureAwait(false) is { } refusal)
        {
            return refusal;
        }

        if (login is not null && await CallAsync(client, login, cancel).ConfigureAwait(false) is { IsError: true } refused)
        {
            // REDISCLI_AUTH is often set for other servers than this one.
            if (!refused.Text.Contains("without any password configured", StringComparison.Ordinal))
            {
                return $"AUTH failed: {refused.Text}";
            }

            await Console.Error.WriteLineAsync($"Warning: {Address} has no password, and ignores the given one.").ConfigureAwait(false);
        }

        foreach (var (command, value, initial) in ((string, int, int)[])[("SELECT", State.Database, 0), ("HELLO", State.Protocol, 2)])
        {
            var request = CliRequest.Of(command, value.ToString(CultureInfo.InvariantCulture));
            if (value != initial && await CallAsync(client, request, cancel).ConfigureAwait(false) is { IsError: true } error)
            {
                return $"{command} {value} failed: {error.Text}";
            }
        }

        return null;
    }
}
