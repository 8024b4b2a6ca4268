using static AkkaKv.Definitions.Parameters.SettingTraits;
using static AkkaKv.Definitions.Parameters.SettingTypes;

namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// Defines each setting of a data node: its Redis name, type, default, traits and path in reference.conf, which documents it. CONFIG, the HOCON reader and the
/// code that translates or rewrites a redis.conf all use these definitions. CONFIG GET lists the settings in this order.
/// </summary>
/// <remarks>
/// Read a setting's value with, for example, <c>settings.Get(Setting.ShutdownTimeout)</c>. To react to a change, register with
/// <see cref="SettingChangeHandlers"/>. A value that the engine needs while it serves commands is stored in a property of <see cref="ServerSettings"/>; its
/// definition here names that property instead of giving a default.
/// </remarks>
public static class Setting
{
    /// <summary>All settings. Must be declared first, because each setting adds itself to this list.</summary>
    internal static readonly List<ConfigParameter> Rows = [];

    // Settings for the network and clients.
    public static readonly Setting<RedisVersion> ReportedVersion =
        Row("redis-version", OneOf(("7.0", RedisVersion.Redis70), ("8.8", RedisVersion.Redis88)), s => s.RedisVersion, (s, v) => s.RedisVersion = v,
            "akkakv.redis-version", Fixed);
    public static readonly Setting<string> Bind = Row("bind", Addresses, "", "akkakv.gateway.host", Fixed | SeveralWords);
    public static readonly Setting<int> Port = Row("port", PortNumber, 6379, "akkakv.gateway.port", Fixed);
    public static readonly Setting<string> UnixSocket = Row("unixsocket", AnyText, "", "akkakv.gateway.unix-socket", Fixed);
    public static readonly Setting<int> UnixSocketPermissions = Row("unixsocketperm", Permissions, 0, "akkakv.gateway.unix-socket-permissions", Fixed);
    public static readonly Setting<string> UnixSocketGroup = Row("unixsocketgroup", AnyText, "", "akkakv.gateway.unix-socket-group", Fixed);
    public static readonly Setting<TimeSpan> IdleTimeout =
        Row("timeout", Seconds(0), s => TimeSpan.FromSeconds(s.IdleTimeoutSeconds), (s, v) => s.IdleTimeoutSeconds = (int)v.TotalSeconds,
            "akkakv.gateway.idle-timeout");
    public static readonly Setting<TimeSpan> TcpKeepalive =
        Row("tcp-keepalive", Seconds(0), s => TimeSpan.FromSeconds(s.TcpKeepaliveSeconds), (s, v) => s.TcpKeepaliveSeconds = (int)v.TotalSeconds,
            "akkakv.gateway.tcp-keepalive");
    public static readonly Setting<int> TcpBacklog = Row("tcp-backlog", Integer(0), 511, "akkakv.gateway.backlog", Fixed);
    public static readonly Setting<int> IoThreads = Row("io-threads", Integer(1, 128), 1, "akkakv.gateway.io-threads", Fixed);
    public static readonly Setting<long> MaxClients =
        Row("maxclients", Number(1, uint.MaxValue), s => s.MaxClients, (s, v) => s.MaxClients = int.CreateSaturating(v), "akkakv.gateway.max-clients");
    public static readonly Setting<bool> ProtectedMode = Row(
        "protected-mode", YesNo, s => s.ProtectedMode, (s, v) => s.ProtectedMode = v, "akkakv.gateway.protected-mode");
    public static readonly Setting<string> ClientOutputBufferLimit =
        Row("client-output-buffer-limit", ClientOutputLimits.Type, ClientOutputLimits.Default, "akkakv.gateway.output-buffer-limit", SeveralWords);
    public static readonly Setting<long> QueryBufferLimit =
        Row("client-query-buffer-limit", Size(1 << 20), s => s.QueryBufferLimit, (s, v) => s.QueryBufferLimit = v, "akkakv.gateway.query-buffer-limit");
    public static readonly Setting<long> ProtoMaxBulkLength =
        Row("proto-max-bulk-len", Size(1 << 20), s => s.ProtoMaxBulkLength, (s, v) => s.ProtoMaxBulkLength = v, "akkakv.gateway.max-bulk-length");
    public static readonly Setting<ProtectedFeatureAccess> DebugCommand =
        Row("enable-debug-command", ProtectedActionChoice, s => s.DebugCommand, (s, v) => s.DebugCommand = v, "akkakv.gateway.enable-debug-command", Fixed);
    public static readonly Setting<ProtectedFeatureAccess> ProtectedConfigs =
        Row("enable-protected-configs", ProtectedActionChoice, s => s.ProtectedConfigs, (s, v) => s.ProtectedConfigs = v,
            "akkakv.gateway.enable-protected-configs", Fixed);
    public static readonly Setting<string> RequirePass = Row(
        "requirepass", SecretText, s => s.RequirePass, (s, v) => s.RequirePass = v, "akkakv.gateway.password", Password);
    public static readonly Setting<string> AclFile = Row(
        "aclfile", AnyText, s => s.AclFile, (s, v) => s.AclFile = v, "akkakv.gateway.acl-file", Fixed | PerNode | EmptyIsValue);
    public static readonly Setting<bool> HasRedisAclCategories =
        Row("acl-categories", OneOf(("akkakv", false), ("redis", true)), false, "akkakv.gateway.acl-categories", Fixed);
    public static readonly Setting<long> AclLogMaxLength = Row("acllog-max-len", Number(0), s => s.AclLogMaxLength, (s, v) => s.AclLogMaxLength = v);
    public static readonly Setting<bool> AclAllChannelsByDefault =
        Row("acl-pubsub-default", OneOf(("allchannels", true), ("resetchannels", false)), s => s.AclAllChannelsByDefault,
            (s, v) => s.AclAllChannelsByDefault = v);

