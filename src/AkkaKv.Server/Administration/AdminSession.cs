using System.Diagnostics;
using AkkaKv.Actors.Remoting;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Protocol;
using AkkaKv.Settings;

namespace AkkaKv.Server.Administration;

/// <summary>An operator's connections to the processes of a cluster, and what the operator is told.</summary>
/// <param name="tls">The certificates; null: without TLS.</param>
/// <param name="login">The request that logs in; empty: none.</param>
/// <param name="isDryRun">Nothing is to be changed.</param>
/// <param name="output">What the operator reads.</param>
internal sealed class AdminSession(TlsContext? tls, string[] login, bool isDryRun, TextWriter output) : IDisposable
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Longer than a master tries a move that does not advance.</summary>
    private static readonly TimeSpan StillMax = TimeSpan.FromSeconds(45);

    private readonly Dictionary<HostPort, RespClient> _clients = [];

    /// <summary>Tells the operator.</summary>
    public void Say(string line) => output.WriteLine(line);

    /// <summary>To be asked between the plan and the first change. In a dry run it says so, and returns false.</summary>
    public bool MayChange()
    {
        if (isDryRun)
            Say("Nothing was changed (--dry-run).");
        return !isDryRun;
    }

    /// <summary>Sends a request, and returns its reply.</summary>
    /// <exception cref="AdminException">There is none, or it is an error.</exception>
    public async Task<RespValue> CallAsync(HostPort address, params string[] request)
    {
        using var deadline = new CancellationTokenSource(AnswerMax);
        try
        {
            if (!_clients.TryGetValue(address, out RespClient? client))
            {
                _clients[address] = client = await RespClient.ConnectAsync(address, tls, deadline.Token).ConfigureAwait(false);

                // ERR: this process has no password, as sentinels often have none where data nodes do.
                if (login.Length > 0 && await client.CallAsync(deadline.Token, login).ConfigureAwait(false) is { IsError: true } refusal && !refusal.Text.StartsWith("ERR", StringComparison.Ordinal))
                    throw new AdminException($"{address}: {refusal.Text}");
            }
            RespValue reply = await client.CallAsync(deadline.Token, request).ConfigureAwait(false);
            return reply.IsError ? throw new AdminException($"{address}: {reply.Text}") : reply;
        }
        catch (Exception e) when (Connector.IsFailure(e))
        {
            throw new AdminException(e switch
            {
                ConnectException => e.Message,
                OperationCanceledException => $"{address}: no answer within {AnswerMax.TotalSeconds:0} s",
                _ => $"{address}: {e.Message}",
            });
        }
    }

    /// <summary>Shows how something advances until it is done. False: it has stopped advancing.</summary>
    /// <param name="look">How far it is, in words; null: it is done.</param>
    public async Task<bool> FollowAsync(Func<Task<string?>> look)
    {
        var still = Stopwatch.StartNew();
        string shown = "";
        while (still.Elapsed < StillMax)
        {
            await Task.Delay(LookInterval).ConfigureAwait(false);
            if (await look().ConfigureAwait(false) is not { } progress)
                return true;
            if (progress == shown)
                continue;
            Say("  " + (shown = progress));
            still.Restart();
        }
        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (RespClient client in _clients.Values)
            client.Dispose();
    }
}
