using System.Diagnostics;
using System.Globalization;
using AkkaKv.Proof.Checkers;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Workloads;

// Workloads that rely on session state. After a failover, either that state still holds or the connection is closed.

/// <summary>Scans an unchanging collection in small steps, and keeps the cursor across failovers. No element may be missing at the end.</summary>
/// <param name="scan">The scan command's arguments before the cursor.</param>
/// <param name="add">Builds the request that adds one element to the scanned collection.</param>
/// <param name="replicas">How many replicas must have the elements before the first scan.</param>
internal sealed class ScanWorkload(string[] scan, Func<string, string[]> add, int replicas) : IWorkload
{
    private const string Prefix = "scanned:";
    private const int Elements = 600;

    private readonly HashSet<string> _seen = [];
    private string _cursor = "0";
    private bool _isThere;

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        if (!_isThere)
        {
            _isThere = await AddAllAsync(client);
            return;
        }
        if (await client.AskAsync([.. scan, _cursor, "MATCH", $"{Prefix}*", "COUNT", "10"]) is not { IsError: false } reply)
        {
            return;
        }

        _cursor = reply[0].Text;
        _seen.UnionWith(reply[1].Items.Select(item => item.Text));
        if (_cursor != "0")
        {
            return;
        }

        client.Check(
            SessionGuarantees.ScansAreWhole, _seen.Count == Elements,
            string.Create(CultureInfo.InvariantCulture, $"{string.Join(' ', scan)} returned {_seen.Count} of {Elements} elements"));
        _seen.Clear();
    }

    private async Task<bool> AddAllAsync(WorkloadClient client)
    {
        foreach (string[][] pipeline in Enumerable.Range(0, Elements).Select(element => add($"{Prefix}{element}")).Chunk(50))
        {
            if ((await client.PipelineAsync(pipeline)).Any(reply => reply is not { IsError: false }))
            {
                return false;
            }
        }
        return await client.AskAsync("WAIT", $"{replicas}", "1000") is { IsError: false } counted && counted.Integer >= replicas;
    }
}

/// <summary>Logs in as a restricted user, and tries to read a forbidden key.</summary>
internal sealed class RestrictedUserWorkload : IWorkload
{
    private int _loggedIn;

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        if (_loggedIn != client.Connection)
        {
            bool isKnown = await client.AskAsync("ACL", "SETUSER", "few", "on", ">few", "~few:*", "+get") is { IsError: false };
            if (isKnown && await client.AskAsync("AUTH", "few", "few") is { IsError: false })
            {
                _loggedIn = client.Connection;
            }

            return;
        }
        if (await client.AskAsync("GET", WorkloadPlan.Counters[0]) is { } reply)
        {
            client.Check(SessionGuarantees.RightsStay, reply.IsError, "a client that may not read a key has read it");
        }
    }
}

/// <summary>Waits with a blocking pop for jobs that rarely arrive, as a queue worker does. A nil reply before the timeout would stop such a worker.</summary>
internal sealed class BlockingPopWorkload(string queue) : IWorkload
{
    private const int Seconds = 3;

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        if (random.Next(4) == 0)
        {
            await client.AskAsync("RPUSH", queue, "job");
        }

        long from = Stopwatch.GetTimestamp();
        RespValue? reply = await client.AskAsync("BLPOP", queue, $"{Seconds}");
        double waited = Stopwatch.GetElapsedTime(from).TotalSeconds;
        // Accept a BLPOP that times out slightly early, because the client's and the server's clocks may differ a little.
        if (reply is { IsError: false })
        {
            client.Check(SessionGuarantees.WaitersStay, !reply.IsNull || waited > 0.9 * Seconds,
                string.Create(CultureInfo.InvariantCulture, $"BLPOP for {Seconds} s ended without an element after {waited:0.00} s"));
        }
    }
}

/// <summary>A workload that loads a script and then calls it with EVALSHA on the same connection.</summary>
internal sealed class ScriptWorkload : IWorkload
{
    private int _loadedOn;
    private string _digest = "";

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        if (_loadedOn != client.Connection)
        {
            // Each connection loads a different script, so that another client's SCRIPT LOAD cannot hide that the server has lost this connection's script.
            string script = string.Create(CultureInfo.InvariantCulture, $"return redis.call('INCR', KEYS[1]) and {client.Connection}");
            if (await client.AskAsync("SCRIPT", "LOAD", script) is not { IsError: false } digest)
            {
                return;
            }

            _digest = digest.Text;
            _loadedOn = client.Connection;
        }
        int connection = client.Connection;
        if (await client.AskAsync("EVALSHA", _digest, "1", "script:calls") is { } reply && connection == client.Connection)
        {
            client.Check(SessionGuarantees.ScriptsStay, ReplyOutcomeClassifier.ErrorKind(reply) != "NOSCRIPT", reply.Text);
        }
    }
}
