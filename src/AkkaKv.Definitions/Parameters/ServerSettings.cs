using AkkaKv.Definitions.Table;
using AkkaKv.Platform;
using AkkaKv.Protocol;

namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// A server's current settings. Every setting can be read through its <see cref="Setting"/> definition. The settings that the engine needs while serving
/// commands are also plain properties, with Redis's defaults. The host sets their values before the engine starts.
/// </summary>
public sealed class ServerSettings : ISettingValues
{
    /// <summary>The longest key or string value, in bytes.</summary>
    public const int StringLengthMax = 512 * 1024 * 1024;

    /// <summary>The values of settings that have no property of their own. Replaced as a whole, so that any thread may read them.</summary>
    private volatile SettingValues _others = SettingValues.Defaults;

    /// <summary><c>requirepass</c>: the default user's password; empty for none.</summary>
    public string RequirePass { get; set; } = "";

    /// <summary>The initial users in ACL file format, one line "user NAME rules" each; each character is one byte.</summary>
    public string UserLines { get; init; } = "";

    /// <summary><c>aclfile</c>: the file that stores the ACL users; empty for none. Fixed when the server starts.</summary>
    public string AclFile { get; set; } = "";

    /// <summary><c>acllog-max-len</c>: how many refusals ACL LOG keeps.</summary>
    public long AclLogMaxLength { get; set; } = 128;

    /// <summary><c>acl-pubsub-default</c>: whether new users may use all channels.</summary>
    public bool AclAllChannelsByDefault { get; set; }

    /// <summary><c>enable-debug-command</c>: which clients may use DEBUG. Fixed when the server starts.</summary>
    public ProtectedFeatureAccess DebugCommand { get; set; } = ProtectedFeatureAccess.Yes;

    /// <summary><c>enable-protected-configs</c>: which clients may change file locations. Fixed when the server starts.</summary>
    public ProtectedFeatureAccess ProtectedConfigs { get; set; } = ProtectedFeatureAccess.No;

    /// <summary>The command table, with the names changed by <c>rename-command</c>. Fixed when the server starts.</summary>
    public CommandTable Commands { get; init; } = CommandTable.Default;

    /// <summary><c>redis-version</c>: the Redis version that the server reports. Fixed when the server starts.</summary>
    public RedisVersion RedisVersion { get; set; }

    /// <summary>Whether replies have the forms of Redis 8.8 instead of those of 7.0.</summary>
    public bool RepliesAsRedis8 => RedisVersion == RedisVersion.Redis88;

    /// <summary><c>databases</c>: the number of databases. Fixed when the server starts.</summary>
    public int Databases { get; set; } = 16;

    /// <summary>
    /// <c>hz</c>: how many times per second the host calls <c>EngineBackgroundTasks.Cron</c>. Clamped to 1 to 500, as in Redis.
    /// </summary>
    public int Hz { get; set => field = Math.Clamp(value, 1, 500); } = 10;

    /// <summary><c>maxclients</c>: the maximum number of client connections.</summary>
    public int MaxClients { get; set; } = 10000;

    /// <summary>The connections beyond <see cref="MaxClients"/> that are kept for the cluster's own use.</summary>
    public int ReservedConnections { get; set; } = 64;

    /// <summary><c>timeout</c>: the seconds after which an idle client is disconnected; 0 for never.</summary>
    public int IdleTimeoutSeconds { get; set; }

    /// <summary><c>protected-mode</c>: serves only local clients while the default user has no password.</summary>
    public bool ProtectedMode { get; set; } = true;

    /// <summary>Whether the default user currently needs no password. Safe to read from any thread.</summary>
    public bool DefaultUserNeedsNoPassword
    {
        get => Volatile.Read(ref field);
        internal set => Volatile.Write(ref field, value);
    } = true;

    /// <summary><c>tcp-keepalive</c>: period of probes on new connections in seconds; 0: none.</summary>
    public int TcpKeepaliveSeconds { get; set; } = 300;

    /// <summary><c>client-query-buffer-limit</c> in bytes: a client that sends more without ending its request is disconnected.</summary>
    public long QueryBufferLimit { get; set; } = 1024L * 1024 * 1024;

    /// <summary><c>maxmemory</c> in bytes; 0: no limit.</summary>
    public long MaxMemory { get; set; }

    /// <summary>What other shard copies leave of <see cref="MaxMemory"/>, here and at the replicas; <see cref="long.MaxValue"/> if there are none.</summary>
    public long SharedMemoryLimit { get; set; } = long.MaxValue;

