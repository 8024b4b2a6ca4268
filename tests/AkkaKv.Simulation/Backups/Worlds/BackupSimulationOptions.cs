using AkkaKv.Backup.Archives;
using AkkaKv.Backup.Recording;
using AkkaKv.Simulation.Clusters;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Backups.Worlds;

/// <summary>Which backup tool runs in a simulation, its options, and the configuration of its target cluster.</summary>
internal sealed record BackupSimulationOptions
{
    public const string Follow = "backup-follow", Create = "backup-create", Copy = "copy";

    private const double Share = 0.2;

    /// <summary>
    /// A constant that gives the backup plan its own random number sequence, so that drawing a plan does not affect simulations that run no backup tool.
    /// </summary>
    private const ulong Stream = 0xBAC0_0000_0000_0000;

    public required string Job { get; init; }

    public required ulong Seed { get; init; }

    public required ClusterOptions Target { get; init; }

    public required IReadOnlyList<string> Faults { get; init; }

    public required RecorderOptions Recorder { get; init; }

    public required ArchiveOptions Archive { get; init; }

    /// <inheritdoc cref="FlushAndSwapClient"/>
    public bool HasScratchClient { get; init; }

    /// <summary>
    /// Whether the simulated live copy ends by promoting the destination cluster with <c>--promote</c> while faults are being injected, instead of with a
    /// normal cutover.
    /// </summary>
    public bool HasPromotion { get => field && Job == Copy && Target.HasQuorum; init; }

    /// <summary>The backup plan's feature names, by which <c>--with</c> selects simulations.</summary>
    public IEnumerable<string> Features =>
    [
        "tool",
        Job,
        .. Faults,
        Target.HasShards ? "target-shards" : "target-one-master",
        Target.HasQuorum ? "target-quorum" : "target-no-quorum",
        .. Job == Follow && Archive.RetentionMs is not null ? (string[])["retention"] : [],
        .. HasScratchClient ? (string[])["flushes"] : [],
        .. HasPromotion ? (string[])["promotion"] : [],
    ];

    /// <summary>
    /// Picks random backup options; null if the simulation runs no backup tool. Simulations with bulk traffic never run the tool, since that traffic would take
    /// too long to archive and replay.
    /// </summary>
    public static BackupSimulationOptions? Draw(ulong seed, ClusterOptions source)
    {
        var random = new SimulationRandom(seed ^ Stream);
        if (!random.Chance(Share) || PinnedSeeds.WithoutTools.Contains(seed) || source.HasBulkWriter || source.HasBulkPublisher)
        {
            return null;
        }

        var job = random.Pick(Follow, Follow, Create, Copy, Copy);
        var holdMs = (int)Math.Max(random.Pick(10, 50), 4 * source.Weather.DelayMaxUs / 1000);
        return new BackupSimulationOptions
        {
            Job = job,
            Seed = random.Next(),
            Target = DrawTarget(source, random) with { HasQuorum = job != Copy || random.Chance(0.6) },
            Faults = [.. BackupToolFaults.Names.Where(_ => random.Chance(0.3))],
            Recorder = new RecorderOptions
            {
                HoldMs = holdMs,
                RebaseMinBytes = random.Pick(10_000, 100_000, 64 << 20),
                RebaseAfterMs = random.Pick<long?>(null, null, 7_000),
            },
            Archive = new ArchiveOptions { IsContinuous = true, RetentionMs = random.Pick<long?>(null, null, 5_000, 20_000) },
            HasScratchClient = random.Chance(0.6) && source.DataTuning.Contains("keyspace.databases=16"),
            HasPromotion = random.Chance(0.3),
        };
    }

    public override string ToString() => $"{string.Join(' ', Features)}, {Target.Shards} shards at the target, {Recorder}, {Archive}";

    private static ClusterOptions DrawTarget(ClusterOptions source, SimulationRandom random)
    {
        var shards = random.Pick([.. Enumerable.Range(1, 3).Where(count => count != source.Shards)]);
        return new ClusterOptions
        {
            Layout = shards == 1 ? DataNodeLayout.OneMaster : DataNodeLayout.DeclaredShards,
            Shards = shards,
            AppendFsync = random.Pick("always", "everysec", null),
            HasPassword = random.Chance(0.25),
            DataTuning = source.DataTuning,
            SentinelTuning = source.SentinelTuning,
            DateErrorMaxMs = source.DateErrorMaxMs,
            Weather = source.Weather,
            Workload = source.Workload,
        };
    }
}