    // Settings for TLS.
    public static readonly Setting<int> TlsPort = Row("tls-port", PortNumber, 0, "akkakv.gateway.tls-port", Fixed);
    public static readonly Setting<bool> TlsReplication = Row("tls-replication", YesNo, false, "akkakv.replication.tls");
    public static readonly Setting<string> TlsCertFile = Row("tls-cert-file", AnyText, "", "akkakv.tls.cert-file", PerNode);
    public static readonly Setting<string> TlsKeyFile = Row("tls-key-file", AnyText, "", "akkakv.tls.key-file", PerNode);
    public static readonly Setting<string> TlsKeyPassword = Row("tls-key-file-pass", SecretText, "", "akkakv.tls.key-password", PerNode | Password | Secret);
    public static readonly Setting<string> TlsClientCertFile = Row("tls-client-cert-file", AnyText, "", "akkakv.tls.client-cert-file", PerNode);
    public static readonly Setting<string> TlsClientKeyFile = Row("tls-client-key-file", AnyText, "", "akkakv.tls.client-key-file", PerNode);
    public static readonly Setting<string> TlsClientKeyPassword = Row(
        "tls-client-key-file-pass", SecretText, "", "akkakv.tls.client-key-password", PerNode | Password | Secret);
    public static readonly Setting<string> TlsCaFile = Row("tls-ca-cert-file", AnyText, "", "akkakv.tls.ca-file", PerNode);
    public static readonly Setting<string> TlsCaDir = Row("tls-ca-cert-dir", AnyText, "", "akkakv.tls.ca-dir", PerNode);
    public static readonly Setting<string> TlsAuthClients = Row("tls-auth-clients", ClientAuth, "yes", "akkakv.tls.auth-clients");
    public static readonly Setting<string> TlsAuthClientsUser = Row("tls-auth-clients-user", Word("CN", "URI", "off"), "off", "akkakv.tls.auth-clients-user");
    public static readonly Setting<string> TlsProtocols = Row("tls-protocols", AnyText, "", "akkakv.tls.protocols");
    public static readonly Setting<string> TlsCiphers = Row("tls-ciphers", AnyText, "", "akkakv.tls.ciphers");
    public static readonly Setting<string> TlsCipherSuites = Row("tls-ciphersuites", AnyText, "", "akkakv.tls.ciphersuites");
    public static readonly Setting<bool> TlsSessionCaching = Row("tls-session-caching", YesNo, true, "akkakv.tls.session-caching");
    public static readonly Setting<int> TlsReloadSeconds = Row("tls-auto-reload-interval", Integer(0), 0, traits: NoEffect);