    /// <summary>As <see cref="SharedMemoryLimit"/>, with only an equal part of the free memory.</summary>
    public long MemoryShare { get; set; } = long.MaxValue;

    /// <summary>How many shard copies on this machine share <see cref="MaxMemory"/>; at least 1.</summary>
    public int CopiesOnMachine { get; set; } = 1;

    /// <summary>The memory beyond which keys are evicted or writes are refused; 0: no limit.</summary>
    public long MemoryLimit => Math.Min(MaxMemory, SharedMemoryLimit);

    /// <summary>The limit that INFO shows, so that those of all shards add up to what the cluster can hold.</summary>
    public long ExpectedMemoryLimit => Math.Min(MaxMemory, MemoryShare);

    /// <summary><c>maxmemory-clients</c>: the memory limit for all clients together. The largest client is disconnected first.</summary>
    public ClientMemoryLimit MaxMemoryClients { get; set; }

    /// <summary><c>maxmemory-policy</c>: which keys are evicted at the memory limit.</summary>
    public EvictionPolicy MaxMemoryPolicy { get; set; } = EvictionPolicy.NoEviction;

    /// <summary><c>maxmemory-protected</c>: the keys that are never evicted.</summary>
    public EvictionProtection MaxMemoryProtected { get; set; } = EvictionProtection.None;

    /// <summary><c>feeds</c>: the change feeds.</summary>
    public FeedRules Feeds { get; set; } = FeedRules.None;

    /// <summary><c>maxmemory-samples</c>: how many keys per database LRU and LFU eviction sample to choose one key to evict.</summary>
    public int MaxMemorySamples { get; set; } = 5;

    /// <summary><c>maxmemory-eviction-tenacity</c>, 0 to 100: how long one command may evict. 10 is half a millisecond, and 100 is unlimited.</summary>
    public int MaxMemoryEvictionTenacity { get; set; } = 10;

    /// <summary><c>replica-ignore-maxmemory</c>: a replica leaves eviction to its master.</summary>
    public bool ReplicaIgnoreMaxMemory { get; set; } = true;

    /// <summary><c>lfu-log-factor</c>: the higher, the more uses it takes to raise a key's counter.</summary>
    public int LfuLogFactor { get; set; } = 10;

    /// <summary><c>lfu-decay-time</c>: minutes after which a key's counter is lowered by one; 0: never.</summary>
    public int LfuDecayMinutes { get; set; } = 1;

    /// <summary><c>proto-max-bulk-len</c> in bytes. It also limits string values, so it is capped at the store's maximum.</summary>
    public long ProtoMaxBulkLength { get; set => field = Math.Min(value, StringLengthMax); } = StringLengthMax;

    /// <summary><c>hll-sparse-max-bytes</c>: a sparse HyperLogLog that would become longer is made dense.</summary>
    public long HllSparseMaxBytes { get; set; } = 3000;

    /// <summary><c>replica-read-only</c>: whether a replica refuses writes from clients.</summary>
    public bool ReplicaReadOnly { get; set; } = true;

    /// <summary><c>replica-serve-stale-data</c>: whether a replica serves data while its link to the master is down.</summary>
    public bool ReplicaServeStaleData { get; set; } = true;

    /// <summary><c>replica-priority</c>: lower is promoted first, 0 never.</summary>
    public int ReplicaPriority { get; set; } = 100;

    /// <summary><c>cluster-replica-no-failover</c>: this node is never promoted automatically, whatever its priority.</summary>
    public bool IsNeverPromoted { get; set; }

    /// <summary>The priority by which the sentinels choose a replica to promote; 0 means never.</summary>
    /// <param name="isInCluster">Whether the server is part of a sharded cluster. If not, the cluster settings have no effect, as in Redis.</param>
    public int PromotionPriority(bool isInCluster) => isInCluster && IsNeverPromoted ? 0 : ReplicaPriority;

    /// <summary><c>cluster-require-full-coverage</c>: while one shard has no master, no other one serves either.</summary>
    public bool RequiresFullCoverage { get; set; } = true;

    /// <summary><c>cluster-allow-reads-when-down</c>: reads are served even while a shard has no master.</summary>
    public bool AllowsReadsWhenDown { get; set; }

    /// <summary><c>cluster-allow-pubsubshard-when-down</c>: shard channels are served even while a shard has no master.</summary>
    public bool AllowsPubSubWhenDown { get; set; } = true;

