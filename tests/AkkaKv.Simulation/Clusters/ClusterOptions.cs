using AkkaKv.Definitions;
using AkkaKv.Simulation.Engine;
using AkkaKv.Simulation.Links;
using AkkaKv.Simulation.Workloads;

namespace AkkaKv.Simulation.Clusters;

/// <summary>How the data nodes are arranged.</summary>
internal enum DataNodeLayout
{
    OneMaster,
    DeclaredShards,

    /// <summary><c>shards = ["*"]</c>: the sentinels assign the nodes.</summary>
    FoundShards,
}

/// <summary>
/// The configuration of a simulated cluster. Each seed draws a different mix and leaves most features out, so that the rest is exercised often (swarm testing).
/// </summary>
internal sealed record ClusterOptions
{
    private const string ReplyTimeoutPath = "replication.quorum.reply-timeout";

    public DataNodeLayout Layout { get; init; }

    /// <summary>Whether the cluster is one of <c>akkakv start</c>. Each host then has all roles, and only the first one runs at the start.</summary>
    public bool HasRoster { get; init; }

    /// <summary>Whether the cluster has <c>split-on-need</c>, as a new one of <c>akkakv start</c> does.</summary>
    public bool SplitsOnNeed { get; init; }

    /// <summary>With a roster: how many machines there are to join.</summary>
    public int RosterHosts { get; init; } = 7;

    public int Shards { get; init; } = 1;

    public int NodesPerShard { get; init; } = 3;

    public int Sentinels { get; init; } = 3;

    public int Routers { get; init; } = 1;

    /// <summary>Whether each sentinel shares a process with one of the first data nodes, instead of having its own host.</summary>
    public bool SentinelsShareHosts { get; init; }

    /// <summary>
    /// The data nodes' zones, one letter per node; the string is repeated if there are more nodes. Sentinels are spread over the zones round-robin. If empty,
    /// no node has a zone.
    /// </summary>
    public string Zones { get; init; } = "";

    public bool HasQuorum { get; init; } = true;

    /// <summary>
    /// Whether the sentinels discover each other over RESP, as in Redis, instead of having a list of voters. No node joins a cluster in that mode.
    /// </summary>
    public bool AreVotersDiscovered { get; init; }

    /// <summary>The setting that <c>akkakv start</c> writes beside its append-only file.</summary>
    public const string NoSavePoints = "persistence.save=";

    /// <summary><c>appendfsync</c>; null: there is no append-only file.</summary>
    public string? AppendFsync { get; init; } = "everysec";

    public long DownAfterMs { get; init; } = 1_000;

    /// <summary>The data nodes' <c>maxmemory</c> in bytes; 0 for no limit.</summary>
    public long MaxMemoryBytes { get; init; }

    public EvictionPolicy Eviction { get; init; }

    /// <summary>
    /// Whether eviction picks the least recently modified keys (LRM) instead of the least recently used. The set of keys eligible for eviction is the same.
    /// </summary>
    public bool EvictsByModification { get; init; }

    /// <summary>Further settings of the data nodes, as <c>path=value</c> below <c>akkakv</c>.</summary>
    public IReadOnlyList<string> DataTuning { get; init; } = [];

    /// <summary>Further settings of the sentinels, as <c>path=value</c> below <c>akkakv</c>.</summary>
    public IReadOnlyList<string> SentinelTuning { get; init; } = [];

    public double ClockDriftMax { get; init; }

    public long DateErrorMaxMs { get; init; }

    /// <inheritdoc cref="Machines.MachineClocksAndSpeed.ClockReadingNs"/>
    public long ClockReadingNs { get; init; } = 200;

    /// <inheritdoc cref="Machines.MachineClocksAndSpeed.BackgroundDelayMaxUs"/>
    public long BackgroundDelayMaxUs { get; init; } = 500;

    public NetworkConditions Weather { get; init; } = NetworkConditions.Calm;

    /// <inheritdoc cref="Actors.SimulatedCluster.NeedsConvergence"/>
    public bool JoiningNeedsConvergence { get; init; }

    /// <summary>
    /// Whether the simulated operator takes a backup before the last round of faults and restores it afterwards, provided that the documented restore procedure
    /// applies.
    /// </summary>
    public bool HasRestore { get; init; }

    /// <summary>Data nodes and sentinels require <see cref="SimulatedClusterTopology.Password"/>.</summary>
    public bool HasPassword { get; init; }

