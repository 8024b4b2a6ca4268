using AkkaKv.Proof.Histories;

namespace AkkaKv.Proof.Soak.Workloads;

/// <summary>Adds unique elements to a list or a set.</summary>
/// <param name="command">The command that adds an element: RPUSH or SADD.</param>
/// <param name="key">The key of the list or set.</param>
/// <param name="name">A name that is part of every element, so that no other client adds the same element.</param>
/// <param name="waitFor">Replicas that WAIT must count before the element counts as acknowledged; 0: no WAIT.</param>
internal sealed class UniqueElementAddWorkload(string command, string key, string name, int waitFor) : IWorkload
{
    private const string WaitMs = "1000";

    private int _next;

    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random)
    {
        string element = $"{name}-{_next++}";
        string[] add = [command, key, element];
        return waitFor == 0
            ? client.DoAsync(key, OperationKind.Add, element, [add])
            : client.DoAsync(key, OperationKind.Add, element, [add, ["WAIT", $"{waitFor}", WaitMs]], replies => replies[1].Integer >= waitFor);
    }
}

/// <summary>Increments a counter, and now and then reads it.</summary>
internal sealed class CounterWorkload(string key) : IWorkload
{
    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random) => random.Next(5) == 0
        ? client.DoAsync(key, OperationKind.Read, null, [["GET", key]])
        : client.DoAsync(key, OperationKind.Increment, null, [["INCR", key]]);
}

/// <summary>A workload that only reads one key.</summary>
internal sealed class ReadWorkload(string key) : IWorkload
{
    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random) => client.DoAsync(key, OperationKind.Read, null, [["GET", key]]);
}

/// <summary>Writes unique values to a register, reads it, sometimes deletes it.</summary>
internal sealed class RegisterWorkload(string key, string name) : IWorkload
{
    private int _next;

    /// <inheritdoc/>
    public Task StepAsync(WorkloadClient client, Random random)
    {
        int choice = random.Next(10);
        string value = $"{name}-{_next}";
        if (choice < 4)
        {
            _next++;
        }

        return choice < 4 ? client.DoAsync(key, OperationKind.Write, value, [["SET", key, value]])
            : choice == 4 ? client.DoAsync(key, OperationKind.Delete, null, [["DEL", key]])
            : client.DoAsync(key, OperationKind.Read, null, [["GET", key]]);
    }
}

/// <summary>A workload that creates keys, deletes them, and later checks that they stay deleted.</summary>
internal sealed class DeleteWorkload(string prefix) : IWorkload
{
    private const int AliveMax = 20;

    private readonly Queue<string> _alive = new();
    private readonly List<string> _deleted = [];
    private int _next;

    /// <inheritdoc/>
    public async Task StepAsync(WorkloadClient client, Random random)
    {
        int choice = random.Next(3);
        if (choice == 0 && _deleted.Count > 0)
        {
            string key = _deleted[random.Next(_deleted.Count)];
            await client.DoAsync(key, OperationKind.Read, null, [["GET", key]]);
        }
        else if (_alive.Count < AliveMax && choice != 2)
        {
            string key = $"{prefix}{_next++}";
            if (await client.DoAsync(key, OperationKind.Write, key, [["SET", key, key]]) is not null)
            {
                _alive.Enqueue(key);
            }
        }
        else if (_alive.TryDequeue(out string? key))
        {
            await client.DoAsync(key, OperationKind.Delete, null, [["DEL", key]]);
            _deleted.Add(key);
        }
    }
}
