using System.Diagnostics;
using System.Text.RegularExpressions;
using AkkaKv.Actors.Remoting;
using AkkaKv.Definitions;
using AkkaKv.Network;
using AkkaKv.Network.Tls;
using AkkaKv.Node.Health;
using AkkaKv.Protocol;
using AkkaKv.Server.Health;

namespace AkkaKv.Server.Administration;

/// <summary>Holds the connections to the nodes, and the operator's output, while one <c>akkakv cluster</c> command runs.</summary>
/// <param name="tls">The TLS certificates for connections to the nodes; null: no TLS.</param>
/// <param name="login">The words of the login command; empty: no login.</param>
/// <param name="isDryRun">Whether to show the plan without changing anything.</param>
/// <param name="output">Receives the lines for the operator.</param>
internal sealed class AdminSession(TlsContext? tls, string[] login, bool isDryRun, TextWriter output) : IDisposable
{
    private static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RepeatInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long an <c>akkakv cluster</c> command waits without seeing progress. This is longer than a master takes to give up a stalled slot move.
    /// </summary>
    private static readonly TimeSpan StallMax = TimeSpan.FromSeconds(45);

    private readonly Dictionary<HostPort, RespClient> _clients = [];

    /// <summary>The proof to offer on each connection, if the caller is a member of the cluster.</summary>
    public MemberProof? Proof { get; init; }

    /// <summary>Makes the connections in a cluster of <c>akkakv start</c>; null: each node is called at its own port, with the login.</summary>
    public IMachineEntrance? Entrance { get; init; }

    /// <summary>Prints a line for the operator.</summary>
    public void Say(string line) => output.WriteLine(WithPresentAddresses(line));

    /// <summary>Nodes know a machine that has moved by its first address, at which the operator may by now find another machine.</summary>
    public string WithPresentAddresses(string text)
    {
        Dictionary<string, string> moved = (Entrance?.Machines ?? []).Where(machine => machine.Router.Host != machine.DataNode.Host)
            .SelectMany(machine => Enumerable.Range(0, CopyPorts.CopiesMax).Select(machine.DataNode.WithCopy).Append(machine.Sentinel)
                .Select(port => (First: port, machine.Router.Host)))
            .DistinctBy(port => port.First).ToDictionary(port => port.First.ToString(), port => (port.First with { Host = port.Host }).ToString());
        string pattern = $@"(?<![\w.-])({string.Join('|', moved.Keys.Select(Regex.Escape))})\b";
        return moved.Count == 0 ? text : Regex.Replace(text, pattern, found => moved[found.Value]);
    }

    /// <summary>
    /// Whether the command may change the cluster; in a dry run, prints a note and returns false. Call it between showing the plan and the first change.
    /// </summary>
    public bool MayChange()
    {
        if (isDryRun)
        {
            Say("Nothing was changed (--dry-run).");
        }

        return !isDryRun;
    }

    /// <summary>Sends a request, and returns its reply.</summary>
    /// <exception cref="AdminException">The node did not reply, or replied with an error.</exception>
    public async Task<RespValue> CallAsync(HostPort address, params string[] request)
    {
        if (Entrance is { } entrance && !_clients.ContainsKey(address))
        {
            _clients[address] = await entrance.ConnectAsync(address).ConfigureAwait(false);
        }

        using var deadline = new CancellationTokenSource(AnswerMax);
        try
        {
            if (!_clients.TryGetValue(address, out RespClient? client))
            {
                _clients[address] = client = await RespClient.ConnectAsync(address, tls, deadline.Token).ConfigureAwait(false);
                client.Introduce(Proof);

                // Ignore ERR, which means that this node has no password. Sentinels often have none even if data nodes do.
                if (login.Length > 0 && await client.CallAsync(deadline.Token, login).ConfigureAwait(false) is { IsError: true } refusal
                    && !refusal.Text.StartsWith("ERR", StringComparison.Ordinal))
                {
                    throw new AdminException($"{address}: {refusal.Text}");
                }
            }
            RespValue reply = await client.CallAsync(deadline.Token, request).ConfigureAwait(false);
            return reply.IsError ? throw AdminException.OfReply(address, reply.Text) : reply;
        }
        catch (Exception e) when (TcpConnector.IsFailure(e))
        {
            Disconnect(address);
            throw AdminException.OfConnection(address, e, AnswerMax);
        }
    }

    /// <summary>Fetches the status document from a process.</summary>
    /// <exception cref="AdminException">It gives none.</exception>
    public Task<string> FetchStatusAsync(HostPort address) => Entrance is null
        ? new StatusClient(tls, login).FetchAsync(address, url: null)
        : StatusClient.PollAsync(address, () => CallAsync(address, "INFO", IClusterStatusSource.Section));

    /// <summary>Asks a process for the cluster's status; null if it gives none.</summary>
    public async Task<ClusterStatus?> TryGetStatusAsync(HostPort address)
    {
        try
        {
            return StatusJson.TryRead(await FetchStatusAsync(address).ConfigureAwait(false));
        }
        catch (AdminException)
        {
            return null;
        }
    }

    /// <summary>Closes the connection to a node, so that the next request makes a new one.</summary>
    public void Disconnect(HostPort address)
    {
        if (_clients.Remove(address, out RespClient? client))
        {
            client.Dispose();
        }
    }

    /// <summary>Runs a command that may be repeated, and begins it again while a lost machine is being replaced.</summary>
    /// <exception cref="AdminException">It has failed for another reason, or for longer than a failover takes.</exception>
    public async Task RepeatThroughFailoverAsync(Func<Task> command)
    {
        for (var waited = Stopwatch.StartNew(); ; await Task.Delay(RepeatInterval).ConfigureAwait(false))
        {
            try
            {
                await command().ConfigureAwait(false);
                return;
            }
            catch (AdminException failure) when (failure.IsTransient && Entrance is not null && waited.Elapsed < FailoverMax)
            {
                Say($"  trying again after: {failure.Message}");
            }
        }
    }

    /// <summary>Polls and prints progress until the work is done. Returns false if it has stalled.</summary>
    /// <param name="look">Returns the current progress as text, or null once the work is done.</param>
    public async Task<bool> FollowAsync(Func<Task<string?>> look)
    {
        var still = Stopwatch.StartNew();
        string shown = "";
        while (still.Elapsed < StallMax)
        {
            await Task.Delay(PollInterval).ConfigureAwait(false);
            if (await LookAsync(look).ConfigureAwait(false) is not { } progress)
            {
                return true;
            }

            if (progress == shown)
            {
                continue;
            }

            Say("  " + (shown = progress));
            still.Restart();
        }
        return false;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (RespClient client in _clients.Values)
        {
            client.Dispose();
        }
    }

    /// <summary>A lost connection may be the fault of the router between, so the next look tries another.</summary>
    private async Task<string?> LookAsync(Func<Task<string?>> look)
    {
        try
        {
            return await look().ConfigureAwait(false);
        }
        catch (AdminException failure) when (failure.IsTransient && Entrance is not null)
        {
            return $"trying again after: {failure.Message}";
        }
    }
}
