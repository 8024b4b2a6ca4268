using System.Globalization;
using static AkkaKv.Commands.Parameters.ConfigParameter;
using static AkkaKv.Commands.Parameters.HeldParameters;

namespace AkkaKv.Commands.Parameters;

/// <summary>
/// The parameters that CONFIG knows: those the engine obeys, those that only the host does, which it learns of through
/// <see cref="Hosting.IServerControl.ApplySetting"/>, and those of Redis that have no effect here (<see cref="ParametersWithoutEffect"/>).
/// </summary>
public static class ConfigTable
{
    private static readonly Dictionary<string, ConfigParameter> ByName = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The names of <see cref="ClusterEndpointType"/>.</summary>
    private static readonly string[] EndpointTypes = ["ip", "hostname", "unknown-endpoint"];

    static ConfigTable()
    {
        foreach (ConfigParameter parameter in All)
        {
            ByName.Add(parameter.Name, parameter);
            if (parameter.Alias is not null)
            {
                ByName.Add(parameter.Alias, parameter);
            }
        }
    }

    /// <summary>All parameters, in the order in which CONFIG GET lists them.</summary>
    public static IReadOnlyList<ConfigParameter> All { get; } =
    [
        // Network and clients.
        Held("bind", isFixed: true),
        HeldNumber("port", 0, 65535, isFixed: true),
        Held("unixsocket", isFixed: true),
        HeldPermissions("unixsocketperm"),
        Number("timeout", 0, int.MaxValue, s => s.IdleTimeoutSeconds, (s, v) => s.IdleTimeoutSeconds = (int)v),
        Number("tcp-keepalive", 0, int.MaxValue, s => s.TcpKeepaliveSeconds, (s, v) => s.TcpKeepaliveSeconds = (int)v),
        HeldNumber("tcp-backlog", 0, int.MaxValue, isFixed: true),
        Number("maxclients", 1, uint.MaxValue, s => s.MaxClients, (s, v) => s.MaxClients = (int)Math.Min(v, int.MaxValue)),
        YesNo("protected-mode", s => s.ProtectedMode, (s, v) => s.ProtectedMode = v),
        new ConfigParameter(
            "client-output-buffer-limit", null, false, s => s.Held["client-output-buffer-limit"], ClientOutputLimits.Change),
        Memory("client-query-buffer-limit", 1024 * 1024, s => s.QueryBufferLimit, (s, v) => s.QueryBufferLimit = v),
        Memory("proto-max-bulk-len", 1024 * 1024, s => s.ProtoMaxBulkLength, (s, v) => s.ProtoMaxBulkLength = v),
        OneOf(
            "enable-debug-command",
            ["no", "yes", "local"],
            s => s.DebugCommand.ToString().ToLowerInvariant(),
            (s, v) => s.DebugCommand = Enum.Parse<ProtectedAction>(v, ignoreCase: true),
            isFixed: true),
        OneOf(
            "enable-protected-configs",
            ["no", "yes", "local"],
            s => s.ProtectedConfigs.ToString().ToLowerInvariant(),
            (s, v) => s.ProtectedConfigs = Enum.Parse<ProtectedAction>(v, ignoreCase: true),
            isFixed: true),
        FreeText("requirepass", s => s.RequirePass, (s, v) => s.RequirePass = v),
        FreeText("aclfile", s => s.AclFile, (s, v) => s.AclFile = v, isFixed: true),
        Number("acllog-max-len", 0, long.MaxValue, s => s.AclLogMaxLength, (s, v) => s.AclLogMaxLength = v),
        OneOf(
            "acl-pubsub-default",
            ["allchannels", "resetchannels"],
            s => s.AclAllChannelsByDefault ? "allchannels" : "resetchannels",
            (s, v) => s.AclAllChannelsByDefault = v == "allchannels"),

        // TLS.
        HeldNumber("tls-port", 0, 65535, isFixed: true),
        HeldYesNo("tls-replication"),
        Held("tls-cert-file"),
        Held("tls-key-file"),
        Held("tls-key-file-pass", isSecret: true),
        Held("tls-client-cert-file"),
        Held("tls-client-key-file"),
        Held("tls-client-key-file-pass", isSecret: true),
        Held("tls-ca-cert-file"),
        Held("tls-ca-cert-dir"),
        HeldOneOf("tls-auth-clients", ["no", "yes", "optional"]),
        Held("tls-protocols"),
        Held("tls-ciphers"),
        Held("tls-ciphersuites"),
        HeldYesNo("tls-session-caching"),

        // Data.
        Number("databases", 1, int.MaxValue, s => s.Databases, (s, v) => s.Databases = (int)v, isFixed: true),
        Memory("maxmemory", 0, s => s.MaxMemory, (s, v) => s.MaxMemory = v),
        new ConfigParameter("maxmemory-clients", null, false, s => s.MaxMemoryClients.ToString(), ChangeClientMemory),
        OneOf(
            "maxmemory-policy",
            [.. EvictionPolicy.All.Select(policy => policy.Name)],
            s => s.MaxMemoryPolicy.Name,
            (s, v) => s.MaxMemoryPolicy = EvictionPolicy.Named(v)),
        Number("maxmemory-samples", 1, int.MaxValue, s => s.MaxMemorySamples, (s, v) => s.MaxMemorySamples = (int)v),
        Number(
            "maxmemory-eviction-tenacity", 0, 100, s => s.MaxMemoryEvictionTenacity, (s, v) => s.MaxMemoryEvictionTenacity = (int)v),
        Number("lfu-log-factor", 0, int.MaxValue, s => s.LfuLogFactor, (s, v) => s.LfuLogFactor = (int)v),
        Number("lfu-decay-time", 0, int.MaxValue, s => s.LfuDecayMinutes, (s, v) => s.LfuDecayMinutes = (int)v),
        YesNo("activedefrag", s => s.ActiveDefrag, (s, v) => s.ActiveDefrag = v),
        Memory("active-defrag-ignore-bytes", 1, s => s.ActiveDefragIgnoreBytes, (s, v) => s.ActiveDefragIgnoreBytes = v),
        Number(
            "active-defrag-threshold-lower", 0, 1000, s => s.ActiveDefragThresholdLower, (s, v) => s.ActiveDefragThresholdLower = (int)v),
        Number(
            "active-defrag-threshold-upper", 0, 1000, s => s.ActiveDefragThresholdUpper, (s, v) => s.ActiveDefragThresholdUpper = (int)v),
        Number("active-defrag-cycle-min", 1, 99, s => s.ActiveDefragCycleMin, (s, v) => s.ActiveDefragCycleMin = (int)v),
        Number("active-defrag-cycle-max", 1, 99, s => s.ActiveDefragCycleMax, (s, v) => s.ActiveDefragCycleMax = (int)v),
        YesNo("lazyfree-lazy-eviction", s => s.LazyFreeLazyEviction, (s, v) => s.LazyFreeLazyEviction = v),
        Memory("hll-sparse-max-bytes", 0, s => s.HllSparseMaxBytes, (s, v) => s.HllSparseMaxBytes = v),
        YesNo("lazyfree-lazy-expire", s => s.LazyFreeLazyExpire, (s, v) => s.LazyFreeLazyExpire = v),
        YesNo("lazyfree-lazy-user-del", s => s.LazyFreeLazyUserDel, (s, v) => s.LazyFreeLazyUserDel = v),
        YesNo("lazyfree-lazy-user-flush", s => s.LazyFreeLazyUserFlush, (s, v) => s.LazyFreeLazyUserFlush = v),
        new ConfigParameter(
            "notify-keyspace-events", null, false, s => KeyspaceEventLetters.Format(s.NotifyKeyspaceEvents), ChangeKeyspaceEvents),

        Number("active-expire-effort", 1, 10, s => s.ActiveExpireEffort, (s, v) => s.ActiveExpireEffort = (int)v),
        Number("tracking-table-max-keys", 0, long.MaxValue, s => s.TrackingTableMaxKeys, (s, v) => s.TrackingTableMaxKeys = v),

        // Compact encodings.
        Number(
            "hash-max-listpack-entries", 0, long.MaxValue, s => s.Encodings.HashMaxListpackEntries, (s, v) => s.Encodings.HashMaxListpackEntries = v, alias: "hash-max-ziplist-entries"),
        Memory(
            "hash-max-listpack-value", 0, s => s.Encodings.HashMaxListpackValue, (s, v) => s.Encodings.HashMaxListpackValue = v, alias: "hash-max-ziplist-value"),
        Number("set-max-intset-entries", 0, long.MaxValue, s => s.Encodings.SetMaxIntsetEntries, (s, v) => s.Encodings.SetMaxIntsetEntries = v),
        Number(
            "zset-max-listpack-entries", 0, long.MaxValue, s => s.Encodings.ZsetMaxListpackEntries, (s, v) => s.Encodings.ZsetMaxListpackEntries = v, alias: "zset-max-ziplist-entries"),
        Memory(
            "zset-max-listpack-value", 0, s => s.Encodings.ZsetMaxListpackValue, (s, v) => s.Encodings.ZsetMaxListpackValue = v, alias: "zset-max-ziplist-value"),
        Number(
            "list-max-listpack-size", int.MinValue, int.MaxValue, s => s.Encodings.ListMaxListpackSize, (s, v) => s.Encodings.ListMaxListpackSize = (int)v, alias: "list-max-ziplist-size"),
        Memory("stream-node-max-bytes", 0, s => s.Encodings.StreamNodeMaxBytes, (s, v) => s.Encodings.StreamNodeMaxBytes = v),
        Number("stream-node-max-entries", 0, long.MaxValue, s => s.Encodings.StreamNodeMaxEntries, (s, v) => s.Encodings.StreamNodeMaxEntries = v),

        // Scripts.
        Number(
            "busy-reply-threshold", 0, long.MaxValue, s => s.BusyReplyThresholdMs, (s, v) => s.BusyReplyThresholdMs = v, alias: "lua-time-limit"),

        // Persistence.
        FreeText("save", s => s.Held["save"], (s, v) => s.Held["save"] = v, check: SavePoints.Check),
        HeldYesNo("appendonly"),
        HeldOneOf("appendfsync", ["everysec", "always", "no"]),
        HeldFileName("appendfilename"),
        HeldFileName("appenddirname"),
        HeldYesNo("no-appendfsync-on-rewrite"),
        HeldNumber("auto-aof-rewrite-percentage", 0, int.MaxValue),
        HeldMemory("auto-aof-rewrite-min-size", 0),
        HeldYesNo("aof-load-truncated"),
        HeldYesNo("aof-timestamp-enabled"),
        Held("dir"),
        FreeText(
            "dbfilename", s => s.Held["dbfilename"], (s, v) => s.Held["dbfilename"] = v, check: text => FileNames.IsPlain(text) ? null : "dbfilename can't be a path, just a filename"),
        HeldYesNo("rdbcompression"),
        HeldYesNo("rdbchecksum", isFixed: true),
        HeldYesNo("stop-writes-on-bgsave-error"),
        ShutdownOnSignal.Parameter("shutdown-on-sigterm"),
        ShutdownOnSignal.Parameter("shutdown-on-sigint"),
        HeldNumber("shutdown-timeout", 0, int.MaxValue),

        // Replication.
        YesNo("replica-read-only", s => s.ReplicaReadOnly, (s, v) => s.ReplicaReadOnly = v, alias: "slave-read-only"),
        YesNo("replica-ignore-maxmemory", s => s.ReplicaIgnoreMaxMemory, (s, v) => s.ReplicaIgnoreMaxMemory = v, alias: "slave-ignore-maxmemory"),
        YesNo("replica-serve-stale-data", s => s.ReplicaServeStaleData, (s, v) => s.ReplicaServeStaleData = v, alias: "slave-serve-stale-data"),
        Number("replica-priority", 0, int.MaxValue, s => s.ReplicaPriority, (s, v) => s.ReplicaPriority = (int)v, alias: "slave-priority"),
        YesNo("cluster-replica-no-failover", s => s.IsNeverPromoted, (s, v) => s.IsNeverPromoted = v, alias: "cluster-slave-no-failover"),
        YesNo("cluster-require-full-coverage", s => s.RequiresFullCoverage, (s, v) => s.RequiresFullCoverage = v),
        YesNo("cluster-allow-reads-when-down", s => s.AllowsReadsWhenDown, (s, v) => s.AllowsReadsWhenDown = v),
        YesNo("cluster-allow-pubsubshard-when-down", s => s.AllowsPubSubWhenDown, (s, v) => s.AllowsPubSubWhenDown = v),
        OneOf(
            "cluster-preferred-endpoint-type",
            EndpointTypes,
            s => EndpointTypes[(int)s.PreferredEndpoint],
            (s, v) => s.PreferredEndpoint = (ClusterEndpointType)Array.IndexOf(EndpointTypes, v)),
        HeldText("cluster-announce-hostname", ClusterEndpoints.CheckHostname),
        HeldNumber("cluster-node-timeout", 0, long.MaxValue),
        YesNo("replica-announced", s => s.ReplicaAnnounced, (s, v) => s.ReplicaAnnounced = v),
        Held("replica-announce-ip", alias: "slave-announce-ip"),
        HeldNumber("replica-announce-port", 0, 65535, alias: "slave-announce-port"),
        Number(
            "min-replicas-to-write", 0, int.MaxValue, s => s.MinReplicasToWrite, (s, v) => s.MinReplicasToWrite = (int)v, alias: "min-slaves-to-write"),
        Number(
            "min-replicas-max-lag", 0, int.MaxValue, s => s.MinReplicasMaxLagSeconds, (s, v) => s.MinReplicasMaxLagSeconds = (int)v, alias: "min-slaves-max-lag"),
        Held("bind-source-addr"),
        Held("masterauth"),
        Held("masteruser"),
        HeldNumber("repl-timeout", 1, int.MaxValue),
        HeldNumber("repl-ping-replica-period", 1, int.MaxValue, alias: "repl-ping-slave-period"),
        HeldMemory("repl-backlog-size", 1),
        HeldNumber("repl-backlog-ttl", 0, long.MaxValue),
        HeldNumber("repl-diskless-sync-delay", 0, int.MaxValue),
        HeldNumber("repl-diskless-sync-max-replicas", 0, int.MaxValue),
        Held("replicaof", isFixed: true, alias: "slaveof"),
        Held("quorum-nodes"),
        HeldNumber("quorum-reply-timeout", 100, 3_600_000),

        // Observation.
        HeldOneOf("loglevel", ["debug", "verbose", "notice", "warning"]),
        Held("logfile", isFixed: true),
        HeldYesNo("syslog-enabled", isFixed: true),
        Held("syslog-ident", isFixed: true),
        HeldOneOf("syslog-facility", ["user", "local0", "local1", "local2", "local3", "local4", "local5", "local6", "local7"], isFixed: true),
        Number(
            "slowlog-log-slower-than", -1, long.MaxValue, s => s.SlowLogSlowerThanMicroseconds, (s, v) => s.SlowLogSlowerThanMicroseconds = v),
        Number("slowlog-max-len", 0, long.MaxValue, s => s.SlowLogMaxLength, (s, v) => s.SlowLogMaxLength = v),
        Number("latency-monitor-threshold", 0, long.MaxValue, s => s.LatencyMonitorThresholdMs, (s, v) => s.LatencyMonitorThresholdMs = v),
        YesNo("latency-tracking", s => s.LatencyTracking, (s, v) => s.LatencyTracking = v),
        new ConfigParameter(
            "latency-tracking-info-percentiles", null, false, s => string.Join(' ', s.LatencyPercentiles.Select(percent => percent.ToString(CultureInfo.InvariantCulture))), ChangePercentiles),
        HeldYesNo("cluster-enabled", isFixed: true),
        Number("hz", 0, int.MaxValue, s => s.Hz, (s, v) => s.Hz = (int)v),
        .. ParametersWithoutEffect.All,
    ];

