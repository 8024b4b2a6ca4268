using System.Globalization;
using AkkaKv.Actors.Remoting;
using AkkaKv.Proof.Checkers;
using AkkaKv.Proof.Soak.Stress;
using AkkaKv.Proof.Soak.Topology;
using AkkaKv.Proof.Soak.Workloads;
using AkkaKv.Protocol;
using AkkaKv.Server;
using AkkaKv.Settings;

namespace AkkaKv.Proof.Soak.Reporting;

/// <summary>The values that one node holds for the workloads' keys at the end of a soak run.</summary>
/// <param name="Collections">Elements of lists and sets, by key.</param>
/// <param name="Counters">Values of counters, by key.</param>
/// <param name="Registers">Values of registers, by key.</param>
/// <param name="NotDeleted">The keys of the delete workload that still exist.</param>
internal sealed record FinalNodeKeyValues(
    IReadOnlyDictionary<string, string[]> Collections, IReadOnlyDictionary<string, long> Counters, IReadOnlyDictionary<string, string> Registers,
    IReadOnlySet<string> NotDeleted)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Reads the final state directly from one node, bypassing the proxies.</summary>
    public static async Task<FinalNodeKeyValues> ReadAsync(NodeProcess node)
    {
        using var deadline = new CancellationTokenSource(Patience);
        using RespClient client = await RespClient.ConnectAsync(SoakHosts.AddressOf(node.Port), null, deadline.Token);
        return await ReadAsync(request => client.CallAsync(deadline.Token, request));
    }

    /// <summary>Reads the final state with a function that sends a request to one node.</summary>
    public static async Task<FinalNodeKeyValues> ReadAsync(Func<string[], Task<RespValue>> call)
    {
        var collections = new Dictionary<string, string[]>();
        foreach (string key in (string[])[.. WorkloadPlan.Collections, WorkloadPlan.SafeList, WorkloadPlan.Queue])
        {
            RespValue reply = await Call(key.StartsWith("set:", StringComparison.Ordinal) ? ["SMEMBERS", key] : ["LRANGE", key, "0", "-1"]);
            collections[key] = [.. reply.Items.Select(item => item.Text)];
        }
        var counters = new Dictionary<string, long>();
        foreach (string key in WorkloadPlan.Counters)
        {
            counters[key] = await Call("GET", key) is { IsNull: false } value ? long.Parse(value.Text, CultureInfo.InvariantCulture) : 0;
        }

        var registers = new Dictionary<string, string>();
        foreach (string key in WorkloadPlan.Registers)
        {
            registers[key] = (await Call("GET", key)).ToString();
        }

        RespValue left = await Call("KEYS", WorkloadPlan.DeletePrefix + "*");
        return new FinalNodeKeyValues(collections, counters, registers, left.Items.Select(item => item.Text).ToHashSet());

        Task<RespValue> Call(params string[] request) => call(request);
    }

    /// <summary>Describes how another node's final key values differ from this node's; null if they are the same.</summary>
    public string? Difference(FinalNodeKeyValues other)
    {
        foreach ((string key, string[] elements) in Collections)
        {
            // Compare the elements of a list in order, and those of a set regardless of order.
            string[] others = other.Collections[key];
            bool isSame = key.StartsWith("set:", StringComparison.Ordinal) ? elements.ToHashSet().SetEquals(others) : elements.SequenceEqual(others);
            if (!isSame)
            {
                return $"{key} has {elements.Length} elements here and {others.Length} there, or in another order";
            }
        }
        return Counters.FirstOrDefault(counter => other.Counters[counter.Key] != counter.Value) is { Key: not null } counter
            ? $"{counter.Key} is {counter.Value} here and {other.Counters[counter.Key]} there"
            : Registers.FirstOrDefault(register => other.Registers[register.Key] != register.Value) is { Key: not null } register
                ? $"{register.Key} is {register.Value} here and {other.Registers[register.Key]} there"
            : NotDeleted.SetEquals(other.NotDeleted) ? null
            : $"{NotDeleted.Count} keys are left here and {other.NotDeleted.Count} there";
    }

    /// <summary>Compares each node's final state with the master's, and returns a violation for each difference.</summary>
    public static IEnumerable<ConsistencyViolation> Differences(IReadOnlyDictionary<string, FinalNodeKeyValues> states, string master)
    {
        foreach ((string name, FinalNodeKeyValues state) in states)
        {
            if (states[master].Difference(state) is { } difference)
            {
                yield return new ConsistencyViolation("replicas equal their master", name, $"{difference} (here: {master})");
            }
        }
    }
}