    // Settings for databases, memory limits and keyspace events.
    public static readonly Setting<int> Databases =
        Row("databases", Integer(1) with { Read = (source, path) => source.Whole(path, 1, 16384) }, s => s.Databases, (s, v) => s.Databases = v,
            "akkakv.keyspace.databases", Fixed);
    public static readonly Setting<long> MaxMemory = Row("maxmemory", MemoryLimit, s => s.MaxMemory, (s, v) => s.MaxMemory = v, "akkakv.keyspace.max-memory");
    public static readonly Setting<ClientMemoryLimit> MaxMemoryClients =
        Row("maxmemory-clients", ClientMemory, s => s.MaxMemoryClients, (s, v) => s.MaxMemoryClients = v, "akkakv.keyspace.max-client-memory");
    public static readonly Setting<EvictionPolicy> MaxMemoryPolicy =
        Row("maxmemory-policy", EvictionPolicies, s => s.MaxMemoryPolicy, (s, v) => s.MaxMemoryPolicy = v, "akkakv.keyspace.eviction.policy");
    public static readonly Setting<EvictionProtection> MaxMemoryProtected =
        Row("maxmemory-protected", ProtectionRules, s => s.MaxMemoryProtected, (s, v) => s.MaxMemoryProtected = v, "akkakv.keyspace.eviction.protected");
    public static readonly Setting<FeedRules> Feeds = Row("feeds", FeedList, s => s.Feeds, (s, v) => s.Feeds = v, "akkakv.keyspace.feeds");
    public static readonly Setting<int> MaxMemorySamples = Row(
        "maxmemory-samples", Integer(1), s => s.MaxMemorySamples, (s, v) => s.MaxMemorySamples = v, "akkakv.keyspace.eviction.samples");
    public static readonly Setting<int> MaxMemoryEvictionTenacity =
        Row("maxmemory-eviction-tenacity", Integer(0, 100), s => s.MaxMemoryEvictionTenacity, (s, v) => s.MaxMemoryEvictionTenacity = v,
            "akkakv.keyspace.eviction.tenacity");
    public static readonly Setting<int> LfuLogFactor = Row(
        "lfu-log-factor", Integer(0), s => s.LfuLogFactor, (s, v) => s.LfuLogFactor = v, "akkakv.keyspace.eviction.lfu-log-factor");
    public static readonly Setting<TimeSpan> LfuDecayTime =
        Row("lfu-decay-time", Minutes(0), s => TimeSpan.FromMinutes(s.LfuDecayMinutes), (s, v) => s.LfuDecayMinutes = (int)v.TotalMinutes,
            "akkakv.keyspace.eviction.lfu-decay-time");
    public static readonly Setting<bool> ActiveDefrag = Row(
        "activedefrag", YesNo, s => s.ActiveDefrag, (s, v) => s.ActiveDefrag = v, "akkakv.keyspace.active-defrag");
    public static readonly Setting<long> ActiveDefragIgnoreBytes = Row(
        "active-defrag-ignore-bytes", Size(1), s => s.ActiveDefragIgnoreBytes, (s, v) => s.ActiveDefragIgnoreBytes = v);
    public static readonly Setting<int> ActiveDefragThresholdLower =
        Row("active-defrag-threshold-lower", Integer(0, 1000), s => s.ActiveDefragThresholdLower, (s, v) => s.ActiveDefragThresholdLower = v);
    public static readonly Setting<int> ActiveDefragThresholdUpper =
        Row("active-defrag-threshold-upper", Integer(0, 1000), s => s.ActiveDefragThresholdUpper, (s, v) => s.ActiveDefragThresholdUpper = v);
    public static readonly Setting<int> ActiveDefragCycleMin = Row(
        "active-defrag-cycle-min", Integer(1, 99), s => s.ActiveDefragCycleMin, (s, v) => s.ActiveDefragCycleMin = v);
    public static readonly Setting<int> ActiveDefragCycleMax = Row(
        "active-defrag-cycle-max", Integer(1, 99), s => s.ActiveDefragCycleMax, (s, v) => s.ActiveDefragCycleMax = v);
    public static readonly Setting<bool> LazyFreeLazyEviction = Row(
        "lazyfree-lazy-eviction", YesNo, s => s.LazyFreeLazyEviction, (s, v) => s.LazyFreeLazyEviction = v);
    public static readonly Setting<long> HllSparseMaxBytes = Row("hll-sparse-max-bytes", Size(0), s => s.HllSparseMaxBytes, (s, v) => s.HllSparseMaxBytes = v);
    public static readonly Setting<bool> LazyFreeLazyExpire = Row("lazyfree-lazy-expire", YesNo, s => s.LazyFreeLazyExpire, (s, v) => s.LazyFreeLazyExpire = v);
    public static readonly Setting<bool> LazyFreeLazyUserDel = Row(
        "lazyfree-lazy-user-del", YesNo, s => s.LazyFreeLazyUserDel, (s, v) => s.LazyFreeLazyUserDel = v);
    public static readonly Setting<bool> LazyFreeLazyUserFlush = Row(
        "lazyfree-lazy-user-flush", YesNo, s => s.LazyFreeLazyUserFlush, (s, v) => s.LazyFreeLazyUserFlush = v);
    public static readonly Setting<KeyspaceEvents> NotifyKeyspaceEvents =
        Row("notify-keyspace-events", EventLetters, s => s.NotifyKeyspaceEvents, (s, v) => s.NotifyKeyspaceEvents = v, traits: EmptyIsValue);
    public static readonly Setting<int> ActiveExpireEffort = Row(
        "active-expire-effort", Integer(1, 10), s => s.ActiveExpireEffort, (s, v) => s.ActiveExpireEffort = v);
    public static readonly Setting<long> TrackingTableMaxKeys = Row(
        "tracking-table-max-keys", Number(0), s => s.TrackingTableMaxKeys, (s, v) => s.TrackingTableMaxKeys = v);