    /// <summary>The values that parameters of the host have when nobody sets them: Redis's defaults where the parameter means the same.</summary>
    internal static Dictionary<string, string> HeldDefaults() => new Dictionary<string, string>
    {
        ["bind"] = "",
        ["port"] = "6379",
        ["unixsocket"] = "",
        ["unixsocketperm"] = "0",
        ["tcp-backlog"] = "511",
        ["client-output-buffer-limit"] = ClientOutputLimits.Default,
        ["tls-port"] = "0",
        ["tls-replication"] = "no",
        ["tls-cert-file"] = "",
        ["tls-key-file"] = "",
        ["tls-key-file-pass"] = "",
        ["tls-client-cert-file"] = "",
        ["tls-client-key-file"] = "",
        ["tls-client-key-file-pass"] = "",
        ["tls-ca-cert-file"] = "",
        ["tls-ca-cert-dir"] = "",
        ["tls-auth-clients"] = "yes",
        ["tls-protocols"] = "",
        ["tls-ciphers"] = "",
        ["tls-ciphersuites"] = "",
        ["tls-session-caching"] = "yes",
        ["save"] = "",
        ["appendonly"] = "no",
        ["appendfsync"] = "everysec",
        ["appendfilename"] = "appendonly.aof",
        ["appenddirname"] = "appendonlydir",
        ["no-appendfsync-on-rewrite"] = "no",
        ["auto-aof-rewrite-percentage"] = "100",
        ["auto-aof-rewrite-min-size"] = "67108864",
        ["aof-load-truncated"] = "yes",
        ["aof-timestamp-enabled"] = "no",
        ["dir"] = "",
        ["dbfilename"] = "dump.rdb",
        ["rdbcompression"] = "yes",
        ["rdbchecksum"] = "yes",
        ["stop-writes-on-bgsave-error"] = "yes",
        ["shutdown-on-sigterm"] = "default",
        ["shutdown-on-sigint"] = "default",
        ["shutdown-timeout"] = "10",
        ["replica-announce-ip"] = "",
        ["replica-announce-port"] = "0",
        ["bind-source-addr"] = "",
        ["masterauth"] = "",
        ["masteruser"] = "",
        ["repl-timeout"] = "60",
        ["repl-ping-replica-period"] = "10",
        ["repl-backlog-size"] = "1048576",
        ["repl-backlog-ttl"] = "3600",
        ["repl-diskless-sync-delay"] = "0",
        ["repl-diskless-sync-max-replicas"] = "0",
        ["replicaof"] = "",
        ["quorum-nodes"] = "",
        ["quorum-reply-timeout"] = "10000",
        ["loglevel"] = "notice",
        ["logfile"] = "",
        ["syslog-enabled"] = "no",
        ["syslog-ident"] = "redis",
        ["syslog-facility"] = "local0",
        ["cluster-enabled"] = "no",
        ["cluster-announce-hostname"] = "",
        ["cluster-node-timeout"] = "15000",
    }.Concat(ParametersWithoutEffect.Values).ToDictionary();

