using AkkaKv.Definitions;
using AkkaKv.Simulation.Engine;

namespace AkkaKv.Simulation.Workloads;

/// <summary>The kinds of client workload.</summary>
internal enum WorkloadKind
{
    Strings,
    Hashes,
    Lists,
    Sets,
    SortedSets,
    Streams,
    Transactions,
    Scripts,
    LargeValues,
    LargeCollections,

    /// <summary>
    /// A workload with one 9 MB stream, too large for a slot move to copy in a single chunk. A script writes the stream, so it can exceed maxmemory.
    /// </summary>
    HugeStream,
    Cache,
    ColdKeys,

    /// <summary>
    /// A workload with one client that writes each key once, and one that subscribes to the keyspace events of these keys. It sets
    /// <c>notify-keyspace-events</c>.
    /// </summary>
    KeyspaceEvents,
    MultiKey,
    KeyExpiry,
    FieldExpiry,
    Queue,
    Lock,
    SharedCounter,

    /// <summary>A workload of transactions from a client library that resends them after a disconnect.</summary>
    RetriedTransactions,

    /// <summary>
    /// A workload of scripts that do not declare their keys. Such a script reaches the right shard only by luck, or because it uses the connection of an
    /// earlier request.
    /// </summary>
    UndeclaredKeys,
}

/// <summary>
/// The workloads for data types that Redis provides as modules. They are separate from <see cref="WorkloadKind"/>, because a new member there would change
/// every seed's simulation.
/// </summary>
internal enum ModuleWorkloadKind
{
    SmallJson,

    /// <summary>JSON documents larger than 4 KB, which use a different memory layout than small ones.</summary>
    LargeJson,
    Bloom,
    Cuckoo,
    CountMin,
    TopK,
    TDigest,
    VectorSet,
    TimeSeries,
    Array,
}

/// <summary>Which clients a simulation has, and how busy they are.</summary>
internal sealed record WorkloadOptions
{
    public IReadOnlyList<WorkloadKind> Kinds { get; init; } = Enum.GetValues<WorkloadKind>();

    /// <summary>The module types in the workload. Each adds one client, whose requests come on top of <see cref="RequestsPerSecond"/>.</summary>
    public IReadOnlyList<ModuleWorkloadKind> ModuleKinds { get; init; } = [];

    /// <summary>
    /// Whether the workload has extra clients that write indexed documents, search them, and create and drop search indexes. These clients require database 0.
    /// </summary>
    public bool HasSearch { get; init; }

    /// <summary>Whether the workload has extra clients whose transactions share keys, and must be strictly serializable. That needs a quorum.</summary>
    public bool HasSharedTransactions { get; init; }

    /// <summary>Whether an operator adds and removes placement rules for the keys of those transactions.</summary>
    public bool HasPlacementRules { get; init; }

    /// <summary>Whether those rules also match keys that exist, among them the backups' ledger.</summary>
    public bool ChangesRulesOfUsedKeys { get; init; }

    /// <summary>Whether the queue's key is protected from eviction, so that no policy excuses a lost job.</summary>
    public bool HasProtectedQueue { get; init; }

    /// <summary>Whether the cluster has the feed of <see cref="Scenarios.ChangeFeedScenario"/>, whose clients then run.</summary>
    public bool HasFeed { get; init; }

    /// <summary>Whether the feed's stream may reach its part of <c>maxmemory</c>, and lose its oldest entries.</summary>
    public bool MayTrimFeed { get; init; }

    /// <summary>The approximate total rate of all clients while the cluster answers.</summary>
    public int RequestsPerSecond { get; init; } = 60;

    /// <summary>The share of the clients that talk to data nodes instead of a router.</summary>
    public double DirectShare { get; init; } = 0.3;

    /// <summary>The fraction of a sequential client's sends that are pipelines rather than single requests.</summary>
    public double PipelineShare { get; init; } = 0.2;

    /// <summary>The longest that a client waits for a reply; each draws its own timeout.</summary>
    public long TimeoutMaxMs { get; init; } = 8000;

    /// <summary>The database that all clients select.</summary>
    public int Database { get; init; }

    /// <summary>
    /// About how many bytes the <see cref="WorkloadKind.Cache"/> workload writes in a minute. Eviction happens only if maxmemory leaves less free memory than
    /// this.
    /// </summary>
    public int CacheBytes { get; init; } = 3 << 20;

    /// <summary>Clients also use commands of Redis 8.8 and Valkey 9.1.</summary>
    public bool HasNewerCommands { get; init; }

    /// <summary>The Redis version whose replies all nodes and the reference engine imitate.</summary>
    public RedisVersion RedisVersion { get; init; }

    /// <summary>The workload's feature names, by which <c>--with</c> selects simulations.</summary>
    public IEnumerable<string> Features =>
    [
        .. Kinds.Select(kind => kind.ToString()),
        .. ModuleKinds.Select(kind => kind.ToString()),
        .. ModuleKinds.Count > 0 ? (string[])["modules"] : [],
        .. HasSearch ? (string[])["search"] : [],
        .. HasProtectedQueue ? (string[])["protected-queue"] : [],
        .. HasFeed ? (string[])["feed"] : [],
        .. HasSharedTransactions ? (string[])["serializability"] : [],
        .. HasPlacementRules ? (string[])["placement-rules"] : [],
        HasNewerCommands ? "newer-commands" : "older-commands",
        RedisVersion.ToString(),
        .. DirectShare > 0 ? (string[])["direct-clients"] : [],
        .. TimeoutMaxMs >= 8000 ? (string[])["patient-clients"] : [],
    ];

    /// <summary>
    /// Draws a random workload. It leaves most kinds of client out, so that the others get enough requests to reach rare states (swarm testing).
    /// </summary>
    public static WorkloadOptions Draw(SimulationRandom random)
    {
        var share = random.Pick(0.15, 0.3, 0.6);

        // Every simulation includes one workload that writes often, and one whose keys no client touches while faults are injected.
        WorkloadKind[] always = [random.Pick(WorkloadKind.Strings, WorkloadKind.Lists, WorkloadKind.Transactions), WorkloadKind.ColdKeys];
        return new WorkloadOptions
        {
            Kinds = [.. Enum.GetValues<WorkloadKind>()
                .Where(kind => random.Chance(kind == WorkloadKind.HugeStream ? share / 10 : share) || always.Contains(kind))],
            RequestsPerSecond = (int)random.Between(35, 80),
            DirectShare = random.Pick(0, 0.3, 0.6),
            PipelineShare = random.Pick(0, 0.2, 0.5),
            TimeoutMaxMs = random.Pick(1500, 8000, 15_000),
            Database = random.Pick(0, 0, 0, 1),
        };
    }

    public override string ToString() =>
        $"{string.Join(',', Kinds)} requests/s={RequestsPerSecond} direct={DirectShare} pipelines={PipelineShare} timeout={TimeoutMaxMs}ms "
            + $"database={Database}{(HasNewerCommands ? $" newer-commands {RedisVersion}" : "")}"
        + (ModuleKinds.Count > 0 ? $" modules={string.Join(',', ModuleKinds)}" : "") + (HasSearch ? " search" : "")
        + (HasSharedTransactions ? " serializability" : "") + (HasPlacementRules ? " placement-rules" : "");
}