    /// <summary>Whether the machines have the password and the token in files, which the operator rotates.</summary>
    public bool RotatesSecrets { get; init; }

    /// <summary>Whether a simulated metrics exporter keeps polling the data nodes with CLUSTER and INFO commands.</summary>
    public bool HasExporter { get; init; }

    /// <summary>Whether the links between masters and replicas have their own bandwidth limit.</summary>
    public bool HasCongestedReplication { get; init; }

    /// <inheritdoc cref="Failures.LargeMessagePublisher"/>
    public bool HasBulkPublisher { get; init; }

    /// <inheritdoc cref="Moves.LargeValueWriterClient"/>
    public bool HasBulkWriter { get; init; }

    /// <inheritdoc cref="Operators.ReplicaDiskRollbackCheck"/>
    public bool HasCarelessRollback { get; init; }

    public WorkloadOptions Workload { get; init; } = new();

    public bool HasShards => Layout != DataNodeLayout.OneMaster;

    /// <summary>The cluster's feature names, by which <c>--with</c> selects simulations. Fault names can be used as well.</summary>
    public IEnumerable<string> Features =>
    [
        Layout.ToString(),
        .. HasRoster ? (string[])["roster"] : [],
        .. HasShards ? (string[])["shards", $"{Shards}-shards"] : [],
        $"{NodesPerShard}-nodes",
        $"{Sentinels}-sentinels",
        SentinelsShareHosts ? "shared-hosts" : "own-hosts",
        .. Zones.Length > 0 ? (string[])["zones"] : [],
        HasQuorum ? "quorum" : "no-quorum",
        .. AppendFsync is null ? (string[])["no-aof"] : ["aof", $"fsync-{AppendFsync}"],
        .. MaxMemoryBytes > 0 ? (string[])["maxmemory"] : [],
        Eviction.ToString(),
        .. EvictsByModification ? (string[])["lrm"] : [],
        HasPassword ? "password" : "no-password",
        .. RotatesSecrets ? (string[])["rotation"] : [],
        .. SplitsOnNeed ? (string[])["split-on-need"] : [],
        .. HasRestore && Operators.BackupAndRestoreProcedure.Fits(this) ? (string[])["restore"] : [],
        .. HasExporter ? (string[])["exporter"] : [],
        .. HasCarelessRollback ? (string[])["careless-rollback"] : [],
        .. DataTuning.Contains($"{ReplyTimeoutPath}=1s") ? (string[])["short-reply-timeout"] : [],
        .. Workload.Features,
    ];

    public IEnumerable<string> CommonSettings =>
    [
        .. Workload.RedisVersion == RedisVersion.Redis88 ? (string[])["redis-version=8.8"] : [],
        .. SplitsOnNeed ? (string[])["sentinel.split-on-need=on"] : [],
    ];

