using static AkkaKv.Definitions.Parameters.ParametersWithoutEffect;
using static AkkaKv.Definitions.Parameters.SettingTraits;
using static AkkaKv.Definitions.Parameters.SettingTypes;

namespace AkkaKv.Definitions.Parameters;

/// <summary>The <see cref="ParametersWithoutEffect"/> that Redis 8.8 and Valkey 9.1 have and Redis 7.0 does not.</summary>
internal static class Redis8ParametersWithoutEffect
{
    /// <summary>
    /// The <c>cluster-databases</c> parameter, which valkey-cli reads before it moves a slot. AkkaKv supports all databases in cluster mode, so CONFIG GET
    /// reports the value of <c>databases</c> for this parameter.
    /// </summary>
    public static readonly Setting<int> ClusterDatabases = Row("cluster-databases", Integer(1), 1, Fixed);

    public static readonly ConfigParameter[] All =
    [
        // Redis and Valkey parameters about serving clients, replication and loading, which have no effect here. In particular, AkkaKv always refuses a data
        // file that is damaged or has an unknown version.
        Row("active-defrag-cycle-us", Integer(0, 100_000), 500),
        Row("aof-load-corrupt-tail-max-size", Number(0), 0),
        Row("dual-channel-replication-enabled", YesNo, false),
        Row("extended-redis-compatibility", YesNo, false),
        Row("hash-seed", AnyText, "", Fixed),
        Row("io-threads-always-active", YesNo, false, Hidden),
        Row("key-memory-histograms", YesNo, false),
        Row("lazyexpire-nested-arbitrary-keys", YesNo, true, Hidden),
        Row("locale-collate", AnyText, "", EmptyIsValue),
        Row("lookahead", Integer(1), 16),
        Row("max-new-connections-per-cycle", Integer(1, 1000), 10),
        Row("max-new-tls-connections-per-cycle", Integer(1, 1000), 1),
        Row("min-io-threads-avoid-copy-reply", Integer(0), 7, Hidden),
        Row("min-string-size-avoid-copy-reply", Integer(0), 16384, Hidden),
        Row("min-string-size-avoid-copy-reply-threaded", Integer(0), 65536, Hidden),
        Row("mptcp", YesNo, false, Fixed),
        Row("prefetch-batch-max-size", Integer(0, 128), 16),
        Row("rdb-version-check", Word("strict", "relaxed"), "strict"),
        Row("repl-mptcp", YesNo, false, Fixed),
        Row("repl-rdb-channel", YesNo, true, Hidden),
        Row("replica-full-sync-buffer-limit", Size(0), 0),

        // Parameters for logs and crash reports. AkkaKv's log never contains values or command arguments.
        Row("debug-context", AnyText, "", Hidden),
        Row("enable-debug-assert", YesNo, false, Fixed | Hidden),
        Row("hide-user-data-from-log", YesNo, false),
        Row("log-format", Word("legacy", "logfmt", "json"), "legacy"),
        Row("log-timestamp-format", Word("legacy", "iso8601", "milliseconds"), "legacy"),

        // Parameters for Redis's array type and vector set threads, which have no effect here. AkkaKv uses no extra threads for vector set commands.
        Row("array-slice-size", Integer(256, 65536), 4096),
        Row("array-sparse-kmax", Integer(0, 256), 10),
        Row("array-sparse-kmin", Integer(0, 256), 5),
        Row("vset-force-single-threaded-execution", YesNo, false),

        // Parameters of the time series module: its queries across shards, and its automatic rules, of which only the absence is accepted.
        Row("ts-compaction-policy", TimeSeriesSettingTypes.NoAutomaticRules, "", EmptyIsValue),
        Row("ts-libmr-protocol", Word("INTERNAL", "GEARS"), "INTERNAL", Fixed),
        Row("ts-num-threads", Integer(1, 16), 3, Fixed),

        // Parameters for the cluster bus and slot migration of Redis and Valkey.
        Row("cluster-announce-client-ipv4", AnyText, ""),
        Row("cluster-announce-client-ipv6", AnyText, ""),
        Row("cluster-announce-client-port", PortNumber, 0),
        Row("cluster-announce-client-tls-port", PortNumber, 0),
        Row("cluster-announce-human-nodename", AnyText, ""),
        Row("cluster-blacklist-ttl", Number(0), 60),
        Row("cluster-compatibility-sample-ratio", Integer(0, 100), 0),
        Row("cluster-config-save-behavior", Word("sync", "best-effort"), "sync"),
        ClusterDatabases,
        Row("cluster-manual-failover-timeout", Integer(1), 5000),
        Row("cluster-message-gossip-perc", Integer(1, 100), 10, Hidden),
        Row("cluster-ping-interval", Number(0), 0, Hidden),
        Row("cluster-slot-migration-handoff-max-lag-bytes", Size(0), 1 << 20),
        Row("cluster-slot-migration-log-max-len", Number(0), 1000),
        Row("cluster-slot-migration-max-archived-tasks", Integer(1), 32, Hidden),
        Row("cluster-slot-migration-sync-buffer-drain-timeout", Number(0), 60_000, Hidden),
        Row("cluster-slot-migration-write-pause-timeout", Number(0), 10_000),
        Row("slot-migration-max-failover-repl-bytes", SizeOrMinusOne(), 0),

        // RDMA parameters, which have no effect here. A nonzero rdma-port would enable RDMA, so only 0 is accepted.
        Row("rdma-bind", AnyText, "", SeveralWords),
        Row("rdma-completion-vector", Integer(-1, 1024), -1, Fixed),
        Row("rdma-port", PortNumber, 0, OneValue),
        Row("rdma-rx-size", Integer(64 << 10, 16 << 20), 1 << 20, Fixed),

        // The parameter that controls whether scripts may use Lua's insecure, deprecated functions.
        Row("lua-enable-insecure-api", YesNo, false, OneValue | Hidden, alias: "lua-enable-deprecated-api"),
    ];

    /// <summary>The setting type for a size in bytes, or -1 for no limit.</summary>
    private static SettingType<long> SizeOrMinusOne()
    {
        SettingType<long> size = Size(0);
        return size with { Parse = (text, ref value) => (text == "-1" ? Number(-1) : size).Parse(text, ref value) };
    }
}
