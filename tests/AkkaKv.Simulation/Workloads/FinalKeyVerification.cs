using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>
/// Reads all workload keys through a router after the clients have stopped. It retries unanswered reads indefinitely, so the caller must limit its time.
/// </summary>
internal sealed class FinalKeyVerification(WorkloadContext context, SimulationRandom random, Action done)
{
    private const long RetryMs = 200;
    private const int PipelineLength = 64;
    private const int CountAttemptsMax = 5;

    /// <summary>How long to let the masters remove expired keys before DBSIZE is read again.</summary>
    private const long SettleMs = 1000;

    /// <summary>The time allowed for transferring the largest value, about 10 MB, over the slowest simulated network.</summary>
    private const long TransferMs = 10_000;

    private readonly SimulatedRedisClient _client = new(context, random, "verifier", needsRouter: true) { ExtraTimeoutMs = TransferMs };

    public void Start()
    {
        if (!context.IsIdle || context.Queue.NowMs <= context.ExpiriesEndMs)
        {
            context.Queue.AfterMs(RetryMs, Start);
        }
        else
        {
            AwaitSteadySize(previous: -1, size => CountKeys(size, attempt: 1));
        }
    }

    private void AwaitSteadySize(long previous, Action<long> then) => Ask(["DBSIZE"], answer =>
    {
        if (answer.Result.Integer == previous)
        {
            then(previous);
        }
        else
        {
            context.Queue.AfterMs(SettleMs, () => AwaitSteadySize(answer.Result.Integer, then));
        }
    });

    /// <summary>Counts the keys. This comes before the final reads, which would remove the expired keys that a node has failed to remove by itself.</summary>
    private void CountKeys(long size, int attempt) => Scan("0", [], listed => Ask(["DBSIZE"], after =>
    {
        if (size == listed.Count)
        {
            ReadBack(new(context.Checked.SelectMany(keys => keys.FinalReads.Select(read => (keys, read)))));
            return;
        }

        // A mismatch between DBSIZE and SCAN may be harmless: eviction and delayed writes also change the key count, and during a slot move the shards are not
        // counted at the same instant.
        var hasRemovedKeys = after.Result.Integer == listed.Count && size > listed.Count && context.Target.Eviction == EvictionPolicy.NoEviction;
        if (attempt == CountAttemptsMax || (hasRemovedKeys && context.Target.KeepsAcknowledgedWrites))
        {
            throw new InvariantViolation(
                "scan", $"DBSIZE was {size} for {SettleMs} ms, but then SCAN listed {listed.Count} keys, and DBSIZE was {after.Result.Integer}");
        }

        AwaitSteadySize(previous: -1, steady => CountKeys(steady, attempt + 1));
    }));

    private void ReadBack(Queue<(IVerifiableWorkloadKeys Keys, WorkloadRequest Read)> reads)
    {
        if (reads.Count == 0)
        {
            Scan("0", [], CheckListed);
            return;
        }
        var batch = Enumerable.Range(0, Math.Min(PipelineLength, reads.Count)).Select(_ => reads.Dequeue()).ToArray();
        _client.Send(Array.ConvertAll(batch, entry => entry.Read), answers =>
        {
            foreach (var (entry, answer) in batch.Zip(answers))
            {
                if (answer.Outcome == RequestOutcome.Executed)
                {
                    entry.Keys.CheckFinal(answer);
                }
                else
                {
                    reads.Enqueue(entry);
                }
            }
            context.Queue.AfterMs(answers.All(answer => answer.Outcome == RequestOutcome.Executed) ? 0 : RetryMs, () => ReadBack(reads));
        });
    }

    private void CheckListed(HashSet<string> listed)
    {
        foreach (var keys in context.Checked)
        {
            foreach (var key in keys.Keys)
            {
                var isListed = listed.Remove(key);
                if (!keys.AllowsScan(key, isListed))
                {
                    throw new InvariantViolation(
                        "scan", isListed ? $"{key}: SCAN lists it, but it cannot exist" : $"{key}: SCAN does not list it, but it must exist");
                }
            }
        }
        if (listed.FirstOrDefault(key => key.StartsWith(WorkloadContext.KeyPrefix, StringComparison.Ordinal)) is { } stray)
        {
            throw new InvariantViolation("scan", $"{stray}: SCAN lists it, but no client wrote it");
        }

        _client.Disconnect();
        done();
    }

    private void Scan(string cursor, HashSet<string> listed, Action<HashSet<string>> then) => Ask(["SCAN", cursor, "COUNT", "500"], answer =>
    {
        listed.UnionWith(answer.Result[1].Items.Select(key => key.Text));
        if (answer.Result[0].Text == "0")
        {
            then(listed);
        }
        else
        {
            Scan(answer.Result[0].Text, listed, then);
        }
    });

    private void Ask(string[] command, Action<RequestResult> then) => _client.Send(WorkloadRequest.Read(command), answer =>
    {
        if (answer.Outcome == RequestOutcome.Executed)
        {
            then(answer);
        }
        else
        {
            context.Queue.AfterMs(RetryMs, () => Ask(command, then));
        }
    });
}