    // Settings for the size limits of compact encodings.
    public static readonly Setting<long> HashMaxListpackEntries =
        Row("hash-max-listpack-entries", Number(0), s => s.Encodings.HashMaxListpackEntries, (s, v) => s.Encodings.HashMaxListpackEntries = v,
            alias: "hash-max-ziplist-entries");
    public static readonly Setting<long> HashMaxListpackValue =
        Row("hash-max-listpack-value", Size(0), s => s.Encodings.HashMaxListpackValue, (s, v) => s.Encodings.HashMaxListpackValue = v,
            alias: "hash-max-ziplist-value");
    public static readonly Setting<long> SetMaxIntsetEntries = Row(
        "set-max-intset-entries", Number(0), s => s.Encodings.SetMaxIntsetEntries, (s, v) => s.Encodings.SetMaxIntsetEntries = v);
    public static readonly Setting<long> SetMaxListpackEntries =
        Row("set-max-listpack-entries", Number(0), s => s.Encodings.SetMaxListpackEntries, (s, v) => s.Encodings.SetMaxListpackEntries = v);
    public static readonly Setting<long> SetMaxListpackValue = Row(
        "set-max-listpack-value", Number(0), s => s.Encodings.SetMaxListpackValue, (s, v) => s.Encodings.SetMaxListpackValue = v);
    public static readonly Setting<long> ZsetMaxListpackEntries =
        Row("zset-max-listpack-entries", Number(0), s => s.Encodings.ZsetMaxListpackEntries, (s, v) => s.Encodings.ZsetMaxListpackEntries = v,
            alias: "zset-max-ziplist-entries");
    public static readonly Setting<long> ZsetMaxListpackValue =
        Row("zset-max-listpack-value", Size(0), s => s.Encodings.ZsetMaxListpackValue, (s, v) => s.Encodings.ZsetMaxListpackValue = v,
            alias: "zset-max-ziplist-value");
    public static readonly Setting<int> ListMaxListpackSize =
        Row("list-max-listpack-size", Integer(int.MinValue), s => s.Encodings.ListMaxListpackSize, (s, v) => s.Encodings.ListMaxListpackSize = v,
            alias: "list-max-ziplist-size");
    public static readonly Setting<long> StreamNodeMaxBytes = Row(
        "stream-node-max-bytes", Size(0), s => s.Encodings.StreamNodeMaxBytes, (s, v) => s.Encodings.StreamNodeMaxBytes = v);
    public static readonly Setting<long> StreamNodeMaxEntries =
        Row("stream-node-max-entries", Number(0), s => s.Encodings.StreamNodeMaxEntries, (s, v) => s.Encodings.StreamNodeMaxEntries = v);

    // Settings for the default idempotency limits of new streams, which XADD's IDMP option uses.
    public static readonly Setting<int> StreamIdmpDurationSeconds = Row("stream-idmp-duration", Integer(1, 86_400), 100);
    public static readonly Setting<int> StreamIdmpMaxSize = Row("stream-idmp-maxsize", Integer(1, 10_000), 100);

    // Settings for search: the query timeout (0 for none), and the defaults and limits of queries.
    public static readonly Setting<int> SearchTimeoutMs = Row("search-timeout", Integer(0), 10_000);
    public static readonly Setting<int> SearchDefaultDialect = Row("search-default-dialect", Integer(1, 4), 1);
    public static readonly Setting<Scorer> SearchDefaultScorer = Row("search-default-scorer", SearchParameters.Scorers, Scorer.Bm25Std);
    public static readonly Setting<long> SearchResultsMax = Row("search-max-search-results", SearchParameters.ResultLimit, QuerySettings.SearchResultsDefault);
    public static readonly Setting<long> SearchAggregateResultsMax = Row("search-max-aggregate-results", SearchParameters.ResultLimit, QuerySettings.Unlimited);
    public static readonly Setting<long> SearchCursorIdleMaxMs = Row("search-cursor-max-idle", Number(1), QuerySettings.CursorIdleDefaultMs);
    public static readonly Setting<long> SearchIndexCursorsMax = Row("search-index-cursor-limit", Number(0), QuerySettings.CursorsMax);

