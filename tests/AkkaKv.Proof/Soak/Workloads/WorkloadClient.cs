using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>
/// A client that runs one operation at a time and records each outcome. It reconnects when the connection breaks, a reply times out, or the server is a
/// replica. It never retries an operation.
/// </summary>
/// <param name="route">Finds its server.</param>
/// <param name="workload">What it does.</param>
/// <param name="history">Records the outcomes.</param>
/// <param name="paceMs">Mean time between two operations in milliseconds.</param>
/// <param name="random">Decides what it does and when.</param>
internal sealed class WorkloadClient(IRoute route, IWorkload workload, History history, int paceMs, Random random) : IDisposable
{
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(2);

    private RespClient? _client;

    /// <summary>The number of the connection; each new one has another.</summary>
    public int Connection { get; private set; }

    /// <summary>Works until it is stopped; an operation under way is brought to its end first.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            if (_client is null)
            {
                await ConnectAsync();
            }

            if (_client is not null)
            {
                await workload.StepAsync(this, random);
            }

            await Task.Delay(random.Next((2 * paceMs) + 1), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Does one operation and notes what became of it; the reply, or null if there was none.</summary>
    /// <param name="key">The key.</param>
    /// <param name="kind">What it is.</param>
    /// <param name="value">What is written or added; null where the reply is the value.</param>
    /// <param name="requests">The request, and those behind it that must be answered too before it counts as acknowledged.</param>
    /// <param name="confirm">Whether the replies to all requests acknowledge it; null: it is enough that none is an error.</param>
    /// <param name="answer">The part of the first reply that is the value; null: all of it.</param>
    public async Task<RespValue?> DoAsync(
        string key, OperationKind kind, string? value, string[][] requests, Func<RespValue[], bool>? confirm = null, Func<RespValue, RespValue>? answer = null)
    {
        long from = history.Clock.NowUs;
        var replies = new RespValue[requests.Length];
        Outcome outcome = Outcome.Acknowledged;
        for (int i = 0; i < requests.Length && outcome == Outcome.Acknowledged; i++)
        {
            RespValue? reply = await AskAsync(requests[i]);
            replies[i] = reply ?? RespValue.Null;
            outcome = reply is null ? Outcome.Unknown : ReplyOutcomes.OutcomeOf(reply);
            // That the second request was refused does not undo the first.
            if (i > 0 && outcome == Outcome.Refused)
            {
                outcome = Outcome.Unknown;
            }
        }
        if (outcome == Outcome.Acknowledged && confirm is not null && !confirm(replies))
        {
            outcome = Outcome.Unknown;
        }

        RespValue first = answer is null || outcome != Outcome.Acknowledged ? replies[0] : answer(replies[0]);
        string? noted = value ?? (first.IsNull || first.IsError ? null : first.Text);
        history.Add(new Operation(Connection, key, kind, kind == OperationKind.Delete ? null : noted, from, history.Clock.NowUs, outcome), route.Name);
        return outcome == Outcome.Acknowledged ? replies[0] : null;
    }

    /// <summary>Notes whether a promise was kept, and if not, what happened.</summary>
    public void Check(string promise, bool isKept, string otherwise)
    {
        if (isKept)
        {
            history.Keep(promise);
        }
        else
        {
            history.Violate(new Violation(promise, route.Name, $"{otherwise}, at {RunClock.Show(history.Clock.NowUs)}"));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _client?.Dispose();

    /// <summary>One request that no history is kept of; the reply, or null if there was none.</summary>
    public async Task<RespValue?> AskAsync(params string[] request)
    {
        if (_client is null)
        {
            return null;
        }

        using var deadline = new CancellationTokenSource(AnswerPatience);
        try
        {
            RespValue reply = await _client.CallAsync(deadline.Token, request);
            string error = ReplyOutcomes.ErrorKind(reply);
            if (error.Length > 0)
            {
                history.Count($"{route.Name}: {error} to {request[0]}");
            }

            if (error is "READONLY" or "LOADING" or "MASTERDOWN")
            {
                Drop();
            }

            return reply;
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            history.Count($"{route.Name}: {(e is OperationCanceledException ? $"no answer within {AnswerPatience.TotalSeconds:0} s" : "connection lost")}");
            Drop();
            return null;
        }
    }

    /// <summary>Connects if that is needed, and asks.</summary>
    public async Task<RespValue?> TryAsync(params string[] request)
    {
        if (_client is null)
        {
            await ConnectAsync();
        }

        return await AskAsync(request);
    }

    private async Task ConnectAsync()
    {
        using var deadline = new CancellationTokenSource(ConnectPatience);
        try
        {
            if (await route.FindAsync(deadline.Token) is not { } port)
            {
                history.Count($"{route.Name}: nobody knows the master");
                return;
            }
            _client = await RespClient.ConnectAsync(new HostPort("127.0.0.1", port), null, deadline.Token);
            Connection = history.NewConnection();
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            history.Count($"{route.Name}: not connected");
        }
    }

    private void Drop()
    {
        _client?.Dispose();
        _client = null;
    }
}
