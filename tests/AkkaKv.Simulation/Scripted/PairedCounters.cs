using AkkaKv.Protocol;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Scripted;

/// <summary>A router's clients whose transactions increment two counters on different shards, so the counters are always equal.</summary>
internal sealed class PairedCounters
{
    /// <summary>A key of the first shard, in slot 3300.</summary>
    public const string First = "{b}n";

    /// <summary>A key of the last shard, in slot 15495.</summary>
    public const string Last = "{a}n";

    private const long TimeoutMs = 90_000;

    private readonly HashSet<long> _values = [];
    private string? _surprise;

    public PairedCounters(EventQueue queue, IEnumerable<SimulatedRespClient> clients, long pauseMs)
    {
        foreach (var (index, client) in clients.Index())
        {
            // Both shards coordinate.
            Run(client, index % 2 == 0 ? [First, Last] : [Last, First]);
        }

        void Run(SimulatedRespClient client, string[] keys) => client.Send(Increments(keys), TimeoutMs, (replies, _) =>
        {
            if (replies[^1] is not { Items: [{ Kind: RespKind.Integer } one, var other] } || one.Integer != other.Integer || !_values.Add(one.Integer))
            {
                _surprise ??= $"At {queue.NowMs} ms, EXEC got {replies[^1]?.ToString() ?? "no answer"}";
            }
            else if (!IsStopped)
            {
                queue.AfterMs(pauseMs, () => Run(client, keys));
            }
        });
    }

    public bool IsStopped { get; set; }

    /// <summary>How many transactions were acknowledged. Fails the test after an error, unequal counters or a value that came twice.</summary>
    public int Count
    {
        get
        {
            Assert.True(_surprise is null, _surprise);
            return _values.Count;
        }
    }

    private static string[][] Increments(string[] keys) => [["MULTI"], ["INCR", keys[0]], ["INCR", keys[1]], ["EXEC"]];
}