    // Settings for the defaults of new Bloom and cuckoo filters, and for the number of sub-filters at which a cuckoo filter accepts no more items.
    public static readonly Setting<double> BloomErrorRate = Row("bf-error-rate", Probability, 0.01);
    public static readonly Setting<int> BloomCapacity = Row("bf-initial-size", Integer(1, BloomAndCuckooLimits.CapacityMax), 100);
    public static readonly Setting<int> BloomExpansion = Row("bf-expansion-factor", Integer(0, BloomAndCuckooLimits.ExpansionMax), 2);
    public static readonly Setting<int> CuckooBucketSize = Row("cf-bucket-size", Integer(1, BloomAndCuckooLimits.BucketSizeMax), 2);
    public static readonly Setting<int> CuckooCapacity = Row("cf-initial-size", Integer(2, BloomAndCuckooLimits.CapacityMax), 1024);
    public static readonly Setting<int> CuckooIterationsMax = Row("cf-max-iterations", Integer(1, ushort.MaxValue), 20);
    public static readonly Setting<int> CuckooExpansion = Row("cf-expansion-factor", Integer(0, BloomAndCuckooLimits.ExpansionMax), 1);
    public static readonly Setting<int> CuckooLayersMax = Row("cf-max-expansions", Integer(1, 65_536), 32);

    // Settings for the defaults of new time series.
    public static readonly Setting<long> SeriesRetention = Row("ts-retention-policy", Number(0), 0);
    public static readonly Setting<string> SeriesDuplicatePolicy = Row("ts-duplicate-policy", Word("block", "first", "last", "min", "max", "sum"), "block");
    public static readonly Setting<string> SeriesEncoding = Row("ts-encoding", Word("compressed", "uncompressed"), "compressed");
    public static readonly Setting<int> SeriesChunkBytes = Row("ts-chunk-size-bytes", TimeSeriesSettingTypes.ChunkBytes, 4096);
    public static readonly Setting<long> SeriesIgnoredTime = Row("ts-ignore-max-time-diff", Number(0), 0);
    public static readonly Setting<double> SeriesIgnoredDifference = Row("ts-ignore-max-val-diff", TimeSeriesSettingTypes.Difference, 0);

    // Settings for Lua scripts.
    public static readonly Setting<long> BusyReplyThresholdMs =
        Row("busy-reply-threshold", Number(0), s => s.BusyReplyThresholdMs, (s, v) => s.BusyReplyThresholdMs = v, alias: "lua-time-limit");
    public static readonly Setting<long> ScriptMemoryLimit =
        Row("script-memory-limit", Size(1 << 20), s => s.ScriptMemoryLimit, (s, v) => s.ScriptMemoryLimit = v, "akkakv.keyspace.script-memory-limit",
            Fixed | HoconOnly);

