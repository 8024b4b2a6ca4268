using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Histories;
using AkkaKv.Proof.Transactions;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>
/// Transactions with and without WATCH, MGETs, single commands and pipelines on shared keys, whose history must be strictly serializable. All its clients
/// share one instance.
/// </summary>
internal sealed class SharedTransactionWorkload(RunClock clock, int seed) : IWorkload
{
    public const int Clients = 4;

    /// <summary>It has no hash tag, so the keys lie on any shards.</summary>
    private const string KeyPrefix = "appends";

    private const string Promise = "transactions are strictly serializable";

    private readonly Lock _gate = new();
    private readonly TransactionPlanner _planner = new(KeyPrefix, new Random(seed).Next);
    private readonly List<RecordedTransaction> _history = [];
    private long _pipelines;

    /// <summary>The number of acknowledged requests with several keys.</summary>
    public int Committed => _history.Count(transaction => transaction is { Outcome: OperationOutcome.Acknowledged, Steps.Count: > 1 });

    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random) => random.Next(13) switch
    {
        < 2 => WatchAsync(client),
        < 6 => TransactAsync(client, watchedReads: []),
        < 8 => CallAsync(client, Draw(_planner.DrawMultiGet)),
        < 10 => CallAsync(client, Draw(_planner.DrawSingleKeyCommand)),
        _ => PipelineAsync(client, Draw(_planner.DrawPipeline)),
    };

    /// <summary>Reads all keys after the clients have stopped, and checks the history.</summary>
    public async Task<IReadOnlyList<ConsistencyViolation>> CheckAsync(WorkloadClient client)
    {
        await client.TryAsync("PING");
        foreach (string key in _planner.Keys)
        {
            if (await CallAsync(client, TransactionPlanner.ReadOf(key)) is null)
            {
                return [new ConsistencyViolation(Promise, key, "it cannot be read at the end")];
            }
        }

        return Committed == 0
            ? [new ConsistencyViolation(Promise, "", "none was acknowledged")]
            : [.. SerializabilityChecker.Violations(_history).Select(violation => violation with { Check = $"{Promise}: {violation.Check}" })];
    }

    private static OperationOutcome OutcomeOf(RespValue? reply) => reply is null ? OperationOutcome.Unknown : ReplyOutcomeClassifier.OutcomeOf(reply);

    private T Draw<T>(Func<T> draw)
    {
        lock (_gate)
        {
            return draw();
        }
    }

    /// <summary>Returns the command's steps; null unless it was acknowledged.</summary>
    private async Task<TransactionStep[]?> CallAsync(WorkloadClient client, string[] command)
    {
        long invokedUs = clock.NowUs;
        return RecordReply(command, await client.AskAsync(command), invokedUs, pipeline: null);
    }

    private async Task PipelineAsync(WorkloadClient client, string[][] commands)
    {
        (long invokedUs, long pipeline) = (clock.NowUs, Interlocked.Increment(ref _pipelines));
        foreach ((string[] command, RespValue? reply) in commands.Zip(await client.PipelineAsync(commands)))
        {
            RecordReply(command, reply, invokedUs, pipeline);
        }
    }

    private TransactionStep[]? RecordReply(string[] command, RespValue? reply, long invokedUs, long? pipeline)
    {
        OperationOutcome outcome = OutcomeOf(reply);
        TransactionStep[] steps = [.. TransactionPlanner.StepsOf(command, outcome == OperationOutcome.Acknowledged ? reply : null)];
        Record(command[0], steps, invokedUs, outcome, pipeline);
        return outcome == OperationOutcome.Acknowledged ? steps : null;
    }

    /// <summary>If a watched transaction commits, what was read after the WATCH is still current. So those reads count as its first steps.</summary>
    private async Task WatchAsync(WorkloadClient client)
    {
        string[] keys = Draw(_planner.DrawWatchedKeys);
        var reads = new List<TransactionStep>();
        if (await client.AskAsync(["WATCH", .. keys]) is { IsError: false })
        {
            foreach (string key in keys)
            {
                reads.AddRange(await CallAsync(client, TransactionPlanner.ReadOf(key)) ?? []);
            }
        }

        if (reads.Count == keys.Length)
        {
            await TransactAsync(client, reads);
        }
        else
        {
            client.Drop();
        }
    }

    /// <summary>After any error the client reconnects, so that no MULTI or WATCH stays in force.</summary>
    private async Task TransactAsync(WorkloadClient client, List<TransactionStep> watchedReads)
    {
        string[][] commands = Draw(_planner.DrawTransaction);
        long invokedUs = clock.NowUs;
        bool isQueued = await client.AskAsync("MULTI") is { IsError: false };
        foreach (string[] command in commands)
        {
            isQueued = isQueued && await client.AskAsync(command) is { IsError: false };
        }

        RespValue? reply = isQueued ? await client.AskAsync("EXEC") : null;
        OperationOutcome outcome = !isQueued || reply is { IsNull: true } ? OperationOutcome.Refused : OutcomeOf(reply);
        if (reply is not { IsError: false })
        {
            client.Drop();
        }
        else if (reply.IsNull ? watchedReads.Count == 0 : reply.Items.Count != commands.Length || reply.Items.Any(item => item.IsError))
        {
            client.Check(Promise, isKept: false, $"EXEC was answered with {reply}");
            outcome = OperationOutcome.Unknown;
        }

        RespValue? results = outcome == OperationOutcome.Acknowledged ? reply : null;
        Record("EXEC", [.. watchedReads, .. commands.SelectMany((command, index) => TransactionPlanner.StepsOf(command, results?[index]))], invokedUs, outcome);
    }

    private void Record(string command, TransactionStep[] steps, long invokedUs, OperationOutcome outcome, long? pipeline = null)
    {
        long completedUs = clock.NowUs;
        lock (_gate)
        {
            _history.Add(new RecordedTransaction($"{command} at {RunClock.Show(invokedUs)}", steps, invokedUs, completedUs, outcome) { Pipeline = pipeline });
        }
    }
}
