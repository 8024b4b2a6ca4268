using static AkkaKv.Definitions.Parameters.SettingTraits;
using static AkkaKv.Definitions.Parameters.SettingTypes;

namespace AkkaKv.Definitions.Parameters;

/// <summary>
/// CONFIG parameters for Redis features that AkkaKv lacks: Redis's threads, forks, crash reports, init system support and cluster bus. They exist because
/// clients and test suites read and set them. A parameter with no visible effect accepts any value; one that promises a behaviour accepts only the value that
/// describes what AkkaKv does.
/// </summary>
internal static class ParametersWithoutEffect
{
    private const int ScoreMax = 2000;

    public static readonly ConfigParameter[] All =
    [
        // Parameters that tune Redis internals. They have no effect, because AkkaKv achieves the same results in other ways.
        Row("activerehashing", YesNo, true),
        Row("active-defrag-max-scan-fields", Number(1), 1000),
        Row("aof-rewrite-incremental-fsync", YesNo, true),
        Row("aof-use-rdb-preamble", YesNo, true),
        Row("dynamic-hz", YesNo, true),
        Row("jemalloc-bg-thread", YesNo, true),
        Row("lazyfree-lazy-server-del", YesNo, false),
        Row("list-compress-depth", Integer(0), 0),
        Row("propagation-error-behavior", Word("ignore", "panic", "panic-on-replicas"), "ignore"),
        Row("rdb-del-sync-files", YesNo, false),
        Row("rdb-save-incremental-fsync", YesNo, true),
        Row("repl-disable-tcp-nodelay", YesNo, false),
        Row("repl-diskless-sync", YesNo, true),
        Row("replica-lazy-flush", YesNo, true, alias: "slave-lazy-flush"),
        Row("sanitize-dump-payload", Word("no", "yes", "clients"), "yes"),

        // Parameters for Redis's crash reports, warnings and process title.
        Row("crash-log-enabled", YesNo, false),
        Row("crash-memcheck-enabled", YesNo, false),
        Row("ignore-warnings", AnyText, "", EmptyIsValue),
        Row("proc-title-template", CheckedText(ProcessTitle.Check), "{title} {listen-addr} {server-mode}", EmptyIsValue),

        // Parameters for Redis Cluster's node discovery and replica migration. They have no effect, because in AkkaKv the sentinels do both jobs.
        Row("cluster-allow-replica-migration", YesNo, true),
        Row("cluster-announce-bus-port", PortNumber, 0),
        Row("cluster-announce-ip", AnyText, ""),
        Row("cluster-announce-port", PortNumber, 0),
        Row("cluster-announce-tls-port", PortNumber, 0),
        Row("cluster-link-sendbuf-limit", Size(0), 0),
        Row("cluster-migration-barrier", Integer(0), 1),
        Row("cluster-replica-validity-factor", Integer(0), 10, alias: "cluster-slave-validity-factor"),

        // Parameters that only Redis's own tests use.
        Row("key-load-delay", Integer(int.MinValue), 0, Hidden),
        Row("loading-process-events-interval-bytes", Number(1024, int.MaxValue), 2 << 20, Hidden),
        Row("rdb-key-save-delay", Integer(int.MinValue), 0, Hidden),
        Row("use-exit-on-panic", YesNo, false, Hidden),
        Row("watchdog-period", Integer(0), 0, Hidden),

        // Parameters that Redis can change but that have one fixed value in AkkaKv.
        Row("aof-disable-auto-gc", YesNo, false, OneValue),
        Row("oom-score-adj", Word("no", "yes", "relative", "absolute"), "no", OneValue),
        Row("oom-score-adj-values", CheckedText(CheckScores), "0 200 800", OneValue | SeveralWords),
        Row("repl-diskless-load", DisklessLoad(), "swapdb", OneValue),
        Row("replica-ignore-disk-write-errors", YesNo, true, OneValue),
        Row("tls-cluster", YesNo, false, OneValue),
        Row("tls-dh-params-file", AnyText, "", OneValue),
        Row("tls-prefer-server-ciphers", YesNo, false, OneValue),
        Row("tls-session-cache-size", Integer(0), 20480, OneValue),
        Row("tls-session-cache-timeout", Integer(0), 300, OneValue),

        // Parameters that Redis reads only at startup.
        Row("always-show-logo", YesNo, false, Fixed),
        Row("aof_rewrite_cpulist", AnyText, "", Fixed, alias: "aof-rewrite-cpulist"),
        Row("bgsave_cpulist", AnyText, "", Fixed, alias: "bgsave-cpulist"),
        Row("bio_cpulist", AnyText, "", Fixed, alias: "bio-cpulist"),
        Row("cluster-config-file", AnyText, "nodes.conf", Fixed | EmptyIsValue),
        Row("cluster-port", PortNumber, 0, Fixed),
        Row("daemonize", YesNo, false, Fixed),
        Row("disable-thp", YesNo, true, Fixed),
        Row("enable-module-command", Word("no", "yes", "local"), "no", Fixed),
        Row("io-threads-do-reads", YesNo, false, Fixed),
        Row("pidfile", AnyText, "", Fixed),
        Row("server_cpulist", AnyText, "", Fixed, alias: "server-cpulist"),
        Row("set-proc-title", YesNo, false, Fixed),
        Row("socket-mark-id", Number(0, uint.MaxValue), 0, Fixed),
        Row("supervised", Word("upstart", "systemd", "auto", "no"), "no", Fixed),
    ];

    public static Setting<T> Row<T>(string name, SettingType<T> type, T value, SettingTraits traits = None, string? alias = null)
        where T : notnull => new(name, type, () => value, null, traits | NoEffect, alias);

    /// <summary>Valkey's <c>flush-before-load</c> is Redis's <c>flushdb</c>.</summary>
    private static SettingType<string> DisklessLoad()
    {
        SettingType<string> words = Word("disabled", "on-empty-db", "swapdb", "flushdb");
        return words with
        {
            Parse = (text, ref value) => words.Parse(text.Equals("flush-before-load", StringComparison.OrdinalIgnoreCase) ? "flushdb" : text, ref value),
            Redis70Error = NotOneOf("disabled", "on-empty-db", "swapdb"),
        };
    }

    private static string? CheckScores(string text)
    {
        string[] scores = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return scores.Length != 3 ? "wrong number of arguments"
            : scores.All(score => int.TryParse(score, out int value) && value is >= -ScoreMax and <= ScoreMax) ? null
            : $"Invalid oom-score-adj-values, elements must be between -{ScoreMax} and {ScoreMax}.";
    }
}