    // Settings for persistence.
    public static readonly Setting<string> Save = Row("save", SavePointList, "", "akkakv.persistence.save", SeveralWords | AlwaysWritten);
    public static readonly Setting<bool> AppendOnly = Row("appendonly", YesNo, false, "akkakv.persistence.appendonly");
    public static readonly Setting<FsyncPolicy> AppendFsync =
        Row("appendfsync", OneOf(("everysec", FsyncPolicy.EverySecond), ("always", FsyncPolicy.Always), ("no", FsyncPolicy.No)), FsyncPolicy.EverySecond,
            "akkakv.persistence.appendfsync");
    public static readonly Setting<string> AppendFileName =
        Row("appendfilename", FileName("appendfilename can't be a path, just a filename", "appendfilename can't be empty"), "appendonly.aof",
            "akkakv.persistence.appendfilename", Fixed | EmptyIsValue);
    public static readonly Setting<string> AppendDirName =
        Row("appenddirname", FileName("appenddirname can't be a path, just a dirname", "appenddirname can't be empty"), "appendonlydir",
            "akkakv.persistence.appenddirname", Fixed | EmptyIsValue);
    public static readonly Setting<bool> NoFsyncOnRewrite = Row("no-appendfsync-on-rewrite", YesNo, false, "akkakv.persistence.no-appendfsync-on-rewrite");
    public static readonly Setting<int> AofRewritePercentage = Row(
        "auto-aof-rewrite-percentage", Integer(0), 100, "akkakv.persistence.auto-aof-rewrite-percentage");
    public static readonly Setting<long> AofRewriteMinSize = Row(
        "auto-aof-rewrite-min-size", Size(0), 64 << 20, "akkakv.persistence.auto-aof-rewrite-min-size");
    public static readonly Setting<bool> AofLoadTruncated = Row("aof-load-truncated", YesNo, true, "akkakv.persistence.aof-load-truncated");
    public static readonly Setting<bool> AofTimestamps = Row("aof-timestamp-enabled", YesNo, false, "akkakv.persistence.aof-timestamp-enabled");
    public static readonly Setting<string> Dir = Row("dir", AnyText, "", traits: Protected | PerNode | AlwaysWritten);
    public static readonly Setting<string> DbFileName =
        Row("dbfilename", FileName("dbfilename can't be a path, just a filename"), "dump.rdb", "akkakv.persistence.dbfilename",
            Protected | PerNode | EmptyIsValue);
    public static readonly Setting<bool> RdbCompression = Row("rdbcompression", YesNo, true, "akkakv.persistence.rdbcompression");
    public static readonly Setting<bool> RdbChecksum = Row("rdbchecksum", YesNo, true, "akkakv.persistence.rdbchecksum", Fixed);
    public static readonly Setting<bool> StopWritesOnSaveError = Row(
        "stop-writes-on-bgsave-error", YesNo, true, "akkakv.persistence.stop-writes-on-bgsave-error");
    public static readonly Setting<string> ShutdownOnSigterm = Row(
        "shutdown-on-sigterm", ShutdownOnSignal.Type, ShutdownOnSignal.Default, traits: SeveralWords);
    public static readonly Setting<string> ShutdownOnSigint = Row("shutdown-on-sigint", ShutdownOnSignal.Type, ShutdownOnSignal.Default, traits: SeveralWords);
    public static readonly Setting<TimeSpan> ShutdownTimeout = Row("shutdown-timeout", Seconds(0), TimeSpan.FromSeconds(10));