    /// <summary>The parameter of that name or alias, in any case; null if there is none.</summary>
    public static ConfigParameter? Find(string name) => ByName.GetValueOrDefault(name);

    private static string? ChangePercentiles(ServerSettings settings, string text)
    {
        var percentiles = new List<double>();
        foreach (string word in text.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            if (!double.TryParse(word, NumberStyles.Float, CultureInfo.InvariantCulture, out double percent) || double.IsNaN(percent))
            {
                return "Invalid latency-tracking-info-percentiles parameters";
            }

            if (!(percent is >= 0 and <= 100))
            {
                return "latency-tracking-info-percentiles parameters should sit between [0.0,100.0]";
            }

            percentiles.Add(percent);
        }

        settings.LatencyPercentiles = [.. percentiles];
        return null;
    }

    private static string? ChangeKeyspaceEvents(ServerSettings settings, string letters)
    {
        if (!KeyspaceEventLetters.TryParse(letters, out KeyspaceEvents events))
        {
            return "Invalid event class character. Use 'Ag$lshzxeKEtmdn'.";
        }

        settings.NotifyKeyspaceEvents = events;
        return null;
    }

    private static string? ChangeClientMemory(ServerSettings settings, string text)
    {
        string? wrong = ClientMemoryLimit.Parse(text, out ClientMemoryLimit limit);
        if (wrong is null)
        {
            settings.MaxMemoryClients = limit;
        }

        return wrong;
    }
}
