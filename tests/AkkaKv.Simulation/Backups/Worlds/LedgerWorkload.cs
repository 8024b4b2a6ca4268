using System.Globalization;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>Clients that append unique numbers to lists in all shards and two databases. So any state of the lists tells exactly which writes it has.</summary>
internal sealed class LedgerWorkload(ClusterSimulation source, SimulationRandom random)
{
    private const int Lists = 12;
    private const int Clients = 2;
    private const long TimeoutMs = 1_000;

    private readonly List<NumberedLedgerWrite> _entries = [];

    public bool IsPaused { get; set; }

    /// <summary>Reads the numbers that the clients have appended to all lists. The cluster must be idle.</summary>
    public static List<int> Read(ClusterSimulation cluster)
    {
        var router = cluster.Hosts.First(host => host.HasRouter);
        string[][] reads = [.. Enumerable.Range(0, Lists).SelectMany(list => new[] { Select(list), ["LRANGE", KeyOf(list), "0", "-1"] })];
        return [.. ClusterContentsReader.Insist(cluster, () => ClusterContentsReader.TrySend(router, reads)).SelectMany(reply => reply.Items)
            .Select(item => int.Parse(item.Text, CultureInfo.InvariantCulture))];
    }

    public void Start()
    {
        for (var client = 0; client < Clients; client++)
        {
            Append(source.Cli.Connect(random.Pick([.. source.Hosts.Where(host => host.HasRouter)]), SimulatedClusterTopology.RouterPort));
        }
    }

    /// <summary>Checks which of the clients' writes a restored or copied data set contains.</summary>
    /// <param name="what">The name of the restored data set in failure messages.</param>
    /// <param name="numbers">The unique numbers, one per client write, that were found in the restored lists.</param>
    /// <param name="completeUntilMs">The restored data must have the writes that were acknowledged before this simulation time.</param>
    /// <param name="emptyFromMs">The restored data must lack the writes that were sent after this simulation time.</param>
    /// <param name="isOrdered">Whether the restored data must reflect one consistent instant across all shards.</param>
    public void Check(string what, List<int> numbers, long completeUntilMs, long emptyFromMs, bool isOrdered)
    {
        var (present, kept) = (new HashSet<int>(), Read(source).ToHashSet());
        Forbid("twice", numbers.Where(number => !present.Add(number)).Select(number => _entries[number]), "has more than once");
        Forbid("point in time", _entries.Where(entry => present.Contains(entry.Number) && entry.SentUs / 1000 > emptyFromMs), "has the later write");
        if (source.Options.Eviction is EvictionPolicy.AllKeysLru or EvictionPolicy.AllKeysRandom)
        {
            return;
        }

        var safe = _entries.Where(entry => !source.Workload.MayHaveLostSince(entry.SentUs / 1000)).ToLookup(entry => present.Contains(entry.Number));
        Forbid("committed", safe[true].Where(entry => !kept.Contains(entry.Number)), "has a write that the source has not kept:");
        Forbid("point in time", safe[false].Where(entry => entry.AcknowledgedUs / 1000 < completeUntilMs), "lacks");
        if (isOrdered && safe[true].LastOrDefault() is { } last)
        {
            Forbid("order", safe[false].Where(entry => entry.AcknowledgedUs <= last.SentUs), $"has {last}, but lacks");
        }

        void Forbid(string checker, IEnumerable<NumberedLedgerWrite> entries, string problem)
        {
            if (entries.ToList() is [var first, ..] all)
            {
                throw new InvariantViolation(checker, $"{what} {problem} {first}, and {all.Count - 1} more");
            }
        }
    }

    private static string KeyOf(int list) => $"ledger:{list}";

    private static string[] Select(int list) => ["SELECT", list % 3 == 0 ? "1" : "0"];

    /// <summary>
    /// Appends the next unique number to a list, usually immediately after the previous reply. Only writes in such quick succession can land between a backup's
    /// checkpoints of two shards.
    /// </summary>
    private void Append(SimulatedRespClient link) => source.Queue.AfterMs(!IsPaused && random.Chance(0.8) ? 0 : random.Between(1, 400), () =>
    {
        if (IsPaused)
        {
            Append(link);
            return;
        }

        var list = (int)random.Between(0, Lists - 1);
        var entry = new NumberedLedgerWrite(_entries.Count, KeyOf(list), source.Queue.NowUs);
        _entries.Add(entry);
        link.Send([Select(list), ["RPUSH", entry.Key, $"{entry.Number}"]], TimeoutMs, (replies, _) =>
        {
            if (replies is [{ IsError: false }, { IsError: false }])
            {
                entry.AcknowledgedUs = source.Queue.NowUs;
            }

            Append(link);
        });
    });

    private sealed record NumberedLedgerWrite(int Number, string Key, long SentUs)
    {
        public long? AcknowledgedUs { get; set; }
    }
}