    // Settings for replication and the cluster.
    public static readonly Setting<bool> ReplicaReadOnly =
        Row("replica-read-only", YesNo, s => s.ReplicaReadOnly, (s, v) => s.ReplicaReadOnly = v, "akkakv.replication.read-only", alias: "slave-read-only");
    public static readonly Setting<bool> ReplicaIgnoreMaxMemory =
        Row("replica-ignore-maxmemory", YesNo, s => s.ReplicaIgnoreMaxMemory, (s, v) => s.ReplicaIgnoreMaxMemory = v, "akkakv.replication.ignore-max-memory",
            alias: "slave-ignore-maxmemory");
    public static readonly Setting<bool> ReplicaServeStaleData =
        Row("replica-serve-stale-data", YesNo, s => s.ReplicaServeStaleData, (s, v) => s.ReplicaServeStaleData = v, "akkakv.replication.serve-stale-data",
            alias: "slave-serve-stale-data");
    public static readonly Setting<int> ReplicaPriority =
        Row("replica-priority", Integer(0), s => s.ReplicaPriority, (s, v) => s.ReplicaPriority = v, "akkakv.replication.priority", PerNode,
            alias: "slave-priority");
    public static readonly Setting<bool> IsNeverPromoted =
        Row("cluster-replica-no-failover", YesNo, s => s.IsNeverPromoted, (s, v) => s.IsNeverPromoted = v, alias: "cluster-slave-no-failover");
    public static readonly Setting<bool> RequiresFullCoverage = Row(
        "cluster-require-full-coverage", YesNo, s => s.RequiresFullCoverage, (s, v) => s.RequiresFullCoverage = v);
    public static readonly Setting<bool> AllowsReadsWhenDown = Row(
        "cluster-allow-reads-when-down", YesNo, s => s.AllowsReadsWhenDown, (s, v) => s.AllowsReadsWhenDown = v);
    public static readonly Setting<bool> AllowsPubSubWhenDown = Row(
        "cluster-allow-pubsubshard-when-down", YesNo, s => s.AllowsPubSubWhenDown, (s, v) => s.AllowsPubSubWhenDown = v);
    public static readonly Setting<ClusterEndpointType> PreferredEndpoint =
        Row("cluster-preferred-endpoint-type", OneOf(("ip", ClusterEndpointType.Ip), ("hostname", ClusterEndpointType.Hostname),
            ("unknown-endpoint", ClusterEndpointType.Unknown)), s => s.PreferredEndpoint, (s, v) => s.PreferredEndpoint = v);
    public static readonly Setting<string> ClusterAnnounceHostname = Row(
        "cluster-announce-hostname", CheckedText(PreferredEndpointSelector.CheckHostname), "", traits: PerNode);
    public static readonly Setting<SlotMetrics> ClusterSlotStats =
        Row("cluster-slot-stats-enabled", SlotMetricsSetting.Type, s => s.SlotMetrics, (s, v) => s.SlotMetrics = v, traits: SeveralWords);
    public static readonly Setting<long> ClusterNodeTimeoutMs = Row("cluster-node-timeout", Number(0), 15_000);
    public static readonly Setting<bool> ReplicaAnnounced = Row("replica-announced", YesNo, s => s.ReplicaAnnounced, (s, v) => s.ReplicaAnnounced = v);
    public static readonly Setting<string> ReplicaAnnounceHost = Row(
        "replica-announce-ip", AnyText, "", "akkakv.replication.announce-host", PerNode, alias: "slave-announce-ip");
    public static readonly Setting<int> ReplicaAnnouncePort = Row(
        "replica-announce-port", PortNumber, 0, "akkakv.replication.announce-port", PerNode, alias: "slave-announce-port");
    public static readonly Setting<int> MinReplicasToWrite =
        Row("min-replicas-to-write", Integer(0), s => s.MinReplicasToWrite, (s, v) => s.MinReplicasToWrite = v, "akkakv.replication.min-replicas-to-write",
            alias: "min-slaves-to-write");
    public static readonly Setting<TimeSpan> MinReplicasMaxLag =
        Row("min-replicas-max-lag", Seconds(0), s => TimeSpan.FromSeconds(s.MinReplicasMaxLagSeconds),
            (s, v) => s.MinReplicasMaxLagSeconds = (int)v.TotalSeconds, "akkakv.replication.min-replicas-max-lag", alias: "min-slaves-max-lag");
    public static readonly Setting<string> SourceAddress = Row("bind-source-addr", AnyText, "", "akkakv.replication.source-address", PerNode);
    public static readonly Setting<string> MasterPassword = Row(
        "masterauth", SecretText, "", "akkakv.replication.master-password", Password, alias: "primaryauth");
    public static readonly Setting<string> MasterUser = Row("masteruser", AnyText, "", "akkakv.replication.master-user", Password, alias: "primaryuser");
    public static readonly Setting<TimeSpan> ReplTimeout = Row(
        "repl-timeout", Seconds(1, shortestMs: 200), TimeSpan.FromSeconds(60), "akkakv.replication.timeout");
    public static readonly Setting<TimeSpan> ReplPingPeriod =
        Row("repl-ping-replica-period", Seconds(1, shortestMs: 100), TimeSpan.FromSeconds(10), "akkakv.replication.ping-period",
            alias: "repl-ping-slave-period");
    public static readonly Setting<long> ReplBacklogSize = Row("repl-backlog-size", Size(1), 1 << 20, "akkakv.replication.backlog-size");
    public static readonly Setting<long> ReplBacklogTtlSeconds = Row("repl-backlog-ttl", Number(0), 3600);
    public static readonly Setting<TimeSpan> FullSyncDelay = Row("repl-diskless-sync-delay", Seconds(0), TimeSpan.Zero, "akkakv.replication.full-sync-delay");
    public static readonly Setting<int> FullSyncReplicas = Row("repl-diskless-sync-max-replicas", Integer(0), 0, "akkakv.replication.full-sync-replicas");
    public static readonly Setting<bool> AssumeNewestRedis = Row("repl-assume-newest-redis", YesNo, false, "akkakv.replication.assume-newest-redis");
    public static readonly Setting<bool> ImportMode = Row("import-mode", YesNo, s => s.ImportMode, (s, v) => s.ImportMode = v, traits: PerShard);
    public static readonly Setting<string> ReplicaOf =
        Row("replicaof", MasterAddress, "", "akkakv.replication.replicaof", Fixed | PerNode | SeveralWords | AlwaysWritten, alias: "slaveof");
    public static readonly Setting<string> QuorumNodes = Row("quorum-nodes", NodeList, "", "akkakv.replication.quorum.nodes", PerShard);
    public static readonly Setting<TimeSpan> QuorumReplyTimeout =
        Row("quorum-reply-timeout", Milliseconds(100, 3_600_000), TimeSpan.FromSeconds(10), "akkakv.replication.quorum.reply-timeout");
    public static readonly Setting<bool> QuorumResumeAfterPowerLoss =
        Row("quorum-resume-after-power-loss", YesNo, false, "akkakv.replication.quorum.resume-after-power-loss", Fixed);
    public static readonly Setting<bool> SplitOnNeed = Row("split-on-need", YesNo, false, "akkakv.sentinel.split-on-need", Fixed);