    /// <summary><c>cluster-preferred-endpoint-type</c>: the kind of address reported to cluster clients.</summary>
    public ClusterEndpointType PreferredEndpoint { get; set; }

    /// <summary><c>cluster-slot-stats-enabled</c>: the metrics that CLUSTER SLOT-STATS collects besides key counts.</summary>
    public SlotMetrics SlotMetrics { get; set; }

    /// <summary><c>import-mode</c>: nothing expires or is evicted, because a tool copies another server's data to this one.</summary>
    public bool ImportMode { get; set; }

    /// <summary>Whether the cluster is a primary or a standby. Only the catalog sets it.</summary>
    public StandbyRole Role { get; set; } = StandbyRole.None;

    /// <summary>Whether the node may have missed a change of the catalog.</summary>
    public bool IsCatalogUnchecked { get; set; }

    /// <summary>Whether this master's lease says that the cluster is in a pair, which the node's own catalog may not.</summary>
    public bool IsPairedAtSentinels { get; set; }

    /// <summary>Whether the cluster is in a pair, and the node may have missed a switch.</summary>
    public bool IsRoleInDoubt => IsCatalogUnchecked && (Role.Kind != StandbyRoleKind.None || IsPairedAtSentinels);

    /// <summary>Whether nothing expires or is evicted here, because another server decides that: in <c>import-mode</c>, and at a standby.</summary>
    public bool FollowsSource => ImportMode || Role.IsReadOnly || IsRoleInDoubt;

    /// <summary><c>replica-announced</c>: whether sentinels show this replica to clients.</summary>
    public bool ReplicaAnnounced { get; set; } = true;

    /// <summary><c>min-replicas-to-write</c>: how many replicas a master needs in order to accept writes; 0 disables the check.</summary>
    public int MinReplicasToWrite { get; set; }

    /// <summary><c>min-replicas-max-lag</c>: the maximum lag in seconds at which a replica counts for <c>min-replicas-to-write</c>.</summary>
    public int MinReplicasMaxLagSeconds { get; set; } = 10;

    /// <summary><c>lazyfree-lazy-expire</c>: expired keys are freed, and propagated, as by UNLINK instead of DEL.</summary>
    public bool LazyFreeLazyExpire { get; set; }

    /// <summary><c>activedefrag</c>: whether fragmented key memory is compacted.</summary>
    public bool ActiveDefrag { get; set; } = true;

    /// <summary><c>active-defrag-ignore-bytes</c>: the minimum waste in bytes at which defragmentation starts.</summary>
    public long ActiveDefragIgnoreBytes { get; set; } = 100 * 1024 * 1024;

    /// <summary><c>active-defrag-threshold-lower</c>: the wasted memory, in percent of used memory, at which defragmentation starts.</summary>
    public int ActiveDefragThresholdLower { get; set; } = 10;

    /// <summary>
    /// <c>active-defrag-threshold-upper</c>: the wasted memory, in percent of used memory, at which defragmentation runs with maximum effort.
    /// </summary>
    public int ActiveDefragThresholdUpper { get; set; } = 100;

    /// <summary>
    /// <c>active-defrag-cycle-min</c>: the percentage of time spent on defragmentation when fragmentation is at <c>active-defrag-threshold-lower</c>.
    /// </summary>
    public int ActiveDefragCycleMin { get; set; } = 1;

    /// <summary>
    /// <c>active-defrag-cycle-max</c>: the percentage of time spent on defragmentation when fragmentation is at <c>active-defrag-threshold-upper</c>.
    /// </summary>
    public int ActiveDefragCycleMax { get; set; } = 25;

    /// <summary><c>lazyfree-lazy-eviction</c>: evicted keys are freed, and propagated, as by UNLINK instead of DEL.</summary>
    public bool LazyFreeLazyEviction { get; set; }

    /// <summary><c>lazyfree-lazy-user-flush</c>: FLUSHALL and FLUSHDB default to ASYNC.</summary>
    public bool LazyFreeLazyUserFlush { get; set; }

    /// <summary><c>lazyfree-lazy-user-del</c>: DEL frees like UNLINK.</summary>
    public bool LazyFreeLazyUserDel { get; set; }

    /// <summary><c>slowlog-log-slower-than</c> in microseconds; negative: nothing is logged.</summary>
    public long SlowLogSlowerThanMicroseconds { get; set; } = 10000;

    /// <summary><c>slowlog-max-len</c>: the maximum number of slow log entries.</summary>
    public long SlowLogMaxLength { get; set; } = 128;