    public IEnumerable<string> DataSettings =>
    [
        $"persistence.appendonly={(AppendFsync is null ? "off" : "on")}",
        $"persistence.appendfsync={AppendFsync ?? "everysec"}",
        .. HasRoster && AppendFsync is not null ? (string[])[NoSavePoints] : [],
        $"keyspace.max-memory={MaxMemoryBytes}",
        $"keyspace.eviction.policy={Eviction switch { EvictionPolicy.VolatileLru => "volatile-" + Recency, EvictionPolicy.AllKeysLru => "allkeys-" + Recency,
            EvictionPolicy.AllKeysRandom => "allkeys-random", _ => "noeviction" }}",
        .. DataTuning,
    ];

    public IEnumerable<string> SentinelSettings =>
        [$"sentinel.master-defaults.down-after={DownAfterMs}ms", $"sentinel.master-defaults.quorum={(Sentinels / 2) + 1}", .. SentinelTuning];

    private string Recency => EvictsByModification ? "lrm" : "lru";

    public static ClusterOptions Draw(ulong seed, SimulationRandom random)
    {
        var layout = random.Pick(
            DataNodeLayout.OneMaster, DataNodeLayout.OneMaster, DataNodeLayout.DeclaredShards, DataNodeLayout.DeclaredShards, DataNodeLayout.FoundShards);
        var hasQuorum = layout == DataNodeLayout.FoundShards || random.Chance(0.85);
        var workload = WorkloadOptions.Draw(random.Fork());
        var isCache = workload.Kinds.Contains(WorkloadKind.Cache) && random.Chance(0.8);
        var options = new ClusterOptions
        {
            Layout = layout,
            HasQuorum = hasQuorum,
            Shards = layout == DataNodeLayout.OneMaster ? 1 : random.Pick(1, 2, 2, 2),
            NodesPerShard = !hasQuorum ? random.Pick(2, 3) : layout == DataNodeLayout.OneMaster ? random.Pick(3, 3, 3, 4, 5) : 3,
            Sentinels = layout == DataNodeLayout.OneMaster ? random.Pick(3, 3, 3, 4, 5) : layout == DataNodeLayout.FoundShards && random.Chance(0.1) ? 5 : 3,
            Routers = random.Pick(1, 1, 2),
            SentinelsShareHosts = hasQuorum && random.Chance(0.15),
            AppendFsync = random.Pick("always", "always", "everysec", "everysec", "no", null),
            DownAfterMs = random.Pick(500, 1_000, 1_000, 2_000),
            MaxMemoryBytes = isCache ? random.Pick(2, 3, 5) << 20 : 0,
            Eviction = isCache
                ? random.Pick(EvictionPolicy.VolatileLru, EvictionPolicy.VolatileLru, EvictionPolicy.AllKeysLru, EvictionPolicy.AllKeysRandom)
                : EvictionPolicy.NoEviction,
            DataTuning = DrawDataTuning(random),
            SentinelTuning = DrawSentinelTuning(random),
            ClockDriftMax = random.Pick(0, 0.01, 0.05),
            DateErrorMaxMs = random.Pick(0, 20, 300),
            ClockReadingNs = random.Pick(100, 100, 2_000, 20_000),
            BackgroundDelayMaxUs = random.Pick(100, 2_000, 30_000),
            Weather = DrawWeather(random),
            JoiningNeedsConvergence = random.Chance(0.5),
            HasRestore = random.Chance(0.1),
            HasPassword = random.Chance(0.25),
            HasExporter = layout != DataNodeLayout.OneMaster && random.Chance(0.1),
            HasCongestedReplication = hasQuorum && random.Chance(0.1),
            Workload = workload with { CacheBytes = 6 << 20 },
        };
        options = DrawRareEvents(options, random);
        options = PinnedSeeds.WithOlderCommands.Contains(seed) ? options : DrawNewerFeatures(options, random.Fork());
        options = PinnedSeeds.WithoutZones.Contains(seed) ? options : DrawZones(options, random.Fork());
        options = PinnedSeeds.WithoutModules.Contains(seed) ? options : DrawModules(options, random.Fork());
        options = PinnedSeeds.WithoutSearch.Contains(seed) ? options : DrawSearch(options, random.Fork());
        options = PinnedSeeds.WithoutSharedTransactions.Contains(seed) ? options : DrawSharedTransactions(options, random.Fork());
        options = PinnedSeeds.WithoutPlacementRules.Contains(seed) ? options : DrawPlacementRules(options, random.Fork());
        options = RosterWorld.Has(seed)
            ? RosterWorld.Adapt(options, random.Fork()) with { RotatesSecrets = RosterWorld.Rotates(seed), SplitsOnNeed = RosterWorld.SplitsOnNeed(seed) }
            : options;
        options = FeedWorlds.Has(seed) ? FeedWorlds.Adapt(options) : options;
        return LiveRuleWorlds.Has(seed) ? LiveRuleWorlds.Adapt(options) : ProtectedQueueWorlds.Has(seed) ? ProtectedQueueWorlds.Adapt(options) : options;
    }

    public override string ToString() =>
        $"{Layout}, {Shards} x {NodesPerShard} data nodes, {Sentinels} sentinels{(SentinelsShareHosts ? " on their hosts" : "")}, {Routers} routers, "
            + $"quorum {HasQuorum}{(HasPassword ? ", with a password" : "")}"
        + (Zones.Length > 0 ? $", zones {Zones}\n" : "\n")
        + $"{string.Join(' ', DataSettings.Concat(SentinelSettings))}\n"
        + $"drift {ClockDriftMax}, date error {DateErrorMaxMs} ms, {ClockReadingNs} ns per clock reading, background work within {BackgroundDelayMaxUs} us, "
        + $"{Weather}\n{Workload}";

    /// <summary>
    /// Randomly enables rarely used features. Bulk writes need a cluster without an append-only file, to stay cheap, and with a quorum, so that the network's
    /// speed limits their rate.
    /// </summary>
    private static ClusterOptions DrawRareEvents(ClusterOptions options, SimulationRandom random)
    {
        var hasBulkWriter = random.Chance(0.6)
            && options is
            {
                Layout: DataNodeLayout.DeclaredShards, Shards: > 1, HasQuorum: true, AppendFsync: null, MaxMemoryBytes: 0,
                Weather.WindowBytes: >= 256 * 1024
            };
        return options with
        {
            HasBulkWriter = hasBulkWriter,
            MaxMemoryBytes = hasBulkWriter ? 256 << 20 : options.MaxMemoryBytes,
            HasBulkPublisher = random.Chance(0.025) && options.HasShards,
            HasCarelessRollback = random.Chance(0.05) && options is { Layout: not DataNodeLayout.FoundShards, HasQuorum: true, AppendFsync: not null },
        };
    }

    private static ClusterOptions DrawNewerFeatures(ClusterOptions options, SimulationRandom random) => !random.Chance(1.0 / 3) ? options : options with
    {
        EvictsByModification = random.Chance(0.5) && options.Eviction is EvictionPolicy.VolatileLru or EvictionPolicy.AllKeysLru,
        Workload = options.Workload with { HasNewerCommands = true, RedisVersion = random.Pick(RedisVersion.Redis70, RedisVersion.Redis88) },
    };

    private static ClusterOptions DrawZones(ClusterOptions options, SimulationRandom random) =>
        random.Chance(options.Layout == DataNodeLayout.FoundShards ? 0.4 : 0.1)
            ? options with { Zones = random.Pick("abc", "abc", "aabbcc", "aabbcc", "ab", "abcd") }
            : options;

    private static ClusterOptions DrawModules(ClusterOptions options, SimulationRandom random) => !random.Chance(1.0 / 3) ? options : options with
    {
        Workload = options.Workload with { ModuleKinds = [.. Enum.GetValues<ModuleWorkloadKind>().Where(_ => random.Chance(0.6))] },
    };

    /// <summary>Randomly enables search, mostly together with slow machines, so that queries are split into several time slices.</summary>
    private static ClusterOptions DrawSearch(ClusterOptions options, SimulationRandom random) =>
        !random.Chance(options.HasShards ? 0.4 : 0.15) ? options : options with
        {
            ClockReadingNs = random.Pick(options.ClockReadingNs, 20_000, 50_000, 50_000),
            Workload = options.Workload with { HasSearch = true, Database = 0 },
        };

    private static ClusterOptions DrawSharedTransactions(ClusterOptions options, SimulationRandom random) =>
        options with { Workload = options.Workload with { HasSharedTransactions = options.HasQuorum && random.Chance(options.HasShards ? 0.5 : 0.15) } };

    private static ClusterOptions DrawPlacementRules(ClusterOptions options, SimulationRandom random) =>
        options is { HasShards: true, Workload.HasSharedTransactions: true } && random.Chance(0.5)
            ? options with { Workload = options.Workload with { HasPlacementRules = true } }
            : options;

    private static string[] DrawDataTuning(SimulationRandom random) =>
    [
        $"replication.backlog-size={random.Pick("16kb", "256kb", "1mb")}",
        $"replication.ping-period={random.Pick(1, 2)}s",
        $"replication.timeout={random.Pick(6, 15)}s",
        $"{ReplyTimeoutPath}={random.Pick(1, 3, 10)}s",
        $"persistence.save={random.Pick("3600 1", "5 10")}",
        $"persistence.auto-aof-rewrite-min-size={random.Pick("16kb", "64mb")}",
        $"keyspace.databases={random.Pick(2, 16)}",
    ];

    private static string[] DrawSentinelTuning(SimulationRandom random) =>
    [
        $"sentinel.master-defaults.failover-timeout={random.Pick(3, 10)}s",
        $"sentinel.replace-after={random.Pick(5, 30)}s",
    ];

    private static NetworkConditions DrawWeather(SimulationRandom random)
    {
        var delayMinUs = random.Pick(50L, 200L, 2_000L);
        return new NetworkConditions(
            delayMinUs, delayMinUs + random.Pick(50L, 500L, 8_000L), random.Pick(0, 0, 0.001, 0.01), random.Pick(20_000L, 250_000L), random.Pick(0.01, 0.3),
            random.Pick(64, 256, 2_048) * 1024);
    }
}
