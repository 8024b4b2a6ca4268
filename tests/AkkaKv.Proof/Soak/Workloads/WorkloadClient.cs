using System.Net.Sockets;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>
/// A client that runs one operation at a time and records each outcome. It reconnects when the connection breaks, a reply times out, or the server is a
/// replica. It never retries an operation.
/// </summary>
/// <param name="route">Finds the server that the client connects to.</param>
/// <param name="workload">The workload that chooses the client's operations.</param>
/// <param name="history">Records the outcome of each operation.</param>
/// <param name="paceMs">Mean time between two operations in milliseconds.</param>
/// <param name="random">The random source for the client's operations and pauses.</param>
internal sealed class WorkloadClient(IServerLocator route, IWorkload workload, ClientOperationHistory history, int paceMs, Random random) : IDisposable
{
    private static readonly TimeSpan AnswerPatience = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan ConnectPatience = TimeSpan.FromSeconds(2);

    private RespClient? _client;

    /// <summary>The number of the client's current connection; each new connection gets a new number.</summary>
    public int Connection { get; private set; }

    /// <summary>Runs the workload until cancelled, and finishes the operation in flight first.</summary>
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

    /// <summary>Performs one operation and records its outcome. Returns the reply, or null if there was none.</summary>
    /// <param name="key">The key that the operation reads or writes.</param>
    /// <param name="kind">The kind of operation to record.</param>
    /// <param name="value">The value that the operation writes or adds; null if the value to record comes from the reply.</param>
    /// <param name="requests">The operation's request, followed by any requests that must also be answered before it counts as acknowledged.</param>
    /// <param name="confirm">Decides from all replies whether the operation is acknowledged; if null, it is enough that none is an error.</param>
    /// <param name="answer">Extracts the value to record from the first reply. If null, the whole reply is the value.</param>
    public async Task<RespValue?> DoAsync(
        string key, OperationKind kind, string? value, string[][] requests, Func<RespValue[], bool>? confirm = null, Func<RespValue, RespValue>? answer = null)
    {
        long from = history.Clock.NowUs;
        var replies = new RespValue[requests.Length];
        OperationOutcome outcome = OperationOutcome.Acknowledged;
        for (int i = 0; i < requests.Length && outcome == OperationOutcome.Acknowledged; i++)
        {
            RespValue? reply = await AskAsync(requests[i]);
            replies[i] = reply ?? RespValue.Null;
            outcome = reply is null ? OperationOutcome.Unknown : ReplyOutcomeClassifier.OutcomeOf(reply);
            // If a request other than the operation's first is refused, the earlier requests have already run, so the operation's outcome is unknown.
            if (i > 0 && outcome == OperationOutcome.Refused)
            {
                outcome = OperationOutcome.Unknown;
            }
        }
        if (outcome == OperationOutcome.Acknowledged && confirm is not null && !confirm(replies))
        {
            outcome = OperationOutcome.Unknown;
        }

        RespValue first = answer is null || outcome != OperationOutcome.Acknowledged ? replies[0] : answer(replies[0]);
        string? noted = value ?? (first.IsNull || first.IsError ? null : first.Text);
        history.Add(
            new RecordedClientOperation(Connection, key, kind, kind == OperationKind.Delete ? null : noted, from, history.Clock.NowUs, outcome), route.Name);
        return outcome == OperationOutcome.Acknowledged ? replies[0] : null;
    }

    /// <summary>Records whether a consistency guarantee for the client's session was kept, with a description of the violation if it was not.</summary>
    public void Check(string promise, bool isKept, string otherwise)
    {
        if (isKept)
        {
            history.Keep(promise);
        }
        else
        {
            history.Violate(new ConsistencyViolation(promise, route.Name, $"{otherwise}, at {RunClock.Show(history.Clock.NowUs)}"));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _client?.Dispose();

    /// <summary>Sends one request without recording it in the history. Returns the reply, or null if there was none.</summary>
    public async Task<RespValue?> AskAsync(params string[] request) => (await PipelineAsync([request]))[0];

    /// <summary>As <see cref="AskAsync"/>, for requests that are sent at once.</summary>
    public async Task<RespValue?[]> PipelineAsync(string[][] requests)
    {
        var replies = new RespValue?[requests.Length];
        using var deadline = new CancellationTokenSource(AnswerPatience);
        try
        {
            _client?.SendCommands(requests);
            for (int i = 0; i < requests.Length && _client is not null; i++)
            {
                string error = ReplyOutcomeClassifier.ErrorKind(replies[i] = await _client.ReceiveAsync(deadline.Token));
                if (error.Length > 0)
                {
                    history.Count($"{route.Name}: {error} to {requests[i][0]}");
                }

                if (error is "READONLY" or "LOADING" or "MASTERDOWN")
                {
                    Drop();
                }
            }
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            history.Count($"{route.Name}: {(e is OperationCanceledException ? $"no answer within {AnswerPatience.TotalSeconds:0} s" : "connection lost")}");
            Drop();
        }

        return replies;
    }

    /// <summary>Connects if necessary, and sends one unrecorded request.</summary>
    public async Task<RespValue?> TryAsync(params string[] request)
    {
        if (_client is null)
        {
            await ConnectAsync();
        }

        return await AskAsync(request);
    }

    /// <summary>Closes the connection. The client reconnects before its next step.</summary>
    public void Drop()
    {
        _client?.Dispose();
        _client = null;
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
            _client = await RespClient.ConnectAsync(SoakHosts.AddressOf(port), null, deadline.Token);
            Connection = history.NewConnection();
        }
        catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
        {
            history.Count($"{route.Name}: not connected");
        }
    }
}