    // Settings for logging and monitoring.
    public static readonly Setting<string> LogLevel = Row("loglevel", LogLevels, "notice", "akkakv.log.level");
    public static readonly Setting<string> LogFile = Row("logfile", AnyText, "", "akkakv.log.file", Fixed | PerNode | EmptyIsValue);
    public static readonly Setting<bool> SyslogEnabled = Row("syslog-enabled", YesNo, false, "akkakv.log.syslog.enabled", Fixed);
    public static readonly Setting<string> SyslogIdent = Row("syslog-ident", AnyText, "redis", "akkakv.log.syslog.ident", Fixed | EmptyIsValue);
    public static readonly Setting<string> SyslogFacility =
        Row("syslog-facility", Word("user", "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7"), "local0",
            "akkakv.log.syslog.facility", Fixed);
    public static readonly Setting<long> SlowLogSlowerThanMicroseconds =
        Row("slowlog-log-slower-than", Number(-1), s => s.SlowLogSlowerThanMicroseconds, (s, v) => s.SlowLogSlowerThanMicroseconds = v,
            alias: "commandlog-execution-slower-than");
    public static readonly Setting<long> SlowLogMaxLength =
        Row("slowlog-max-len", Number(0), s => s.SlowLogMaxLength, (s, v) => s.SlowLogMaxLength = v, alias: "commandlog-slow-execution-max-len");
    public static readonly Setting<int> SlowLogEntryMaxArguments = Row("slowlog-entry-max-argc", Integer(2), 32);
    public static readonly Setting<long> SlowLogEntryMaxStringLength = Row("slowlog-entry-max-string-len", Number(1), 128);
    public static readonly Setting<long> LargeRequestBytes = Row(
        "commandlog-request-larger-than", Number(-1), s => s.LargeRequestBytes, (s, v) => s.LargeRequestBytes = v);
    public static readonly Setting<long> LargeRequestLogMaxLength = Row("commandlog-large-request-max-len", Number(0), 128);
    public static readonly Setting<long> LargeReplyBytes = Row(
        "commandlog-reply-larger-than", Number(-1), s => s.LargeReplyBytes, (s, v) => s.LargeReplyBytes = v);
    public static readonly Setting<long> LargeReplyLogMaxLength = Row("commandlog-large-reply-max-len", Number(0), 128);
    public static readonly Setting<long> LatencyMonitorThresholdMs = Row(
        "latency-monitor-threshold", Number(0), s => s.LatencyMonitorThresholdMs, (s, v) => s.LatencyMonitorThresholdMs = v);
    public static readonly Setting<bool> LatencyTracking = Row("latency-tracking", YesNo, s => s.LatencyTracking, (s, v) => s.LatencyTracking = v);
    public static readonly Setting<double[]> LatencyPercentiles =
        Row("latency-tracking-info-percentiles", Percentiles, s => s.LatencyPercentiles, (s, v) => s.LatencyPercentiles = v,
            traits: SeveralWords | AlwaysWritten);
    public static readonly Setting<string> AvailabilityZone = Row("availability-zone", ZoneName, "", "akkakv.zone", PerNode);
    public static readonly Setting<bool> ClusterEnabled = Row("cluster-enabled", YesNo, false, traits: Fixed);
    public static readonly Setting<int> Hz = Row("hz", Integer(0), s => s.Hz, (s, v) => s.Hz = v, "akkakv.keyspace.hz");

    private static Setting<T> Row<T>(string name, SettingType<T> type, T byDefault, string? path = null, SettingTraits traits = None, string? alias = null)
        where T : notnull => Add(new Setting<T>(name, type, () => byDefault, path, traits, alias));

    private static Setting<T> Row<T>(
        string name, SettingType<T> type, Func<ServerSettings, T> get, Action<ServerSettings, T> set, string? path = null, SettingTraits traits = None,
        string? alias = null)
        where T : notnull => Add(new Setting<T>(name, type, () => get(new ServerSettings()), path, traits, alias) { Property = (get, set) });

    private static Setting<T> Add<T>(Setting<T> row)
        where T : notnull
    {
        Rows.Add(row);
        return row;
    }
}
