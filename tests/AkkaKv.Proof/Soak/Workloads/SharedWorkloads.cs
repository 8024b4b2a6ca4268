using System.Globalization;
using AkkaKv.Proof.Histories;
using AkkaKv.Protocol;

namespace AkkaKv.Proof.Soak.Workloads;

// Workloads that change several keys at once, or consume elements that other clients added.

/// <summary>
/// Moves money between accounts in transactions and scripts, and counts the transfers in the same atomic step. The balances must always sum to zero.
/// </summary>
/// <param name="counter">The key that counts the transfers.</param>
internal sealed class BankTransferWorkload(string counter) : IWorkload
{
    /// <summary>The key prefix of the transfer counters. Its hash tag puts them into the slot of the accounts.</summary>
    public const string Prefix = "{accounts}:transfers:";

    private const int Accounts = 5;
    private const string Script = "redis.call('DECRBY', KEYS[1], ARGV[1]) redis.call('INCRBY', KEYS[2], ARGV[1]) return redis.call('INCR', KEYS[3])";

    private static readonly string[] Names = [.. Enumerable.Range(0, Accounts).Select(i => $"{{accounts}}:{i}")];

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        string[] chosen = random.GetItems(Names, 2);
        string amount = $"{random.Next(1, 100)}";
        switch (random.Next(4))
        {
            case 0:
                if (await client.AskAsync(["MGET", .. Names]) is { IsError: false } balances)
                {
                    long sum = balances.Items.Where(balance => !balance.IsNull).Sum(balance => long.Parse(balance.Text, CultureInfo.InvariantCulture));
                    client.Check(SessionGuarantees.TransfersAreWhole, sum == 0, string.Create(CultureInfo.InvariantCulture, $"the accounts sum up to {sum}"));
                }
                break;
            case 1:
                await client.DoAsync(counter, OperationKind.Increment, null, [["EVAL", Script, "3", .. chosen, counter, amount]]);
                break;
            default:
                await TransferInTransactionAsync(client, chosen, amount);
                break;
        }
    }

    private async Task TransferInTransactionAsync(WorkloadClient client, string[] accounts, string amount)
    {
        if (await client.AskAsync("MULTI") is not { IsError: false })
        {
            return;
        }

        bool isQueued = await client.AskAsync("DECRBY", accounts[0], amount) is { IsError: false }
            && await client.AskAsync("INCRBY", accounts[1], amount) is { IsError: false }
            && await client.AskAsync("INCR", counter) is { IsError: false };
        if (isQueued)
        {
            await client.DoAsync(counter, OperationKind.Increment, null, [["EXEC"]], answer: reply => reply.Items[^1]);
        }
        else
        {
            await client.AskAsync("DISCARD");
        }
    }
}

/// <summary>A workload that pushes unique elements to a shared queue and pops elements from it, including those that other clients pushed.</summary>
/// <param name="queue">The key of the list that serves as the queue.</param>
/// <param name="name">A name that is part of every element, so that no other client adds the same element.</param>
internal sealed class QueueWorkload(string queue, string name) : IWorkload
{
    private int _next;

    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random)
    {
        if (random.Next(2) == 0)
        {
            return client.DoAsync(queue, OperationKind.Take, null, [["LPOP", queue]]);
        }

        string element = $"{name}-{_next++}";
        return client.DoAsync(queue, OperationKind.Add, element, [["RPUSH", queue, element]]);
    }
}