    /// <summary><c>commandlog-request-larger-than</c> in bytes; -1: nothing is logged.</summary>
    public long LargeRequestBytes { get; set; } = 1 << 20;

    /// <summary><c>commandlog-reply-larger-than</c> in bytes; -1: nothing is logged.</summary>
    public long LargeReplyBytes { get; set; } = 1 << 20;

    /// <summary><c>latency-monitor-threshold</c>: LATENCY records events that take at least this many milliseconds; 0 disables it.</summary>
    public long LatencyMonitorThresholdMs { get; set; }

    /// <summary><c>latency-tracking</c>: whether a latency histogram is kept for each command.</summary>
    public bool LatencyTracking { get; set; } = true;

    /// <summary><c>latency-tracking-info-percentiles</c>: the percentiles in INFO latencystats, 0 to 100.</summary>
    public double[] LatencyPercentiles { get; set; } = [50, 99, 99.9];

    /// <summary><c>tracking-table-max-keys</c>: the maximum number of keys that the server tracks for client-side caching; 0 for no limit.</summary>
    public long TrackingTableMaxKeys { get; set; } = 1_000_000;

    /// <summary><c>active-expire-effort</c>: the share of a busy server's time that expiry may use, from 1 (half) to 10 (three quarters).</summary>
    public int ActiveExpireEffort { get; set; } = 1;

    /// <summary>The size limits of compact encodings. Once the engine exists, the settings and the engine's store share this object.</summary>
    public EncodingLimits Encodings { get; internal set; } = new();

    /// <summary><c>notify-keyspace-events</c>: which keyspace events are published.</summary>
    public KeyspaceEvents NotifyKeyspaceEvents
    {
        get;
        set
        {
            field = value;
            NotifyKeyspaceEventsChanged?.Invoke();
        }
    }

    /// <summary><c>busy-reply-threshold</c> in milliseconds: after it other clients are answered BUSY while a script runs; 0 or less: never.</summary>
    public long BusyReplyThresholdMs { get; set; } = 5000;

    /// <summary>The Lua memory limit in bytes, for scripts and separately for functions. A script that exceeds it fails.</summary>
    public long ScriptMemoryLimit { get; set; } = 512L * 1024 * 1024;

    /// <summary>The memory of the process, which queries share with the data and a router.</summary>
    public MemoryBudget MemoryBudget { get; set; } = new();

    /// <summary>Raised after a change of <see cref="NotifyKeyspaceEvents"/>.</summary>
    internal event Action? NotifyKeyspaceEventsChanged;

    /// <summary>DEBUG SET-ACTIVE-EXPIRE: whether expired keys are removed in the background.</summary>
    public bool ActiveExpire { get; set; } = true;

    /// <summary>DEBUG PAUSE-CRON: whether periodic work is suspended, except for timeouts of blocked clients.</summary>
    public bool PausesCron { get; set; }

    /// <summary>DEBUG SET-SKIP-CHECKSUM-VALIDATION: whether RESTORE takes payloads with a wrong checksum.</summary>
    public bool SkipsPayloadChecksums { get; set; }

    /// <summary>DEBUG SET-DISABLE-DENY-SCRIPTS: whether scripts may call commands that are not allowed in them.</summary>
    public bool AllowsDeniedInScripts { get; set; }

    /// <summary>The secret with which routers authenticate; if it is empty, no router can. No command shows the secret.</summary>
    public RotatingSecret ClusterSecret { get; init; } = new(CurrentAndPreviousSecret.None);

    /// <summary>Answers CLIENT ROUTED SECRETS; null unless this is a machine of <c>akkakv start</c>.</summary>
    public Access.IMachineSecrets? MachineSecrets { get; set; }

    /// <summary>The configured address at which the cluster's other processes call this node.</summary>
    public HostPort AnnouncedAddress { get; set; } = new("", 0);

    /// <summary>Where the machines of the node's cluster are that have changed their addresses.</summary>
    public AddressBook Addresses { get; set; } = new();

    /// <inheritdoc/>
    public T Get<T>(Setting<T> setting)
        where T : notnull => setting.Property is { } property ? property.Get(this) : _others.Get(setting);

    /// <summary>Changes a setting's value without validating it or running its <see cref="SettingChangeHandlers"/>.</summary>
    public void Set<T>(Setting<T> setting, T value)
        where T : notnull
    {
        if (setting.Property is { } property)
        {
            property.Set(this, value);
        }
        else
        {
            _others = _others.With(setting, value);
        }
    }
}
